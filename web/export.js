/** What leaves the page: lists as files for spreadsheets, and e-mails. */
import {make} from './page.js'

/** A spreadsheet takes what begins like this for a formula, also behind a separator that it expects. */
const FORMULA = /(^|[,;\t\r\n])([ "]*)(?=[=+\-@\t\r\n＝＋－＠])/g

/**
 * A text as a spreadsheet reads it: 0:41 would be 41 minutes there, and 1,234 a text.
 * @param {string} text
 */
export function plain(text) {
  if (/^\d+:\d\d$/.test(text)) return `0:${text.padStart(5, '0')}`
  if (/^\d{1,3}([,.\s]\d{3})+$/.test(text)) return text.replace(/\D/g, '')
  return text.replace(/(?![\t\n]|\r\n)\p{Cc}/gu, '\ufffd').replace(FORMULA, "$1$2'")
}

/** A file of comma-separated values (RFC 4180). @param {string[][]} rows @param {string} separator */
export const csv = (rows, separator) =>
  rows.map(row => row.map(text => `"${plain(text).replaceAll('"', '""')}"`).join(separator)).join('\r\n') + '\r\n'

/** Windows passes no longer address on to the program for e-mails. A letter may take 9 characters of it. */
const ADDRESS_MAX = 2_000
const CUT = 50

/** The address that begins an e-mail (RFC 6068). What is too long ends with `…`. @param {string} subject @param {string[]} lines */
export function mail(subject, lines) {
  const address = (/** @type {string} */ text) =>
    `mailto:?subject=${encodeURIComponent(subject)}&body=${encodeURIComponent(text)}`
  const whole = lines.join('\r\n')
  let letters = [...whole]
  while (letters.length && address(`${letters.join('')}…`).length > ADDRESS_MAX) letters = letters.slice(0, -CUT)
  return address(address(whole).length > ADDRESS_MAX ? `${letters.join('')}…` : whole)
}

/** Saves what a table shows. @param {HTMLTableElement} table @param {string} title */
export function save(table, title) {
  const text = (/** @type {Element} */ cell) =>
    [...cell.childNodes].map(part => part.textContent?.trim()).filter(Boolean).join(' ')
  const rows = [...table.rows].map(row => [...row.cells].map(text))
  // Where a comma stands within numbers, spreadsheets have semicolons between them.
  const separator = (1.5).toLocaleString().includes(',') ? ';' : ','
  // By the first character, they know the encoding.
  const file = new Blob(['\ufeff', csv(rows, separator)], {type: 'text/csv'})
  const href = URL.createObjectURL(file)
  make('a', {href, download: `${title.replace(/[^\p{L}\p{N}]+/gu, ' ').trim()}.csv`}).click()
  URL.revokeObjectURL(href)
}
