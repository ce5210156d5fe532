/** The agent session's data types, and what the workspace derives from them. No DOM, no requests. */
import {formatDuration, formatPhone} from '../../core/format.js'
import {hasMessage, nameOf, t} from '../../core/i18n.js'
import {describeChoices, ivrPathOf} from '../reports/ivr-choices.js'

/**
 * @typedef {{contact: string, agent: string | null, state: string | null, in_conference: boolean}} Consult
 * @typedef {{
 *   contact: string, token: number, state: string, channel: string, queue: string, arrived_at: string,
 *   auto_answer: boolean, consult_of: string | null, muted: boolean, recorded: boolean, consults: Consult[],
 *   attributes: Record<string, string>, notes: string, since?: number, ends?: number,
 *   confirmed?: {recording: string | null, muted: boolean, held: boolean} | null, recording_request?: boolean | null,
 * }} Contact `since` and `ends` bound the current state, by the browser's clock.
 * @typedef {{reason: string | null, reason_kind: string | null, set_by?: string | null}} Reason
 * @typedef {Reason & {state: string, since?: string | null}} Presence
 * @typedef {{cause: string, site: string | null, total: boolean}} OfferBlock What keeps offers from the agent.
 * @typedef {{id: string, text: string, posted_by: string, posted_at: string | null}} Announcement
 * @typedef {{
 *   contact: string, last_seq: number, last_customer_seq: number, read_seq: number, deliveries: number,
 *   customer_typing_until: string | null, customer_left: boolean,
 *   failed_seq?: number, ended_unread?: boolean, returned_from?: string | null,
 *   ended_waiting?: boolean, is_reply_mailed?: boolean, reassigned_by?: string,
 *   continues?: string | null, parked_until?: string | null, has_envelope?: boolean,
 * }} ConversationStatus `deliveries` counts the replies whose delivery has succeeded or failed.
 * @typedef {{
 *   presence: Presence, pending: Reason | null, closed_media: string[], contacts: Contact[], through?: string | null,
 *   outages?: Record<string, string>, island?: string | null, announcements?: Announcement[], session?: number,
 *   conversations?: ConversationStatus[], availability?: {block: OfferBlock | null},
 * }} SessionState `through` is the site of the node that holds the session, and `session` its epoch.
 * @typedef {{
 *   state?: SessionState, gateway?: string, city?: string, lost?: number, over?: string, by?: string | null,
 *   ahead: number,
 * }} Session
 *   `city` is the gateway's site, `lost` the time of disconnection, `over` the reason why the session ended, and
 *   `ahead` the gateway's clock minus the browser's.
 * @typedef {{id: string, name: string, names?: Record<string, string>, key?: string | null, queues?: string[], is_work?: boolean, resolves?: boolean}} Code
 * @typedef {{reasons: Code[], dispositions: Code[], cities: string[], has_window: boolean, home: string}} Choices
 * @typedef {{
 *   arrived_at: string | null, channel: string, queue: string, outcome: string, agent: string | null,
 *   disposition: string | null, notes: string, waited_ms: number, contact?: string, messages?: number,
 *   voicemail?: boolean,
 * }} PastContact
 * @typedef {{url: string, framed: boolean, by_hand: boolean}} CrmPage
 * @typedef {{
 *   queue_name: string, why: string, waited_ms: number, past: PastContact[], more: number, incomplete: boolean,
 *   page: CrmPage | null, script?: import('./script-card.js').ContactScript,
 *   links?: {contact: string, ids: string[], agent: string}[],
 * }} ScreenPop
 * @typedef {{agent?: string, queue?: string, number?: string, flow?: string}} Target Exactly one field is set.
 */

const CALL_CHANNELS = ['voice', 'callback', 'outgoing']
const CHANNELS = [...CALL_CHANNELS, 'chat', 'email', 'message', 'voicemail']
/** Attributes that have their own place in the workspace. */
const SHOWN_ATTRIBUTES = ['from', 'to', 'name', 'callback', 'notes', 'transfer_flow', 'transfer_result']
/** Contact states, the most urgent first. */
const URGENCY = ['offered', 'connected', 'held', 'accepted', 'wrap-up']
/** A national prefix after the country code, as in `+380 (0)44`. In Italy the zero is part of the number. */
const NATIONAL_PREFIX = /^((?:\+|00)(?!39\D)\d{1,3}[\s-]*)\(0\)/

/** @param {{channel: string}} contact */
export const isCall = ({channel}) => CALL_CHANNELS.includes(channel)

/** @param {{channel: string, attributes?: Record<string, string>}} contact */
export const isVoicemail = ({channel, attributes}) => channel === 'message' && /^\d+$/.test(attributes?.voicemail ?? '')

/** @param {{state: string | null}} contact */
export const isTalking = ({state}) => state === 'connected' || state === 'held'

/** @param {Contact} contact */
export const isUnverified = ({attributes}) => attributes.redial === 'unverified'

/** Whether the address comes from a form or a Reply-To header. @param {Contact} contact */
export const isAddressClaimed = ({attributes}) => 'inbox' in attributes && attributes.unverified === 'true'

/** @param {Contact[]} contacts @returns {Contact | undefined} */
export const mostUrgent = contacts =>
  contacts.toSorted((a, b) => URGENCY.indexOf(a.state) - URGENCY.indexOf(b.state))[0]

/** Returns the customer's number or address as recorded. @param {Pick<Contact, 'channel' | 'attributes'>} contact */
export const addressOf = ({channel, attributes: {from, to, callback}}) =>
  (channel === 'outgoing' ? to : callback || from) ?? ''

/** Distinguishes anonymous chat visitors by the end of their ids. @param {Record<string, string>} attributes */
function anonymousName({inbox, customer}) {
  if (!inbox || !customer) return t('agent-unknown-customer')
  return customer.startsWith('web-') ? t('agent-visitor', {id: customer.slice(-4).toUpperCase()}) : customer
}

/** Returns the customer's name, or else their number. @param {Pick<Contact, 'channel' | 'attributes'>} contact */
export const customerName = contact =>
  contact.attributes.name || (addressOf(contact) ? formatPhone(addressOf(contact)) : anonymousName(contact.attributes))

/** Returns the labels and values of the attributes to list. Names with a dot are for integrations. @param {Contact} contact */
export function listedAttributes(contact) {
  const path = ivrPathOf(contact.attributes)
  return Object.entries(contact.attributes).flatMap(([name, value]) => {
    if (SHOWN_ATTRIBUTES.includes(name) || name.includes('.') || (name === 'redial' && isUnverified(contact))) return []
    if (name === 'unverified' && isAddressClaimed(contact)) return []
    if (name === 'voicemail' && isVoicemail(contact))
      return [[channelName(name), formatDuration(1_000 * Number(value))]]
    if (name === 'signature' && hasMessage(`agent-signature-${value}`))
      return [[t('agent-sign-in'), t(`agent-signature-${value}`)]]
    if (name === 'flow' && path) return [[t('agent-ivr-flow'), value]]
    if (name !== 'ivr' || !path)
      return [[hasMessage(`agent-attribute-${name}`) ? t(`agent-attribute-${name}`) : name, value]]
    return [[t('agent-ivr-choices'), describeChoices(path.choices)]]
  })
}

/** Returns the dialable form of a telephone number, or '' if `text` is not one. @param {string} text */
export function parseNumber(text) {
  const number = text
    .trim()
    .replace(NATIONAL_PREFIX, '$1')
    .replace(/[\s().\p{Pd}\p{Cf}]/gu, '')
  return /^\+?\d{2,32}$/.test(number) ? number : ''
}

/** @param {string} channel */
export const channelName = channel => (CHANNELS.includes(channel) ? t(`agent-channel-${channel}`) : channel)

/** Names the kind of a live contact. @param {Contact} contact */
export const kindName = contact =>
  contact.consult_of ? t('agent-consultation') : channelName(isVoicemail(contact) ? 'voicemail' : contact.channel)

/** @param {{channel: string, attributes?: Record<string, string>}} contact */
export function channelIcon({channel, attributes}) {
  if (isVoicemail({channel, attributes})) return 'voicemail'
  if (channel === 'callback') return 'callback'
  if (isCall({channel})) return 'phone'
  return channel === 'email' ? 'mail' : 'chat'
}

/** Returns the label and tone of a contact's state. @param {Pick<Contact, 'state' | 'channel' | 'confirmed'>} contact */
export function contactStatus({state, channel, confirmed}, isPreview = false) {
  if (isPreview) return {label: t('agent-preview'), tone: 'accent'}
  const medium = isCall({channel}) ? 'voice' : channel
  if (state === 'offered') return {label: t('agent-state-offered', {medium}), tone: 'accent'}
  if (state === 'accepted') return {label: t('agent-state-connecting'), tone: 'accent'}
  if (state === 'held' && medium === 'voice' && !confirmed?.held)
    return {label: t('agent-hold-unconfirmed'), tone: 'bad'}
  if (state === 'connected' && confirmed?.held) return {label: t('agent-state-held'), tone: 'warn'}
  if (state === 'held') return {label: t('agent-state-held'), tone: 'warn'}
  if (state === 'wrap-up') return {label: t('agent-state-wrap-up'), tone: 'violet'}
  return {label: t('agent-state-connected', {medium}), tone: 'good'}
}

/** The not-ready reason of a softphone that has lost its microphone. */
export const NO_MICROPHONE = 'no-microphone'

/** Names the offers that a block keeps from the agent. @param {OfferBlock} block */
export function blockLabel({cause, total}) {
  if (total) return t('agent-no-offers')
  return cause.startsWith('site-') ? t('agent-local-only') : t('agent-no-calls')
}

/**
 * Returns the label and tone of the agent's presence.
 * @param {Presence} presence @param {Code[]} reasons @param {OfferBlock | null} [block]
 */
export function presenceStatus({state, reason, reason_kind: kind}, reasons, block) {
  if (state === 'ready' && block) return {label: blockLabel(block), tone: 'warn'}
  if (state === 'ready') return {label: t('agent-available'), tone: 'good'}
  if (state === 'unreachable') return {label: t('agent-unreachable'), tone: 'bad'}
  const isBreak = (kind === 'said' || kind === 'supervisor') && reason !== NO_MICROPHONE
  if (!isBreak) return {label: t('agent-not-ready'), tone: 'neutral'}
  const code = reasons.find(({id}) => id === reason)
  return {label: code ? nameOf(code) : reason && reason !== 'break' ? reason : t('agent-break'), tone: 'warn'}
}

/** Explains why a contact was routed to the agent, unless routing was ordinary. @param {string} why @param {string} channel */
export function routingReason(why, channel) {
  if (channel === 'outgoing' && why !== 'passed-on') return ''
  return ['preferred', 'passed-on', 'asked', 'callback'].includes(why) ? t(`agent-why-${why}`) : ''
}

/** Returns a closed contact's disposition, or else its outcome. @param {PastContact} past @param {Code[]} dispositions */
export function outcomeName({disposition, outcome}, dispositions) {
  const code = dispositions.find(({id}) => id === disposition)
  return code ? nameOf(code) : (disposition ?? t('agent-outcome', {outcome}))
}

/**
 * Gives each code the digit of its shortcut, and sorts the codes by it. A one-digit `key` is used as it is, so
 * that the phone and the workspace agree. Codes without a `key` get the unused digits.
 * @param {Code[]} codes
 * @returns {(Code & {digit?: string})[]}
 */
export function withDigits(codes) {
  const unused = [...'123456789'].filter(digit => !codes.some(({key}) => key === digit))
  const numbered = codes.map(code => ({
    ...code,
    digit: code.key ? (/^\d$/.test(code.key) ? code.key : undefined) : unused.shift(),
  }))
  const rank = (/** @type {{digit?: string}} */ {digit}) => (digit ? Number(digit) || 10 : 11)
  return numbered.sort((a, b) => rank(a) - rank(b))
}

/**
 * Returns a queue's dispositions with their shortcuts. A script can choose a code of another queue, which is listed last.
 * @param {Code[]} codes @param {string} queue @param {string | null} [chosen]
 * @returns {(Code & {digit?: string})[]}
 */
export function dispositionsFor(codes, queue, chosen) {
  const offered = codes.filter(({queues}) => !queues?.length || queues.includes(queue))
  return [...withDigits(offered), ...codes.filter(code => code.id === chosen && !offered.includes(code))]
}
