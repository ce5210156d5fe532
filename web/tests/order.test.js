import assert from 'node:assert/strict'
import {test} from 'node:test'
import {amount, inOrder, offerOrder} from '../order.js'

globalThis.document = {}

/** A table of which somebody can press the headings. `isMadeAnew`: with each change of its order. */
function table(isMadeAnew = false) {
  const listeners = []
  const row = {}
  const makeHeads = () => {
    for (const old of row.cells ?? []) old.isConnected = false
    row.cells = [0, 1].map(cellIndex => {
      const button = {focus: () => (document.activeElement = button)}
      const head = {cellIndex, isConnected: true, closest: () => head}
      return Object.assign(head, {contains: other => other === button, querySelector: () => button})
    })
  }
  makeHeads()
  const table = {addEventListener: (_, listen) => listeners.push(listen), tHead: {rows: [row]}}
  offerOrder(table, () => isMadeAnew && makeHeads())
  return {table, row, press: column => listeners.forEach(listen => listen({target: row.cells[column]}))}
}

test('figures are compared by what they say', () => {
  assert.deepEqual(['0:59', '1:00:00', '9 %', '10%', '%11', '–', 'Kyiv', 7].map(amount), [59, 3600, 9, 10, 11, null, 'Kyiv', 7])
})

test('a column begins with its largest number or with A, and once more with the other end', () => {
  const rows = [['b', 1], ['a', null], ['c', 3]]
  const {table: list, press} = table()
  const order = () => inOrder(list, rows, row => row).map(([name]) => name).join('')
  assert.equal(order(), 'bac', 'nobody has chosen anything')
  press(1)
  assert.equal(order(), 'cba')
  press(1)
  assert.equal(order(), 'bca', 'what has no value stays last')
  press(0)
  assert.equal(order(), 'abc')
  press(0)
  assert.equal(order(), 'cba')
})

test('a heading without a button orders nothing', () => {
  const {table: list, row, press} = table()
  row.cells[0].querySelector = () => null
  press(0)
  assert.deepEqual(inOrder(list, ['b', 'a'], row => [row]), ['b', 'a'])
})

test('whoever presses a heading by keyboard stays there, also if the list is made anew', () => {
  for (const isMadeAnew of [false, true]) {
    const {row, press} = table(isMadeAnew)
    const [, pressed] = row.cells
    pressed.querySelector().focus()
    press(1)
    assert.equal(row.cells[1] === pressed, !isMadeAnew)
    assert.equal(document.activeElement, row.cells[1].querySelector())
    document.activeElement = undefined
    press(0)
    assert.equal(document.activeElement, undefined, 'a mouse takes no focus there')
  }
})
