/** Plans say the same on the supervisor's page and in the console, whose test reads the same file (`cli/tests/plans.rs`). */
import assert from 'node:assert/strict'
import {readFileSync} from 'node:fs'
import {test} from 'node:test'
import {kept} from './browser.js'

kept.set('quorumcall.language', 'en')
Object.defineProperty(globalThis, 'navigator', {value: {languages: []}})
globalThis.document = {documentElement: {}, querySelectorAll: () => [], getElementById: () => null}
const {plan: planClosing} = await import('../closing.js')
const {plan: planWaiting} = await import('../waiting.js')
const {plan: planState} = await import('../steer.js')
const {sentences, when} = await import('../words.js')

const plans = JSON.parse(readFileSync(new URL('../../crates/test-support/plans.json', import.meta.url), 'utf8'))
const FOR_MS = 7_200_000
const names = new Map([['billing', 'billing'], ['general', 'general'], ['sales', 'sales']])

test('closing or opening a queue reads as in the console', () => {
  for (const {to, queue, then = {}, newcomers, says} of plans.queues) {
    const fates = Object.entries(then).map(([state, contacts]) => ({queue: 'billing', state, contacts}))
    const said = planClosing({queue: 'billing', closed_until: null, ...queue}, names, to, FOR_MS, {fates, newcomers})
    // The page has read nothing yet, so it counts from the beginning of time.
    const expected = says.map(text =>
      text.replace('{time}', when(FOR_MS)).replace('{before}', when(queue.closed_until ?? 0)),
    )
    assert.deepEqual(said, expected)
  }
})

test('moving or removing a contact reads as in the console', () => {
  for (const {contact, to, then, says} of plans.contacts) {
    const waiting = {contact: 'c-1', state: 'queued', queue: 'billing', waits_as: null, agent: null, ...contact}
    const queue = to && {queue: 'general', name: 'general', ...to, agents: {free: to.free}}
    const fate = {callback: false, state: then.stage ?? then.outcome, contacts: 1, first: ['c-1'], ...then}
    const forecast = then.refused ? {refusal: {code: then.refused}} : {fates: [fate]}
    assert.deepEqual(planWaiting(waiting, queue ?? undefined, names, forecast), says)
  }
})

test('setting the state of an agent reads as in the console', () => {
  for (const {state, to, then, says} of plans.agents) {
    const fate = {agent: 'anna', once_free: false, left: 0, ...then}
    const forecast = then?.refused ? {refusal: {code: then.refused}} : {agents: then ? [fate] : []}
    assert.deepEqual(planState({agent: 'anna', state}, to, forecast), says)
  }
})

test('on the page, the parts of a plan are sentences', () => {
  assert.equal(sentences(['offline; 1 talks', '1 contact waits']), 'Offline; 1 talks. 1 contact waits.')
  assert.equal(sentences([]), '')
})
