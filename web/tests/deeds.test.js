import assert from 'node:assert/strict'
import {test} from 'node:test'
import {kept} from './browser.js'

kept.set('quorumcall.language', 'en')
Object.defineProperty(globalThis, 'navigator', {value: {languages: []}})
globalThis.document = {documentElement: {}, querySelectorAll: () => [], addEventListener: () => {}}
const {deeds} = await import('../deeds.js')

test('a customer was helped only if the agent says so, whatever the result is', async () => {
  const acts = []
  const view = {contact: {contact: 'c-1', token: 7}, act: async (what, said) => acts.push([what, said])}
  await deeds.choose(view, {result: 'follow-up'})
  assert.deepEqual(acts, [['disposition', {disposition: 'follow-up', resolved: false}]])
  await deeds.solved(view, {})
  assert.deepEqual(acts[1], ['disposition', {disposition: 'follow-up', resolved: true}])
  await deeds.solved(view, {})
  assert.deepEqual(acts[2], acts[0], 'it is taken back')
})
