import assert from 'node:assert/strict'
import {test} from 'node:test'
import './browser.js'

globalThis.navigator ??= {languages: ['en']}
globalThis.document = {documentElement: {}, querySelectorAll: () => []}
const {OF_CONTACTS, OF_REPEATS, rowOf, sum} = await import('../columns.js')
const {write} = await import('../figures.js')

/** What the gateway says of a queue. */
const counted = (offered, answered, repeats) => ({
  contacts: {offered, answered, answered_in_target: answered, wait_ms: 5_000 * answered, wait_histogram: [answered]},
  outgoing: {calls: 0, reached: 0, talk_ms: 0},
  not_ready_ms: {},
  repeats,
})
/** The figures of these columns, by their titles. */
const figures = (columns, sums) => Object.fromEntries(columns.map(({title, figure}) => [title(), figure(sums)]))

test('a row has the figures of the time before, also if nothing happened then', () => {
  const [sales, billing] = [
    rowOf({from_ms: 1, id: 'sales', ...counted(40, 30), earlier: counted(20, 20)}, []),
    rowOf({from_ms: 1, id: 'billing', ...counted(5, 5), earlier: null}, []),
  ]
  const before = figures(OF_CONTACTS, sales.earlier)
  assert.deepEqual([before.Came, before['In time'], before['Average wait']], [20, '100%', '0:05'])
  const nothing = figures(OF_CONTACTS, billing.earlier)
  assert.deepEqual([nothing.Came, nothing['In time'], nothing['Average wait']], [0, '–', '–'])
  const together = figures(OF_CONTACTS, sum([sales.sums, billing.sums]))
  assert.deepEqual([together.Came, together['In time']], [45, '78%'])
})

test('a customer who came again was not helped at once', () => {
  const repeats = {repeats: 3, first_contacts: 8, resolved: 6, first_contact_resolution: 0.75}
  const {sums} = rowOf({from_ms: 1, id: 'sales', ...counted(12, 11, repeats), earlier: null}, [])
  assert.deepEqual(figures(OF_REPEATS, sums), {'Came again': 3, 'Settled at once': '75%'})
  // The share of several rows is made of their counts.
  assert.equal(figures(OF_REPEATS, sum([sums, sums]))['Settled at once'], '75%')
})

test('a month has so many contacts that their number needs a break', () => {
  const cell = {textContent: ''}
  write(cell, 1_234_567)
  assert.equal(cell.textContent, '1,234,567')
})
