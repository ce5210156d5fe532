/** Maps URLs to screens, and loads each screen on demand. */
import {emptyState, errorState, loadingState, outOfScopeState} from '../components/widgets.js'
import {loadStyles} from './assets.js'
import {loadMessages, t} from './i18n.js'
import {canRead, hasRole, store} from './store.js'
import {isUpgraded} from './upgrade.js'

/**
 * @typedef {'centre' | 'queue'} RequiredScope
 * @typedef {{href: string, label: string, icon: string, group?: string, roles?: string[], scope?: RequiredScope, secondary?: boolean}} NavEntry
 *   `label` is a message id. On a phone, secondary entries follow all the others.
 * @typedef {object} Route An entry of `routes.json`.
 * @property {string} path
 * @property {string} screen The directory in `app/screens`.
 * @property {string[]} [roles] Any one of them opens the route. Absent: any user.
 * @property {RequiredScope} [scope] What the user's scope must include: the whole centre, or any queue.
 * @property {string[]} messages
 * @property {string[]} styles
 * @property {NavEntry[]} nav
 * @property {boolean} [standalone] Whether the route has its own document and no sub-paths.
 * @property {'rail' | 'bare'} [layout] Icon-only navigation, or no shell at all.
 *
 * @typedef {{segments: string[], query: URLSearchParams}} ScreenLocation
 * @typedef {object} ScreenContext See `web/README.md`.
 * @property {HTMLElement} root
 * @property {HTMLElement} toolbar
 * @property {AbortSignal} signal
 * @property {import('./store.js').User} user
 * @property {(listener: (location: ScreenLocation) => void) => void} onLocation
 * @property {(text: string) => void} setTitle
 *
 * @typedef {object} Frame The surroundings of a screen.
 * @property {() => Pick<ScreenContext, 'root' | 'toolbar'>} reset Returns empty containers for the next screen.
 * @property {(text: string) => void} setTitle
 * @property {() => void} update Reflects the current URL.
 */

/** @type {Route[]} */
export const routes = JSON.parse(globalThis.document?.getElementById?.('routes')?.textContent ?? '[]')

/** @type {{frame: Frame, user: ScreenContext['user']} | undefined} */
let app
/** @type {{route: Route, controller: AbortController, listeners: ((location: ScreenLocation) => void)[]} | undefined} */
let active

/** @param {string} path @param {string} prefix */
export const isWithin = (path, prefix) => path === prefix || path.startsWith(`${prefix}/`)

/** @param {string} path */
export const routeOf = path =>
  routes.find(route => (route.standalone ? path === route.path : isWithin(path, route.path)))

/** @param {{roles?: string[], scope?: RequiredScope}} route */
export const canOpen = ({roles, scope}) =>
  (!scope || canRead(scope)) &&
  (!roles || roles.some(role => (role === 'agent' ? store.state.user?.agent : hasRole(role))))

/** Loads a route's messages and styles. @param {Route} route */
export const loadResources = route =>
  Promise.all([...route.messages.map(loadMessages), ...route.styles.map(loadStyles)])

/** @param {string} segment */
function decode(segment) {
  try {
    return decodeURIComponent(segment)
  } catch {
    return segment
  }
}

/** @param {Route} route @returns {ScreenLocation} */
const locationIn = route => ({
  segments: location.pathname.slice(route.path.length).split('/').filter(Boolean).map(decode),
  query: new URLSearchParams(location.search),
})

/** Returns whether `url` can be shown without loading another document. @param {URL} url */
function isInDocument({origin, pathname}) {
  const route = origin === location.origin ? routeOf(pathname) : undefined
  return Boolean(route && (route === active?.route || !(route.standalone || active?.route.standalone)))
}

/** @param {string | URL} to @param {{replace?: boolean}} [options] `replace` adds no history entry. */
export function navigate(to, {replace = false} = {}) {
  const url = new URL(to, location.href)
  if (!isInDocument(url)) return replace ? location.replace(url) : location.assign(url)
  history[replace || url.href === location.href ? 'replaceState' : 'pushState'](null, '', url)
  show()
}

/**
 * Changes query parameters of the current URL. Null or an empty value removes one.
 * @param {Record<string, string | number | null | undefined>} values
 * @param {{replace?: boolean}} [options]
 */
export function setQuery(values, options) {
  const url = new URL(location.href)
  for (const [name, value] of Object.entries(values)) {
    if (value == null || value === '') url.searchParams.delete(name)
    else url.searchParams.set(name, String(value))
  }
  navigate(url, options)
}

function show() {
  const route = routeOf(location.pathname)
  if (!app || !route) return undefined
  app.frame.update()
  if (route !== active?.route) return mount(route, app.frame, app.user)
  for (const listener of [...active.listeners]) if (active.route === route) listener(locationIn(route))
  return undefined
}

/** @param {Route} route @param {Frame} frame @param {ScreenContext['user']} user */
async function mount(route, frame, user) {
  const isFirst = !active
  active?.controller.abort()
  active = {route, controller: new AbortController(), listeners: []}
  const {listeners} = active
  const {signal} = active.controller
  const {root, toolbar} = frame.reset()
  if (!canOpen(route)) {
    if (canOpen({roles: route.roles})) return root.append(outOfScopeState())
    return root.append(emptyState({icon: 'lock', title: t('access-denied'), detail: t('access-denied-detail')}))
  }
  root.append(loadingState())
  /** @type {{mount: (context: ScreenContext) => unknown} | undefined} */
  let screen
  try {
    await loadResources(route)
    screen = await import(`../screens/${route.screen}/index.js`)
    if (signal.aborted) return
    root.replaceChildren()
    await screen?.mount({
      root,
      toolbar,
      signal,
      user,
      setTitle: text => signal.aborted || frame.setTitle(text),
      onLocation(listener) {
        listeners.push(listener)
        if (!signal.aborted) listener(locationIn(route))
      },
    })
  } catch (error) {
    if (signal.aborted) return
    // After an upgrade, the gateway no longer has this version's files.
    if (!screen && !isFirst && (await isUpgraded())) return location.reload()
    console.error(error)
    root.replaceChildren(errorState(error, () => location.reload()))
    if (!screen) throw error
  }
}

/** @param {MouseEvent} event */
function onClick(event) {
  const link = /** @type {Element} */ (event.target).closest('a[href]')
  const isPlain = !(
    event.defaultPrevented ||
    event.button ||
    event.ctrlKey ||
    event.metaKey ||
    event.shiftKey ||
    event.altKey
  )
  if (!link || !isPlain || link.matches('[target], [download], [href^="#"]')) return
  const url = new URL(link.getAttribute('href') ?? '', location.href)
  if (!isInDocument(url)) return
  event.preventDefault()
  navigate(url)
}

/** Shows the screen of the current URL, and follows navigation. @param {Frame} frame @param {ScreenContext['user']} user */
export function startRouter(frame, user) {
  app = {frame, user}
  addEventListener('popstate', show)
  addEventListener('click', onClick)
  return show()
}
