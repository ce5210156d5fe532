import assert from 'node:assert/strict'
import {beforeEach, mock, test} from 'node:test'
import {kept, settle} from './browser.js'
import {Refusal, ask, askAlone, insist, isPutOff, learn, placeOf} from '../link.js'

const [KYIV, LVIV] = ['https://kyiv.example', 'https://lviv.example']
const SIGN_IN = '/seat/sign-in'
const IN = {ok: true, json: async () => ({person: 'anna'})}
const FULL = {ok: false, status: 429, json: async () => ({code: 'too-many-requests'}), headers: new Map([['Retry-After', '2']])}
/** Nobody changes what is typed. */
const {signal: never} = new AbortController()

/** Gateways from which nothing comes. */
let silent
/** Passwords that are being checked, by gateway. */
let checked
globalThis.fetch = (url, {signal}) =>
  new Promise((answer, fail) => {
    signal.onabort = () => fail(signal.reason)
    const {origin, pathname} = new URL(url)
    if (silent.has(origin)) fail(new TypeError('no line'))
    else if (pathname === SIGN_IN) checked.set(origin, (said = IN) => answer(said))
    else answer({ok: false, status: 401, json: async () => ({code: 'not-signed-in'}), headers: new Map()})
  })

/** Lets some seconds pass. @param {number} seconds */
async function pass(seconds) {
  for (let second = 0; second < seconds; second++) {
    mock.timers.tick(1_000)
    for (let turn = 0; turn < 5; turn++) await settle()
  }
}

beforeEach(() => {
  ;[silent, checked] = [new Set(), new Map()]
  kept.clear()
  learn([KYIV, LVIV])
  mock.timers.reset()
  mock.timers.enable({apis: ['setInterval', 'setTimeout']})
})

test('the wallboard asks where browsers send the key of a screen, and no other page does', () => {
  location.pathname = '/floor'
  assert.equal(placeOf('/v1/queues'), '/v1/queues')
  location.pathname = '/wall'
  assert.equal(placeOf('/v1/queues'), '/wall/v1/queues')
})

test('whoever signs in waits for their turn, and no other city checks the same password', async () => {
  const person = askAlone(SIGN_IN, {name: 'anna'}, never)
  await pass(45)
  assert.deepEqual([...checked.keys()], [KYIV])
  checked.get(KYIV)()
  assert.deepEqual(await person, {person: 'anna'})
})

test('whoever signs in goes on in another city when their own falls silent', async () => {
  const person = askAlone(SIGN_IN, {name: 'anna'}, never)
  await pass(1)
  silent.add(KYIV)
  await pass(5)
  assert.deepEqual([...checked.keys()], [KYIV, LVIV])
  checked.get(LVIV)()
  await person
  assert.equal(kept.get('quorumcall.gateway'), LVIV)
})

test('a change may have been done where nobody answers, though another city has not done it', async () => {
  for (const [method, status] of [['POST', undefined], ['GET', 503]]) {
    silent.add(KYIV)
    const asked = ask(method, SIGN_IN)
    await pass(1)
    checked.get(LVIV)({...FULL, status: 503})
    await assert.rejects(asked, error => error.status === status)
    kept.delete('quorumcall.gateway')
  }
})

test('only a password that was certainly not checked is sent again', () => {
  const answers = [
    ['too many people sign in', 429, 2, true],
    ['no node leads', 503, 1, true],
    ['too many wrong passwords', 429, 16, false],
    ['a wrong password', 401, 0, false],
    ['a proxy gave up', 503, 0, false],
    ['nobody knows', 504, 0, false],
  ]
  for (const [why, status, after, isSentAgain] of answers) {
    assert.equal(isPutOff(new Refusal({status, code: '', detail: ''}, after)), isSentAgain, why)
  }
  assert.equal(isPutOff(new TypeError('no line')), false)
})

test('whoever is put off gets in without pressing the button again', async () => {
  let waits = 0
  const person = insist(SIGN_IN, {name: 'anna'}, never, () => (waits += 1))
  await pass(1)
  checked.get(KYIV)(FULL)
  checked.clear()
  await pass(1)
  assert.deepEqual([waits, checked.size], [1, 0])
  await pass(4)
  checked.get(KYIV)()
  assert.deepEqual(await person, {person: 'anna'})
})

test('a silent city does not hide that another one has put somebody off', async () => {
  const person = askAlone(SIGN_IN, {name: 'anna'}, never)
  await pass(1)
  silent.add(LVIV)
  checked.get(KYIV)({...FULL, status: 503})
  await assert.rejects(person, isPutOff)
})

test('nothing is sent again once the fields have changed', async () => {
  const end = new AbortController()
  const person = insist(SIGN_IN, {name: 'anna'}, end.signal, () => {})
  await pass(1)
  checked.get(KYIV)(FULL)
  checked.clear()
  await pass(1)
  end.abort()
  await assert.rejects(person, {name: 'AbortError'})
  await pass(10)
  assert.equal(checked.size, 0)
})
