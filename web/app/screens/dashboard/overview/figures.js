/** Sums the counters of queues into the dashboard's key figures and chart points. */
import {dayOf, formatTime} from '../../../core/format.js'
import {ratio, sum} from '../shared.js'

/**
 * @typedef {import('../../../api-types.js').Counters} Counters
 * @typedef {import('../centre.js').Queue} Queue
 * @typedef {{from_ms: number, contacts: Counters}} IntervalRow
 * @typedef {{from_ms: number, contacts: number}} ForecastRow
 */

/** The length of the chart's intervals, which is that of the forecast's. */
export const INTERVAL_MS = 1_800_000
/** The chart shows at least this many intervals, so that a young centre's bars keep their width. */
const INTERVALS_MIN = 8

/** Weights each ratio by its contacts, as reports do. @param {Counters[]} counters */
export function keyFigures(counters) {
  const offered = sum(counters, it => it.offered)
  const answered = sum(counters, it => it.answered)
  const [waitMs, handlingMs] = [
    sum(counters, it => it.wait_ms),
    sum(counters, it => it.talk_ms + it.hold_ms + it.wrap_up_ms),
  ]
  const [inTarget, handled] = [sum(counters, it => it.answered_in_target), sum(counters, it => it.handled)]
  const lateAbandons = sum(counters, it => it.abandoned - it.short_abandons)
  return {
    offered,
    answered,
    abandoned: sum(counters, it => it.abandoned),
    short: sum(counters, it => it.short_abandons),
    // Contacts that reached a closed queue do not count.
    serviceLevel: ratio(inTarget, offered - sum(counters, it => it.closed)),
    abandonRate: ratio(lateAbandons, offered),
    asa: ratio(waitMs, answered),
    aht: ratio(handlingMs, handled),
  }
}

/** The counters that the key figures and the queue table show. */
const SUMMED = /** @type {const} */ ([
  'offered',
  'answered',
  'answered_in_target',
  'abandoned',
  'short_abandons',
  'closed',
  'handled',
  'wait_ms',
  'talk_ms',
  'hold_ms',
  'wrap_up_ms',
])

/**
 * Returns a function that completes a queue's live counters from today's report.
 *
 * The live counters are normally ahead of the report. But they start with the cluster, so they lack
 * any records that it was given, such as the demo's history. Those are added until the day ends.
 * @param {{id: string, contacts: Counters}[]} rows Today's report, just read.
 * @param {Pick<import('../centre.js').Centre, 'queues' | 'time'>} centre
 * @returns {(queue: Queue, now: number) => Queue}
 */
export function withEarlierContacts(rows, {queues, time}) {
  /** @type {Map<string, number[]>} */
  const missing = new Map()
  for (const {queue, today} of queues) {
    const own = rows.filter(({id}) => id === queue)
    const excess = (/** @type {(typeof SUMMED)[number]} */ name) =>
      Math.max(0, sum(own, row => row.contacts[name]) - today[name])
    if (excess('offered')) missing.set(queue, SUMMED.map(excess))
  }
  return (queue, now) => {
    const amounts = missing.get(queue.queue)
    if (!amounts || dayOf(now) !== dayOf(time)) return queue
    const today = {...queue.today}
    for (const [index, name] of SUMMED.entries()) today[name] += amounts[index] ?? 0
    return {...queue, today}
  }
}

/** Returns the queues' common target as a share, or null if their targets differ. @param {{target: {percent: number} | null}[]} queues */
export function commonTarget(queues) {
  const [percent, ...others] = new Set(queues.map(({target}) => target?.percent))
  return percent === undefined || others.length ? null : percent / 100
}

/**
 * Returns one point per interval: figures up to `now`, and the forecast from the running interval on.
 * @param {IntervalRow[]} rows
 * @param {ForecastRow[]} forecast
 * @param {number} now
 */
export function intervalPoints(rows, forecast, now) {
  const ahead = forecast.filter(row => row.from_ms + INTERVAL_MS > now && row.contacts >= 0.5)
  const starts = [...rows, ...ahead].map(row => row.from_ms)
  if (!starts.length) return []
  const first = starts.reduce((one, other) => Math.min(one, other))
  const last = starts.reduce((one, other) => Math.max(one, other), now)
  const length = Math.max(INTERVALS_MIN, Math.floor((last - first) / INTERVAL_MS) + 1)
  return Array.from({length}, (_, index) => {
    const start = first + index * INTERVAL_MS
    const isWithin = (/** @type {{from_ms: number}} */ row) => row.from_ms >= start && row.from_ms < start + INTERVAL_MS
    const label = formatTime(start)
    const figures = start <= now ? keyFigures(rows.filter(isWithin).map(row => row.contacts)) : null
    const expected = sum(ahead.filter(isWithin), row => row.contacts)
    return {label, ...figures, forecast: expected || null}
  })
}
