/** The figures of reports, computed from the API's counters so that they can be totalled. */
import {formatDuration, formatMeanDuration, formatNumber, formatPercent} from '../../core/format.js'
import {t} from '../../core/i18n.js'

/**
 * @typedef {import('../../api-types.js').ReportRow} ReportRow
 * @typedef {Record<string, number>} Sums Additive counters. An absent counter is 0.
 * @typedef {{id: string, start: number, sums: Sums, earlier: Sums}} Row
 * @typedef {object} Metric
 * @property {string} id
 * @property {'count' | 'percent' | 'duration'} unit
 * @property {boolean} [isTotal] Whether the figure is a plain counter rather than a mean or ratio.
 * @property {(sums: Sums) => number | null} value Null if there is no data.
 * @property {string} [countedAs] Selects the contacts or agent states behind the figure.
 * @property {1 | -1} [better] The sign of an improvement.
 * @typedef {{id: string, is_work?: boolean}} Reason
 */

/** The not-ready reasons that the system sets. */
const AUTOMATIC_REASONS = ['logged-in', 'rona', 'phone-off', 'other-call']

/** Returns whether a not-ready reason is a break that does not count as work. @param {string} reason @param {Reason[]} reasons */
export const isBreak = (reason, reasons) =>
  !AUTOMATIC_REASONS.includes(reason) && !reasons.some(({id, is_work}) => is_work && id === reason)

/** @param {Sums} sums @param {string[]} names */
const add = (sums, ...names) => names.reduce((total, name) => total + (sums[name] ?? 0), 0)
/** @param {number} part @param {number} whole */
const ratio = (part, whole) => (whole > 0 ? part / whole : null)

/** @type {(id: string, unit: Metric['unit'], counter: string, countedAs?: string) => Metric} */
const counter = (id, unit, name, countedAs) => ({id, unit, countedAs, isTotal: true, value: sums => add(sums, name)})

/** @type {Metric[]} */
const METRICS = [
  counter('offered', 'count', 'offered', 'offered'),
  counter('answered', 'count', 'answered', 'answered'),
  counter('abandoned', 'count', 'abandoned', 'abandoned'),
  counter('short-abandons', 'count', 'short_abandons'),
  counter('rejected', 'count', 'rejected', 'rejected'),
  counter('transferred', 'count', 'transferred', 'transferred'),
  counter('declined', 'count', 'declined', 'declined'),
  counter('missed', 'count', 'rona', 'rang-in-vain'),
  counter('repeats', 'count', 'repeats', 'repeat'),
  counter('dialled', 'count', 'calls', 'called'),
  counter('reached', 'count', 'reached', 'reached'),
  counter('outbound-talk', 'duration', 'outbound_talk_ms', 'reached'),
  counter('responded', 'count', 'responded', 'handled'),
  counter('resolved', 'count', 'conversations_resolved', 'handled'),
  counter('at-work', 'duration', 'ready_ms', 'at-work'),
  counter('handling', 'duration', 'handling_ms', 'handled'),
  counter('available', 'duration', 'available_ms', 'at-work'),
  counter('breaks', 'duration', 'breaks_ms', 'breaks'),
  counter('not-ready', 'duration', 'not_ready_ms', 'not-ready'),
  counter('unreachable', 'duration', 'unreachable_ms', 'unreachable'),
  {
    id: 'service-level',
    unit: 'percent',
    countedAs: 'in-target',
    better: 1,
    // Contacts that reached a closed queue did not wait.
    value: sums => ratio(add(sums, 'answered_in_target'), add(sums, 'offered') - add(sums, 'closed')),
  },
  {
    id: 'abandon-rate',
    unit: 'percent',
    countedAs: 'abandoned',
    better: -1,
    value: sums => ratio(add(sums, 'abandoned') - add(sums, 'short_abandons'), add(sums, 'offered')),
  },
  {
    id: 'asa',
    unit: 'duration',
    countedAs: 'answered',
    better: -1,
    value: sums => ratio(add(sums, 'wait_ms'), add(sums, 'answered')),
  },
  {
    id: 'aht',
    unit: 'duration',
    countedAs: 'handled',
    better: -1,
    value: sums => ratio(add(sums, 'talk_ms', 'hold_ms', 'wrap_up_ms'), add(sums, 'handled')),
  },
  {
    id: 'fcr',
    unit: 'percent',
    countedAs: 'resolved',
    better: 1,
    value: sums => ratio(add(sums, 'resolved'), add(sums, 'first_contacts')),
  },
  {
    id: 'occupancy',
    unit: 'percent',
    countedAs: 'handled',
    value: sums => ratio(add(sums, 'handling_ms'), add(sums, 'handling_ms', 'available_ms')),
  },
  {
    id: 'first-response',
    unit: 'duration',
    countedAs: 'handled',
    better: -1,
    value: sums => ratio(add(sums, 'first_response_sum_ms'), add(sums, 'responded')),
  },
  {
    id: 'resolution',
    unit: 'duration',
    countedAs: 'handled',
    better: -1,
    value: sums => ratio(add(sums, 'resolution_sum_ms'), add(sums, 'conversations_resolved')),
  },
  {
    id: 'open-first-response',
    unit: 'duration',
    countedAs: 'handled',
    better: -1,
    value: sums => ratio(add(sums, 'open_first_response_sum_ms'), add(sums, 'open_responded')),
  },
  {
    id: 'open-resolution',
    unit: 'duration',
    countedAs: 'handled',
    better: -1,
    value: sums => ratio(add(sums, 'open_resolution_sum_ms'), add(sums, 'open_resolved')),
  },
  {
    id: 'packet-loss',
    unit: 'percent',
    countedAs: 'answered',
    better: -1,
    value: sums => ratio(add(sums, 'packets_lost'), add(sums, 'packets')),
  },
  {
    id: 'jitter',
    unit: 'count',
    countedAs: 'answered',
    better: -1,
    value: sums => ratio(add(sums, 'jitter_sum_ms'), add(sums, 'packets')),
  },
]
const BY_ID = Object.fromEntries(METRICS.map(metric => [metric.id, metric]))

/** @param {string} id */
export const metric = id => BY_ID[id]
/** @param {Metric} metric */
export const labelOf = ({id}) => t(`reports-metric-${id}`)

/** @param {Metric} metric @param {number | null} value */
export function formatMetric({unit, isTotal}, value) {
  if (unit === 'percent') return formatPercent(value, 1)
  if (unit === 'count') return formatNumber(value)
  return isTotal ? formatDuration(value) : formatMeanDuration(value)
}

/** Adds up counters. Values that are not numbers are skipped. @param {Record<string, unknown>[]} all */
export function total(all) {
  /** @type {Sums} */
  const sums = {}
  for (const counters of all) {
    for (const [name, value] of Object.entries(counters)) {
      if (typeof value === 'number') sums[name] = (sums[name] ?? 0) + value
    }
  }
  return sums
}

/** Adds up rows, with their comparison periods. @param {Row[]} rows */
export const totalOf = rows => ({sums: total(rows.map(row => row.sums)), earlier: total(rows.map(row => row.earlier))})

/** @param {ReportRow} row @param {Reason[]} reasons */
function sumsOf(
  {contacts, repeats, outgoing, quality, responses, not_ready_ms, ready_ms, unreachable_ms, handling_ms, available_ms},
  reasons,
) {
  const notReady = Object.entries(not_ready_ms).map(([reason, ms]) => ({
    [isBreak(reason, reasons) ? 'breaks_ms' : 'not_ready_ms']: ms,
  }))
  const outbound = {calls: outgoing.calls, reached: outgoing.reached, outbound_talk_ms: outgoing.talk_ms}
  const audio = quality
    ? {packets: quality.packets, packets_lost: quality.lost, jitter_sum_ms: quality.jitter_ms * quality.packets}
    : {}
  // The repeat counters have a `resolved` of their own.
  const {responded, first_response_sum_ms, resolved, resolution_sum_ms} = responses ?? {}
  const written = {responded, first_response_sum_ms, conversations_resolved: resolved, resolution_sum_ms}
  const open = Object.entries(responses?.opening_hours ?? {}).map(([name, value]) => [`open_${name}`, value])
  const times = {ready_ms, unreachable_ms, handling_ms, available_ms}
  return total([contacts, repeats ?? {}, outbound, audio, written, Object.fromEntries(open), times, ...notReady])
}

/** @param {ReportRow} row @param {Reason[]} reasons @returns {Row} */
export const parseRow = (row, reasons) => ({
  id: row.id,
  start: row.from_ms,
  sums: sumsOf(row, reasons),
  earlier: row.earlier ? sumsOf(row.earlier, reasons) : {},
})
