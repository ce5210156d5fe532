// CSV files for spreadsheets.

/**
 * Formats rows as CSV. A cell that a spreadsheet would run as a formula gets a leading apostrophe,
 * and the byte-order mark makes Excel read the file as UTF-8.
 * @param {string[][]} rows
 */
export function toCsv(rows) {
  const cell = (/** @type {string} */ text) => `"${text.replace(/^(?=\s*[=+\-@]|[\t\r])/, "'").replaceAll('"', '""')}"`
  return `\ufeff${rows.map(row => `${row.map(cell).join(',')}\r\n`).join('')}`
}
