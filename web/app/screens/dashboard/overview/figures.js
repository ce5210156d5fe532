/** Sums the counters of queues into the dashboard's key figures and chart points. */
import {formatTime} from '../../../core/format.js'
import {ratio, sum} from '../shared.js'

/**
 * @typedef {import('../../../api-types.js').Counters} Counters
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
    // Contacts that reached a closed queue do not count.
    serviceLevel: ratio(inTarget, offered - sum(counters, it => it.closed)),
    abandonRate: ratio(lateAbandons, offered),
    asa: ratio(waitMs, answered),
    aht: ratio(handlingMs, handled),
  }
}

/** Returns the queues' common target as a share, or null if their targets differ. @param {{target: {percent: number} | null}[]} queues */
export function commonTarget(queues) {
  const [percent, ...others] = new Set(queues.map(({target}) => target?.percent))
  return percent === undefined || others.length ? null : percent / 100
}

/**
 * Returns one point per interval: figures up to `now`, and the forecast after it.
 * @param {IntervalRow[]} rows
 * @param {ForecastRow[]} forecast
 * @param {number} now
 */
export function intervalPoints(rows, forecast, now) {
  const ahead = forecast.filter(row => row.from_ms > now && row.contacts >= 0.5)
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
