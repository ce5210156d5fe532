import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {setTimeZone} from '../../app/core/format.js'
import {averageByHour} from '../../app/screens/reports/cards.js'
import {
  comparisonOffset,
  earlierRange,
  formatRange,
  intervalsFor,
  periodOf,
  slotAt,
  slotsOf,
} from '../../app/screens/reports/period.js'

// The browser is twelve hours ahead of the centre.
process.env.TZ = 'Pacific/Kiritimati'
setTimeZone('Europe/Kyiv')

/** A Friday, at 23:30 in Kyiv. */
const NOW = Date.parse('2027-01-15T21:30:00Z')

function bounds(query, now = NOW) {
  const {from, to} = periodOf(new URLSearchParams(query), 'today', now)
  return `${from} ${to}`
}

test('presets use the calendar of the centre', () => {
  assert.equal(bounds(''), '2027-01-15 2027-01-16')
  assert.equal(bounds('', NOW + 1_800_000), '2027-01-16 2027-01-17')
  assert.equal(bounds('time=yesterday'), '2027-01-14 2027-01-15')
  assert.equal(bounds('time=this-week'), '2027-01-11 2027-01-16')
  assert.equal(bounds('time=last-week'), '2027-01-04 2027-01-11')
  assert.equal(bounds('time=last-month'), '2026-12-01 2027-01-01')
})

test('an invalid period in a URL falls back to the default', () => {
  assert.equal(bounds('from=2027-01-02&to=2027-01-04'), '2027-01-02 2027-01-04')
  for (const query of ['from=soon', 'from=2027-13-01', 'from=2027-01-04&to=2027-01-02', 'time=constructor']) {
    assert.equal(bounds(query), bounds(''), query)
  }
})

test('a period is named by its first and last day in the centre', () => {
  const name = (from, to) => formatRange({from, to}).replace(/\s*–\s*/, '–')
  assert.equal(name('2026-12-26', '2026-12-27'), '26 Dec 2026')
  assert.equal(name('2026-12-01', '2027-01-01'), '1–31 Dec 2026')
  assert.equal(name('2026-12-26T14:00:00Z', '2026-12-26T15:00:00Z'), '26 Dec 2026, 16:00–17:00')
})

test('days with a clock change have 23 or 25 hours', () => {
  assert.equal(slotsOf({from: '2026-03-29', to: '2026-03-30'}, '1h', NOW).length, 23)
  assert.equal(slotsOf({from: '2026-10-25', to: '2026-10-26'}, '1h', NOW).length, 25)
  const days = slotsOf({from: '2026-10-24', to: '2026-10-27'}, 'day', NOW)
  assert.equal(slotAt(days, Date.parse('2026-10-25T22:00:00Z')).from, '2026-10-26')
})

test('weeks start on Monday, and future intervals are omitted', () => {
  const weeks = slotsOf({from: '2027-01-01', to: '2027-02-01'}, 'week', NOW).map(({from}) => from)
  assert.deepEqual(weeks, ['2027-01-01', '2027-01-04', '2027-01-11'])
})

test('a year offers no hourly intervals', () => {
  assert.deepEqual(intervalsFor({from: '2026-01-01', to: '2027-01-01'}), ['day', 'week'])
})

test('a comparison has the same weekdays, local times and elapsed part', () => {
  assert.equal(comparisonOffset({from: '2026-12-01', to: '2027-01-01'}), 35)
  const now = Date.parse('2026-10-26T08:30:00Z')
  for (const [from, to, ...expected] of [
    ['2026-10-25', '2026-10-26', '2026-10-18', '2026-10-19'],
    // The previous week was in summer time.
    ['2026-10-26', '2026-10-27', '2026-10-19', '2026-10-19T07:30:00.000Z'],
    ['2026-10-26T06:00:00Z', '2026-10-26T07:00:00Z', '2026-10-19T05:00:00.000Z', '2026-10-19T06:00:00.000Z'],
    ['2026-10-26T08:00:00Z', '2026-10-26T09:00:00Z', '2026-10-19T07:00:00.000Z', '2026-10-19T07:30:00.000Z'],
  ]) {
    assert.deepEqual(Object.values(earlierRange({from, to}, 7, now)), expected)
  }
})

test('the heat map averages by local weekday and hour', () => {
  const rows = [{start: Date.parse('2027-01-03T22:00:00Z'), sums: {offered: 10}}]
  const until = to => averageByHour(slotsOf({from: '2027-01-04', to}, '1h', NOW), rows)
  assert.deepEqual(until('2027-01-12')[0].slice(0, 2), [5, 0], 'two Mondays')
  assert.equal(until('2027-01-05')[1][0], null, 'no Tuesday')
})
