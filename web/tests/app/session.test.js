import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {gatewayTime, refreshUser} from '../../app/core/session.js'
import {store} from '../../app/core/store.js'

test('the clock follows the gateway, but a delayed response does not set it back', async ({mock}) => {
  let localMs = 0
  mock.method(performance, 'now', () => localMs)
  mock.method(Date, 'now', () => localMs)
  store.set({user: {person: 'olena'}})
  async function timeAfterResponse(sentAt, delayMs) {
    mock.method(globalThis, 'fetch', async () => {
      localMs += delayMs
      return {ok: true, json: async () => ({person: 'olena', gateways: [], now: new Date(sentAt).toISOString()})}
    })
    await refreshUser()
    return gatewayTime()
  }
  assert.equal(await timeAfterResponse(100_000, 0), 100_000)
  assert.equal(await timeAfterResponse(100_000, 6000), 106_000)
  assert.equal(await timeAfterResponse(200_000, 0), 200_000)
  assert.equal(await timeAfterResponse(50_000, 0), 50_000)
})
