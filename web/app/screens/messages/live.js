/** The written conversations that agents are handling. */
import {dataTable} from '../../components/table.js'
import {errorState, loadingState, scopedEmptyState} from '../../components/widgets.js'
import {get} from '../../core/api.js'
import {h, patch} from '../../core/dom.js'
import {formatNumber, formatRecent} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {setQuery} from '../../core/router.js'
import {customerName} from '../contacts/contact.js'
import {repeat} from '../dashboard/repeat.js'
import {isWritten} from './access.js'
import {transcriptOpener} from './opener.js'

/** @typedef {Required<import('../../api-types.js').Contact>} Contact */

const REFRESH_MS = 5000
const PAGE_SIZE = 1000

/** @param {import('./index.js').ListContext['filters']} filters */
async function readConversations({queue, agent}) {
  /** @type {Contact[]} */
  const all = []
  /** @type {string | null} */
  let cursor = null
  do {
    const page = await get('/v1/contacts', {queue, state: 'connected', limit: PAGE_SIZE, cursor})
    all.push(...page.contacts)
    cursor = page.next_cursor
  } while (cursor)
  return all.filter(contact => isWritten(contact) && (!agent || contact.agent === agent))
}

/** @param {import('../reports/directory.js').Directory} directory */
function conversationTable(directory) {
  const customer = (/** @type {Contact} */ {channel, attributes = {}}) => customerName({channel, attributes})
  const queue = (/** @type {Contact} */ contact) => directory.name('queue', contact.queue)
  const agent = (/** @type {Contact} */ contact) => directory.name('agent', contact.agent)
  const arrived = (/** @type {Contact} */ contact) => Date.parse(contact.arrived_at ?? '')
  /** @type {import('../../components/table.js').Column<Contact>[]} */
  const columns = [
    {
      id: 'customer',
      label: t('contacts-customer'),
      header: true,
      cell: contact => transcriptOpener(contact, customer(contact)),
      sortBy: customer,
    },
    {id: 'agent', label: t('reports-filter-agent'), cell: agent, sortBy: agent},
    {id: 'queue', label: t('reports-filter-queue'), class: 'hide-sm', cell: queue, sortBy: queue},
    {id: 'arrived', label: t('contacts-arrived'), cell: contact => formatRecent(arrived(contact)), sortBy: arrived},
  ]
  return dataTable({
    label: t('messages-live'),
    class: 'table--roomy',
    columns,
    keyOf: ({contact}) => contact,
    sort: {id: 'arrived'},
    onActivate: ({contact}) => setQuery({contact}),
  })
}

/** Builds the contents of the list's card, and keeps them current. @param {import('./index.js').ListContext} context */
export function liveConversations({filters, directory, signal}) {
  const count = h('small')
  const table = conversationTable(directory)
  const status = h('div', {class: 'contacts__status'}, loadingState())
  table.hidden = true
  async function refresh() {
    try {
      const rows = await readConversations(filters)
      table.rows = rows
      table.hidden = !rows.length
      count.textContent = formatNumber(rows.length)
      const empty = {icon: 'chat', title: t('messages-live-empty'), detail: t('messages-live-empty-detail')}
      patch(status, !rows.length && scopedEmptyState(empty))
    } catch (error) {
      patch(status, errorState(error))
    }
  }
  repeat(refresh, REFRESH_MS, signal)
  return [h('div', {class: 'card__head'}, h('h2', null, t('messages-live')), count), table, status]
}
