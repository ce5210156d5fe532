/** Text processing for replies: canned replies and telephone numbers. No DOM. */
import {searchKey} from '../../../core/search.js'
import {parseNumber} from '../model.js'

/** @typedef {{id: string, text: string}} CannedReply */

const PHONE_NUMBER = /(?<![\w/=-]|\d )\+?\(?\d(?:[ ()-]{0,2}\d){8,14}(?![ -]?\d)/g

/** Returns the search text of a `/shortcut` that ends at the caret. @param {string} beforeCaret */
export const shortcutAt = beforeCaret => /(?:^|\s)\/([\p{L}\p{N}_.-]*)$/u.exec(beforeCaret)?.[1]

/** Returns the matching replies, those whose shortcut matches first. @param {CannedReply[]} replies @param {string} search */
export function matchReplies(replies, search) {
  const wanted = searchKey(search)
  const byShortcut = replies.filter(({id}) => id.startsWith(wanted))
  const byText = replies.filter(({id, text}) => searchKey(`${id} ${text}`).includes(wanted))
  return [...new Set([...byShortcut, ...byText])]
}

/**
 * Fills in `{customer}` and `{agent}`. An unknown name is dropped with the separator before it.
 * @param {string} text
 * @param {Record<string, string | undefined>} names
 */
export const fillNames = (text, names) =>
  text.replace(/(,? ?)\{(customer|agent)\}/g, (_, separator, key) => (names[key] ? separator + names[key] : ''))

/** Returns the telephone number that the customer wrote last, or ''. @param {{author: string, text: string}[]} messages */
export function findNumber(messages) {
  const texts = messages.filter(({author}) => author === 'customer').map(({text}) => text.replace(/^>.*/gm, ''))
  return parseNumber(texts.join('\n').match(PHONE_NUMBER)?.at(-1) ?? '')
}

/**
 * Returns the text that stands for a conversation in a list: its subject, or else its last message.
 * @param {string} channel A chat has no subject, although its e-mailed replies have one.
 * @param {readonly import('../../../components/transcript.js').Message[]} messages
 */
export function previewText(channel, messages) {
  const subject = channel !== 'chat' && messages.find(({subject}) => subject)?.subject
  const last = messages.at(-1)
  return subject || last?.text || last?.attachments[0]?.name
}
