/** The recipients and subject of an e-mail. Nodes derive each mail's recipients, and report them as `mail`. */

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

/** Returns the name by which a reply or a forward refers to a mail. @param {Message} mail */
export const mailKey = ({contact, seq}) => `${contact} ${seq}`

/** Returns the received and the delivered mails: no notes, notices or undelivered replies. @param {readonly Message[]} messages */
export const forwardableMails = messages =>
  messages.filter(({author, reply_to, delivery}) =>
    author === 'customer' ? reply_to : author === 'agent' && delivery === 'sent',
  )

/** Returns the received mails that the customer wrote or got. @param {readonly Message[]} messages */
export const customerMails = messages => messages.filter(({mail}) => mail?.customer_mail)

/**
 * Counts the customer's mails that a forward leaves out.
 * @param {readonly Message[]} messages @param {readonly string[]} forwarded
 */
export const omittedMailCount = (messages, forwarded) =>
  customerMails(messages).filter(mail => !forwarded.includes(mailKey(mail))).length

/**
 * Proposes an envelope. Unless the agent has chosen a mail, a reply answers the last exchange with the customer.
 * @param {string} mode
 * @param {readonly Message[]} messages The thread.
 * @param {string} customer The contact's address, for a thread without mails.
 * @param {string} [chosen] The key of the mail to answer or forward.
 * @returns {Envelope}
 */
export function defaultEnvelope(mode, messages, customer, chosen) {
  const named = messages.find(message => message.mail && mailKey(message) === chosen)
  const parent = named ?? messages.findLast(({mail}) => mail?.default_parent)
  const prefix = mode === 'forward' ? 'Fwd:' : 'Re:'
  const first = messages.find(({subject}) => subject)?.subject
  const earlier = parent?.subject ?? first?.replace(/^fwd?:\s*/i, '') ?? ''
  const needsPrefix = (parent || earlier) && !earlier.toLowerCase().startsWith(prefix.toLowerCase())
  const subject = needsPrefix ? `${prefix} ${earlier}` : earlier
  if (mode === 'forward') {
    const mails = named ? [named] : customerMails(messages).slice(-FORWARDED_MAX)
    return {mode, to: '', cc: '', subject, forwarded: mails.map(mailKey)}
  }
  const cc = mode === 'reply-all' ? (parent?.mail?.reply_all_cc ?? []) : []
  return {mode, to: parent?.mail?.reply_to ?? customer, cc: cc.join(', '), subject, parent: parent && mailKey(parent)}
}

/** Proposes the first reply to a changed customer, which answers none of the mails. @param {readonly Message[]} messages @param {string} customer */
export const changedCustomerEnvelope = (messages, customer) =>
  defaultEnvelope(
    'reply',
    messages.map(message => ({...message, mail: undefined})),
    customer,
  )

/** Returns whether a mail with this envelope reaches `address`. @param {Envelope} envelope @param {string} address */
export const isRecipient = ({to, cc}, address) =>
  parseAddresses(`${to},${cc}`.toLowerCase()).includes(address.toLowerCase())

/** Returns the sender of the first mail that `text` forwards, or ''. @param {string} text */
export const forwardedAuthor = text =>
  /^[> *]*(?:(?:From|Von|De|Від|От)(?: кого)?:.{0,200}?[ <:[*]|> )([^\s<>:[\]*"]{1,64}@[\p{L}\d.-]+\.\p{L}+)/imu.exec(
    text,
  )?.[1] ?? ''

/** Converts an envelope to the fields of a message. @param {Envelope} envelope */
export const toHeaders = ({mode, to, cc, subject, forwarded}) => ({
  to: parseAddresses(to),
  cc: parseAddresses(cc),
  subject: subject.trim(),
  forward: mode === 'forward',
  ...(mode === 'forward' && {forwarded}),
})
