/** Lists in the order of a column: people press its heading, and once more to turn it round. */

/** What a column compares; null is always last. @typedef {string | number | null | undefined} Value */

/** The column that somebody has chosen, by its table. @type {WeakMap<Element, {column: number, isDown?: boolean}>} */
const chosen = new WeakMap()

/**
 * Rows in the order that was chosen, or in their own.
 * @template T
 * @param {Element} table
 * @param {T[]} rows
 * @param {(row: T) => Value[]} valuesOf in the order of the columns
 * @returns {T[]}
 */
export function inOrder(table, rows, valuesOf) {
  const choice = chosen.get(table)
  if (!choice) return rows
  const all = rows.map(row => ({row, value: valuesOf(row)[choice.column] ?? null}))
  // Of numbers, people want the largest; names begin with A.
  choice.isDown ??= all.some(({value}) => typeof value === 'number')
  const sign = choice.isDown ? -1 : 1
  return all.sort((a, b) => compare(a.value, b.value, sign)).map(({row}) => row)
}

/** @param {string | number | null} a @param {string | number | null} b @param {number} sign */
function compare(a, b, sign) {
  if (a === null || b === null) return Number(a === null) - Number(b === null)
  return sign * (typeof a === 'number' && typeof b === 'number' ? a - b : String(a).localeCompare(String(b)))
}

/** What a figure says: 0:59 is less than 1:00:00, and 9 % less than 10 %. @param {string | number} figure @returns {Value} */
export function amount(figure) {
  if (typeof figure === 'number') return figure
  if (figure === '–') return null
  if (/^\d+(:\d\d)+$/.test(figure)) return figure.split(':').reduce((sum, part) => 60 * sum + Number(part), 0)
  const share = /^(\d+)\s?%$|^%(\d+)$/.exec(figure)
  return share ? Number(share[1] ?? share[2]) : figure
}

/** Lets people press the headings of a table. @param {HTMLTableElement} table @param {() => void} show */
export function offerOrder(table, show) {
  table.addEventListener('click', ({target}) => {
    const head = /** @type {HTMLTableCellElement | null} */ (/** @type {Element} */ (target).closest('thead th'))
    // A column of curves has no order.
    if (!head?.querySelector('button')) return
    const {column, isDown} = chosen.get(table) ?? {}
    const {cellIndex} = head
    const hadFocus = head.contains(document.activeElement)
    chosen.set(table, column === cellIndex ? {column, isDown: !isDown} : {column: cellIndex})
    show()
    // Some lists make their headings anew, and whoever uses the keyboard would begin at the top of the page.
    if (hadFocus && !head.isConnected) table.tHead?.rows[0]?.cells[cellIndex]?.querySelector('button')?.focus()
  })
}

/** Shows by which column a table is ordered. @param {HTMLTableElement} table */
export function showOrder(table) {
  const {column, isDown} = chosen.get(table) ?? {}
  const heads = /** @type {NodeListOf<HTMLTableCellElement>} */ (table.querySelectorAll('thead th'))
  for (const head of heads) {
    head.ariaSort = head.cellIndex !== column ? null : isDown ? 'descending' : 'ascending'
  }
}
