/** Lists of closed contacts: search results, and the agent's own recent contacts. */
import {button, card, emptyState, errorState, loadingState} from '../../components/widgets.js'
import {get} from '../../core/api.js'
import {h, icon, patch} from '../../core/dom.js'
import {formatDuration, formatPhone, formatRecent, joinParts, timeZone} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {pastDetails, transcriptLink} from './customer-pane.js'
import {channelIcon, isCall, outcomeName, parseNumber} from './model.js'
import {dial} from './toolbar.js'

/**
 * @typedef {import('./workspace.js').Workspace} Workspace
 * @typedef {import('./model.js').PastContact & {contact: string, name: string | null, address: string | null, customer?: string | null, duration_ms: number}} FoundContact
 * @typedef {{contacts: FoundContact[], more: boolean, incomplete: boolean}} FoundContacts
 */

const RECENT_MAX = 15

/** @param {Workspace} workspace @param {FoundContact} found @param {boolean} isOwn */
function contactItem(workspace, found, isOwn) {
  const address = found.address ? formatPhone(found.address) : ''
  const name = found.name || address || t('agent-unknown-customer')
  const number = isCall(found) && parseNumber(found.address ?? '')
  const hasTranscript = Boolean(found.messages) && (isOwn || found.agent === workspace.agent)
  const call = {
    icon: 'phone',
    iconOnly: true,
    kind: 'ghost',
    onclick: () => dial(workspace, {number: number || '', queue: found.queue}),
  }
  return h(
    'li',
    {key: `${found.contact} ${found.arrived_at}`, class: 'found'},
    h('span', {class: 'glyph is-neutral'}, icon(channelIcon(found))),
    h(
      'div',
      {class: 'lines found__customer'},
      h('b', {class: 'truncate'}, h('bdi', null, name)),
      h('small', null, joinParts([found.name ? address : '', pastDetails(workspace, found)])),
    ),
    h(
      'div',
      {class: 'lines found__outcome'},
      h('span', null, h('bdi', null, outcomeName(found, workspace.choices.dispositions))),
      found.notes && h('small', {class: 'note', dir: 'auto'}, found.notes),
      hasTranscript && h('span', null, transcriptLink(workspace, found.contact, name)),
    ),
    h(
      'div',
      {class: 'lines found__time num'},
      h('span', null, formatRecent(found.arrived_at)),
      found.duration_ms > 0 && h('small', null, formatDuration(found.duration_ms)),
    ),
    h('span', {class: 'found__action'}, number && button(t('agent-call-customer', {name}), call)),
  )
}

/** Loads closed contacts, and builds the list or its loading, empty or error state. */
export class ContactList {
  /** @type {FoundContacts | undefined} */
  #found
  /** @type {unknown} */
  #error
  /** The search text, or undefined for the agent's own contacts. @type {string | undefined} */
  customer
  #requests = 0

  /** @param {Workspace} workspace */
  constructor(workspace) {
    this.workspace = workspace
  }

  /** @param {string} [customer] */
  async load(customer) {
    const request = ++this.#requests
    if (customer !== this.customer) this.#found = undefined
    this.customer = customer
    this.#error = undefined
    this.workspace.invalidate()
    const query = customer === undefined ? {} : {customer}
    const result = await get('/seat/contacts', query, {slow: true}).then(
      found => ({found, error: undefined}),
      error => ({found: undefined, error}),
    )
    if (request !== this.#requests) return
    this.#found = result.found
    this.#error = result.error
    this.workspace.invalidate()
  }

  /** @param {number} [max] the most rows */
  build(max) {
    if (this.#error) return errorState(this.#error, () => this.load(this.customer))
    if (!this.#found) return loadingState()
    const {contacts, more, incomplete} = this.#found
    const isSearch = this.customer !== undefined
    const empty = isSearch
      ? {icon: 'search', title: t('agent-search-empty'), detail: t('agent-search-scope')}
      : {icon: 'clock', title: t('agent-recent-empty'), detail: t('agent-recent-empty-detail')}
    const notes = [isSearch && more && t('agent-search-more'), incomplete && t('agent-records-incomplete')]
    return h(
      'div',
      {key: 'contacts', class: 'contact-list'},
      contacts.length
        ? h(
            'ul',
            {class: 'list'},
            ...contacts.slice(0, max).map(found => contactItem(this.workspace, found, !isSearch)),
          )
        : emptyState(empty),
      ...notes.map(note => note && h('p', {class: 'contact-list__note muted'}, note)),
    )
  }
}

/** The card of the agent's recent contacts. */
export class RecentContacts extends ContactList {
  /** @param {Workspace} workspace @param {HTMLElement} parent */
  constructor(workspace, parent) {
    super(workspace)
    this.parent = parent
  }

  render() {
    const heading = {title: t('agent-recent'), subtitle: t('agent-times-in', {zone: timeZone()})}
    patch(this.parent, card(heading, h('div', {class: 'card__body card__body--list'}, this.build(RECENT_MAX))))
  }
}
