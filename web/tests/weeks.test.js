/** What keeps a wallboard right for weeks, while nobody looks after it. */
import assert from 'node:assert/strict'
import {mock, test} from 'node:test'
import {kept, settle} from './browser.js'

const DAY_MS = 86_400_000
const START = Date.parse('2026-12-21T18:30:00Z')

/** The clock that nobody sets, and how far that of the computer is ahead of the contact centre's. */
let [now, ahead] = [0, 0]
mock.method(performance, 'now', () => now)
mock.method(performance, 'getEntriesByType', () => [])
mock.method(Date, 'now', () => START + now + ahead)

kept.set('quorumcall.language', 'en')
Object.defineProperty(globalThis, 'navigator', {value: {languages: []}})
const [warning, why] = [{hidden: true}, {textContent: ''}]
globalThis.document = {
  documentElement: {},
  querySelectorAll: () => [],
  getElementById: id => ({warning, why})[id],
}
location.pathname = '/wall'
let isThere = true
globalThis.fetch = async () => {
  if (!isThere) throw new TypeError('no line')
  return {ok: true, headers: new Headers({etag: '"1"'}), arrayBuffer: async () => {}, json: async () => ({queues: {}})}
}
const {answered, failed, getSeldom, isMissing, isOld, time} = await import('../fresh.js')
const {Refusal} = await import('../link.js')
const {isReplaced} = await import('../version.js')
const {warn} = await import('../warning.js')

/** Reads every 2 s for some time. */
function read(seconds) {
  for (const end = now + seconds * 1_000; now < end; ) {
    now += 2_000
    answered(new Date(START + now).toISOString())
  }
}

test('the page is loaded anew once a day, unless it would lose something by that', async () => {
  read(60)
  assert.equal(await isReplaced(), false)
  now += DAY_MS
  assert.equal(await isReplaced(), false, 'nothing newer would come')
  read(2)
  assert.equal(await isReplaced(), true)
  document.fullscreenElement = {}
  assert.equal(await isReplaced(), false, 'no page fills the screen by itself')
  delete document.fullscreenElement
})

test('a computer whose clock is set shows the time and the age of the data all the same', () => {
  for (const set of [3_600_000, -3_600_000]) {
    read(10)
    ahead = set
    read(2)
    assert.deepEqual([isOld(), time()], [false, START + now])
    now += 11_000
    assert.equal(isOld(), true)
  }
  ahead = 0
})

test('a screen that is not current says so, since when, and why', () => {
  read(2)
  warn()
  assert.equal(warning.hidden, true)
  const last = new Date(time()).toISOString()
  now += 11_000
  for (const [trouble, says] of [
    [new TypeError('no line'), 'No city answers.'],
    [new Refusal({status: 401, code: '', detail: ''}), 'Somebody has to sign in here.'],
    [new Refusal({status: 403, code: '', detail: ''}), 'Whoever has signed in here may not see this.'],
    [new Refusal({status: 503, code: '', detail: ''}), 'The contact centre does not answer.'],
  ]) {
    failed(trouble)
    warn()
    assert.equal(warning.hidden, false)
    assert.ok(why.textContent.startsWith(`${says} It was so on `), why.textContent)
  }
  answered(last)
  warn()
  assert.ok(why.textContent.startsWith('The cities that answer know nothing newer.'), why.textContent)
  read(2)
  warn()
  assert.equal(warning.hidden, true)
})

test('what changes slowly is not shown any more when nobody tells it', async () => {
  const curves = () => getSeldom('/v1/curves?hours=4')
  const later = async ms => {
    now += ms
    curves()
    await settle()
    await settle()
    return [curves() !== undefined, isMissing('/v1/curves?hours=4')]
  }
  assert.deepEqual(await later(0), [true, false])
  isThere = false
  assert.deepEqual(await later(60_000), [true, false])
  assert.deepEqual(await later(300_000), [false, true])
  isThere = true
  assert.deepEqual(await later(60_000), [true, false])
})
