/** The survey report: CSAT and NPS, each with its number of responses and margin of error. */
import {stateBar} from '../../charts/bars.js'
import {sparkline} from '../../charts/sparkline.js'
import {dataTable} from '../../components/table.js'
import {card, statTile} from '../../components/widgets.js'
import {h} from '../../core/dom.js'
import {formatNumber, formatPercent} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {dayCount, slotAt, slotsOf} from './period.js'
import {combine} from './survey-results.js'
import {nameCell} from './table.js'

/**
 * @typedef {import('./report.js').Report} Report
 * @typedef {ReturnType<typeof combine>} Results
 * @typedef {Results & {id: string}} Line
 * @typedef {import('../../components/table.js').Column<Line>} Column
 */

const QUESTIONS = /** @type {const} */ (['csat', 'nps'])
const GROUPS = /** @type {const} */ (['promoters', 'passives', 'detractors'])
const TONES = /** @type {const} */ ({promoters: 'good', passives: 'neutral', detractors: 'bad'})
/** Longer periods have weekly trends. */
const DAILY_TREND_DAYS_MAX = 31

/** @param {string} name */
const labelOf = name => t(`reports-survey-${name}`)

/** @param {Results} total @param {Results[]} trend */
function tiles(total, trend) {
  const scores = QUESTIONS.map(question => {
    const {responses: count, score, margin} = total[question]
    return statTile({
      label: labelOf(question),
      value: formatNumber(score),
      title: labelOf(`${question}-about`),
      chart: sparkline(trend.map(results => results[question].score)),
      note: count ? t('reports-survey-estimate', {margin: formatNumber(margin), count}) : labelOf('none'),
    })
  })
  const shares = GROUPS.map(group =>
    statTile({
      label: labelOf(group),
      value: formatPercent(total.nps.responses ? total[group] / total.nps.responses : null),
      note: labelOf(`${group}-about`),
    }),
  )
  const rate = statTile({
    label: labelOf('rate'),
    value: formatPercent(Math.max(total.csat.responses, total.nps.responses) / total.handled),
    note: t('reports-survey-rate-about', {count: total.handled}),
  })
  return h('div', {class: 'stats'}, scores, shares, rate)
}

/** Scores are not sortable, because a ranking within the margins of error is chance. @param {'csat' | 'nps'} question @returns {Column[]} */
const questionColumns = question => [
  {
    id: question,
    label: labelOf(question),
    numeric: true,
    cell: ({[question]: {score, margin}}) => [
      formatNumber(score),
      margin !== null && h('small', null, ` ±${formatNumber(margin)}`),
    ],
  },
  {
    id: `${question}-responses`,
    label: labelOf(`${question}-responses`),
    numeric: true,
    cell: line => formatNumber(line[question].responses),
    sortBy: line => line[question].responses,
  },
]

/** @param {Report} report @returns {Column[]} */
const columnsOf = report => [
  {
    id: 'name',
    label: t(`reports-filter-${report.kind}`),
    header: true,
    cell: ({id}) => nameCell(report, id),
    sortBy: ({id}) => report.directory.name(report.kind, id),
  },
  {
    id: 'handled',
    label: labelOf('handled'),
    numeric: true,
    cell: line => formatNumber(line.handled),
    sortBy: line => line.handled,
  },
  ...QUESTIONS.flatMap(questionColumns),
  {
    id: 'shares',
    label: labelOf('distribution'),
    class: 'report__shares hide-sm',
    cell: line =>
      line.nps.responses > 0 &&
      stateBar(GROUPS.map(group => ({label: labelOf(group), value: line[group], tone: TONES[group]}))),
  },
]

/** @param {Report} report @param {Line[]} lines */
function csvOf({directory, kind}, lines) {
  const headings = ['handled', ...QUESTIONS.flatMap(name => [name, `${name}-margin`, `${name}-responses`]), ...GROUPS]
  const cells = (/** @type {Line} */ line) => [
    line.id,
    directory.name(kind, line.id),
    line.handled,
    ...[line.csat, line.nps].flatMap(({score, margin, responses}) => [score, margin, responses]),
    ...GROUPS.map(group => line[group]),
  ]
  return [[t('reports-id'), t(`reports-filter-${kind}`), ...headings.map(labelOf)], ...lines.map(cells)]
}

/** @param {Report} report @returns {Promise<import('./index.js').View | null>} */
export async function surveysView(report) {
  const {kind, period, now} = report
  const interval = dayCount(period) > DAILY_TREND_DAYS_MAX ? 'week' : 'day'
  // A row per agent and interval is too much to read for sparklines alone.
  const by = kind === 'queue' ? interval : undefined
  const rows = await report.readSurveys(by)
  if (!rows.length) return null
  const slots = by ? slotsOf(period, by, now) : []
  const trend = slots.map(slot => combine(rows.filter(row => slotAt(slots, row.from_ms) === slot)))
  const title = t(`reports-table-${kind}`)
  const table = dataTable({
    label: title,
    class: 'table--figures',
    columns: columnsOf(report),
    keyOf: line => line.id,
    sort: {id: 'name'},
  })
  table.rows = [...new Set(rows.map(row => row.id))].map(id => ({id, ...combine(rows.filter(row => row.id === id))}))
  const legend = GROUPS.map(group => h('li', null, h('i', {class: `dot is-${TONES[group]}`}), labelOf(group)))
  const actions = h('ul', {class: 'legend hide-sm'}, legend)
  return {
    content: [
      tiles(combine(rows), trend),
      card({title, subtitle: labelOf('hint'), actions, class: 'card--table'}, table),
    ],
    csv: () => csvOf(report, table.sortedRows),
  }
}
