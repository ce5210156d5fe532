/** The reports on queues, sites, agents and agent states: tiles, charts and a table. */
import {stateBar} from '../../charts/bars.js'
import {card} from '../../components/widgets.js'
import {h} from '../../core/dom.js'
import {formatDuration, joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {STATE_TONES} from './agent-states.js'
import {heatCard, tiles, volumeCard} from './cards.js'
import {dispositionsCard} from './dispositions.js'
import {labelOf, metric, totalOf} from './metrics.js'
import {earlierRange, formatRange} from './period.js'
import {byInterval, linesOf, reportCsv, reportTable} from './table.js'

const TRAFFIC_COLUMNS = [
  'offered',
  'answered',
  'abandoned',
  'short-abandons',
  'rejected',
  'service-level',
  'asa',
  'aht',
]
const STATE_PARTS = ['handling', 'available', 'breaks', 'not-ready', 'unreachable']
/** Each subject's metrics. @type {Record<string, {tiles: string[], columns: string[]}>} */
const LAYOUTS = {
  queues: {
    tiles: ['offered', 'service-level', 'abandon-rate', 'asa', 'aht', 'fcr'],
    columns: [...TRAFFIC_COLUMNS, 'repeats', 'fcr'],
  },
  sites: {tiles: ['offered', 'answered', 'service-level', 'abandon-rate', 'asa', 'aht'], columns: TRAFFIC_COLUMNS},
  agents: {
    tiles: ['answered', 'aht', 'occupancy', 'transferred', 'declined', 'missed'],
    columns: ['answered', 'aht', 'transferred', 'declined', 'missed', 'at-work', 'breaks', 'occupancy'],
  },
  states: {tiles: [...STATE_PARTS, 'occupancy'], columns: ['at-work', ...STATE_PARTS]},
}

/** @typedef {{id: string, counter: string, columns: string[]}} Topic Figures that are shown only where `counter` is not 0. */
/** Each has a table of its own, because one table would not fit a laptop's screen. @type {Topic[]} */
const TOPICS = [
  {id: 'outbound', counter: 'calls', columns: ['dialled', 'reached', 'outbound-talk']},
  {id: 'quality', counter: 'packets', columns: ['packet-loss', 'jitter']},
  {
    id: 'responses',
    counter: 'responded',
    columns: ['responded', 'first-response', 'resolved', 'resolution', 'open-first-response', 'open-resolution'],
  },
]

/** @param {import('./table.js').Line} line @param {Topic} topic */
const hasTopic = ({sums, earlier}, {counter}) => Boolean(sums[counter] || earlier[counter])

/** @param {import('./report.js').Report} report @param {import('./table.js').Line[]} lines @param {Topic} topic */
function topicCard(report, lines, topic) {
  const title = t(`reports-topic-${topic.id}`)
  const shown = lines.filter(line => hasTopic(line, topic))
  return card({title, class: 'card--table'}, reportTable(report, shown, topic.columns.map(metric), {label: title}))
}

/** @returns {import('./table.js').Column} */
const stateBarColumn = () => ({
  id: 'shares',
  label: t('reports-share'),
  class: 'report__shares hide-sm',
  cell: ({sums}) =>
    stateBar(
      STATE_PARTS.map(id => ({label: labelOf(metric(id)), value: metric(id).value(sums) ?? 0, tone: STATE_TONES[id]})),
      {format: formatDuration},
    ),
})

const stateKey = () =>
  h(
    'ul',
    {class: 'legend hide-sm'},
    STATE_PARTS.map(id => h('li', null, h('i', {class: `dot is-${STATE_TONES[id]}`}), labelOf(metric(id)))),
  )

/** @param {import('./report.js').Report} report @returns {Promise<import('./index.js').View | null>} */
export async function statisticsView(report) {
  const {subject, kind, by, period, compareDays, directory} = report
  const hasCharts = kind !== 'agent'
  // A row per agent and interval is too much to read for sparklines alone.
  const hasSeries = hasCharts || report.rows !== 'total'
  const rows = await report.readFullRows(hasSeries ? by : undefined)
  if (!rows.length) return null
  const series = hasSeries ? byInterval(report, rows) : []
  const total = totalOf(rows)
  const hasRepeats = 'repeats' in total.sums
  const topics = subject === 'states' ? [] : TOPICS.filter(topic => hasTopic(total, topic))
  const metrics = LAYOUTS[subject].columns.filter(id => hasRepeats || (id !== 'repeats' && id !== 'fcr')).map(metric)
  const lines = linesOf(report, rows)
  const table = reportTable(report, lines, metrics, {extraColumns: subject === 'states' ? [stateBarColumn()] : []})
  const comparison =
    compareDays > 0 &&
    t('reports-table-comparison', {range: formatRange(earlierRange(period, compareDays, report.now))})
  const tableCard = card(
    {
      title: t(`reports-table-${report.rows === 'interval' ? 'interval' : kind}`),
      subtitle: joinParts([t('reports-table-hint'), comparison]),
      actions: subject === 'states' && stateKey(),
      class: 'card--table',
    },
    table,
  )
  // Later columns are appended, so that released columns keep their positions in the file.
  const appended = hasCharts ? ['short-abandons', 'abandon-rate'] : []
  const released = metrics.map(({id}) => id).filter(id => !appended.includes(id))
  const exported = [...released, ...topics.flatMap(({columns}) => columns), ...appended].map(metric)
  const target = kind === 'queue' ? directory.targetOf(rows.map(({id}) => id)) : null
  return {
    content: [
      tiles(report, LAYOUTS[subject].tiles.map(metric), total, series),
      hasCharts &&
        h('div', {class: 'report__row report__row--charts'}, volumeCard(report, series, target), heatCard(report)),
      h(
        'div',
        {class: 'report__tables'},
        tableCard,
        kind === 'queue' && dispositionsCard(report),
        topics.map(topic => topicCard(report, lines, topic)),
      ),
    ],
    csv: () => reportCsv(report, table.sortedRows, exported),
  }
}
