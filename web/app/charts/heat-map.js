import {h} from '../core/dom.js'
import {formatNumber} from '../core/format.js'
import {t} from '../core/i18n.js'

const SHADES = 6
/** Beyond this number of columns, only every third heading is visible. */
const HEADINGS_MAX = 14

/**
 * Draws values as shades of one hue. The table is its own text alternative.
 * @param {object} options
 * @param {string} options.label
 * @param {string[]} options.rows
 * @param {string[]} options.columns
 * @param {(number | null)[][]} options.values By row, then by column.
 * @param {(column: number) => string} [options.describeColumn] A column's full name, if its heading is short.
 */
export function heatMap({label, rows, columns, values, describeColumn = column => columns[column] ?? ''}) {
  const peak = Math.max(0, ...values.flat().map(value => value ?? 0))
  const place = (/** @type {number} */ row, /** @type {number} */ column) => `${rows[row]} ${describeColumn(column)}`
  const peakRow = values.findIndex(row => row.includes(peak))
  const hidden = (/** @type {string} */ text) => h('span', {class: 'visually-hidden'}, text)
  const heading = (/** @type {string} */ text, /** @type {number} */ column) =>
    h('th', {scope: 'col'}, columns.length > HEADINGS_MAX && column % 3 ? hidden(text) : text)
  const body = rows.map((name, row) => {
    const cells = columns.map((_, column) => {
      const value = values[row]?.[column] ?? null
      const shade = value === null ? 0 : Math.max(1, Math.ceil((SHADES * value) / (peak || 1)))
      const text = formatNumber(value)
      return h('td', {class: `h${shade}`, title: `${place(row, column)}: ${text}`}, hidden(text))
    })
    return h('tr', null, h('th', {scope: 'row'}, name), ...cells)
  })
  const shades = Array.from({length: SHADES}, (_, index) => h('i', {class: `h${index + 1}`}))
  const summary =
    peak > 0
      ? t('charts-peak', {place: place(peakRow, values[peakRow]?.indexOf(peak) ?? 0), value: formatNumber(peak)})
      : t('charts-no-data')
  return h(
    'div',
    {class: 'stack grow'},
    h(
      'table',
      {class: ['heat grow', columns.length > HEADINGS_MAX && 'heat--dense'], 'aria-label': label},
      h('thead', null, h('tr', null, h('td'), ...columns.map(heading))),
      h('tbody', null, ...body),
    ),
    h(
      'div',
      {class: 'row'},
      h('small', null, summary),
      h(
        'span',
        {class: 'heat-scale push', 'aria-hidden': 'true'},
        h('small', null, formatNumber(0)),
        ...shades,
        h('small', null, formatNumber(peak)),
      ),
    ),
  )
}
