import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {areTrendsUnavailable, trendOf} from '../../app/screens/wall/feed.js'
import {isReloadDue} from '../../app/screens/wall/kiosk.js'
import {bestColumns, pageOf} from '../../app/screens/wall/paging.js'
import {trendPath} from '../../app/screens/wall/queue-tile.js'
import {tickerItems} from '../../app/screens/wall/ticker.js'
import {begin} from '../../fresh.js'

const HOUR_MS = 3_600_000

test('thirteen queues take turns on two even pages', () => {
  const queues = [...'abcdefghijklm']
  assert.deepEqual(
    [0, 1, 2].map(turn => pageOf(queues, turn).items.join('')),
    ['abcdefg', 'hijklm', 'abcdefg'],
  )
  assert.deepEqual(pageOf([], 5).items, [])
})

test('columns follow the shape of the screen', () => {
  assert.deepEqual([bestColumns(6, 1900, 700), bestColumns(6, 1000, 1400)], [3, 2])
})

test('a trend covers four hours, and breaks where no contact arrived', () => {
  const points = [1, 0.5, 0.8, null, 0.9].map((level, hour) => ({at: new Date(hour * HOUR_MS).toISOString(), level}))
  assert.equal(trendPath(points, 5 * HOUR_MS), 'M0 50h0L25 20M75 10h0')
})

test('the ticker omits unselected queues, and lists those below target only when paging', () => {
  const queues = [{queue: 'sales', name: 'Sales', open: true, service_level: 0.5, target: {percent: 80}}]
  const feed = {queues, sites: [], alarms: [{id: 'queue-unserved:billing'}], time: 1}
  assert.deepEqual(tickerItems(feed, false), [])
  assert.equal(tickerItems(feed, true)[0].title, 'Below target: Sales 50%')
})

test('an upgrade causes a reload, but an outage does not', async ({mock}) => {
  let status = 200
  mock.method(globalThis, 'fetch', async () => new Response(null, {status, headers: {etag: 'W/"new-1"'}}))
  assert.equal(await isReloadDue(), true)
  status = 502
  assert.equal(await isReloadDue(), false)
})

test('the daily reload waits for current data and the end of full-screen mode', async ({mock}) => {
  mock.method(globalThis, 'fetch', async () => new Response())
  mock.method(performance, 'now', () => 25 * HOUR_MS)
  globalThis.document = {fullscreenElement: null}
  assert.equal(await isReloadDue(), false)
  begin()
  assert.equal(await isReloadDue(), true)
  document.fullscreenElement = {}
  assert.equal(await isReloadDue(), false)
})

test('trends that cannot be refreshed are withdrawn', async ({mock}) => {
  let response = Response.json({queues: {sales: [{level: 1}]}})
  mock.method(globalThis, 'fetch', async () => response)
  while (!trendOf('sales').length) await new Promise(setImmediate)
  response = Response.json({code: 'not-permitted'}, {status: 403})
  mock.method(performance, 'now', () => HOUR_MS)
  assert.deepEqual([trendOf('sales'), areTrendsUnavailable()], [[], true])
})
