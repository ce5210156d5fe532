import assert from 'node:assert/strict'
import {beforeEach, mock, test} from 'node:test'
import {happens, kept} from './browser.js'
import {listen} from '../events.js'
import {learn} from '../link.js'

const [KYIV, LVIV, DNIPRO] = ['https://kyiv.example', 'https://lviv.example', 'https://dnipro.example']
const TICK_MS = 250

/** @type {Source[]} */
let sources
let tick
/** By the steady clock, and how long that stood still while the computer slept. */
let now
let asleep

class Source {
  static CLOSED = 2
  on = {}
  constructor(url) {
    this.gateway = new URL(url).origin
    sources.push(this)
  }
  addEventListener(name, read) {
    this.on[name] = read
  }
  send(name) {
    this.on[name]({data: '{}'})
  }
  close() {
    this.isClosed = true
  }
}

globalThis.EventSource = Source
globalThis.Worker = class {
  constructor() {
    tick = () => this.onmessage()
  }
  terminate() {}
}

/** Time passes; the gateways in `beating` send their beats. */
function pass(ms, beating = []) {
  for (const end = now + ms; now < end; ) {
    now += TICK_MS
    const source = sources.at(-1)
    if (!source.isClosed && beating.includes(source.gateway)) source.send('beat')
    tick()
    mock.timers.tick(TICK_MS)
  }
}

let told
let states
const follow = () =>
  listen(() => '/seat/events', {
    on: {state: () => (states += 1), beat: () => {}},
    found: gateway => told.push(gateway),
    lost: () => told.push('lost'),
    slept: () => told.push('slept'),
    refused: gateway => told.push(`refused by ${gateway}`),
  })

beforeEach(() => {
  mock.timers.reset()
  mock.timers.enable({apis: ['setTimeout']})
  mock.method(performance, 'now', () => now)
  mock.method(Date, 'now', () => now + asleep)
  kept.clear()
  learn([KYIV, LVIV, DNIPRO])
  ;[sources, told, states, now, asleep] = [[], [], 0, 0, 0]
})

test('a page goes on at another gateway within two seconds of silence', () => {
  follow()
  sources[0].send('state')
  pass(60_000, [KYIV])
  assert.deepEqual(told, [KYIV])
  pass(2_000)
  assert.deepEqual(told, [KYIV, 'lost'])
  assert.ok(sources[0].isClosed)
  assert.notEqual(sources.at(-1).gateway, KYIV)
  sources.at(-1).send('state')
  // It is the first one after a refresh.
  follow()
  assert.equal(sources.at(-1).gateway, told.at(-1))
})

test('a page waits for its gateway that is restarted, but not for long', () => {
  follow()
  sources[0].send('state')
  sources[0].onerror()
  pass(500)
  assert.equal(sources[1].gateway, KYIV)
  sources[1].send('state')
  sources[1].onerror()
  pass(500)
  assert.equal(sources[2].gateway, KYIV)
  sources[2].onerror()
  mock.timers.tick(1)
  assert.notEqual(sources[3].gateway, KYIV)
})

test('a gateway that ends its stream and is silent then is left within two seconds, too', () => {
  follow()
  sources[0].send('state')
  sources[0].onerror()
  pass(2_000)
  assert.equal(sources[1].gateway, KYIV)
  assert.notEqual(sources.at(-1).gateway, KYIV)
})

test('a page that was held up reads first what came meanwhile', () => {
  follow()
  sources[0].send('state')
  pass(1_000, [KYIV])
  now += 4_000
  for (let late = 0; late < 16; late++) tick()
  pass(1_000, [KYIV])
  assert.deepEqual([told, sources.length], [[KYIV], 1])
})

test('after a sleep a page reads nothing that came before, and asks the same gateway at once', () => {
  follow()
  sources[0].send('state')
  pass(1_000, [KYIV])
  asleep = 600_000
  sources[0].send('state')
  assert.deepEqual([told, states], [[KYIV, 'slept'], 1])
  assert.ok(sources[0].isClosed)
  assert.equal(sources[1].gateway, KYIV)
  sources[1].send('state')
  pass(60_000, [KYIV])
  assert.deepEqual([told, states], [[KYIV, 'slept', KYIV], 2])

  // Nothing has come before, and its city is lost.
  asleep += 600_000
  pass(2_000)
  assert.equal(told.at(-1), 'slept')
  assert.equal(sources[2].gateway, KYIV)
  assert.notEqual(sources[3].gateway, KYIV)
})

test('all gateways are asked anew as soon as the computer has its line back', () => {
  follow()
  pass(30_000)
  const {length} = sources
  happens.online()
  assert.deepEqual([sources.length, sources[length].gateway], [length + 1, KYIV])
  sources[length].send('state')
  happens.online()
  assert.equal(sources.length, length + 1)
})

test('a page does not come back to a gateway whose city is cut off', () => {
  follow()
  sources[0].send('state')
  sources[0].send('cut-off')
  mock.timers.tick(1)
  assert.notEqual(sources[1].gateway, KYIV)
})

test('a gateway that has beats but no state is left, too', () => {
  follow()
  pass(6_000, [KYIV])
  assert.notEqual(sources.at(-1).gateway, KYIV)
  assert.deepEqual(told, [])
})

test('all gateways are asked again and again, and get longer each time', () => {
  follow()
  pass(120_000)
  const asked = sources.map(({gateway}) => gateway)
  assert.deepEqual(new Set(asked.slice(0, 3)), new Set([KYIV, LVIV, DNIPRO]))
  assert.ok(asked.length > 12 && asked.length < 30, `${asked.length}`)
  sources.at(-1).send('state')
  assert.deepEqual(told, [sources.at(-1).gateway])
})

test('an error is told, and the next gateway asked at once', () => {
  follow()
  Object.assign(sources[0], {readyState: Source.CLOSED}).onerror()
  mock.timers.tick(1)
  assert.deepEqual(told, [`refused by ${KYIV}`])
  assert.equal(sources.length, 2)
})
