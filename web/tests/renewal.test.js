import assert from 'node:assert/strict'
import {beforeEach, mock, test} from 'node:test'
import {kept, settle} from './browser.js'

const locks = {request: (_, take) => take()}
Object.defineProperty(globalThis, 'navigator', {value: {locks}})
let ticks
globalThis.Worker = class {
  constructor() {
    ticks = this
  }
  terminate() {
    this.isOver = true
  }
}
let answers = []
const asked = []
globalThis.fetch = async url => {
  asked.push(url)
  const status = answers.shift()
  return {ok: status === 200, status, json: async () => ({code: 'x', detail: ''}), headers: new Map()}
}

const {stay} = await import('../renewal.js')
let now = 0
mock.method(performance, 'now', () => now)

/** Lets time pass, and everything happen that is due then. @param {number} seconds */
async function pass(seconds) {
  now += seconds * 1_000
  ticks.onmessage()
  await settle()
  await settle()
}

beforeEach(() => {
  kept.clear()
  asked.length = 0
})

test('the provider is asked within each minute, and sooner when nobody knew', async () => {
  answers = [200, 503, 200, 401]
  stay()
  stay()
  await pass(0)
  assert.deepEqual(asked, ['https://kyiv.example/seat/oidc/renew'])
  await pass(39)
  assert.equal(asked.length, 1)
  await pass(1)
  assert.equal(asked.length, 2)
  await pass(5)
  assert.equal(asked.length, 3)
  assert.ok(!ticks.isOver)
  await pass(40)
  assert.ok(ticks.isOver, 'the provider has said no')
})

test('whoever was asked for a moment ago is not asked for again at once', async () => {
  kept.set('quorumcall.renewed', String(Date.now() - 30_000))
  answers = [401]
  stay()
  await pass(9)
  assert.equal(asked.length, 0)
  await pass(2)
  assert.equal(asked.length, 1)
})
