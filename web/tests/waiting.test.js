import assert from 'node:assert/strict'
import {test} from 'node:test'
import {kept} from './browser.js'

kept.set('quorumcall.language', 'en')
Object.defineProperty(globalThis, 'navigator', {value: {languages: []}})
globalThis.document = {documentElement: {}, querySelectorAll: () => []}
const {othersFor} = await import('../waiting.js')

test('whoever was called back may wait on the line where nobody is called back', () => {
  const queues = [
    {queue: 'billing', channels: ['voice', 'callback']},
    {queue: 'hotline', channels: ['voice']},
    {queue: 'promises', channels: ['callback']},
    {queue: 'letters', channels: ['email']},
  ]
  const others = waits_as => othersFor({queue: 'billing', channel: 'callback', waits_as}, queues).map(({queue}) => queue)
  assert.deepEqual(others(null), ['promises'])
  assert.deepEqual(others('voice'), ['hotline', 'promises'])
})
