/** Report periods and their intervals, in the centre's time zone. */
import {addDays, dayOf, formatDateTime, formatInstant, formatTime, instantOf} from '../../core/format.js'
import {LOCALE} from '../../core/i18n.js'

/**
 * @typedef {{from: string, to: string}} Range Days or RFC 3339 times, as the API takes them. `to` is excluded.
 * @typedef {Range & {preset?: string}} Period
 * @typedef {Range & {start: number, label: string, tick: string}} Slot One interval of a period.
 */

const DAY_MS = 86_400_000
/** The longest offset of a comparison that the API accepts, in whole weeks. */
const COMPARE_DAYS_MAX = 399
const SLOTS_MAX = 3000
const CALENDAR_DAYS = new Intl.DateTimeFormat(LOCALE, {dateStyle: 'medium', timeZone: 'UTC'})
/** @type {Record<string, number>} */
const INTERVAL_MS = {'15m': 900_000, '30m': 1_800_000, '1h': 3_600_000, day: DAY_MS, week: 7 * DAY_MS}

/** Returns 0 for Monday to 6 for Sunday. @param {string} day */
export const weekdayOf = day => (new Date(day).getUTCDay() + 6) % 7
/** @param {string} day */
const mondayOf = day => addDays(day, -weekdayOf(day))
/** @param {string} day */
const monthOf = day => `${day.slice(0, 8)}01`
/** @param {string} bound */
const isDay = bound => /^\d{4}-\d\d-\d\d$/.test(bound)
/** Returns a bound of a range in ms since 1970, or NaN. @param {string} bound */
export const instantAt = bound => (isDay(bound) ? instantOf(bound) : Date.parse(bound))

/** Each preset's first day and excluded last day. @type {Record<string, (today: string) => [string, string]>} */
const PRESETS = {
  today: today => [today, addDays(today, 1)],
  yesterday: today => [addDays(today, -1), today],
  'this-week': today => [mondayOf(today), addDays(today, 1)],
  'last-week': today => [addDays(mondayOf(today), -7), mondayOf(today)],
  'last-7-days': today => [addDays(today, -6), addDays(today, 1)],
  'last-28-days': today => [addDays(today, -27), addDays(today, 1)],
  'previous-7-days': today => [addDays(today, -7), today],
  'previous-28-days': today => [addDays(today, -28), today],
  'this-month': today => [monthOf(today), addDays(today, 1)],
  'last-month': today => [monthOf(addDays(monthOf(today), -1)), monthOf(today)],
}
export const PRESET_NAMES = Object.keys(PRESETS)

/**
 * Returns the period of a URL: its `from` and `to` if they are valid, or else its preset `time`.
 * @param {URLSearchParams} query
 * @param {string} fallback The preset of a URL that names no period.
 * @param {number} now
 * @returns {Period}
 */
export function periodOf(query, fallback, now) {
  const today = dayOf(now)
  const given = {from: query.get('from') ?? '', to: query.get('to') ?? addDays(today, 1)}
  if (instantAt(given.from) < instantAt(given.to)) return given
  const preset = PRESET_NAMES.find(name => name === query.get('time')) ?? fallback
  const [from, to] = PRESETS[preset](today)
  return {from, to, preset}
}

/** Returns the first and the last day that a range touches. @param {Range} range */
export const daysOf = ({from, to}) => ({first: dayOf(instantAt(from)), last: dayOf(instantAt(to) - 1)})

/** @param {Range} range */
export function dayCount(range) {
  const {first, last} = daysOf(range)
  return (Date.parse(last) - Date.parse(first)) / DAY_MS + 1
}

/** @param {Range} range */
export function formatRange({from, to}) {
  const [start, end] = [instantAt(from), instantAt(to)]
  if (isDay(from) && isDay(to)) return CALENDAR_DAYS.formatRange(Date.parse(from), Date.parse(to) - 1)
  const isOneDay = dayOf(start) === dayOf(end - 1)
  return `${formatDateTime(start)} – ${isOneDay ? formatTime(end) : formatDateTime(end)}`
}

/** Returns the offset of the previous period in days: whole weeks, so that weekdays match. @param {Range} range */
export const comparisonOffset = range => Math.min(COMPARE_DAYS_MAX, 7 * Math.ceil(dayCount(range) / 7))

/**
 * Returns the part of a period that can be compared: without the running quarter of an hour, as in the API.
 * @param {Period} period
 * @param {number} now
 * @returns {Period}
 */
export function comparablePart(period, now) {
  const end = Math.max(now - (now % INTERVAL_MS['15m']), instantAt(period.from))
  return instantAt(period.to) > end ? {...period, to: new Date(end).toISOString()} : period
}

/**
 * Returns the same local times `days` earlier. Of a range that has not ended, only the elapsed part is shifted.
 * @param {Range} range
 * @param {number} days
 * @param {number} now
 * @returns {Range}
 */
export function earlierRange({from, to}, days, now) {
  const shift = (/** @type {string} */ bound) => {
    if (isDay(bound)) return addDays(bound, -days)
    const time = formatTime(bound, {seconds: true})
    return new Date(instantOf(addDays(dayOf(bound), -days), time)).toISOString()
  }
  return {from: shift(from), to: shift(instantAt(to) > now ? new Date(now).toISOString() : to)}
}

/** Returns the intervals that a chart of the range can show. @param {Range} range */
export const intervalsFor = range =>
  Object.keys(INTERVAL_MS).filter(name => (dayCount(range) * DAY_MS) / INTERVAL_MS[name] <= SLOTS_MAX)

/** @param {Range} range */
export function defaultInterval(range) {
  const days = dayCount(range)
  return days <= 2 ? '1h' : days <= 92 ? 'day' : 'week'
}

/** Splits the elapsed part of a range into intervals. @param {Range} range @param {string} by @param {number} now */
export function slotsOf(range, by, now) {
  const [start, end] = [instantAt(range.from), Math.min(instantAt(range.to), now)]
  const step = INTERVAL_MS[by]
  /** @type {Slot[]} */
  const slots = []
  if (step < DAY_MS) {
    const withDay = dayCount(range) > 1 ? /** @type {const} */ ({weekday: 'short'}) : {}
    for (let at = start; at < end; at += step) {
      const [from, to] = [at, at + step].map(bound => new Date(bound).toISOString())
      const tick = formatInstant(at, {...withDay, hour: '2-digit', minute: '2-digit'})
      slots.push({from, to, start: at, label: formatDateTime(at), tick})
    }
    return slots
  }
  // Days are counted on the calendar, because one can have 23 or 25 hours.
  const afterLast = addDays(daysOf(range).last, 1)
  for (let from = dayOf(start); from < afterLast && instantOf(from) < end;) {
    const next = by === 'week' ? addDays(mondayOf(from), 7) : addDays(from, 1)
    const [to] = [next, afterLast].sort()
    const at = instantOf(from)
    const tick = formatInstant(
      at,
      by === 'week' ? {day: 'numeric', month: 'short'} : {weekday: 'short', day: 'numeric'},
    )
    slots.push({from, to, start: at, label: formatRange({from, to}), tick})
    from = to
  }
  return slots
}

/** Returns the slot of a report row that starts at `at`. @param {Slot[]} slots @param {number} at */
export function slotAt(slots, at) {
  // A centre's reporting days need not start at midnight, but they include noon.
  const inside = slots[0] && isDay(slots[0].from) ? at + DAY_MS / 2 : at
  return slots.findLast(slot => slot.start <= inside) ?? slots[0]
}
