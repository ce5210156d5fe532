/** A report's table, and its export. */
import {meter} from '../../charts/bars.js'
import {dataTable} from '../../components/table.js'
import {avatar} from '../../components/widgets.js'
import {h, icon} from '../../core/dom.js'
import {t} from '../../core/i18n.js'
import {channelIcon} from '../contacts/contact.js'
import {secondsCell, secondsHeading, timeCell, timeHeading} from './export.js'
import {formatMetric, labelOf, totalOf} from './metrics.js'
import {earlierRange, slotAt, slotsOf} from './period.js'

/**
 * @typedef {import('./metrics.js').Metric} Metric
 * @typedef {import('./metrics.js').Row} Row
 * @typedef {import('./report.js').Report} Report
 * @typedef {Pick<Row, 'sums' | 'earlier'> & {id?: string, slot?: import('./period.js').Slot}} Line A total has neither id nor slot.
 * @typedef {import('../../components/table.js').Column<Line>} Column
 */

/** Each report's sort order, which lasts until the page is reloaded. @type {Map<string, import('../../components/table.js').Sort>} */
const sortOrders = new Map()

/** Adds up rows by interval, including the intervals without activity. @param {Report} report @param {Row[]} rows */
export function byInterval({period, by, now}, rows) {
  const slots = slotsOf(period, by, now)
  const groups = new Map(slots.map(slot => [slot, /** @type {Row[]} */ ([])]))
  for (const row of rows) groups.get(slotAt(slots, row.start))?.push(row)
  return [...groups].map(([slot, rows]) => ({slot, ...totalOf(rows)}))
}

/** Adds up rows by queue, agent or site. @param {Row[]} rows */
function byId(rows) {
  const groups = new Map(rows.map(({id}) => [id, /** @type {Row[]} */ ([])]))
  for (const row of rows) groups.get(row.id)?.push(row)
  return [...groups].map(([id, rows]) => ({id, ...totalOf(rows)}))
}

/** Returns the lines of the report's table. @param {Report} report @param {Row[]} rows @returns {Line[]} */
export function linesOf(report, rows) {
  if (report.rows === 'total') return byId(rows)
  if (report.rows === 'interval') return byInterval(report, rows)
  const slots = slotsOf(report.period, report.by, report.now)
  return rows.map(row => ({...row, slot: slotAt(slots, row.start)}))
}

/** Names a row's queue, agent or site. @param {Report} report @param {string | undefined} id */
export function nameCell({directory, kind}, id) {
  const name = directory.name(kind, id)
  const channel = directory.entries[kind].get(id ?? '')?.channels?.[0]
  const lead = kind === 'agent' ? avatar(name) : channel && icon(channelIcon(channel), 'muted')
  return h('span', {class: 'report__name', title: name}, lead, h('bdi', {class: 'truncate'}, name))
}

/** @param {Metric} metric */
const hasMeter = ({id}) => id === 'service-level' || id === 'occupancy'

/** @param {Report} report @param {Metric} metric @param {Line} line */
function figureCell(report, metric, {id, slot, sums, earlier}) {
  const range = slot ?? report.period
  /** @type {(value: number | null, range: import('./period.js').Range) => import('../../core/dom.js').Child} */
  const figure = (value, range) =>
    value && metric.countedAs
      ? h('a', {href: report.drillDown(metric.countedAs, {id, range})}, formatMetric(metric, value))
      : formatMetric(metric, value)
  const value = metric.value(sums)
  const comparison =
    report.compareDays > 0 &&
    h(
      'small',
      null,
      h('span', {class: 'visually-hidden'}, `${t('reports-earlier')} `),
      figure(metric.value(earlier), earlierRange(range, report.compareDays, report.now)),
    )
  const target = hasMeter(metric) && id && report.kind === 'queue' ? report.directory.targetOf([id]) : null
  const isMissed = value !== null && target !== null && value < target
  const figures = h(
    'span',
    {class: ['figure', isMissed && 'figure--missed']},
    h('span', null, figure(value, range)),
    comparison,
  )
  return hasMeter(metric)
    ? h('span', {class: 'level'}, figures, meter(value, {target, tone: isMissed ? 'bad' : 'accent'}))
    : figures
}

/**
 * Builds the table.
 * @param {Report} report
 * @param {Line[]} lines
 * @param {Metric[]} metrics
 * @param {{label?: string, extraColumns?: Column[]}} [options] Extra columns follow the names, and are not exported.
 */
export function reportTable(report, lines, metrics, {label, extraColumns = []} = {}) {
  const {directory, kind, rows} = report
  const name = (/** @type {Line} */ {id}) => directory.name(kind, id)
  const total = totalOf(/** @type {Row[]} */ (lines))
  /** @type {Column[]} */
  const columns = []
  if (rows !== 'total') {
    columns.push({
      id: 'interval',
      label: t('reports-filter-by'),
      header: rows === 'interval',
      cell: ({slot}) => slot?.label,
      sortBy: ({slot}) => slot?.start,
    })
  }
  if (rows !== 'interval')
    columns.push({
      id: 'name',
      label: t(`reports-filter-${kind}`),
      header: true,
      cell: ({id}) => nameCell(report, id),
      sortBy: name,
    })
  for (const column of columns) if (column.header) column.footer = () => t('reports-total')
  const figures = metrics.map(metric => ({
    id: metric.id,
    label: labelOf(metric),
    numeric: true,
    class: hasMeter(metric) ? 'level-head' : undefined,
    cell: (/** @type {Line} */ line) => figureCell(report, metric, line),
    sortBy: (/** @type {Line} */ {sums}) => metric.value(sums),
    footer: () => figureCell(report, metric, total),
  }))
  const key = `${report.subject} ${rows} ${metrics[0].id}`
  const table = dataTable({
    label: label ?? t(`reports-subject-${report.subject}`),
    class: 'table--figures',
    columns: [...columns, ...extraColumns, ...figures],
    keyOf: ({id, slot}) => `${slot?.start} ${id}`,
    sort: sortOrders.get(key) ?? (rows === 'total' ? {id: metrics[0].id, descending: true} : {id: 'interval'}),
    onSort: sort => sortOrders.set(key, sort),
  })
  table.rows = lines
  return table
}

/** Returns the heading and the rows of a CSV file. @param {Report} report @param {readonly Line[]} lines @param {Metric[]} metrics */
export function reportCsv({directory, kind, rows, compareDays}, lines, metrics) {
  /** @type {[string, (line: Line) => import('./export.js').Cell][]} */
  const columns = []
  if (rows !== 'total') columns.push([timeHeading(t('reports-filter-by')), ({slot}) => timeCell(slot?.start ?? null)])
  if (rows !== 'interval')
    columns.push([t('reports-id'), ({id}) => id], [t(`reports-filter-${kind}`), ({id}) => directory.name(kind, id)])
  for (const metric of metrics) {
    const isDuration = metric.unit === 'duration'
    const label = isDuration ? secondsHeading(labelOf(metric)) : labelOf(metric)
    const cell = (/** @type {Row['sums']} */ sums) =>
      isDuration ? secondsCell(metric.value(sums)) : metric.value(sums)
    columns.push([label, ({sums}) => cell(sums)])
    if (compareDays) columns.push([t('reports-earlier-column', {label}), ({earlier}) => cell(earlier)])
  }
  return [columns.map(([label]) => label), ...lines.map(line => columns.map(([, cell]) => cell(line)))]
}
