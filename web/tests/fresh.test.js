import assert from 'node:assert/strict'
import {mock, test} from 'node:test'
import {kept} from './browser.js'
import {gateways, learn} from '../link.js'

const [KYIV, LVIV, DNIPRO] = ['https://kyiv.example', 'https://lviv.example', 'https://dnipro.example']
const START = Date.parse('2026-12-21T18:30:00Z')

let now = 0
mock.method(performance, 'now', () => now)
const {answered, isOld, time} = await import('../fresh.js')

/** Reads every 2 s for some time, from cities whose time goes on, or stands still. */
function read(seconds, timeOf) {
  for (const end = now + seconds * 1_000; now < end;) {
    now += 2_000
    answered(new Date(timeOf(gateways()[0])).toISOString())
  }
}

test('a city that is cut off answers on, and the page leaves it for one that knows more', () => {
  kept.clear()
  learn([KYIV, LVIV, DNIPRO])
  const moves = () => START + now
  read(60, moves)
  assert.equal(isOld(), false)
  assert.equal(gateways()[0], KYIV)

  // Kyiv and Lviv are cut off at different times.
  const stopped = {[KYIV]: START + now, [LVIV]: START + now - 5_000}
  const partly = gateway => stopped[gateway] ?? moves()
  read(12, partly)
  assert.equal(isOld(), true)
  assert.equal(time(), stopped[KYIV])
  read(14, partly)
  assert.equal(isOld(), false)
  assert.equal(gateways()[0], DNIPRO)
})

test('while no city knows more, the data stay old', () => {
  const stopped = START + now
  for (let i = 0; i < 10; i++) {
    read(12, () => stopped)
    assert.equal(isOld(), true)
  }
  read(2, () => START + now)
  assert.equal(isOld(), false)
})

test('data of before a sleep are old at once', () => {
  read(2, () => START + now)
  assert.equal(isOld(), false)
  const day = Date.now
  mock.method(Date, 'now', () => day() + 600_000)
  assert.equal(isOld(), true)
  read(2, () => START + now)
  assert.equal(isOld(), false)
})
