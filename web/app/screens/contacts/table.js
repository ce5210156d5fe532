/** The table of closed contacts. */
import {dataTable} from '../../components/table.js'
import {badge} from '../../components/widgets.js'
import {h, icon} from '../../core/dom.js'
import {formatDuration, formatInstant, formatPhone} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {addressOf, channelIcon, channelName, customerName, describeOutcome, waitOf} from './contact.js'

/**
 * @typedef {import('./contact.js').ListedContact} ListedContact
 * @typedef {import('../reports/directory.js').Directory} Directory
 */

/**
 * @param {object} options
 * @param {Directory} options.directory
 * @param {(contact: ListedContact) => void} options.onOpen
 * @param {(contact: ListedContact) => boolean} options.isOpen
 * @param {(contact: ListedContact) => import('../../core/dom.js').Child} options.actions
 */
export function contactTable({directory, onOpen, isOpen, actions}) {
  const queue = (/** @type {ListedContact} */ contact) => directory.name('queue', contact.queue)
  const agent = (/** @type {ListedContact} */ contact) => directory.name('agent', contact.agent)
  const talk = (/** @type {ListedContact} */ contact) => (contact.answered_ms ? contact.talk_ms : null)
  const result = (/** @type {ListedContact} */ contact) =>
    directory.name('disposition', contact.disposition) || describeOutcome(contact)
  const tone = (/** @type {ListedContact} */ {answered_ms, resolved}) =>
    answered_ms ? (resolved ? 'good' : 'neutral') : 'warn'
  const customer = (/** @type {ListedContact} */ contact) => {
    const buttons = actions(contact)
    return h(
      'span',
      {class: 'row'},
      h(
        'span',
        {class: 'contacts__channel', role: 'img', 'aria-label': channelName(contact.channel)},
        icon(channelIcon(contact.channel)),
      ),
      h(
        'span',
        {class: 'lines contacts__customer'},
        h(
          'button',
          {type: 'button', class: 'truncate', dir: 'auto', onclick: () => onOpen(contact)},
          customerName(contact),
        ),
        contact.attributes.name && h('small', {class: 'truncate'}, formatPhone(addressOf(contact))),
      ),
      buttons && h('span', {class: 'row push'}, buttons),
    )
  }
  const arrived = (/** @type {ListedContact} */ contact) =>
    formatInstant(contact.arrived_ms, {day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit'})
  /** @type {import('../../components/table.js').Column<ListedContact>[]} */
  const columns = [
    {id: 'customer', label: t('contacts-customer'), header: true, cell: customer, sortBy: customerName},
    {
      id: 'arrived',
      label: t('contacts-arrived'),
      class: 'contacts__arrived',
      cell: arrived,
      sortBy: contact => contact.arrived_ms,
    },
    {id: 'queue', label: t('reports-filter-queue'), class: 'hide-sm', cell: queue, sortBy: queue},
    {id: 'agent', label: t('reports-filter-agent'), class: 'hide-sm', cell: agent, sortBy: agent},
    {
      id: 'wait',
      label: t('contacts-wait'),
      class: 'contacts__detail hide-sm',
      numeric: true,
      cell: contact => formatDuration(waitOf(contact)),
      sortBy: waitOf,
    },
    {
      id: 'talk',
      label: t('contacts-talk'),
      class: 'contacts__detail hide-sm',
      numeric: true,
      cell: contact => formatDuration(talk(contact)),
      sortBy: talk,
    },
    {
      id: 'result',
      label: t('reports-filter-disposition'),
      cell: contact => badge(h('span', {class: 'truncate'}, result(contact)), tone(contact)),
      sortBy: result,
    },
    {
      id: 'notes',
      label: t('contacts-notes'),
      class: 'contacts__notes hide-sm',
      cell: ({notes}) => h('bdi', null, notes),
      sortBy: ({notes}) => notes || null,
    },
  ]
  return dataTable({
    label: t('nav-contacts'),
    class: 'table--roomy',
    columns,
    keyOf: contact => `${contact.contact} ${contact.closed_ms}`,
    sort: {id: 'arrived', descending: true},
    onActivate: onOpen,
    rowAttributes: contact => ({'aria-current': isOpen(contact) && 'true'}),
  })
}
