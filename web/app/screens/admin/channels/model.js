// The types of channel, their health, and the conversion of input.

import {hasMessage, t} from '../../../core/i18n.js'

/** @typedef {keyof typeof TYPES} ChannelType */
/** @typedef {import('../config/model.js').Entry} Entry */
/** @typedef {import('../../../api-types.js').ExternalService} Service */

export const TYPES = {
  chat: {icon: 'chat', contactType: 'chat', needsSecret: false},
  mailbox: {icon: 'mail', contactType: 'email', needsSecret: true},
  telegram: {icon: 'bolt', contactType: 'message', needsSecret: true},
  phone: {icon: 'phone', contactType: 'voice', needsSecret: false},
}

export const TYPE_NAMES = /** @type {ChannelType[]} */ (Object.keys(TYPES))

/** @param {Entry} entry */
export const typeOf = entry => TYPE_NAMES.find(type => entry[type]) ?? 'chat'

/** Identifies the servers for which a secret was entered. @param {Record<string, unknown>} [table] */
export const serversOf = table => [table?.imap, table?.smtp, table?.api_url].join(' ')

/** Reduces a pasted URL or a host name to its origin. The server rejects other text. @param {string} text */
function toOrigin(text) {
  try {
    return new URL(text.includes('://') ? text : `https://${text}`).origin
  } catch {
    return text
  }
}

/** Converts a control's text to the value in `centre.toml`. @param {string} key @param {string} text */
export function toEntryValue(key, text) {
  const items = text.split(/[\s,;]+/).filter(Boolean)
  if (key === 'origins') return items.map(toOrigin)
  if (!text) return undefined
  if (key === 'private_addresses' || key === 'aliases') return items
  if (key === 'number') return text.replace(/[\s()-]/g, '')
  if ((key !== 'imap' && key !== 'smtp') || text.includes('://')) return text
  const usesStartTls = /:(25|143|587|2525)$/.test(text)
  return `${key}${usesStartTls ? '' : 's'}://${text}`
}

/**
 * Returns a channel's state, and its failing services.
 * @param {Entry} entry
 * @param {Service[] | undefined} services Undefined while they cannot be read.
 */
export function healthOf(entry, services) {
  const own = (services ?? []).filter(({kind, name}) =>
    entry.phone ? kind === 'pbx' : kind.startsWith('inbox-') && name === entry.id,
  )
  const failures = own.filter(({state}) => state === 'failing')
  if (failures.length) return {state: /** @type {const} */ ('failing'), failures}
  return {
    state: own.some(({state}) => state === 'healthy')
      ? /** @type {const} */ ('healthy')
      : /** @type {const} */ ('unknown'),
    failures,
  }
}

/** Describes a changed field in a plan. @param {string} field */
export function describeChannelField(field) {
  const id = `channels-field-${field.replace(/.*\./, '').replaceAll('_', '-')}`
  return hasMessage(id)
    ? {label: t(id), describe: (/** @type {unknown} */ value) => [value].flat().join(', ')}
    : undefined
}
