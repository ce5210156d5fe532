/** Mean scores, each with its count and margin of error. Agents are listed by name, because ranks would be chance. */
import {toastError} from '../../components/toast.js'
import {badge, button, card, emptyState, statTile} from '../../components/widgets.js'
import {get, now} from '../../core/api.js'
import {h, patch, svg} from '../../core/dom.js'
import {requireComplete} from '../../core/export-guard.js'
import {addDays, formatNumber, joinParts} from '../../core/format.js'
import {LOCALE, t} from '../../core/i18n.js'
import {plainTable, sum} from '../dashboard/shared.js'
import {downloadCsv, periodColumns, withConstants} from '../reports/export.js'
import {filter, periodMenu, urlOf} from '../reports/filters.js'
import {formatRange, periodOf} from '../reports/period.js'
import {readCards} from './cards.js'
import {directoryFilters, formatScore, incompleteBanner, pickQuery} from './widgets.js'

/**
 * @typedef {import('../../api-types.js').QualityReport} QualityReport
 * @typedef {QualityReport['overall']} Mean
 * @typedef {QualityReport['agents'][number] & {name: string}} AgentRow
 */

const COUNTERS = /** @type {const} */ (['pending', 'skipped', 'critical_failures', 'disputed'])

/** @param {typeof COUNTERS[number]} name */
const counterLabel = name => t(`quality-count-${name.replace('_', '-')}`)
/** @param {Mean} score */
const formatMargin = ({margin}) => (margin === null ? '–' : `±${formatNumber(margin)}`)
const meanHeadings = () => [t('quality-mean'), t('quality-margin'), t('quality-count')]
const agentHeadings = () => [t('reports-filter-agent'), ...meanHeadings(), ...COUNTERS.map(counterLabel)]

/** Draws a mean and its confidence interval on a scale from 0 to 100. @param {Mean} score */
function intervalPlot({mean, margin}) {
  if (mean === null) return null
  // A single review does not bound the mean at all.
  const [low, high] = margin === null ? [0, 100] : [Math.max(0, mean - margin), Math.min(100, mean + margin)]
  return svg(
    'svg',
    {class: 'confidence hide-sm', 'aria-hidden': 'true'},
    svg('rect', {x: `${low}%`, width: `${high - low}%`, height: '100%', rx: 3}),
    svg('circle', {cx: `${mean}%`, cy: '50%', r: 4}),
  )
}

/** @param {Mean} score */
const meanCells = score => [
  h('span', {class: 'score'}, intervalPlot(score), h('b', null, formatScore(score.mean))),
  formatMargin(score),
  formatNumber(score.count),
]

/** @param {string} label @param {Mean} score */
const meanTile = (label, score) =>
  statTile({
    label,
    value: formatScore(score.mean),
    note: joinParts([score.margin !== null && formatMargin(score), t('quality-review-count', {count: score.count})]),
  })

/** @param {string} title @param {string[]} headings @param {(Node | string)[][]} rows */
const tableCard = (title, headings, rows) => rows.length > 0 && card({title}, plainTable(title, headings, rows))

/** @param {AgentRow} row */
const agentCells = row => [
  h(
    'span',
    {class: 'row'},
    h('a', {class: 'quality__link', href: urlOf('/quality/reviews', {show: 'all', agent: row.agent})}, row.name),
    row.too_few_contacts && badge(t('quality-too-few'), 'neutral'),
  ),
  ...meanCells(row.score),
  ...COUNTERS.map(name => formatNumber(row[name])),
]

/** @param {AgentRow[]} agents */
const csvRows = agents => [
  agentHeadings(),
  ...agents.map(row => [
    row.name,
    row.score.mean,
    row.score.margin,
    row.score.count,
    ...COUNTERS.map(name => row[name]),
  ]),
]

/** @param {QualityReport} report @param {import('./model.js').ScoreCard[]} cards */
function breakdowns({items, weeks}, cards) {
  const hasSeveralCards = new Set(items.map(item => item.card)).size > 1
  const itemRows = items.map(item => {
    const cardName = hasSeveralCards && h('small', null, cards.find(({id}) => id === item.card)?.name ?? item.card)
    return [h('span', {class: 'lines quality__name'}, item.name, cardName), ...meanCells(item.score)]
  })
  const weekRows = weeks.map(week => {
    const from = String(week.from).slice(0, 10)
    return [formatRange({from, to: addDays(from, 7)}), ...meanCells(week.score)]
  })
  return h(
    'div',
    {class: 'quality__columns'},
    tableCard(t('quality-by-item'), [t('quality-item'), ...meanHeadings()], itemRows),
    tableCard(t('quality-by-week'), [t('quality-week'), ...meanHeadings()], weekRows),
  )
}

/** @param {import('./views.js').ViewContext} context */
export async function showReport(context) {
  const {query, isOwn, user, directory, body, controls, signal} = context
  const period = periodOf(query, 'last-28-days', now())
  const cards = isOwn ? [] : await readCards()
  context.setFilters(
    periodMenu(period, signal),
    !isOwn && directoryFilters(context, ['queue', 'team', 'agent']),
    cards.length > 1 &&
      filter(
        'card',
        query.get('card'),
        cards.map(({id, name}) => ({value: id, label: name})),
      ),
  )
  const filters = isOwn ? {agent: user.person} : pickQuery(query, ['queue', 'team', 'agent', 'card'])
  /** @type {QualityReport} */
  const report = await get('/v1/reports/quality', {...filters, from: period.from, to: period.to}, {slow: true})
  const agents = report.agents
    .map(row => ({...row, name: directory.name('agent', row.agent)}))
    .sort((one, other) => one.name.localeCompare(other.name, LOCALE))
  const csv = withConstants(csvRows(agents), periodColumns(period, now()))
  const save = async () => {
    requireComplete({isIncomplete: report.incomplete})
    downloadCsv(joinParts([context.title, formatRange(period)]), csv)
  }
  patch(
    controls,
    !isOwn && button(t('reports-export-csv'), {icon: 'download', onclick: () => save().catch(toastError)}),
  )
  patch(
    body,
    report.incomplete && incompleteBanner(),
    h(
      'div',
      {class: 'stats'},
      meanTile(t('quality-mean'), report.overall),
      isOwn && report.team && meanTile(t('quality-team-mean'), report.team),
      COUNTERS.filter(name => !isOwn || (name !== 'pending' && name !== 'skipped')).map(name =>
        statTile({
          label: counterLabel(name),
          value: formatNumber(sum(agents, row => row[name])),
          note: t('quality-in-sample'),
        }),
      ),
    ),
    h('small', null, t('quality-report-note')),
    report.overall.count
      ? breakdowns(report, cards)
      : card({}, emptyState({icon: 'reports', title: t('quality-no-scores')})),
    !isOwn && tableCard(t('quality-by-agent'), agentHeadings(), agents.map(agentCells)),
  )
}
