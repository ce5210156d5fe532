import assert from 'node:assert/strict'
import {beforeEach, mock, test} from 'node:test'
import {startCookieSync, syncCookies} from '../../app/core/cookie-sync.js'
import {gateways, learn, prefer} from '../../link.js'
import {kept, settle} from '../browser.js'

const [KYIV, LVIV, ODESA] = ['kyiv', 'lviv', 'odesa'].map(site => `https://${site}.example`)
const isNewer = (a, b) => (a.generation - b.generation || a.updated - b.updated) > 0

/** The browser's cookies, by host. */
let jars
let listed
const down = new Set()
const requests = []
const changes = []
let now = 0
let generation = 0

globalThis.fetch = async (url, options) => {
  const {origin, pathname} = new URL(url)
  const body = JSON.parse(options.body)
  requests.push({origin, pathname, ...body})
  if (down.has(origin)) throw new TypeError('fetch failed')
  jars[origin] ??= {revision: {generation: 0, updated: 0}}
  const ticket = body.ticket && JSON.parse(body.ticket)
  if (ticket && isNewer(ticket.revision, jars[origin].revision)) jars[origin] = ticket
  if (body.generation > jars[origin].revision?.generation) jars[origin] = {revision: {...body, updated: 0}}
  const issued = pathname === '/seat/ticket' && {ticket: JSON.stringify(jars[origin])}
  return {ok: true, json: async () => ({revision: jars[origin].revision, gateways: listed, ...issued})}
}
mock.method(performance, 'now', () => now)
mock.timers.enable({apis: ['setInterval', 'setTimeout']})
startCookieSync(isNewSession => changes.push(isNewSession))

async function pass(seconds) {
  for (let left = seconds; left > 0; left -= 5) {
    now += 5000
    mock.timers.tick(5000)
    await settle()
  }
}

async function signIn(host, user) {
  jars[host] = {user, revision: {generation: ++generation, updated: 1}}
  prefer(host)
  await syncCookies()
}

const users = () => listed.map(host => jars[host]?.user)

beforeEach(() => {
  kept.clear()
  down.clear()
  jars = {}
  listed = [KYIV, LVIV]
  learn(listed)
  requests.length = changes.length = 0
})

test('a sign-in reaches every host, after which only the active one is checked', async () => {
  await signIn(KYIV, 'anna')
  assert.deepEqual(users(), ['anna', 'anna'])
  assert.deepEqual(gateways(), [KYIV, LVIV])
  assert.deepEqual(changes, [true, false])
  requests.length = 0
  await pass(60)
  assert.deepEqual(requests, Array(2).fill({origin: KYIV, pathname: '/seat/cookies'}))
})

test('a site that joins is used only once it has the session', async () => {
  await signIn(KYIV, 'anna')
  listed = [KYIV, LVIV, ODESA]
  learn(listed)
  assert.deepEqual(gateways(), [KYIV, LVIV])
  await pass(5)
  assert.deepEqual(gateways(), listed)
  assert.equal(jars[ODESA].user, 'anna')
})

test('a site that returns just after the only other one fails gets the held ticket', async () => {
  await signIn(KYIV, 'anna')
  down.add(LVIV)
  await signIn(KYIV, 'borys')
  assert.deepEqual(gateways(), [KYIV], "Lviv has the previous user's cookie")
  await pass(600)
  down.add(KYIV).delete(LVIV)
  await pass(5)
  assert.deepEqual(users(), ['borys', 'borys'])
  assert.deepEqual(gateways(), [KYIV, LVIV])
  assert.ok(![...kept.values()].some(text => text.includes('borys')), 'tickets are never stored')
})

test("without a ticket, a returning host discards the previous user's session", async () => {
  await signIn(KYIV, 'anna')
  down.add(LVIV)
  await signIn(KYIV, 'borys')
  down.add(KYIV)
  await pass(130)
  down.delete(LVIV)
  await pass(5)
  assert.deepEqual(users(), ['borys', undefined])
  assert.ok(gateways().includes(LVIV), 'a new sign-in is possible')
  down.delete(KYIV)
  await pass(5)
  assert.deepEqual(users(), ['borys', 'borys'])
})

test('a host that missed a renewal stays usable, and catches up', async () => {
  await signIn(KYIV, 'anna')
  down.add(LVIV)
  jars[KYIV] = {...jars[KYIV], token: 2, revision: {generation, updated: 2}}
  await syncCookies()
  assert.deepEqual(gateways(), [KYIV, LVIV])
  down.clear()
  await pass(5)
  assert.equal(jars[LVIV].token, 2)
})

test('a page at a new origin finds the session at another host', async () => {
  kept.clear()
  jars[LVIV] = {user: 'anna', revision: {generation: ++generation, updated: 1}}
  assert.equal(await syncCookies(), true)
  assert.deepEqual(users(), ['anna', 'anna'])
})

test('a host that the cluster does not list gets no ticket', async () => {
  learn([KYIV, LVIV, ODESA])
  await signIn(KYIV, 'anna')
  await pass(10)
  assert.ok(!requests.some(({origin, ticket}) => origin === ODESA && ticket))
  assert.deepEqual(gateways(), [KYIV, LVIV])
})

test('gateways that share their cookies are all usable, without tickets', async () => {
  jars[KYIV] = {revision: null}
  assert.equal(await syncCookies(), false)
  assert.deepEqual(requests, [{origin: KYIV, pathname: '/seat/cookies'}])
  assert.deepEqual(gateways(), [KYIV, LVIV])
})
