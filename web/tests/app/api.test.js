import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {ApiError, change, describeError} from '../../app/core/api.js'
import {answered} from '../../fresh.js'

test('a change expires after 5 s on the clock of the centre', async ({mock}) => {
  mock.method(performance, 'now', () => 0)
  mock.method(Date, 'now', () => 0)
  const fetch = mock.method(globalThis, 'fetch', async () => ({ok: true, json: async () => ({})}))
  answered('2026-12-21T18:30:00Z')
  await change('POST', '/v1/queues/sales/close')
  const key = fetch.mock.calls[0].arguments[1].headers['Idempotency-Key']
  assert.match(key, new RegExp(`^"[-0-9a-f]{36}";until=${Date.parse('2026-12-21T18:30:05Z')}$`))
})

test('only an unanswered change is in doubt', () => {
  assert.match(describeError(new ApiError(new TypeError('offline'), true)), /may have been applied/)
  assert.equal(describeError(new ApiError(new TypeError('offline'))), 'No site is responding. Try again.')
})
