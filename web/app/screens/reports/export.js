/** CSV files, printing and e-mail links. */
import {menu} from '../../components/menu.js'
import {toastError} from '../../components/toast.js'
import {h, icon} from '../../core/dom.js'
import {dayOf, formatTime, roundTo, timeZone} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {instantAt} from './period.js'

/** @typedef {string | number | null | undefined} Cell */

/** Where a spreadsheet starts a formula: in a field, and after any separator that it might expect. */
const FORMULA = /(^|[,;\t\r\n])([ "]*)(?=[=+\-@\t＝＋－＠])/g
/** Digits that a spreadsheet would change by reading them as a number: phone numbers and contact ids. */
const FRAGILE_DIGITS = /^(0\d+|\d+\.\d+|\d{12,})$/
/** Control characters other than tabs and line breaks, since CSV is also read in terminals. */
const CONTROLS = /(?![\t\n]|\r\n)\p{Cc}/gu
/** The longest URL that Windows passes to a mail program. */
const MAILTO_MAX = 2000

/** @param {Cell} cell @param {string} separator */
function encodeCell(cell, separator) {
  if (cell == null) return ''
  if (typeof cell === 'number') return String(roundTo(cell, 4)).replace('.', separator === ';' ? ',' : '.')
  const text = cell.replace(CONTROLS, '\ufffd').replace(FORMULA, "$1$2'").replace(FRAGILE_DIGITS, "'$1")
  return `"${text.replaceAll('"', '""')}"`
}

/** Encodes rows as in RFC 4180. With `;` as the separator, numbers have a decimal comma. @param {Cell[][]} rows @param {string} separator */
export const toCsv = (rows, separator) =>
  rows.map(row => `${row.map(cell => encodeCell(cell, separator)).join(separator)}\r\n`).join('')

/** Formats an instant as spreadsheets read it, in the centre's zone. @param {number | string | null} at */
export const timeCell = at => (at == null ? null : `${dayOf(at)} ${formatTime(at, {seconds: true})}`)
/** @param {string} label */
export const timeHeading = label => `${label} (${timeZone()})`
/** @param {number | null} ms */
export const secondsCell = ms => (ms === null ? null : Math.round(ms) / 1000)
/** @param {string} label */
export const secondsHeading = label => t('reports-in-seconds', {label})

/** Returns the columns that name the elapsed part of a period. @param {import('./period.js').Range} period @param {number} now @returns {[string, Cell][]} */
export const periodColumns = ({from, to}, now) => [
  [timeHeading(t('reports-period-start')), timeCell(instantAt(from))],
  [timeHeading(t('reports-period-end')), timeCell(Math.min(instantAt(to), now))],
]

/** Appends columns that have one value in all rows. @param {Cell[][]} table @param {[string, Cell][]} columns Headings and values. */
export const withConstants = (table, columns) =>
  table.map((row, index) => [...row, ...columns.map(([heading, value]) => (index ? value : heading))])

/** @param {string} title @param {Cell[][]} rows */
export function downloadCsv(title, rows) {
  // The spreadsheet follows the computer's locale, not the page's language.
  const separator = (1.5).toLocaleString().includes(',') ? ';' : ','
  const href = URL.createObjectURL(new Blob(['\ufeff', toCsv(rows, separator)], {type: 'text/csv'}))
  h('a', {href, download: `${title.replace(/[^\p{L}\p{N}]+/gu, ' ').trim()}.csv`}).click()
  URL.revokeObjectURL(href)
}

/** Returns a `mailto:` URL (RFC 6068). A body that is too long is cut, and ends with `…`. @param {string} subject @param {string[]} lines */
export function mailto(subject, lines) {
  const shortSubject = encodeURIComponent([...subject].slice(0, 100).join(''))
  const url = (/** @type {string} */ body) => `mailto:?subject=${shortSubject}&body=${encodeURIComponent(body)}`
  let body = lines.join('\r\n')
  const letters = [...body]
  for (let count = letters.length; count > 0 && url(body).length > MAILTO_MAX;) {
    count = Math.max(0, count - 50)
    body = `${letters.slice(0, count).join('')}…`
  }
  return url(body)
}

/**
 * Builds the top bar's Export menu.
 * @param {{save: () => Promise<unknown>, print: () => Promise<unknown>, title: () => string, url: () => string}} actions
 */
export const exportMenu = ({save, print, title, url}) =>
  menu({
    label: t('reports-export'),
    class: 'btn btn--primary',
    trigger: [icon('download'), t('reports-export'), icon('chevron-down', 'icon--sm')],
    items: () => [
      {label: t('reports-export-csv'), icon: 'download', run: () => save().catch(toastError)},
      {label: t('reports-print'), icon: 'file', run: () => print().catch(toastError)},
      {label: t('reports-mail'), icon: 'mail', href: mailto(title(), [url()])},
    ],
  })
