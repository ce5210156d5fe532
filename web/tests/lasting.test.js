import assert from 'node:assert/strict'
import {test} from 'node:test'

process.env.TZ = 'America/New_York'
const {inCentre, lasts} = await import('../lasting.js')

const KYIV = 'Europe/Kyiv'

test('a closure lasts for two hours, or until six in the evening of the centre', () => {
  const [noon, hour] = [Date.parse('2026-12-24T12:00:00+02:00'), 3_600_000]
  const filled = (length, until) => {
    const form = new FormData()
    if (length) form.set('for_ms', String(length))
    form.set('until', until)
    return form
  }
  assert.equal(lasts(filled(2 * hour, ''), KYIV, noon), 2 * hour)
  assert.equal(lasts(filled(undefined, '18:00'), KYIV, noon), 6 * hour)
  assert.equal(lasts(filled(undefined, '08:30'), KYIV, noon), 20.5 * hour, 'tomorrow')
  assert.equal(lasts(filled(undefined, '12:00'), KYIV, noon), 24 * hour)
  assert.ok(lasts(filled(undefined, '12:00'), KYIV, noon + 5_000, noon - 60_000) <= 0, 'whoever presses late means today')
  const eve = Date.parse('2026-03-28T12:00:00+02:00')
  assert.equal(lasts(filled(undefined, '12:00'), KYIV, eve), 23 * hour, 'clocks are changed in that night')
  assert.equal(lasts(filled(undefined, '03:30'), KYIV, eve), 15.5 * hour, 'they skip that time')
  for (const none of ['', 'Nowhere/Known']) assert.equal(lasts(filled(undefined, '18:00'), none, noon), 13 * hour)
  assert.deepEqual([inCentre(noon, KYIV), inCentre(noon, 'America/New_York')], ['12:00', undefined])
})
