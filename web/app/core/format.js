/** Formats numbers, durations and names. Times are in the centre's zone, wherever the browser is. */
import {LOCALE, t} from './i18n.js'

/**
 * @typedef {number | null | undefined} Figure
 * @typedef {number | string | Date | null | undefined} Instant Milliseconds since 1970, or RFC 3339 text.
 */

const MISSING = '–'
const DAY_MS = 86_400_000
/** Letters of right-to-left scripts, from Unicode's `DerivedBidiClass.txt`. */
const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u
const PHONE_GROUPS = [/^(\+380)(\d\d)(\d{3})(\d\d)(\d\d)$/, /^(\+7)(\d{3})(\d{3})(\d\d)(\d\d)$/]

let zone = 'UTC'
/** @type {Map<string, any>} */
const formatters = new Map()

/**
 * Returns a cached formatter, because creating one is slow.
 * @template Formatter, Options
 * @param {new (locale: string, options: Options) => Formatter} Type
 * @param {Options} options
 * @returns {Formatter}
 */
function formatter(Type, options, locale = LOCALE) {
  const key = locale + JSON.stringify(options)
  if (!formatters.has(key)) formatters.set(key, new Type(locale, options))
  return formatters.get(key)
}

/** @param {Figure} value @returns {value is number} */
const isKnown = value => Number.isFinite(value)

/** Rounds halves away from zero, as the CLI does. Never returns -0. @param {number} value @param {number} digits */
export function roundTo(value, digits) {
  // A decimal half such as 0.285 may be stored slightly too low.
  const scaled = Number((Math.abs(value) * 10 ** digits).toPrecision(15))
  return (Math.sign(value) * Math.round(scaled)) / 10 ** digits + 0
}

/** @param {Figure} value @param {number} [digits] Decimal places. */
export function formatNumber(value, digits = 0) {
  const options = {minimumFractionDigits: digits, maximumFractionDigits: digits}
  return isKnown(value) ? formatter(Intl.NumberFormat, options).format(roundTo(value, digits)) : MISSING
}

/** @param {Figure} share From 0 to 1. @param {number} [digits] Decimal places. */
export const formatPercent = (share, digits = 0) => (isKnown(share) ? `${formatNumber(share * 100, digits)}%` : MISSING)

/** Formats whole percent, rounded down as in the console, so that a missed target never looks met. @param {Figure} share */
export const formatServiceLevel = share => formatPercent(share && Math.floor(roundTo(share * 100, 1)) / 100)

/** Formats a mean duration to the nearest second. @param {Figure} ms */
export const formatMeanDuration = ms => formatDuration(ms && Math.round(ms) + 500)

/** Orders names as people do: team-2 precedes team-10. */
export const compareNames = new Intl.Collator(LOCALE, {numeric: true}).compare

/** Formats elapsed whole seconds as 0:41 or 1:02:05. @param {Figure} ms */
export function formatDuration(ms) {
  if (!isKnown(ms)) return MISSING
  const seconds = Math.max(0, Math.floor(ms / 1000))
  const pad = (/** @type {number} */ part) => String(part).padStart(2, '0')
  const [hours, minutes] = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60]
  return `${hours ? `${hours}:${pad(minutes)}` : minutes}:${pad(seconds % 60)}`
}

/** Formats a duration in one rounded unit: 20 s, 15 min, 4 h. @param {Figure} ms */
export function formatSpan(ms) {
  if (!isKnown(ms)) return MISSING
  if (Math.abs(ms) < 120_000) return t('unit-seconds', {count: Math.round(ms / 1000)})
  if (Math.abs(ms) < 7_200_000) return t('unit-minutes', {count: Math.round(ms / 60_000)})
  return t('unit-hours', {count: Math.round(ms / 3_600_000)})
}

/** Groups the digits of a phone number, if its country's convention is known. @param {string | null} [number] */
export function formatPhone(number) {
  const groups = PHONE_GROUPS.map(pattern => pattern.exec(number ?? '')).find(Boolean)
  return groups?.slice(1).join(' ') ?? number ?? MISSING
}

/** @param {string} name */
export function initials(name) {
  const words = name.match(/\p{L}[\p{L}'’]*/gu) ?? []
  const letters = words.slice(0, 2).map(word => [...word][0])
  return letters.join('').toUpperCase() || '#'
}

/** Keeps right-to-left text from reordering its neighbours. Other text gets no marks. @param {string} text */
export const isolate = text => (RIGHT_TO_LEFT.test(text) ? `\u2068${text}\u2069` : text)

/** Joins the non-empty texts with a middle dot. @param {readonly (string | false | 0 | null | undefined)[]} texts */
export const joinParts = texts => texts.flatMap(text => (text ? isolate(text) : [])).join(' · ')

/** Returns the IANA name of the centre's time zone. */
export const timeZone = () => zone

/** Sets the centre's time zone. A centre without one uses UTC. @param {string | null | undefined} name */
export function setTimeZone(name) {
  // Browsers from before 2022 know only the old spelling.
  for (const candidate of [name || 'UTC', name?.replace('Kyiv', 'Kiev') ?? 'UTC', 'UTC']) {
    try {
      formatter(Intl.DateTimeFormat, {timeZone: candidate})
      zone = candidate
      return
    } catch {
      // The browser does not know this zone: try the next.
    }
  }
}

/** @param {Instant} at @param {Intl.DateTimeFormatOptions} options */
export function formatInstant(at, options) {
  const date = new Date(at ?? Number.NaN)
  return isKnown(date.getTime()) ? formatter(Intl.DateTimeFormat, {timeZone: zone, ...options}).format(date) : MISSING
}

/** @param {Instant} at @param {{seconds?: boolean}} [options] */
export const formatTime = (at, {seconds = false} = {}) => formatInstant(at, {timeStyle: seconds ? 'medium' : 'short'})

/** @param {Instant} at */
export const formatDate = at => formatInstant(at, {dateStyle: 'medium'})

/** @param {Instant} at */
export const formatDateTime = at => formatInstant(at, {dateStyle: 'medium', timeStyle: 'short'})

/** Formats a time near `now` briefly: 16:20; yesterday, 16:20; 17 Dec, 16:20. @param {Instant} at */
export function formatRecent(at, now = Date.now()) {
  if (at == null || !isKnown(new Date(at).getTime())) return MISSING
  const [day, today] = [dayOf(at), dayOf(now)]
  const days = (Date.parse(day) - Date.parse(today)) / DAY_MS
  if (days === 0) return formatTime(at)
  if (day.slice(0, 4) !== today.slice(0, 4) && Math.abs(days) > 1) return formatDate(at)
  const date =
    Math.abs(days) === 1
      ? formatter(Intl.RelativeTimeFormat, {numeric: 'auto'}).format(days, 'day')
      : formatInstant(at, {day: 'numeric', month: 'short'})
  return `${date}, ${formatTime(at)}`
}

/** Returns the centre's wall-clock time as `2027-01-31 16:20:00`. @param {number | string | Date} at */
const wallClock = at =>
  formatter(Intl.DateTimeFormat, {timeZone: zone, dateStyle: 'short', timeStyle: 'medium'}, 'sv-SE').format(
    new Date(at),
  )

/** Returns the centre's calendar day, such as 2027-01-31. @param {number | string | Date} at */
export const dayOf = at => wallClock(at).slice(0, 10)

/** @param {string} day @param {number} count */
export const addDays = (day, count) => new Date(Date.parse(day) + count * DAY_MS).toISOString().slice(0, 10)

/**
 * Returns the instant, in ms since 1970, at which the centre's clock shows `time` on `day`, or NaN.
 * A time that a clock change repeats means the first; one that it skips is moved forward.
 * @param {string} day
 * @param {string} [time] HH:MM
 */
export function instantOf(day, time = '00:00') {
  const asUtc = Date.parse(`${day}T${time}Z`)
  if (!isKnown(asUtc)) return Number.NaN
  const offsetAt = (/** @type {number} */ at) => Date.parse(`${wallClock(at).replace(' ', 'T')}Z`) - at
  const [before, after] = [asUtc - DAY_MS, asUtc + DAY_MS].map(at => asUtc - offsetAt(at))
  return [before, after].find(at => at + offsetAt(at) === asUtc) ?? before
}
