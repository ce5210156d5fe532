import assert from 'node:assert/strict'
import {beforeEach, mock, test} from 'node:test'
import {kept} from './browser.js'

const urlOf = site => `https://${site}.example`
const GATEWAYS = ['kyiv', 'lviv', 'dnipro'].map(urlOf)
let down
let now = 0
mock.method(performance, 'now', () => now)
globalThis.fetch = async url => {
  const site = new URL(url).hostname.split('.')[0]
  if (down.includes(site)) throw new TypeError('unreachable')
  return {ok: true, json: async () => ({site, gateways: GATEWAYS, softphone: site !== 'lviv'})}
}
const {followAdvice} = await import('../home.js')

beforeEach(() => {
  down = []
  kept.clear()
  kept.set('quorumcall.gateways', JSON.stringify(GATEWAYS))
})

/** Returns the page of a Lviv agent at Kyiv's gateway. `after` lets time pass, and returns the page's moves. */
function page(sites, more) {
  const availability = {move_to: sites, work_site: 'lviv', gateway_site: 'kyiv'}
  const seat = {gateway: urlOf('kyiv'), state: {contacts: [], availability}, ...more}
  const moves = []
  const onEvent = followAdvice(() => seat, gateway => moves.push(gateway))
  async function after(ms) {
    await onEvent()
    now += ms
    await onEvent()
    return moves.splice(0)
  }
  return {seat, after}
}

test('a page leaves a drained site for its own, or else for any that responds', async () => {
  assert.deepEqual(await page(['dnipro', 'lviv']).after(2_000), [urlOf('lviv')])
  down = ['lviv']
  assert.deepEqual(await page(['dnipro', 'lviv']).after(2_000), [urlOf('dnipro')])
  assert.deepEqual(await page([]).after(2_000), [])
})

test('a page moves during a chat or a wrap-up, but not during a call', async () => {
  const {seat, after} = page(['lviv'])
  const call = {channel: 'voice', state: 'connected'}
  seat.state.contacts = [call, {channel: 'chat', state: 'connected'}]
  assert.deepEqual(await after(60_000), [])
  call.state = 'wrap-up'
  assert.deepEqual(await after(0), [urlOf('lviv')])
})

test('a softphone stays away from a gateway that has none', async () => {
  kept.set('quorumcall.softphone', 'anna')
  assert.deepEqual(await page(['dnipro', 'lviv']).after(2_000), [urlOf('dnipro')])
})

test('a page moves from the name of the centre to that of its site', async () => {
  const {after} = page([], {gateway: urlOf('desk'), isUnlisted: true})
  assert.deepEqual(await after(2_000), [urlOf('kyiv')])
})

test('attempts that change nothing become rarer', async () => {
  const {after} = page(['lviv'])
  const counts = []
  for (const ms of [2_000, 5_000, 5_000, 5_000]) counts.push((await after(ms)).length)
  assert.deepEqual(counts, [1, 1, 0, 1])
})
