import assert from 'node:assert/strict'
import {test} from 'node:test'
import {kept} from './browser.js'

kept.set('quorumcall.language', 'en')
Object.defineProperty(globalThis, 'navigator', {value: {languages: []}})
globalThis.HTMLElement = class {}
/** The elements of the page, by their ids. */
const elements = {}
globalThis.document = {
  body: {dataset: {}},
  documentElement: {},
  querySelectorAll: () => [],
  getElementById: id => (elements[id] ??= {textContent: '', children: []}),
}
const {showStanding} = await import('../standing.js')

test('nobody is offered what only works while they are at work', () => {
  const all = ['ready', 'break', 'closed', 'phone', 'leave']
  const offered = seat => {
    showStanding({ahead: 0, ...seat}, [], undefined)
    return all.filter(id => !elements[id].hidden)
  }
  const at = (state, pending = null) => {
    const presence = {state, since: null, reason: null, reason_kind: null}
    return {state: {presence, pending, closed_media: [], contacts: []}}
  }
  assert.deepEqual(offered({}), [], 'the page has just been opened')
  assert.deepEqual(offered(at('not-ready')), all)
  assert.deepEqual(offered(at('ready')), ['break', 'closed', 'phone', 'leave'])
  assert.deepEqual(offered(at('ready', {reason: 'lunch', reason_kind: 'said'})), all, 'to take back the break')
  assert.deepEqual(offered({over: 'logged-out'}), [])
  assert.equal(elements.state.textContent, 'Not at work')
})
