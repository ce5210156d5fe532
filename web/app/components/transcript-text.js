/** Finds quoted history, links and search matches in a message's text. No DOM. */

/** The line that Outlook puts above history, which it does not prefix with `>`. */
const HISTORY_HEADER = /^-{2,} ?(Original Message|Исходное сообщение|Вихідне повідомлення) ?-{2,}\s*$/i
/** Outlook's other separator. Forms and signatures use it too, so it counts only before `SENDER_AND_DATE`. */
const RULE = /^_{20,}\s*$/
const SENDER_AND_DATE =
  /^\s*(From|От|Від|Von|De|Od) ?:.*\s+(Sent|Отправлено|Надіслано|Gesendet|Envoyé|Enviado|Wysłane) ?:/i
/** Control and format characters end a link, because they could disguise its address. */
const LINK = /(https?:\/\/[^\s<>"\p{C}]*[\p{L}\p{N}/=#_-])/iu

/**
 * Separates a mail's new text from the history at its end. Quotes between answers stay in the text, and so does a
 * mail that has nothing but a quote.
 * @param {string} text
 */
export function splitQuote(text) {
  const lines = text.trimEnd().split('\n')
  let start = lines.findIndex(
    (line, at) =>
      HISTORY_HEADER.test(line) || (RULE.test(line) && SENDER_AND_DATE.test(lines.slice(at + 1, at + 5).join('\n'))),
  )
  // If the history below the headers is prefixed with `>`, any other line is an answer.
  const history = lines.slice(start + 1).filter(line => line.trim())
  const first = history.findIndex(line => !/^\p{L}+ ?:/u.test(line))
  if (history[first]?.startsWith('>') && history.slice(first).some(line => !line.startsWith('>'))) start = -1
  if (start < 0 && lines.at(-1)?.startsWith('>')) {
    const last = lines.findLastIndex(line => line.trim() && !line.startsWith('>'))
    const isAttribution = last > 0 && /[\d@]/.test(lines[last]) && lines[last].trimEnd().endsWith(':')
    start = isAttribution ? last : last + 1
  }
  const body = lines.slice(0, Math.max(start, 0)).join('\n').trimEnd()
  return body ? {body, quote: lines.slice(start).join('\n').trim()} : {body: text.trimEnd(), quote: ''}
}

/** Splits a text so that the odd items are web addresses. @param {string} text */
export const splitLinks = text => text.split(LINK)

/** Splits a text so that the odd items match `search`, ignoring case. @param {string} text @param {string} search */
export const splitMatches = (text, search) =>
  search ? text.split(new RegExp(`(${search.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')})`, 'iu')) : [text]
