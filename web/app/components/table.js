/** A sortable table that renders its rows as they scroll into view. */
import {h, icon, patch} from '../core/dom.js'
import {LOCALE, t} from '../core/i18n.js'

/**
 * @typedef {import('../core/dom.js').Child} Child
 * @typedef {{id: string, descending?: boolean}} Sort
 */

/**
 * @template Row
 * @typedef {object} Column
 * @property {string} id
 * @property {Child} label
 * @property {(row: Row) => Child} cell
 * @property {(row: Row) => string | number | boolean | null | undefined} [sortBy] Missing values sort last.
 * @property {boolean} [numeric]
 * @property {boolean} [header] Whether the cell names its row.
 * @property {string} [class]
 * @property {() => Child} [footer]
 */

/**
 * @template Row
 * @typedef {object} TableOptions
 * @property {string} label
 * @property {readonly Column<Row>[]} columns
 * @property {(row: Row) => unknown} keyOf
 * @property {Sort | null} [sort]
 * @property {(sort: Required<Sort>) => unknown} [onSort]
 * @property {(row: Row) => unknown} [onActivate] Runs on a click or Enter outside the row's own controls.
 * @property {(row: Row) => Record<string, unknown>} [rowAttributes]
 * @property {Child | (() => Child)} [empty] A function is called whenever there are no rows.
 * @property {string} [class]
 */

const ROWS_PER_BATCH = 60
const CONTROLS = 'a, button, input, select, textarea, label'
const collator = new Intl.Collator(LOCALE, {numeric: true})

/** @param {unknown} one @param {unknown} other @param {boolean} [descending] */
function compare(one, other, descending) {
  if (one == null || other == null) return Number(one == null) - Number(other == null)
  const order = typeof one === 'string' ? collator.compare(one, String(other)) : Number(one) - Number(other)
  return descending ? -order : order
}

/** @template Row */
export class DataTable extends HTMLElement {
  /** @type {readonly Row[]} */
  #rows = []
  #limit = ROWS_PER_BATCH
  #table = h('table')
  #empty = h('div', {class: 'empty'})
  #end = h('div', {class: 'table__end'})
  #observer = new IntersectionObserver(entries => {
    if (entries.some(entry => entry.isIntersecting)) this.#renderUpTo(this.#limit + ROWS_PER_BATCH)
  })
  #renderAll = () => this.#renderUpTo(Number.POSITIVE_INFINITY)

  /** @param {TableOptions<Row>} options */
  constructor(options) {
    super()
    this.options = options
    this.sort = options.sort
    this.#table.className = `table ${options.class ?? ''}`
    this.#table.setAttribute('aria-label', options.label)
    if (typeof options.empty !== 'function') patch(this.#empty, options.empty ?? t('state-empty'))
    this.append(this.#table, this.#empty, this.#end)
    // Keyboard users can scroll only what they can focus.
    Object.assign(this, {className: 'table-wrap', tabIndex: 0, role: 'group', ariaLabel: options.label})
    this.#render()
  }

  connectedCallback() {
    addEventListener('beforeprint', this.#renderAll)
    this.#observeEnd()
  }

  disconnectedCallback() {
    removeEventListener('beforeprint', this.#renderAll)
    this.#observer.disconnect()
  }

  get rows() {
    return this.#rows
  }

  set rows(rows) {
    this.#rows = rows
    this.#render()
  }

  /** All rows in their displayed order, including those not rendered yet. */
  get sortedRows() {
    const sortBy = this.options.columns.find(({id}) => id === this.sort?.id)?.sortBy
    if (!sortBy) return [...this.#rows]
    return this.#rows
      .map(row => ({row, key: sortBy(row)}))
      .sort((one, other) => compare(one.key, other.key, this.sort?.descending))
      .map(({row}) => row)
  }

  /** @param {number} limit */
  #renderUpTo(limit) {
    this.#limit = limit
    this.#render()
  }

  #observeEnd() {
    this.#observer.disconnect()
    if (this.isConnected && this.#rows.length > this.#limit) this.#observer.observe(this.#end)
  }

  #render() {
    const {columns} = this.options
    const rows = this.sortedRows
    const footers =
      columns.some(column => column.footer) && columns.map(column => this.#cell(column, column.footer?.()))
    const body = rows.slice(0, this.#limit).map(row => this.#row(row))
    patch(
      this.#table,
      h('thead', null, h('tr', null, columns.map(this.#heading, this))),
      h('tbody', null, body),
      rows.length > 0 && footers && h('tfoot', null, h('tr', null, footers)),
    )
    this.#empty.hidden = rows.length > 0
    const {empty} = this.options
    if (!rows.length && typeof empty === 'function') patch(this.#empty, empty())
    this.#observeEnd()
  }

  /** @param {Column<Row>} column */
  #heading({id, label, sortBy, numeric, class: className}) {
    const isSorted = this.sort?.id === id
    const descending = Boolean(this.sort?.descending)
    const onclick = () => {
      const sort = {id, descending: isSorted ? !descending : Boolean(numeric)}
      this.sort = sort
      this.#renderUpTo(ROWS_PER_BATCH)
      this.options.onSort?.(sort)
    }
    const arrow = isSorted && icon(descending ? 'arrow-down' : 'arrow-up', 'icon--sm')
    return h(
      'th',
      {
        scope: 'col',
        class: [numeric && 'num', className],
        'aria-sort': isSorted && (descending ? 'descending' : 'ascending'),
      },
      sortBy ? h('button', {type: 'button', onclick}, label, arrow) : label,
    )
  }

  /** @param {Column<Row>} column @param {Child} content */
  #cell({header, numeric, class: className}, content) {
    return h(header ? 'th' : 'td', {scope: header && 'row', class: [numeric && 'num', className]}, content)
  }

  /** @param {Row} row */
  #row(row) {
    const {columns, keyOf, onActivate, rowAttributes} = this.options
    const cells = columns.map(column => this.#cell(column, column.cell(row)))
    const activate = (/** @type {Event} */ {target}) =>
      /** @type {Element} */ (target).closest(CONTROLS) || onActivate?.(row)
    const activation = onActivate && {
      'data-activates': true,
      tabindex: cells.some(cell => cell.matches('th') && cell.querySelector('a, button')) ? null : 0,
      onclick: activate,
      onkeydown(/** @type {KeyboardEvent} */ event) {
        if (event.key !== 'Enter' || event.target !== event.currentTarget) return
        event.preventDefault()
        onActivate(row)
      },
    }
    return h('tr', {key: keyOf(row), ...activation, ...rowAttributes?.(row)}, cells)
  }
}

customElements.define('qc-table', DataTable)

/** Builds a table. Assign its `rows`. @template Row @param {TableOptions<Row>} options */
export const dataTable = options => new DataTable(options)
