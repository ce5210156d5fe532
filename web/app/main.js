/** Starts the application: establishes the session, then shows the screen of the URL. */
import {h, patch} from './core/dom.js'
import {expireReviewDrafts} from './core/drafts.js'
import {language, loadMessages} from './core/i18n.js'
import {canOpen, loadResources, routeOf, routes, startRouter} from './core/router.js'
import {startSession} from './core/session.js'
import {createBareFrame, createShell, statusBanners} from './core/shell.js'
import {startShortcuts} from './core/shortcuts.js'
import {store} from './core/store.js'
import {applyTheme} from './core/theme.js'
import {resumed} from './softphone/resume.js'
import {softphoneAgent} from './softphone/selection.js'

/** The service worker downloads the whole application, so it waits for the screen's first data. */
const SERVICE_WORKER_DELAY_MS = 2000
const DRAFT_EXPIRY_INTERVAL_MS = 600_000

/** Waits for the session, and meanwhile shows whether the gateways are unreachable. */
async function awaitSession() {
  const session = startSession()
  await loadMessages('core')
  const waiting = new AbortController()
  const status = document.body.appendChild(h('div', {class: 'frame__banners'}))
  store.watch(() => patch(status, statusBanners()), waiting.signal)
  await session
  waiting.abort()
  status.remove()
  return session
}

function markStarted() {
  document.documentElement.dataset.started = 'true'
  // Without a service worker, the application only loses reloading during an outage.
  setTimeout(() => navigator.serviceWorker?.register('/sw.js').catch(() => {}), SERVICE_WORKER_DELAY_MS)
}

async function start() {
  const initial = routeOf(location.pathname)
  // The router loads these again, and reports a failure.
  if (initial) loadResources(initial).catch(() => {})
  const {user, invitation, ssoError} = await awaitSession()
  const softphone = await resumed
  if (!user?.agent || user.person !== softphoneAgent()) softphone?.stop()
  const route = routeOf(location.pathname)
  // `AbortSignal.any` is the newest API in use. A wallboard with a key works without it.
  const isSupported = 'any' in /** @type {object} */ (AbortSignal) || (user && route?.layout === 'bare')
  if (!user || !isSupported) {
    const pages = await import('./core/sign-in.js')
    if (!isSupported) pages.showUnsupportedBrowser()
    else if (invitation) pages.showInvitation(invitation)
    else pages.showSignIn(ssoError)
    return markStarted()
  }
  // `/` is everyone's entry point, but only agents have a workspace.
  const home = route?.path === '/' && !canOpen(route) && routes.find(canOpen)
  if (home) return location.replace(home.path)
  startShortcuts()
  await startRouter(route?.layout === 'bare' ? createBareFrame() : createShell(user, route?.layout === 'rail'), user)
  markStarted()
}

applyTheme()
document.documentElement.lang = language()
// Another tab has changed the theme.
addEventListener('storage', applyTheme)
start()
expireReviewDrafts()
setInterval(() => expireReviewDrafts(), DRAFT_EXPIRY_INTERVAL_MS)
