import assert from 'node:assert/strict'
import {mock, test} from 'node:test'
import {kept} from './browser.js'

kept.set('quorumcall.language', 'en')
Object.defineProperty(globalThis, 'navigator', {value: {languages: []}})
const classes = new Set(['unseen'])
const classList = {add: name => classes.add(name), remove: name => classes.delete(name)}
const place = {textContent: '', classList}
globalThis.document = {documentElement: {}, querySelectorAll: () => [], getElementById: () => place}
/** The keys of changes that were sent. */
const keys = []
globalThis.fetch = async (_, {headers}) => {
  keys.push(headers['Idempotency-Key'])
  return {ok: true, json: async () => ({done: true})}
}
const {Refusal} = await import('../link.js')
const {changer, done, whyRefused} = await import('../propose.js')
const {answered} = await import('../fresh.js')

test('a change counts for 5 s after the button was pressed, by the clock of the contact centre', async () => {
  await changer()('/v1/queues/sales/close', {})
  assert.match(keys.pop(), /^"[-0-9a-f]{36}"$/, 'nothing has told the time yet')
  const time = Date.parse('2026-12-21T18:30:00Z')
  answered(new Date(time).toISOString())
  const change = changer()
  // Before it is sent, the page asks a slow gateway for something.
  const day = Date.now
  const later = mock.method(Date, 'now', () => day() + 4_000)
  await change('/v1/queues/sales/close', {})
  const until = () => Number(/^"[-0-9a-f]{36}";until=(\d+)$/.exec(keys.pop())[1]) - time
  const first = until()
  assert.ok(first >= 5_000 && first < 6_000, String(first))
  await changer()('/v1/queues/sales/close', {})
  assert.ok(until() >= 9_000)
  later.mock.restore()
})

test('a supervisor sees for a moment that something was done, from the last time on', () => {
  mock.timers.enable({apis: ['setTimeout']})
  const isSeen = () => !classes.has('unseen')
  done({name: 'Roman'})
  assert.deepEqual([place.textContent, isSeen()], ['Roman: done', true])
  mock.timers.tick(5_000)
  done({name: 'Sales'})
  mock.timers.tick(5_000)
  assert.deepEqual([place.textContent, isSeen()], ['Sales: done', true])
  mock.timers.tick(1_000)
  assert.deepEqual([place.textContent, isSeen()], ['Sales: done', false])
})

test('a gateway of an earlier release, which foretells nothing, refuses nothing', () => {
  const why = (status, code) => whyRefused({refusal: new Refusal({status, code, detail: ''})}, 'queue-closed')
  assert.equal(whyRefused({}), '')
  assert.deepEqual([why(404, 'not-found'), why(503, 'unavailable'), why(409, 'queue-closed')], ['', '', ''])
  assert.equal(why(403, 'not-permitted'), 'You may not do this.')
})
