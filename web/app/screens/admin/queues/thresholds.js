// The queue form's service-level thresholds for chat, e-mail and messages.

import {field} from '../../../components/field.js'
import {formatNumber} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {formSection} from '../config/form.js'
import {durationMs, formatDurationText} from '../config/values.js'
import {inputValue} from '../section.js'

export const THRESHOLDS_LEVEL = 7
const HOUR_MS = 3_600_000
/** The unit of each channel's input, in milliseconds. */
const UNITS = Object.entries({chat: 1000, message: HOUR_MS, email: HOUR_MS})
const DURATION_MAX_MS = 400 * 24 * HOUR_MS

/** @param {Record<string, string | undefined>} [thresholds] */
export function thresholdsSection(thresholds = {}) {
  const fields = UNITS.map(([channel, unit]) => {
    const threshold = thresholds[channel]
    return field({
      label: t(unit === HOUR_MS ? 'config-in-hours' : 'config-in-seconds', {label: t(`config-threshold-${channel}`)}),
      name: `thresholds.${channel}`,
      type: 'number',
      value: threshold ? String(durationMs(threshold) / unit) : '',
      min: 0,
      max: DURATION_MAX_MS / unit,
      step: 'any',
    })
  })
  return formSection(t('config-thresholds'), {hint: t('config-thresholds-hint')}, ...fields)
}

/**
 * Describes the service-level target of a queue's primary channel.
 * @param {import('../../../api-types.js').Queue[]} queues
 * @param {string} id
 */
export function describeTarget(queues, id) {
  const target = queues.find(({queue}) => queue === id)?.target
  if (!target) return formatNumber(null)
  return t('config-target', {percent: target.percent, time: formatDurationText(`${target.within_ms}ms`)})
}

/** Returns the entered thresholds, or `undefined` if all have their defaults. @param {HTMLFormElement} form */
export function readThresholds(form) {
  const entered = UNITS.flatMap(([channel, unit]) => {
    const value = inputValue(form, `thresholds.${channel}`)
    return value ? [[channel, `${Math.round(Number(value) * unit)}ms`]] : []
  })
  return entered.length > 0 ? Object.fromEntries(entered) : undefined
}
