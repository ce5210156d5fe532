/**
 * The agent workspace. `Workspace` holds the state, and each view renders from it after every change. The session
 * itself, with its failover between sites and tabs, is in `seat.js`.
 */
import {reload} from '../../../seat.js'
import {h, patch} from '../../core/dom.js'
import {joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {endSession, setSignOutHandler} from '../../core/session.js'
import {store} from '../../core/store.js'
import {guardFrames} from './crm.js'
import {prepareWindow} from './crm-window.js'
import {customerPane} from './customer-pane.js'
import {IdleView} from './idle.js'
import {lazy} from './lazy.js'
import {customerName} from './model.js'
import {Notices} from './notices.js'
import {Panels} from './panels.js'
import {canRing, enableAudio} from './ring.js'
import {addShortcuts} from './shortcuts.js'
import {Sidebar} from './sidebar.js'
import {refreshEvery, runTimers} from './timer.js'
import {dial, Toolbar} from './toolbar.js'
import {redirectTyping} from './typing.js'
import {Workspace} from './workspace.js'

/** A failover takes less, and needs no banner. */
const OFFLINE_AFTER_MS = 2_500
const CHOICES_INTERVAL_MS = 600_000

/** Reports the session's connection to the shell, which shows the banners. @param {Workspace} workspace */
function connectionReporter(workspace) {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timeout
  return () => {
    const {state, lost, over} = workspace.session
    const remaining = lost && !over ? lost + OFFLINE_AFTER_MS - Date.now() : Infinity
    clearTimeout(timeout)
    if (remaining > 0 && remaining < Infinity) timeout = setTimeout(workspace.invalidate, remaining)
    const island = state?.island ? workspace.name('sites', state.island) || state.island : null
    store.set({connection: remaining <= 0 ? 'offline' : 'online', island})
  }
}

/** Handles a click-to-dial link: `/#call=%2B380441234567&queue=billing`. @param {Workspace} workspace */
function dialFromLink(workspace) {
  const link = new URLSearchParams(location.hash.slice(1))
  if (!link.has('call')) return
  // The address keeps the number until the dialog has it, so a reload can retry.
  const onOpen = () => history.replaceState(null, '', location.pathname)
  dial(workspace, {number: link.get('call') ?? '', queue: link.get('queue') ?? undefined, onOpen})
}

/** Handles `/#write=anna%40example.com` and `/#reopen=CONTACT`, once the agent's queues are known. @param {Workspace} workspace */
function writeFromLink(workspace) {
  const link = new URLSearchParams(location.hash.slice(1))
  const [address, contact] = [link.get('write'), link.get('reopen')]
  if (!(address || contact) || workspace.ownQueues.length === 0) return
  history.replaceState(null, '', location.pathname)
  workspace.perform('write', async () => {
    const {reopen, writeTo} = await lazy.conversation()
    if (address) await writeTo(workspace, address)
    else if (contact) reopen(workspace, contact)
  })
}

/** @param {import('../../core/router.js').ScreenContext} context */
export function mount({root, toolbar: topBar, signal, user}) {
  const workspace = new Workspace(user.person, signal)
  const toolbar = new Toolbar(workspace, topBar)
  const sidebar = new Sidebar(workspace, signal)
  const [notices, panels, idle] = [new Notices(workspace), new Panels(workspace), new IdleView(workspace)]
  const details = h('div', {class: 'pane pane--details', tabindex: 0})
  const customer = h('section', {class: 'pane pane--customer', 'aria-label': t('agent-customer')}, details, panels.dock)
  const centre = h('div', {class: 'page'}, notices.element, panels.element, panels.lateScripts, idle.element)
  root.append(toolbar.heading, h('div', {class: 'workspace'}, sidebar.element, centre, customer))

  workspace.views.add(connectionReporter(workspace)).add(() => {
    const {selected, ownQueues} = workspace
    workspace.phone.update()
    toolbar.render()
    sidebar.render()
    notices.render()
    idle.render(notices.announcements(true), ownQueues.find(queue => queue.needs_you)?.name)
    customer.hidden = !selected
    patch(details, ...(selected ? customerPane(workspace, selected) : []))
    // Last, because it measures the layout.
    panels.render()
    const subject = selected ? customerName(selected.contact) : user.name
    const unread = workspace.interactions.reduce((sum, {conversation}) => sum + (conversation?.unreadCount ?? 0), 0)
    document.title = (unread ? `(${unread}) ` : '') + joinParts([toolbar.heading.textContent, subject])
  })

  addShortcuts(workspace, signal)
  redirectTyping(signal)
  runTimers(signal)
  prepareWindow()
  guardFrames(workspace.invalidate, signal)
  refreshEvery(() => workspace.refreshChoices(), CHOICES_INTERVAL_MS, signal)
  for (const type of ['pointerdown', 'keydown']) {
    addEventListener(type, () => canRing() || enableAudio().then(workspace.invalidate), {signal})
  }
  // Another tab has changed a disposition, a draft or the phone, or acknowledged an announcement.
  addEventListener('storage', workspace.invalidate, {signal})
  document.addEventListener('visibilitychange', workspace.invalidate, {signal})
  addEventListener('hashchange', () => dialFromLink(workspace), {signal})
  setSignOutHandler(() =>
    workspace.perform('sign-out', async () => {
      if (workspace.session.state) await workspace.goOffline()
      // Reloads the other tabs too, and visits the identity provider if it has a sign-out page.
      await endSession(undefined, reload)
    }),
  )

  workspace.views.add(() => writeFromLink(workspace))
  addEventListener('hashchange', workspace.invalidate, {signal})

  workspace.connect()
  workspace.invalidate()
  dialFromLink(workspace)
}
