import assert from 'node:assert/strict'
import {test} from 'node:test'
import {isUpgraded} from '../../app/core/upgrade.js'
import {settle} from '../browser.js'

const unreachable = () => Promise.reject(new TypeError('fetch failed'))
const serving = (version, status) => async () => new Response(null, {status, headers: {etag: `W/"${version}-0"`}})

test('only a working gateway with another version counts as an upgrade', async () => {
  // The version is the name of the directory that contains `app/`.
  for (const [gateway, expected] of [
    [serving('web'), false],
    [unreachable, false],
    [serving('next', 503), false],
    [serving('next'), true],
  ]) {
    globalThis.fetch = gateway
    assert.equal(await isUpgraded(), expected)
  }
})

test('a page that failed to start reloads once its gateway responds', async ({mock}) => {
  mock.timers.enable({apis: ['setInterval']})
  location.reload = mock.fn()
  await import('../../app/watchdog.js')
  for (const [dataset, gateway, reloads] of [
    [{started: 'true'}, serving('web'), 0],
    [{}, unreachable, 0],
    [{}, serving('web'), 1],
  ]) {
    Object.assign(globalThis, {document: {documentElement: {dataset}}, fetch: gateway})
    mock.timers.tick(60_000)
    await settle()
    assert.equal(location.reload.mock.callCount(), reloads)
  }
})
