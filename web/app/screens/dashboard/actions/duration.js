/** The fields for how long an action lasts: a length of time, or until a time on the centre's clock. */

import {FieldError} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {now} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {addDays, dayOf, formatRecent, formatSpan, instantOf, timeZone} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {formValue} from '../shared.js'

export const MINUTE_MS = 60_000
const UNTIL = 'until'

/** Returns the first instant after `after` at which the centre's clock shows `time`. @param {string} time @param {number} after */
export function nextOccurrence(time, after) {
  const today = instantOf(dayOf(after), time)
  return today > after ? today : instantOf(addDays(dayOf(after), 1), time)
}

/**
 * @param {number[]} minutes The lengths to offer. One hour is preselected.
 * @param {{value: string, label: string}[]} [extra] Further choices, for which `read` returns null.
 */
export function durationFields(minutes, extra = []) {
  // Confirming a moment after 18:00 must not mean 18:00 tomorrow.
  const openedAt = now()
  const lengths = minutes.map(count => ({value: String(count * MINUTE_MS), label: formatSpan(count * MINUTE_MS)}))
  const options = [...lengths, {value: UNTIL, label: t('dashboard-until-time')}, ...extra]
  const until = field({label: t('dashboard-end-time', {zone: timeZone()}), name: UNTIL, type: 'time', required: true})
  const showUntil = (/** @type {boolean} */ isShown) => {
    until.hidden = !isShown
    until.querySelector('input')?.toggleAttribute('disabled', !isShown)
  }
  showUntil(false)
  const duration = field({
    label: t('dashboard-duration'),
    name: 'duration',
    type: 'select',
    options,
    value: String(60 * MINUTE_MS),
    oninput: (/** @type {Event} */ event) => showUntil(/** @type {HTMLSelectElement} */ (event.target).value === UNTIL),
  })
  /** @param {HTMLFormElement} form */
  const endOf = form => (formValue(form, UNTIL) ? nextOccurrence(formValue(form, UNTIL), openedAt) : null)
  return {
    element: h('div', {class: 'field-pair'}, duration, until),
    /** Returns the length from now. Throws if the end time has passed. @param {HTMLFormElement} form */
    read(form) {
      const end = endOf(form)
      if (end === null) return Number(formValue(form, 'duration')) || null
      if (end <= now()) throw new FieldError(UNTIL, t('dashboard-time-passed'))
      return Math.round(end - now())
    },
    /** Words the end as "in 1 h" or "at 18:00". @param {HTMLFormElement} form */
    describe(form) {
      const [end, length] = [endOf(form), Number(formValue(form, 'duration'))]
      if (end !== null) return t('dashboard-at-time', {time: formatRecent(end)})
      return length ? t('dashboard-in-span', {span: formatSpan(length)}) : ''
    },
  }
}
