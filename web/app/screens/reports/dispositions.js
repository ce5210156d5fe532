/** Handled contacts by disposition. */
import {meter, rankedBars} from '../../charts/bars.js'
import {dataTable} from '../../components/table.js'
import {card, emptyState} from '../../components/widgets.js'
import {h} from '../../core/dom.js'
import {formatNumber, formatPercent} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {lazyBody} from './cards.js'
import {urlOf} from './filters.js'
import {nameCell} from './table.js'

/**
 * @typedef {import('./report.js').Report} Report
 * @typedef {Awaited<ReturnType<Report['readDispositions']>>[number]} Count
 */

/** How many dispositions the overview ranks, before "Other". */
const OVERVIEW_MAX = 6

/** @param {Report} report @param {string | null} disposition */
const nameOf = ({directory}, disposition) => directory.name('disposition', disposition) || t('reports-no-disposition')

/** @param {Report} report @param {string | null} disposition @param {string} [id] */
function contactsUrl({filters, kind, period: {from, to}}, disposition, id) {
  const {queue, team, agent} = filters
  return disposition
    ? urlOf('/contacts', {queue, team, agent, ...(id && {[kind]: id}), from, to, disposition})
    : undefined
}

/** Ranks the dispositions, and merges those after the first `limit`. @param {Report} report @param {Count[]} counts */
export function rank(report, counts, limit = Number.POSITIVE_INFINITY) {
  /** @type {Map<string | null, number>} */
  const totals = new Map()
  for (const {disposition, contacts} of counts) totals.set(disposition, (totals.get(disposition) ?? 0) + contacts)
  /** @type {import('../../charts/bars.js').Category[]} */
  const ranked = [...totals]
    .sort(([, one], [, other]) => other - one)
    .map(([code, value]) => ({
      label: nameOf(report, code),
      value,
      href: contactsUrl(report, code),
      tone: code ? undefined : 'neutral',
    }))
  if (ranked.length <= limit + 1) return ranked
  const rest = ranked.splice(limit).reduce((sum, {value}) => sum + value, 0)
  ranked.push({label: t('reports-other'), value: rest, tone: 'neutral'})
  return ranked
}

/** Builds the overview's card. @param {Report} report */
export function dispositionsCard(report) {
  const load = async () => {
    const ranked = rank(report, await report.readDispositions(), OVERVIEW_MAX)
    return ranked.length ? rankedBars(ranked) : emptyState({title: t('charts-no-data')})
  }
  const subtitle = t(report.filters.channel ? 'reports-dispositions-all-channels' : 'reports-dispositions-detail')
  return card({title: t('reports-subject-dispositions'), subtitle}, lazyBody(load))
}

/** @param {Report} report @returns {Promise<import('./index.js').View | null>} */
export async function dispositionsView(report) {
  const counts = await report.readDispositions()
  if (!counts.length) return null
  const {directory, kind} = report
  /** @type {Map<string, number>} */
  const totals = new Map()
  for (const {id, contacts} of counts) totals.set(id, (totals.get(id) ?? 0) + contacts)
  const name = (/** @type {Count} */ {id}) => directory.name(kind, id)
  const disposition = (/** @type {Count} */ count) => nameOf(report, count.disposition)
  const share = (/** @type {Count} */ {id, contacts}) => contacts / (totals.get(id) ?? contacts)
  const contacts = (/** @type {Count} */ count) => {
    const href = contactsUrl(report, count.disposition, count.id)
    return h(href ? 'a' : 'span', {href}, formatNumber(count.contacts))
  }
  /** @type {import('../../components/table.js').Column<Count>[]} */
  const columns = [
    {id: 'name', label: t(`reports-filter-${kind}`), header: true, cell: ({id}) => nameCell(report, id), sortBy: name},
    {id: 'disposition', label: t('reports-filter-disposition'), cell: disposition, sortBy: disposition},
    {id: 'contacts', label: t('reports-contacts'), numeric: true, cell: contacts, sortBy: count => count.contacts},
    {
      id: 'share',
      label: t('reports-share'),
      numeric: true,
      class: 'level-head',
      cell: count => h('span', {class: 'level'}, formatPercent(share(count), 1), meter(share(count))),
      sortBy: share,
    },
    {
      id: 'resolved',
      label: t('reports-resolved'),
      numeric: true,
      cell: count => formatNumber(count.resolved),
      sortBy: count => count.resolved,
    },
  ]
  const title = t(`reports-table-${kind}`)
  const table = dataTable({
    label: title,
    class: 'table--figures',
    columns,
    keyOf: count => `${count.id} ${count.disposition}`,
    sort: {id: 'name'},
  })
  table.rows = counts.toSorted((one, other) => other.contacts - one.contacts)
  const ranking = card(
    {title: t('reports-subject-dispositions'), subtitle: t('reports-dispositions-detail'), class: 'report__aside'},
    h('div', {class: 'card__body'}, rankedBars(rank(report, counts))),
  )
  return {
    content: h(
      'div',
      {class: 'report__row'},
      card({title, subtitle: t('reports-table-hint'), class: 'card--table'}, table),
      ranking,
    ),
    csv: () => [
      [t('reports-id'), ...columns.map(({label}) => String(label))],
      ...table.sortedRows.map(count => [
        count.id,
        name(count),
        disposition(count),
        count.contacts,
        share(count),
        count.resolved,
      ]),
    ],
  }
}
