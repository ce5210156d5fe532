/** Derives what lists, records and exports show from a closed contact. */
import {formatPhone} from '../../core/format.js'
import {hasMessage, t} from '../../core/i18n.js'

/**
 * @typedef {{csat?: number, nps?: number, disposition?: string | null, resolved?: boolean | null, recording?: string | null, notes?: string | null}} Amendment
 * @typedef {import('../../api-types.js').ClosedContact & Amendment} ListedContact
 * @typedef {Pick<ListedContact, 'channel' | 'attributes'>} ContactRecord
 */

/** The attributes that have their own places, such as those that identify the customer. */
const IDENTITY_ATTRIBUTES = ['name', 'from', 'to', 'callback', 'left_flow']
/** @type {Record<string, string>} */
const CHANNEL_ICONS = {voice: 'phone', outgoing: 'phone', callback: 'callback', email: 'mail'}

/** Returns the message `contacts-GROUP-CODE`, or else the code, which a later release may have added. @param {string} group @param {string} code */
export const describeCode = (group, code) =>
  hasMessage(`contacts-${group}-${code}`) ? t(`contacts-${group}-${code}`) : code

/** @param {string} channel */
export const channelIcon = channel => CHANNEL_ICONS[channel] ?? 'chat'
/** @param {string} channel */
export const channelName = channel =>
  hasMessage(`reports-channel-${channel}`) ? t(`reports-channel-${channel}`) : channel

/** @param {ContactRecord} contact */
export const isVoicemail = ({channel, attributes}) => channel === 'message' && Boolean(attributes.voicemail)

/** Describes how a contact ended. A completed voicemail is not "handled": its caller may await a call. @param {ListedContact} contact */
export function describeOutcome(contact) {
  if (contact.outcome === 'handled' && isVoicemail(contact)) return t('voicemail-title')
  return describeCode('outcome', contact.attributes.left_flow ? 'left-flow' : contact.outcome)
}

/** Returns the customer's number or address. @param {ContactRecord} contact */
export const addressOf = ({channel, attributes: {from, to, callback}}) =>
  (channel === 'outgoing' ? to : callback || from) ?? ''

/** @param {ContactRecord} contact */
export const customerName = contact =>
  contact.attributes.name || formatPhone(addressOf(contact)) || t('contacts-unknown-customer')

/** Returns the other attributes. Names with a dot are for integrations. @param {ContactRecord} contact */
export const otherAttributes = ({attributes}) =>
  Object.entries(attributes).filter(([name]) => !IDENTITY_ATTRIBUTES.includes(name) && !name.includes('.'))

/** Returns the time in the last queue. @param {ListedContact} contact */
export const waitOf = ({answered_ms, closed_ms, entered_queue_ms}) =>
  Math.max(0, (answered_ms ?? closed_ms) - entered_queue_ms)

/**
 * Returns a contact with the changes that were made after it closed.
 * @template {Amendment} Contact
 * @param {Contact} contact
 * @param {Amendment[]} amendments
 * @returns {Contact}
 */
export function amend(contact, amendments) {
  if (!amendments.length) return contact
  const all = [contact, ...amendments]
  const latest = ['disposition', 'resolved', 'recording', 'csat', 'nps'].map(name => {
    const values = all.map(one => one[/** @type {keyof Amendment} */ (name)])
    return [name, values.findLast(value => value != null) ?? null]
  })
  // Each agent sends their whole text while typing, so a line replaces any line that it extends.
  const lines = all.flatMap(({notes}) => notes?.split('\n') ?? [])
  const whole = lines.map(line => (line && lines.findLast(other => other.startsWith(line))) || line)
  const notes = amendments.some(one => one.notes) ? [...new Set(whole)].join('\n') : contact.notes
  return {...contact, ...Object.fromEntries(latest), notes}
}
