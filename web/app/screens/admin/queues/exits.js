// The fields that say where a queue's callers go when they cannot or will not wait.

import {field} from '../../../components/field.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {describeTreatment} from '../config/fields.js'
import {formSection, sectionAction} from '../config/form.js'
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
  const unused = MENU_KEYS.filter(key => !keys[key])
  /** @param {string} key */
  const row = key =>
    h(
      'div',
      {class: 'config-key'},
      field({label: t('config-exit-key'), name: `key.${key}`, value: key, options}),
      treatmentList(
        {label: t('config-exit-target'), name: `target.${key}`, current: keys[key], none: t('config-none')},
        flowTreatments(config),
        config,
      ),
    )
  const add = sectionAction(t('config-exit-key-add'), () => {
    for (const key of unused.splice(0, 1)) section.appendChild(row(key)).querySelector('select')?.focus()
    add.hidden = !unused.length
  })
  const rows = [...Object.keys(keys), ...unused.splice(0, 1)].map(row)
  add.hidden = !unused.length
  const section = formSection(
    t('config-exit-keys'),
    {action: add},
    h('small', null, t('config-exit-keys-hint')),
    ...rows,
  )
  return section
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
