/** How long something holds: for a length of time, or until a time of the day, as people write it on a door. */

const [MINUTE_MS, DAY_MS] = [60_000, 86_400_000]

/**
 * The minute of the day that it is in a time zone at a moment.
 * @param {number} at
 * @param {string} zone empty, or unknown to this browser: its own
 */
function minuteOf(at, zone) {
  try {
    const [hour, minute] = new Date(at).toLocaleTimeString('sv-SE', {timeZone: zone || undefined}).split(':')
    return Number(hour) * 60 + Number(minute)
  } catch {
    return minuteOf(at, '')
  }
}

/**
 * What was filled in, in ms from now on. 0 or less: it is over by now.
 * @param {FormData} filled with `for_ms`, a length, and `until`, such as 18:00. What had passed today is tomorrow's
 * @param {string} zone that of the centre, whose clock is meant wherever the browser is
 * @param {number} now
 * @param {number} [opened] when the form was opened: whoever presses a moment after 18:00 does not mean tomorrow
 */
export function lasts(filled, zone, now, opened = now) {
  const until = /^(\d\d):(\d\d)/.exec(String(filled.get('until') ?? ''))
  if (!until) return Number(filled.get('for_ms'))
  const wanted = Number(until[1]) * 60 + Number(until[2])
  const ahead = (/** @type {number} */ at) => ((wanted - minuteOf(at, zone)) * MINUTE_MS + DAY_MS) % DAY_MS
  const end = opened - (opened % MINUTE_MS) + (ahead(opened) || DAY_MS)
  // Clocks may be changed until then. A time that they skip comes an hour later.
  const changed = ((ahead(end) + DAY_MS / 2) % DAY_MS) - DAY_MS / 2
  return end + (ahead(end + changed) ? 0 : changed) - now
}

/**
 * The time of the day in the centre, as 18:00. None: this computer's clock shows the same.
 * @param {number} at
 * @param {string} zone
 */
export function inCentre(at, zone) {
  const minute = minuteOf(at, zone)
  if (minute !== minuteOf(at, '')) return new Date(minute * MINUTE_MS).toISOString().slice(11, 16)
}

/** Lets people fill in one of the two. @param {HTMLFormElement} form @param {boolean} isNeeded whether it has an end at all */
export function offerEnd(form, isNeeded) {
  const [length, until] = ['for_ms', 'until'].map(name => /** @type {HTMLInputElement} */ (form.elements.namedItem(name)))
  for (const field of [length, until]) /** @type {HTMLElement} */ (field.parentElement).hidden = !isNeeded
  until.disabled = !isNeeded
  length.disabled = !isNeeded || until.value !== ''
}
