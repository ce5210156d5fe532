import assert from 'node:assert/strict'
import {mock, test} from 'node:test'
import {settle} from './browser.js'

const day = {textContent: 'Monday'}
let [isThere, asked, loaded] = [true, 0, 0]
globalThis.document = {getElementById: () => day}
globalThis.fetch = async () => {
  asked += 1
  if (!isThere) throw new TypeError('no line')
  return {ok: true, arrayBuffer: async () => {}}
}
Object.assign(location, {pathname: '/wall', reload: () => (loaded += 1)})

test('a wallboard whose script does not begin is loaded again as soon as its gateway answers', async () => {
  mock.timers.enable({apis: ['setInterval']})
  await import('../begun.js')
  const minute = async () => {
    mock.timers.tick(60_000)
    await settle()
    return [asked, loaded]
  }
  assert.deepEqual(await minute(), [0, 0], 'it has begun')
  day.textContent = ''
  isThere = false
  assert.deepEqual(await minute(), [1, 0], 'the page of the browser would stay')
  isThere = true
  assert.deepEqual(await minute(), [2, 1])
})
