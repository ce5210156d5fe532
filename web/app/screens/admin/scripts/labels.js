// The names of a script's changed fields.

import {t} from '../../../core/i18n.js'
import {nameIn} from '../config/model.js'

const FIELD = /^(?:step (.+)\.)?(campaigns|objections|say|field|optional|prefill|choices|next|end|links)$/

/**
 * Describes a field of a script in a plan or an audit entry, such as `step pays.say`.
 * @param {string} field
 * @param {import('../config/model.js').Config} [config]
 * @returns {{label: string, describe: (value: any) => string} | undefined} Undefined for the fields of all kinds.
 */
export function describeScriptField(field, config) {
  if (field === 'first step') return {label: t('flows-first-step'), describe: String}
  const [, step, key] = FIELD.exec(field) ?? []
  if (!key) return undefined
  const describe = (/** @type {any} */ value) => {
    if (key === 'optional') return t(value ? 'config-yes' : 'config-no')
    if (key === 'field') return t(`scripts-type-${value}`)
    if (key === 'end') return nameIn(config, 'disposition', value)
    if (key === 'say') return String(value)
    // A list of tables is still TOML.
    return String(value)
      .replaceAll(' }, { ', '; ')
      .replace(/^\[\{ | \}\]$|"/g, '')
      .replaceAll(' = ', ': ')
  }
  const name = t(`scripts-key-${key}`)
  return {label: step ? `${step} · ${name}` : name, describe}
}
