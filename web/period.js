/** Days as the gateway writes them: 2026-12-21. The day at the end of a period is no part of it. */

const DAY_MS = 86_400_000
const DAY = /^\d{4}-\d\d-\d\d$/

/**
 * The day of a moment in the centre, wherever somebody looks from.
 * @param {number} at
 * @param {string} zone the centre's time zone. Without one, its days are those of UTC
 */
export function dayOf(at, zone) {
  // In Swedish, dates are written like this.
  const format = (/** @type {string | undefined} */ timeZone) => new Intl.DateTimeFormat('sv-SE', {timeZone}).format(at)
  try {
    return format(zone || 'UTC')
  } catch {
    // This browser is older than the name of the zone.
    return format(undefined)
  }
}

/**
 * The day that it is in the centre, whatever this computer's clock says.
 * @param {{time_zone: string, as_of?: string | null}} sites the gateway's list of them
 */
export const presentDay = ({time_zone: zone, as_of: now}) => dayOf(now ? Date.parse(now) : Date.now(), zone)

/** The day so many days later. @param {string} day @param {number} days */
export const later = (day, days) => new Date(Date.parse(day) + days * DAY_MS).toISOString().slice(0, 10)

/** The days of a period that has a name. @param {string | null} name @param {string} today @returns {[string, string]} */
export function daysNamed(name, today) {
  if (name === 'yesterday') return [later(today, -1), today]
  if (name === 'last-month') {
    const month = `${today.slice(0, 7)}-01`
    return [`${later(month, -1).slice(0, 7)}-01`, month]
  }
  return [today, later(today, 1)]
}

/**
 * The same time some days before. Of a time that goes on, it is as much as has passed.
 * @param {{from: string, to: string}} period days or times, as the gateway takes them
 * @param {number} days
 * @param {Date} now
 * @param {string} today
 */
export function earlier({from, to}, days, now, today) {
  const shift = (/** @type {string} */ text) => {
    if (DAY.test(text)) return later(text, -days)
    const at = new Date(text)
    // It has the same time of day, also if clocks were changed meanwhile.
    at.setDate(at.getDate() - days)
    return at.toISOString()
  }
  const goesOn = DAY.test(to) ? to > today : new Date(to) > now
  return {from: shift(from), to: shift(goesOn ? now.toISOString() : to)}
}
