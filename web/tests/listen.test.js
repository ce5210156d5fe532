import assert from 'node:assert/strict'
import {test} from 'node:test'
import {kept} from './browser.js'

kept.set('quorumcall.language', 'en')
Object.defineProperty(globalThis, 'navigator', {value: {languages: []}})
globalThis.document = {documentElement: {}, querySelectorAll: () => []}
const there = {
  call: {state: 'held', channel: 'voice', agent: 'roman'},
  letter: {state: 'connected', channel: 'email', agent: 'roman'},
  passed: {state: 'connected', channel: 'voice', agent: 'vira'},
  over: {state: 'closed', channel: 'voice', agent: 'roman'},
}
globalThis.fetch = async url => {
  const contact = url.split('/').at(-1)
  return {ok: true, json: async () => ({contact, ...there[contact]})}
}
const {calls} = await import('../listen.js')

test('a call can be heard whatever else its agent does, and nothing else can', async () => {
  const contacts = Object.keys(there).map(contact => ({contact, queue: 'billing', state: 'connected'}))
  const waiting = {contact: 'next', queue: 'billing', state: 'offered'}
  const roman = {
    agent: 'roman', state: 'writing', home_site: 'kyiv', teams: [], moved: null, contacts: [...contacts, waiting],
  }
  const none = {teams: [], queues: [], sites: []}
  for (const [part, expected] of [
    [null, ['call']],
    [{...none, queues: ['billing']}, ['call']],
    [{...none, sites: ['kyiv']}, ['call']],
    [{...none, queues: ['sales']}, []],
  ]) {
    const found = await calls(roman, part)
    assert.deepEqual(found.map(({contact}) => contact), expected)
  }
})
