import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {
  dayOf,
  formatDuration,
  formatPercent,
  formatRecent,
  formatTime,
  instantOf,
  joinParts,
  setTimeZone,
} from '../../app/core/format.js'

setTimeZone('Europe/Kyiv')

test('times are in the zone of the centre', () => {
  const at = '2026-12-26T22:30:00Z'
  assert.deepEqual([dayOf(at), formatTime(at)], ['2026-12-27', '00:30'])
  assert.equal(formatRecent('2026-12-26T21:30:00Z', Date.parse(at)), 'yesterday, 23:30')
})

test('a skipped time moves forward, and a repeated time means the first', () => {
  assert.equal(instantOf('2023-03-26', '03:30'), Date.parse('2023-03-26T04:30+03:00'))
  assert.equal(instantOf('2023-10-29', '03:30'), Date.parse('2023-10-29T03:30+03:00'))
})

test('a missing figure is a dash, not zero', () => {
  assert.deepEqual([null, 0, 3_725_000].map(formatDuration), ['–', '0:00', '1:02:05'])
  assert.equal(formatPercent(Number.NaN), '–')
})

test('right-to-left text cannot reorder a number after it', () => {
  assert.equal(joinParts(['שלום', null, '+380 67']), '\u2068שלום\u2069 · +380 67')
})
