import assert from 'node:assert/strict'
import {beforeEach, mock, test} from 'node:test'
import {settle} from './browser.js'
import {called, namesOf} from '../names.js'

let now = 0
mock.method(performance, 'now', () => now)
let isThere = true
/** What was asked for. */
let asked
/** Changes an id to a name. */
let rename = id => id.toUpperCase()
globalThis.fetch = async url => {
  const query = new URL(url).searchParams
  asked.push(query.toString())
  if (!isThere) throw new TypeError('no line')
  const named = kind => Object.fromEntries(query.get(kind).split(',').map(id => [id, rename(id)]))
  return {ok: true, json: async () => ({agents: named('agents'), queues: named('queues'), sites: named('sites')})}
}

beforeEach(() => (asked = []))

test('all names that a page wants at once come with one request, and stay', async () => {
  assert.deepEqual([called('agents', 'anna'), called('agents', 'ihor'), called('queues', 'sales')], ['', '', ''])
  assert.deepEqual(await namesOf('agents', ['ihor', 'anna']), ['IHOR', 'ANNA'])
  assert.deepEqual([called('agents', 'anna'), called('queues', 'sales')], ['ANNA', 'SALES'])
  assert.deepEqual(asked, ['agents=anna%2Cihor&queues=sales&sites='])
})

test('while nobody can tell a name, the id has to do', async () => {
  isThere = false
  assert.deepEqual(await namesOf('sites', ['kyiv']), ['kyiv'])
  const {length} = asked
  assert.equal(called('sites', 'kyiv'), 'kyiv')
  await settle()
  assert.equal(asked.length, length, 'it is not asked for all the time')
  isThere = true
  now += 31_000
  assert.equal(called('sites', 'kyiv'), 'kyiv')
  await settle()
  assert.equal(called('sites', 'kyiv'), 'KYIV')
})

test('a new name takes the place of the old one, which stays until it is known', async () => {
  await namesOf('queues', ['loans'])
  rename = id => `new ${id}`
  assert.equal(called('queues', 'loans'), 'LOANS')
  now += 601_000
  isThere = false
  assert.equal(called('queues', 'loans'), 'LOANS')
  await settle()
  assert.equal(called('queues', 'loans'), 'LOANS', 'nobody can tell')
  isThere = true
  now += 31_000
  assert.deepEqual(await namesOf('queues', ['loans']), ['LOANS'])
  await settle()
  assert.equal(called('queues', 'loans'), 'new loans')
})
