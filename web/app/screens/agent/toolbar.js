/** The workspace's part of the top bar: the connection, search, dialling and the agent's status. */
import {act} from '../../../seat.js'
import {menu} from '../../components/menu.js'
import {h, icon, patch, setText} from '../../core/dom.js'
import {isolate, joinParts} from '../../core/format.js'
import {nameOf, t} from '../../core/i18n.js'
import {addShortcut, keyHint} from '../../core/shortcuts.js'
import {openSearch} from './customer-pane.js'
import {statusCause} from './idle.js'
import {lazy} from './lazy.js'
import {contactStatus, mostUrgent, presenceStatus, withDigits} from './model.js'
import {offerBlock} from './offer-block.js'
import {bind} from './shortcuts.js'
import {timer} from './timer.js'

/** @typedef {import('./workspace.js').Workspace} Workspace */

/** @param {string} tone */
const dot = tone => h('i', {class: `dot is-${tone}`})

/** Opens the Dial dialog. @param {Workspace} workspace @param {Parameters<typeof import('./dialogs/dial.js').openDial>[1]} [preset] */
export const dial = (workspace, preset = {}) =>
  workspace.perform('dial', async () => (await lazy.dial()).openDial(workspace, preset))

export class Toolbar {
  /** The agent's current activity, for screen readers. */
  heading = h('h2', {id: 'state', class: 'visually-hidden', 'aria-live': 'polite'})
  #tools = h('span', {class: 'row grow'})
  #status = h('span', {class: 'row'})

  /** @param {Workspace} workspace @param {HTMLElement} parent */
  constructor(workspace, parent) {
    this.workspace = workspace
    const {signal} = workspace
    this.menu = menu({
      label: t('agent-status-menu'),
      trigger: this.#status,
      class: 'btn status',
      items: () => this.#items(),
    })
    // The button's text, which includes the status, is its name.
    this.menu.removeAttribute('aria-label')
    addEventListener('keydown', event => this.#onMenuKey(event), {capture: true, signal})
    parent.append(this.#tools, h('span', {class: 'topbar__rule hide-sm'}), this.menu)
    const openMenu = async () => {
      await workspace.choicesLoaded
      this.menu.click()
    }
    const goAvailable = () => workspace.session.state && workspace.perform('available', () => workspace.goAvailable())
    addShortcut({keys: 'Alt+R', label: t('agent-go-available'), run: goAvailable, signal})
    addShortcut({keys: 'Alt+P', label: t('agent-status-menu'), run: openMenu, signal})
    addShortcut({keys: 'Ctrl+K', label: t('agent-search'), run: () => openSearch(workspace), signal})
  }

  /** The reasons with their digits. A centre without reason codes has one unnamed break. */
  #reasons() {
    const {reasons} = this.workspace.choices
    return withDigits(reasons.length ? reasons : [{id: 'break', name: t('agent-break')}])
  }

  #items() {
    const {workspace} = this
    const {state} = workspace.session
    if (!state) return [{label: t('agent-go-online'), lead: dot('good'), run: () => workspace.goOnline()}]
    const next = state.pending ? {state: 'not-ready', ...state.pending} : state.presence
    /** @param {string} id @param {() => unknown} action */
    const change = (id, action) => () => workspace.perform(id, action)
    const choosePhone = async () => {
      await (await lazy.phone()).choosePhone(workspace)
      workspace.phone.read()
    }
    return [
      workspace.interactions.length > 0 && {title: t('agent-status-after-contacts')},
      {
        label: t('agent-available'),
        lead: dot('good'),
        current: next.state === 'ready',
        run: change('available', () => workspace.goAvailable()),
      },
      '-',
      ...this.#reasons().map(reason => ({
        label: nameOf(reason),
        lead: dot(reason.is_work ? 'neutral' : 'warn'),
        hint: reason.digit && keyHint(reason.digit),
        current: next.state === 'not-ready' && next.reason === reason.id,
        run: change(`break ${reason.id}`, () => act({do: 'not-ready', reason: reason.id})),
      })),
      '-',
      {label: t('agent-my-phone'), icon: 'phone', run: () => workspace.perform('phone', choosePhone)},
      {label: t('agent-go-offline'), icon: 'close', run: change('offline', () => workspace.goOffline())},
    ]
  }

  /** In the open menu, a digit selects its reason. @param {KeyboardEvent} event */
  #onMenuKey(event) {
    const digit = /^(?:Digit|Numpad)(\d)$/.exec(event.code)?.[1]
    const hints = this.menu.ariaExpanded === 'true' ? [...document.querySelectorAll('.menu kbd')] : []
    const item = hints.find(hint => hint.textContent === digit)?.closest('button')
    if (!item) return
    event.preventDefault()
    item.click()
  }

  render() {
    const {workspace} = this
    const {state, over, lost, city, ahead} = workspace.session
    // A gateway can outlive its site's nodes. The session is then on a node of another site.
    const siteId = city && state?.outages?.[city] ? (state.through ?? city) : city
    const site = siteId && workspace.name('sites', siteId)
    const connection = joinParts([site ? t('agent-connected-to', {site: isolate(site)}) : '', workspace.phone.label])
    const isReconnecting = Boolean(lost && state)
    patch(
      this.#tools,
      state &&
        h(
          'span',
          {key: 'connection', class: 'row connection'},
          dot(isReconnecting ? 'warn' : 'good'),
          h('small', null, isReconnecting ? t('agent-reconnecting') : connection),
        ),
      h(
        'button',
        {
          key: 'search',
          type: 'button',
          class: 'search search--button push',
          onclick: () => openSearch(workspace),
        },
        icon('search'),
        h('span', {class: 'grow truncate'}, t('agent-search')),
        keyHint('Ctrl+K'),
      ),
      state &&
        h(
          'button',
          {
            key: 'dial',
            type: 'button',
            class: 'btn dial',
            'aria-label': t('agent-dial'),
            'aria-busy': workspace.isBusy('dial') ? 'true' : null,
            ...bind('D'),
            onclick: () => dial(workspace),
          },
          icon('phone'),
          h('span', {class: 'dial__label'}, t('agent-dial')),
        ),
      workspace.phone.softphone?.settingsButton(),
    )

    const {reasons} = workspace.choices
    const status = state
      ? presenceStatus(state.presence, reasons, offerBlock(workspace))
      : {label: over ? t('agent-offline') : t('agent-connecting'), tone: 'neutral'}
    const contact = mostUrgent(state?.contacts ?? [])
    const isPreview = workspace.interactions.some(it => it.contact === contact && it.isPreview)
    setText(this.heading, contact ? contactStatus(contact, isPreview).label : status.label)
    const pending = state?.pending && presenceStatus({state: 'not-ready', ...state.pending}, reasons)
    const since = state?.presence.since ? Date.parse(state.presence.since) - ahead : undefined
    const label = pending ? t('agent-status-next', {status: isolate(pending.label)}) : status.label
    this.menu.title = state?.pending ? statusCause(workspace, state.pending) : ''
    patch(
      this.#status,
      h('span', {class: 'visually-hidden'}, t('agent-status-label')),
      dot((pending || status).tone),
      h('b', {class: 'truncate'}, label),
      !pending && timer({since}, {class: 'muted num', 'aria-hidden': 'true'}),
      icon('chevron-down', 'icon--sm'),
    )
  }
}
