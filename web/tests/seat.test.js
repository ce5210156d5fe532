import assert from 'node:assert/strict'
import {beforeEach, mock, test} from 'node:test'
import {kept, settle} from './browser.js'

const LVIV = 'https://lviv.example'

/** What this tab has told the others. */
let told = []
let others
globalThis.BroadcastChannel = class {
  constructor() {
    others = data => this.onmessage({data})
  }
  postMessage(data) {
    told.push(data)
  }
}
let lead
Object.defineProperty(globalThis, 'navigator', {value: {locks: {request: (_, take) => (lead = take)}}})
let source
globalThis.EventSource = class {
  on = {}
  constructor(url) {
    this.url = url
    source = this
  }
  addEventListener(name, read) {
    this.on[name] = data => read({data: JSON.stringify(data)})
  }
  close() {}
}
let tick
globalThis.Worker = class {
  constructor() {
    tick = () => this.onmessage()
  }
  terminate() {}
}
let answers = []
const asked = []
globalThis.fetch = async (url, {body, signal}) => {
  if (!body) return {ok: true, json: async () => ({site: 'lviv', gateways: [LVIV]})}
  asked.push(`${url} ${body}`)
  const answer = answers.shift()
  if (answer === 'reused') return refusal('contact-id-reused')
  if (answer === 'silence') await new Promise((_, fail) => (signal.onabort = () => fail(signal.reason)))
  if (!answer) throw new TypeError('no line')
  return {...refusal('wrong-state'), ok: answer === 200, status: answer}
}
const refusal = code => ({ok: false, status: 409, json: async () => ({code, detail: ''}), headers: new Map()})

const {act, beAtWork, sit} = await import('../seat.js')
const {dismiss, forgetOthers, missed} = await import('../kept.js')
const state = {presence: {state: 'ready'}, pending: null, closed_media: [], contacts: []}
let shown

beforeEach(() => {
  kept.clear()
  kept.set('quorumcall.gateways', JSON.stringify([LVIV]))
  kept.set('quorumcall.gateway', LVIV)
  mock.timers.reset()
  mock.timers.enable({apis: ['setTimeout']})
})

test('a tab follows the one that has the stream, and takes over when that is closed', async () => {
  sit(seat => (shown = seat))
  assert.deepEqual(told, [{ask: 'seat'}])
  others({seat: {state, gateway: LVIV, city: 'lviv', ahead: 0}})
  assert.equal(shown.city, 'lviv')
  assert.equal(source, undefined)

  lead()
  assert.equal(source.url, `${LVIV}/seat/events`)
  assert.deepEqual(shown.state, state, 'it goes on showing what there was')
  source.on.state(state)
  await settle()
  assert.equal(told.at(-1).seat.gateway, LVIV)
})

test('an act is repeated as it was until its outcome is known', async () => {
  answers = [undefined, 504, 200]
  const done = act({do: 'hold', contact: 'c', token: 1})
  for (let turn = 0; turn < 3; turn++) {
    await settle()
    mock.timers.tick(300)
  }
  await done
  assert.equal(asked.length, 3)
  assert.equal(new Set(asked).size, 1)
  answers = [409]
  await assert.rejects(act({do: 'hold', contact: 'c', token: 1}), {code: 'wrong-state'})
})

test('a call that has begun is not refused because another gateway writes its number in another way', async () => {
  const call = {do: 'call', contact: 'c', queue: 'support', number: '2345678'}
  answers = [504, 'reused']
  const done = act(call)
  await settle()
  mock.timers.tick(300)
  await done
  answers = ['reused']
  await assert.rejects(act(call), {code: 'contact-id-reused'})
})

test('a gateway that was left does not log the agent out of the page', () => {
  source.on.over({why: 'taken-over'})
  assert.equal(shown.over, 'taken-over', 'it was somebody else')
  others({ask: 'begin'})
  source.on.state(state)
  source.onerror()
  mock.timers.tick(500)
  source.on.state(state)
  const before = source
  source.on.over({why: 'taken-over'})
  assert.equal(shown.over, undefined)
  assert.notEqual(source, before)
})

test('an act that was asked of a silent gateway is repeated as soon as the page has left it', async () => {
  source.on.state(state)
  answers = ['silence', 200]
  const before = asked.length
  const done = act({do: 'hold', contact: 'c', token: 1})
  await settle()
  source.onerror()
  mock.timers.tick(500)
  source.on.state(state)
  await settle()
  mock.timers.tick(300)
  await done
  assert.equal(asked.length, before + 2)
})

test('after a sleep there is no offer of before, and no act of before is repeated', async () => {
  const contacts = ['connected', 'offered'].map((state, token) => ({contact: 'c', token, state, ends_in_ms: 9_000}))
  source.on.state({...state, contacts})
  tick()
  answers = [undefined, 200]
  const before = asked.length
  const done = act({do: 'ready'})
  await settle()
  const day = Date.now
  mock.method(Date, 'now', () => day() + 600_000)
  tick()
  assert.deepEqual(shown.state.contacts.map(({state}) => state), ['connected'])
  assert.equal(shown.gateway, undefined)
  source.on.state(state)
  mock.timers.tick(300)
  await assert.rejects(done)
  assert.equal(asked.length, before + 1)
})

test('a button counts for 5 s, and its gateway is told so by its own clock, but what was written counts later, too', async () => {
  others({ask: 'begin'})
  source.on.state(state)
  const ahead = 60_000
  source.on.beat({now: new Date(Date.now() + ahead).toISOString(), drops_late: true})
  answers = [200, 200]
  await act({do: 'hold'})
  const {until, ...rest} = JSON.parse(asked.at(-1).split(' ')[1])
  assert.deepEqual(rest, {do: 'hold'})
  const counts = Date.parse(until) - Date.now() - ahead
  assert.ok(counts > 4_000 && counts <= 5_000, String(counts))
  await act({do: 'notes', notes: 'a'})
  assert.equal(asked.at(-1), `${LVIV}/seat/acts {"do":"notes","notes":"a"}`)

  // Its answer is lost, and then no gateway is there.
  const before = asked.length
  answers = [undefined]
  const [held, noted] = [act({do: 'hold'}), act({do: 'notes', notes: 'b'})]
  await settle()
  source.onerror()
  const day = Date.now
  const later = mock.method(Date, 'now', () => day() + 5_100)
  mock.timers.tick(300)
  await assert.rejects(held, TypeError, 'it may have been done')
  const ended = act({do: 'hold'})
  later.mock.mockImplementation(() => day() + 10_200)
  mock.timers.tick(300)
  await assert.rejects(ended, {code: 'too-late'})
  assert.equal(asked.length, before + 2)
  later.mock.restore()
  answers = [200]
  mock.timers.tick(500)
  source.on.state(state)
  await settle()
  mock.timers.tick(300)
  await noted
})

test('one press of Answer outlasts a slow gateway', async () => {
  source.on.beat({now: new Date(Date.now()).toISOString(), drops_late: true})
  answers = [undefined, 200]
  const accepted = act({do: 'accept', token: 7})
  await settle()
  const now = Date.now
  const later = mock.method(Date, 'now', () => now() + 6_000)
  mock.timers.tick(300)
  await accepted
  later.mock.restore()
  assert.match(asked.at(-1), /{"do":"accept","token":7}$/)
})

test('a page names the session it had, unless it wants another one', () => {
  source.on.state({...state, session: 5})
  source.onerror()
  mock.timers.tick(500)
  assert.equal(source.url, `${LVIV}/seat/events?session=5`)

  // The gateway that was left has logged the agent in once more.
  source.on.over({why: 'taken-over'})
  assert.equal(source.url, `${LVIV}/seat/events`)
  source.on.state({...state, session: 7})
  source.on.over({why: 'taken-over'})
  others({ask: 'begin'})
  assert.equal(source.url, `${LVIV}/seat/events`)
})

test('a page that has slept leaves the agent where they work by now', () => {
  source.on.state({...state, session: 7})
  source.onerror()
  mock.timers.tick(500)
  source.on.state({...state, session: 8})
  tick()
  const day = Date.now
  mock.method(Date, 'now', () => day() + 600_000)
  tick()
  assert.equal(source.url, `${LVIV}/seat/events?session=8`)
  source.on.over({why: 'taken-over'})
  assert.equal(shown.over, 'taken-over')
})

test('the end of work is not repeated when the agent is back at work', async () => {
  others({ask: 'begin'})
  source.on.state(state)
  for (const [what, why] of [['log-out', 'logged-out'], ['hold', 'forced']]) {
    answers = [504, 200]
    const before = asked.length
    const done = act({do: what})
    await settle()
    source.on.over({why})
    others({ask: 'begin'})
    source.on.state(state)
    mock.timers.tick(300)
    if (what === 'log-out') await done
    else await assert.rejects(done)
    assert.equal(asked.length, before + 1, what)
  }
})

test('an agent who has ended their work is back at work for a call', async () => {
  source.on.over({why: 'logged-out'})
  assert.equal(shown.state, undefined)
  const before = source
  const back = beAtWork()
  assert.notEqual(source, before)
  source.on.state(state)
  mock.timers.tick(300)
  await back
  assert.equal(shown.over, undefined)
  assert.equal(shown.state.presence.state, 'ready')
})

test('conversations are missed that another session does not have, until the agent knows why', () => {
  const [chat, mail] = [{contact: 'chat', token: 1}, {contact: 'mail', token: 2}]
  const talk = (session, ...contacts) =>
    source.on.state({...state, session, contacts: contacts.map(contact => ({...contact, state: 'connected'}))})
  others({ask: 'begin'})
  talk(10, chat, mail)
  talk(10, mail)
  forgetOthers([mail])
  assert.deepEqual(missed(), [], 'the agent saw how it ended')
  talk(11, mail)
  assert.deepEqual(missed(), [])
  talk(12)
  assert.deepEqual(forgetOthers([]), [], 'it has no notes to send')
  assert.deepEqual(missed(), [mail])
  dismiss(mail)
  talk(13)
  assert.deepEqual(missed(), [])
})

test('nobody knows since when what has changed in a sleep is so', () => {
  const talk = phase => source.on.state({...state, contacts: [{contact: 'long', token: 1, state: phase}]})
  others({ask: 'begin'})
  source.on.state(state)
  talk('accepted')
  assert.ok(shown.state.contacts[0].since)
  tick()
  const day = Date.now
  mock.method(Date, 'now', () => day() + 600_000)
  tick()
  talk('connected')
  assert.equal(shown.state.contacts[0].since, undefined)
  talk('wrap-up')
  assert.ok(shown.state.contacts[0].since)
})

test('a page that was not heard asks there again before it says that the agent is elsewhere', () => {
  others({ask: 'begin'})
  source.on.state({...state, session: 8})
  tick()
  const day = Date.now
  mock.method(Date, 'now', () => day() + 600_000)
  tick()
  source.onerror()
  mock.timers.tick(1)
  assert.equal(source.url, 'https://kyiv.example/seat/events?session=8')
  source.on.over({why: 'taken-over'})
  assert.equal(shown.over, undefined)
  assert.equal(source.url, `${LVIV}/seat/events?session=8`)
  source.on.over({why: 'taken-over'})
  assert.equal(shown.over, 'taken-over')
})
