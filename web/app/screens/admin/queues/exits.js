// The fields that say where a queue's callers go when they cannot or will not wait.

import {field} from '../../../components/field.js'
import {t} from '../../../core/i18n.js'
import {describeTreatment} from '../config/fields.js'
import {fieldPair, formSection} from '../config/form.js'
import {MENU_KEYS} from '../flows/model.js'

/**
 * @typedef {string | Record<string, string>} Treatment
 * @typedef {import('../config/model.js').Config} Config
 */

export const EXITS_LEVEL = 6

/** Returns a treatment as the value of an option, such as `queue:sales`. @param {Treatment} treatment */
const encode = treatment => (typeof treatment === 'string' ? treatment : Object.entries(treatment)[0].join(':'))

/** @param {string} value @returns {Treatment} */
export function decodeTreatment(value) {
  const [, kind, id] = /^(\w+):(.+)$/.exec(value) ?? []
  return kind ? {[kind]: id} : value
}

/** Lists the flows, and the queues that take voicemail. @param {Config} config @returns {Treatment[]} */
export function flowTreatments({feature_level, flows, queues}) {
  if (feature_level < EXITS_LEVEL) return []
  const mailboxes = queues.filter(({entry}) => entry.channels.includes('message'))
  return [...flows.map(({entry}) => ({flow: entry.id})), ...mailboxes.map(({entry}) => ({voicemail: entry.id}))]
}

/**
 * Builds a list of `treatments`, which also has the current one.
 * @param {{label: string, name: string, current?: Treatment, none?: string}} control `none` labels the empty choice.
 * @param {Treatment[]} treatments
 * @param {Config} config
 */
export function treatmentList({label, name, current = '', none}, treatments, config) {
  const values = new Set([...(none ? [''] : []), ...treatments, current].map(encode))
  const options = [...values].map(value => ({
    value,
    label: value ? describeTreatment(decodeTreatment(value), config) : (none ?? ''),
  }))
  return field({label, name, value: encode(current), options})
}

/** Builds a row for each of the queue's keys, and one for a new key. @param {Record<string, Treatment>} keys @param {Config} config */
export function keysSection(keys, config) {
  const options = MENU_KEYS.map(value => ({value, label: value}))
  const rows = [...Object.keys(keys), ...MENU_KEYS.filter(key => !keys[key]).slice(0, 1)].map(key =>
    fieldPair(
      field({label: t('config-exit-key'), name: `key.${key}`, value: key, options}),
      treatmentList(
        {label: t('config-exit-target'), name: `target.${key}`, current: keys[key], none: t('config-none')},
        flowTreatments(config),
        config,
      ),
    ),
  )
  return formSection(t('config-exit-keys'), {hint: t('config-exit-keys-hint')}, ...rows)
}

/** @param {FormData} data @param {Map<string, string>} errors */
export function readKeys(data, errors) {
  /** @type {Record<string, Treatment>} */
  const keys = {}
  for (const row of MENU_KEYS.filter(row => data.get(`target.${row}`))) {
    const key = String(data.get(`key.${row}`))
    if (keys[key]) errors.set(`key.${row}`, t('config-exit-key-repeated'))
    keys[key] = decodeTreatment(String(data.get(`target.${row}`)))
  }
  return Object.keys(keys).length ? keys : undefined
}
