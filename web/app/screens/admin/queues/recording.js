// The queue form's section for call recording.

import {field} from '../../../components/field.js'
import {t} from '../../../core/i18n.js'
import {fieldPair, formSection} from '../config/form.js'
import {durationMs} from '../config/values.js'
import {inputValue} from '../section.js'

const DAY_MS = 86_400_000
const KEEP_DAYS_MAX = 3660

/** @param {{share: number, keep: string}} [recording] */
export function recordingSection(recording) {
  /** @param {string} key @param {number | undefined} value @param {Record<string, unknown>} attributes */
  const number = (key, value, attributes) =>
    field({
      label: t(`config-recording-${key}`),
      name: `recording.${key}`,
      type: 'number',
      min: 0,
      value: String(value ?? ''),
      ...attributes,
    })
  return formSection(
    t('config-field-recording'),
    {hint: t('config-recording-hint')},
    fieldPair(
      number('share', recording?.share, {max: 100}),
      number('keep', durationMs(recording?.keep ?? '90d') / DAY_MS, {max: KEEP_DAYS_MAX, step: 'any', required: true}),
    ),
  )
}

/** Returns the queue's `recording` setting, if recording is enabled. @param {HTMLFormElement} form */
export function readRecording(form) {
  const [share, days] = ['share', 'keep'].map(key => inputValue(form, `recording.${key}`))
  return share ? {share: Number(share), keep: `${Math.round(Number(days) * DAY_MS)}ms`} : undefined
}
