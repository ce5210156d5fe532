import assert from 'node:assert/strict'
import {test} from 'node:test'
import {kept} from './browser.js'

kept.set('quorumcall.language', 'en')
Object.defineProperty(globalThis, 'navigator', {value: {languages: []}})
globalThis.document = {documentElement: {}, querySelectorAll: () => [], getElementById: () => null}
const {linesOf} = await import('../states.js')

/** What the gateway says of a state. */
const state = (state, reason, counted_ms) => {
  const kind = reason && 'said'
  return {state, reason, reason_kind: kind, set_by: null, began_at: '2026-12-21T18:30:00Z', counted_ms}
}

test('a time is made of its own states, the longest first', () => {
  const reasons = [{id: 'lunch', name: 'Lunch'}, {id: 'training', name: 'Training', is_work: true}]
  const all = [
    state('ready', null, 9_000),
    state('not-ready', 'lunch', 1_000),
    state('not-ready', 'tea', 3_000),
    state('not-ready', 'training', 5_000),
    state('unreachable', null, 2_000),
  ]
  const shown = counted => linesOf(all, counted, reasons).map(({cells}) => cells[1])
  assert.deepEqual(shown('breaks'), ['not ready · tea', 'not ready · Lunch'])
  assert.deepEqual(shown('at-work'), ['ready'])
  assert.deepEqual(shown(''), ['ready', 'not ready · Training', 'not ready · tea', 'cut off', 'not ready · Lunch'])
})

test('a state is ordered by when it began, what it is, or how long it lasted', () => {
  const [{by}] = linesOf([state('ready', null, 9_000)], '', [])
  assert.deepEqual(by, [Date.parse('2026-12-21T18:30:00Z'), 'ready', 9_000])
})
