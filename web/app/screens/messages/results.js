/** The messages that match a search. */
import {dataTable} from '../../components/table.js'
import {banner, button, emptyState, errorState, loadingState} from '../../components/widgets.js'
import {get} from '../../core/api.js'
import {h, patch} from '../../core/dom.js'
import {formatInstant, formatNumber, joinParts, timeZone} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {setQuery} from '../../core/router.js'
import {formatRange} from '../reports/period.js'
import {excerpt} from './excerpt.js'
import {transcriptOpener} from './opener.js'

/** @typedef {import('../../api-types.js').Message} Message */

const PAGE_SIZE = 50
/** A node examines a limited number of messages per page, so a search continues through empty pages for this long. */
const NO_RESULTS_TIMEOUT_MS = 20_000

/** @param {import('./index.js').ListContext} context */
function matchTable({filters, directory}) {
  const author = (/** @type {Message} */ {author, agent, sender_name: name, reply_to, set_aside}) =>
    name ||
    (set_aside && reply_to) ||
    directory.name('agent', agent) ||
    t(author === 'system' ? 'messages-automatic' : 'contacts-customer')
  const passage = (/** @type {Message} */ {subject, text}) => {
    const {before, match, after} = excerpt(subject ? `${subject} · ${text}` : text, filters.text)
    return h('bdi', null, before, match && h('mark', null, match), after)
  }
  const time = (/** @type {Message} */ {at}) =>
    formatInstant(Date.parse(at ?? ''), {day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit'})
  /** @type {import('../../components/table.js').Column<Message>[]} */
  const columns = [
    {id: 'author', label: t('messages-author'), header: true, cell: row => transcriptOpener(row, author(row))},
    {id: 'text', label: t('messages-text'), class: 'messages__excerpt', cell: passage},
    {
      id: 'queue',
      label: t('reports-filter-queue'),
      class: 'contacts__detail hide-sm',
      cell: ({queue}) => directory.name('queue', queue),
    },
    {id: 'time', label: t('messages-time'), class: 'hide-sm', cell: time},
  ]
  return dataTable({
    label: t('messages-results'),
    class: 'table--roomy',
    columns,
    keyOf: ({contact, seq}) => `${contact} ${seq}`,
    onActivate: ({contact}) => setQuery({contact}),
  })
}

/** Builds the contents of the list's card, and starts the search. @param {import('./index.js').ListContext} context */
export function searchResults(context) {
  const {filters, period, signal} = context
  const summary = h('small', {role: 'status'})
  const table = matchTable(context)
  const status = h('div', {class: 'contacts__status'}, loadingState())
  table.hidden = true
  /** @type {Message[]} */
  let matches = []
  /** @type {string | null} */
  let cursor = null
  let [isIncomplete, isReading] = [false, false]

  function render() {
    const count = t(cursor ? 'contacts-count-more' : 'contacts-count', {count: formatNumber(matches.length)})
    patch(summary, joinParts([count, formatRange(period), timeZone()]))
    table.rows = matches
    table.hidden = !matches.length
    patch(
      status,
      isIncomplete && banner({tone: 'warn', title: t('messages-incomplete')}),
      cursor
        ? h('div', {class: 'card__foot'}, button(t('contacts-continue'), {onclick: readMore}))
        : !matches.length &&
            emptyState({icon: 'search', title: t('messages-empty'), detail: t('messages-empty-detail')}),
    )
  }

  async function readMore() {
    if (isReading) return
    isReading = true
    status.ariaBusy = 'true'
    const [before, deadline] = [matches.length, performance.now() + NO_RESULTS_TIMEOUT_MS]
    try {
      do {
        const query = {...filters, from: period.from, to: period.to, limit: PAGE_SIZE, cursor}
        const page = await get('/v1/messages', query, {slow: true})
        matches = [...matches, ...page.messages]
        cursor = page.next_cursor
        isIncomplete ||= page.incomplete
      } while (cursor && matches.length === before && performance.now() < deadline && !signal.aborted)
      render()
    } catch (error) {
      patch(status, errorState(error, readMore))
    }
    isReading = false
    status.ariaBusy = 'false'
  }
  readMore()
  return [
    h(
      'div',
      {class: 'card__head'},
      h('h2', null, t(filters.only ? `messages-only-${filters.only}` : 'messages-results')),
      summary,
    ),
    table,
    status,
  ]
}
