// The names of actions, exits and changed fields of flows.

import {t} from '../../../core/i18n.js'
import {nameIn} from '../config/model.js'
import {formatDurationText} from '../config/values.js'

/** @typedef {import('./model.js').Action} Action */
/** @typedef {import('../config/model.js').Config} Config */

/** Each action's icon and tone, in the order of the editor's lists. @type {Record<Action, [string, string]>} */
export const ACTION_GLYPHS = {
  next: ['play', 'neutral'],
  menu: ['keypad', 'accent'],
  input: ['keypad', 'accent'],
  calendar: ['clock', 'teal'],
  language: ['globe', 'neutral'],
  lookup: ['search', 'teal'],
  branch: ['flow', 'teal'],
  callback: ['callback', 'teal'],
  voicemail: ['voicemail', 'teal'],
  queue: ['headset', 'good'],
  transfer: ['transfer', 'violet'],
  dial: ['phone', 'violet'],
  hang_up: ['phone-end', 'neutral'],
}

/** The keys of a step, except `menu` and `cases`, whose entries are fields of their own. */
const STEP_KEYS = `play self_service language calendar open closed input digits min_digits sensitive attempts timeout
  invalid lookup on_error branch callback voicemail queue priority transfer dial range hang_up next otherwise`.split(
  /\s+/,
)
const STEP_FIELD = new RegExp(`^step (.+?)\\.(?:(menu|cases)\\.(.+)|(${STEP_KEYS.join('|')}))$`)

/** @param {Action} action */
export const actionLabel = action => t(`flows-action-${action.replace('_', '-')}`)
/** Names a key of a step. @param {string} key */
export const keyLabel = key => t(`flows-key-${key.replace('_', '-')}`)

/** Names the condition under which an action takes an exit. @param {Action} action @param {import('./model.js').Exit} exit */
export function exitLabel(action, exit) {
  const isSpecific =
    ['menu', 'input', 'lookup', 'branch', 'dial', 'callback', 'voicemail'].includes(action) && exit !== 'on_error'
  return isSpecific ? t(`flows-exit-${action}-${exit}`) : keyLabel(exit)
}

/** Returns the name of the queue or calendar that a step's key refers to, or else `value`. @param {string} key @param {string} value @param {Config} [config] */
export function operandName(key, value, config) {
  if (key === 'calendar') return nameIn(config, 'calendar', value)
  return ['queue', 'lookup', 'callback', 'voicemail'].includes(key) ? nameIn(config, 'queue', value) : value
}

/**
 * Describes a field of a flow in a plan or an audit entry, such as `step main.menu.1`.
 * @param {string} field
 * @param {Config} [config]
 * @returns {{label: string, describe: (value: any) => string} | undefined} Undefined for the fields of all kinds.
 */
export function describeFlowField(field, config) {
  if (field === 'first step') return {label: t('flows-first-step'), describe: String}
  if (field === 'language') return {label: keyLabel('language'), describe: String}
  const [, step, table, value, key] = STEP_FIELD.exec(field) ?? []
  if (!step) return undefined
  const name = table ? t(table === 'menu' ? 'flows-menu-key' : 'flows-branch-value', {value}) : keyLabel(key)
  const describe = (/** @type {any} */ it) => {
    if (typeof it === 'boolean') return t(it ? 'config-yes' : 'config-no')
    if (key === 'timeout') return formatDurationText(it)
    // A list with tables, such as `{ number = "count" }`, is still TOML.
    if (key === 'play' || key === 'invalid') return Array.isArray(it) ? it.join(', ') : it.replace(/[[\]"]/g, '')
    return operandName(key, String(it), config)
  }
  return {label: `${step} · ${name}`, describe}
}
