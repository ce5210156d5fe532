/** The recipients and subject of an e-mail. */

/** @typedef {import('../../../core/drafts.js').Envelope} Envelope */
/** @typedef {import('../../../components/transcript.js').Message} Message */

const RECIPIENTS_MAX = 20
const FORWARDED_MAX = 10

/** Returns the addresses in a typed or pasted list, without display names. @param {string} text */
export const parseAddresses = text =>
  text
    .replace(/(?<![^\s,;])(?:"[^"]*"|[^,;<>"@])*<([^<>]*)>/g, ' $1,')
    .split(/[\s,;]+/)
    .filter(Boolean)

/** Returns the end of the id of the message that explains why a mail cannot be sent, if any. @param {Envelope} envelope */
export function envelopeDefect({mode, to, cc, subject, forwarded = []}) {
  const all = parseAddresses(`${to},${cc}`)
  if (!parseAddresses(to).length) return 'no-recipient'
  if (all.some(address => !/^[^@<>"]+@[^@.]+(\.[^@.]+)+$/.test(address))) return 'bad-address'
  if (all.length > RECIPIENTS_MAX) return 'too-many'
  if (mode === 'forward' && !forwarded.length) return 'no-mail'
  if (mode === 'forward' && forwarded.length > FORWARDED_MAX) return 'too-many-mails'
  return subject.trim() ? undefined : 'no-subject'
}

/**
 * Returns the addresses that joined a thread through a forward.
 * @param {readonly Message[]} messages
 */
function consultedAddresses(messages) {
  const [known, consulted] = [new Set(), new Set()]
  for (const {forward, reply_to, to, cc} of messages)
    for (const address of [reply_to ?? '', ...(to ?? []), ...(cc ?? [])].map(it => it.toLowerCase())) {
      if (forward && !known.has(address)) consulted.add(address)
      known.add(address)
    }
  return consulted
}

/** Returns the name by which a forward includes a mail. @param {Message} mail */
export const mailKey = ({contact, seq}) => `${contact} ${seq}`

/** Returns the received and the delivered mails: no notes, notices or undelivered replies. @param {readonly Message[]} messages */
export const forwardableMails = messages =>
  messages.filter(({author, reply_to, delivery}) =>
    author === 'customer' ? reply_to : author === 'agent' && delivery === 'sent',
  )

/**
 * Returns the received mails that the thread's first correspondent wrote or got: no side conversations or bounces.
 * @param {readonly Message[]} messages
 */
export function customerMails(messages) {
  const mails = forwardableMails(messages)
  const customer = (mails[0]?.reply_to ?? mails[0]?.to?.[0])?.toLowerCase()
  return mails.filter(
    ({author, from, reply_to, own_address, to = [], cc = []}) =>
      author === 'customer' &&
      (from || !own_address) &&
      [from, reply_to, ...to, ...cc].some(address => address && address.toLowerCase() === customer),
  )
}

/**
 * Counts the customer's mails that a forward leaves out.
 * @param {readonly Message[]} messages @param {readonly string[]} forwarded
 */
export const omittedMailCount = (messages, forwarded) =>
  customerMails(messages).filter(mail => !forwarded.includes(mailKey(mail))).length

/**
 * Proposes an envelope. A reply goes to the person who wrote last, unless they answered a forward.
 * @param {string} mode
 * @param {readonly Message[]} messages The thread.
 * @param {string} customer The contact's address.
 * @returns {Envelope}
 */
export function defaultEnvelope(mode, messages, customer) {
  const consulted = consultedAddresses(messages)
  const received = messages.findLast(
    ({author, reply_to}) => author === 'customer' && reply_to && !consulted.has(reply_to.toLowerCase()),
  )
  const sent = messages.filter(({author, forward, to}) => author === 'agent' && !forward && to?.length)
  const parent = received ?? sent.at(-1)
  const prefix = mode === 'forward' ? 'Fwd:' : 'Re:'
  const earlier = parent?.subject ?? ''
  const subject = !parent || earlier.toLowerCase().startsWith(prefix.toLowerCase()) ? earlier : `${prefix} ${earlier}`
  const to = mode === 'forward' ? '' : (parent?.reply_to ?? parent?.to?.[0] ?? customer)
  const seen = new Set([to, parent?.own_address ?? ''].map(address => address.toLowerCase()))
  const others = mode === 'reply-all' ? [parent?.from ?? to, ...(parent?.to ?? []), ...(parent?.cc ?? [])] : []
  const cc = others.filter(address => !seen.has(address.toLowerCase()) && seen.add(address.toLowerCase()))
  const forwarded = customerMails(messages).slice(-FORWARDED_MAX).map(mailKey)
  return {mode, to, cc: cc.join(', '), subject, ...(mode === 'forward' && {forwarded})}
}

/** Converts an envelope to the fields of a message. @param {Envelope} envelope */
export const toHeaders = ({mode, to, cc, subject, forwarded}) => ({
  to: parseAddresses(to),
  cc: parseAddresses(cc),
  subject: subject.trim(),
  forward: mode === 'forward',
  ...(mode === 'forward' && {forwarded}),
})
