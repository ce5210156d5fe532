import assert from 'node:assert/strict'
import {test} from 'node:test'

process.env.TZ = 'Europe/Kyiv'
const {dayOf, daysNamed, earlier, later, presentDay} = await import('../period.js')

test('a day is that of the centre, wherever somebody looks from', () => {
  assert.equal(dayOf(Date.parse('2026-12-20T22:00:00Z'), 'Europe/Kyiv'), '2026-12-21')
  assert.equal(dayOf(Date.parse('2026-06-20T20:59:00Z'), 'Europe/Kyiv'), '2026-06-20')
  assert.equal(dayOf(Date.parse('2026-12-20T22:00:00Z'), 'America/New_York'), '2026-12-20')
  assert.equal(dayOf(Date.parse('2026-12-20T22:00:00Z'), ''), '2026-12-20', 'without a zone, as the centre counts')
  const sites = {time_zone: 'Europe/Kyiv', as_of: '2026-12-20T22:00:00Z'}
  assert.equal(presentDay(sites), '2026-12-21', 'whatever the clock of this computer says')
})

test('days are counted over the change to summer time, months and years', () => {
  assert.equal(later('2026-03-28', 2), '2026-03-30')
  assert.equal(later('2026-10-26', -2), '2026-10-24')
  assert.equal(later('2027-01-01', -1), '2026-12-31')
})

test('yesterday and last month end where today and this month begin', () => {
  const today = '2027-01-15'
  assert.deepEqual(daysNamed(null, today), ['2027-01-15', '2027-01-16'])
  assert.deepEqual(daysNamed('yesterday', today), ['2027-01-14', '2027-01-15'])
  assert.deepEqual(daysNamed('last-month', today), ['2026-12-01', '2027-01-01'])
})

test('a time that goes on is compared with as much of the time before', () => {
  const now = new Date('2026-10-26T08:30:00Z')
  for (const [from, to, ...expected] of [
    ['2026-10-25', '2026-10-26', '2026-10-18', '2026-10-19'],
    // Half past ten in the morning is an hour earlier in Greenwich before clocks are changed.
    ['2026-10-26', '2026-10-27', '2026-10-19', '2026-10-19T07:30:00.000Z'],
    ['2026-10-26T06:00:00Z', '2026-10-26T07:00:00Z', '2026-10-19T05:00:00.000Z', '2026-10-19T06:00:00.000Z'],
    ['2026-10-26T08:00:00Z', '2026-10-26T09:00:00Z', '2026-10-19T07:00:00.000Z', '2026-10-19T07:30:00.000Z'],
  ]) {
    assert.deepEqual(Object.values(earlier({from, to}, 7, now, '2026-10-26')), expected)
  }
})
