// Describes the changed fields of plans and audit entries in the terms of the forms.

import {language, t} from '../../../core/i18n.js'
import {describeChannelField} from '../channels/model.js'
import {describeFlowField} from '../flows/labels.js'
import {describeScriptField} from '../scripts/labels.js'
import {nameIn} from './model.js'
import {formatDay, formatDurationText, formatHours, weekdayName} from './values.js'

/** @typedef {import('./model.js').Config} Config */
/** @typedef {{field: string, before?: string | null, after?: string | null}} FieldChange */

/**
 * @typedef {object} ChangeRow
 * @property {string} label
 * @property {string | null} before
 * @property {string | null} after
 * @property {'added' | 'changed' | 'removed'} change
 */

/** The fields with a translated label. Others keep their name in centre.toml. */
const LABELLED = new Set(
  `auto_answer calendar call_back_abandoned channels closed empty greeting holidays home_site key length_max music name
  offer_timeout only overflow periodic_announcement phone pick queues recording resolves ring_all roles site softphone
  strategy survey target.percent target.within teams time_zone wait_max web_owned work wrap_up`.split(/\s+/),
)
const DURATIONS = new Set(['offer_timeout', 'target.within', 'wait_max', 'wrap_up'])

/**
 * Parses a TOML string, number, boolean or list of these. Returns other values as text.
 * @param {string} toml
 */
function parseValue(toml) {
  if (/^'.*'$/.test(toml)) return toml.replace(/^'''(.*)'''$|^'(.*)'$/, '$1$2')
  try {
    return JSON.parse(toml.replace(/^"""(.*)"""$/, (_, text) => JSON.stringify(text)))
  } catch {
    return toml
  }
}

/**
 * Describes what happens to contacts that a queue does not admit.
 * @param {string | Record<string, string>} treatment
 * @param {Config} [config]
 */
export function describeTreatment(treatment, config) {
  if (typeof treatment === 'string') return t(`config-treatment-${treatment}`)
  const [[kind, id]] = Object.entries(treatment)
  return t(`config-treatment-${kind}`, {name: nameIn(config, kind === 'flow' ? kind : 'queue', id)})
}

/** Returns a language's name in the user's language. @param {string} code */
export function languageName(code) {
  try {
    return new Intl.DisplayNames(language(), {type: 'language'}).of(code) ?? code
  } catch {
    return code
  }
}

/** @param {string} field @param {Config} [config] */
function labelOf(field, config) {
  if (field === 'keys') return t('config-exit-keys')
  if (field === 'thresholds') return t('config-thresholds')
  if (LABELLED.has(field)) return t(`config-field-${field.replace(/[._]/g, '-')}`)
  const [, table, key] = /^(?:step 1\.)?([a-z_]+)\.(.+)$/.exec(field) ?? []
  switch (table) {
    case 'queues':
      return t('config-row-queue', {name: nameIn(config, 'queue', key)})
    case 'skills':
      return t('config-row-skill', {name: nameIn(config, 'skill', key)})
    case 'capacity':
      return t('config-row-capacity', {name: t(`config-channel-${key}`)})
    case 'names':
      return t('config-row-name', {language: languageName(key)})
    case 'canned_replies':
      return t('config-canned-row', {name: key})
    case 'weekly':
      return weekdayName(key)
    case 'special':
      return t('config-row-special', {date: formatDay(key)})
    default:
      return field
  }
}

/**
 * @param {string} field
 * @param {string} toml
 * @param {Config} [config]
 * @returns {string}
 */
function describeValue(field, toml, config) {
  const value = parseValue(toml)
  const list = (/** @type {(item: string) => string} */ describe) =>
    (Array.isArray(value) ? value.map(describe).join(', ') : toml) || '–'
  if (typeof value === 'boolean') return t(value ? 'config-yes' : 'config-no')
  if (field === 'wait_max' && value === '0s') return t('config-no-limit')
  if (DURATIONS.has(field)) return formatDurationText(value)
  if (/^(weekly|special)\./.test(field)) return formatHours(value)
  if (/^queues\./.test(field)) return t('config-priority', {number: value})
  if (/^(step 1\.)?skills\./.test(field)) return t('config-level', {number: value})
  if (/^(closed|empty|overflow)$/.test(field)) {
    const [, kind, id] = /(\w+) = "(.*)"/.exec(toml) ?? []
    return describeTreatment(kind ? {[kind]: id} : value, config)
  }
  switch (field) {
    case 'holidays':
      return formatDay(toml)
    case 'home_site':
    case 'site':
      return nameIn(config, 'site', value)
    case 'calendar':
      return nameIn(config, 'calendar', value)
    case 'queues':
      return list(id => nameIn(config, 'queue', id))
    case 'channels':
      return list(channel => t(`config-channel-${channel}`))
    case 'roles':
      return list(role => t(`config-role-${role}`))
    case 'web_owned':
      return list(kind => t(`config-kinds-${kind}`))
    case 'strategy':
      return t(`config-strategy-${value}`)
    case 'target.percent':
      return `${value}%`
    case 'periodic_announcement': {
      const [prompt, interval] = [/prompt = "(.*?)"/, /interval = "(.*?)"/].map(it => it.exec(toml)?.[1] ?? '')
      return t('config-prompt-every', {prompt, interval: formatDurationText(interval)})
    }
    case 'recording': {
      const [share, keep] = [/share = (\d+)/, /keep = "(.*?)"/].map(it => it.exec(toml)?.[1] ?? '')
      return t('config-recording-summary', {share, keep: formatDurationText(keep)})
    }
    case 'keys':
      return [...toml.matchAll(/([\d*#])"? = \{ (\w+) = "(.*?)"/g)]
        .map(([, key, kind, id]) => `${key}: ${describeTreatment({[kind]: id}, config)}`)
        .join('; ')
    case 'thresholds':
      return [...toml.matchAll(/(\w+) = "(.*?)"/g)]
        .map(([, channel, time]) => `${t(`config-channel-${channel}`)}: ${formatDurationText(time)}`)
        .join('; ')
    case 'phone':
      return toml.replace(
        /^\{ name = "(.*)", site = "(.*)" \}$/,
        (_, name, site) => `${name} (${nameIn(config, 'site', site)})`,
      )
    case 'survey':
    case 'only':
      return toml.replace(/[{}[\]"]/g, '').replaceAll(' = ', ': ')
    default:
      return Array.isArray(value) ? list(String) : String(value)
  }
}

/** The kinds whose fields have names of their own. @type {Record<string, typeof describeFlowField>} */
const FIELD_DESCRIBERS = {channel: describeChannelField, flow: describeFlowField, script: describeScriptField}

/**
 * Describes changed fields, whose values are as in centre.toml.
 * @param {string} kind The kind of the changed object.
 * @param {FieldChange[]} fields
 * @param {Config} [config] Gives the names of the objects to which values refer.
 * @returns {ChangeRow[]}
 */
export function changeRows(kind, fields, config) {
  return fields.map(({field, before, after}) => {
    const isDay = kind === 'calendar' && field.startsWith('weekly.')
    const isAssignment = kind === 'agent' && /^(queues|skills)\./.test(field)
    const absent = isDay ? formatHours() : isAssignment ? t('config-not-assigned') : null
    const ofKind = FIELD_DESCRIBERS[kind]?.(field, config)
    const describe = (/** @type {string | null | undefined} */ toml) =>
      toml ? (ofKind?.describe(parseValue(toml)) ?? describeValue(field, toml, config)) : absent
    const change = !before ? 'added' : !after ? 'removed' : 'changed'
    return {label: ofKind?.label ?? labelOf(field, config), before: describe(before), after: describe(after), change}
  })
}
