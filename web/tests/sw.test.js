import assert from 'node:assert/strict'
import {beforeEach, mock, test} from 'node:test'
import {settle} from './browser.js'

const on = {}
const store = new Map()
globalThis.addEventListener = (name, take) => (on[name] = take)
globalThis.caches = {open: async () => ({match: async path => store.get(path), put: async (path, answer) => store.set(path, answer)})}
await import('../sw.js')

const answerOf = (text, ok = true) => {
  const headers = new Map([['etag', text]])
  return {ok, text, headers, clone: () => ({ok, text, headers})}
}

/** What the browser gets for a request. Undefined: the service worker leaves it alone. */
function get(path, {mode = 'no-cors', client = 'page', method = 'GET'} = {}) {
  let answer
  const request = {url: `https://kyiv.example${path}`, method, mode}
  const isPage = mode === 'navigate'
  on.fetch({
    request,
    clientId: isPage ? '' : client,
    resultingClientId: isPage ? client : '',
    respondWith: given => (answer = given),
    waitUntil: () => {},
  })
  return answer?.then(({text}) => text)
}

beforeEach(() => {
  store.clear()
  mock.timers.reset()
  mock.timers.enable({apis: ['setTimeout']})
})

test('pages come from their gateway while it answers', async () => {
  globalThis.fetch = async () => answerOf('new')
  store.set('/', answerOf('old'))
  assert.equal(await get('/', {mode: 'navigate'}), 'new')
  assert.equal(store.get('/').text, 'new')
})

test('a page that is loaded while its city is dead comes from the browser, with all its files', async () => {
  globalThis.fetch = () => new Promise(() => {})
  store.set('/', answerOf('page'))
  store.set('/pages/agent.js', answerOf('script'))
  const page = get('/', {mode: 'navigate', client: 'second'})
  await settle()
  mock.timers.tick(700)
  assert.equal(await page, 'page')
  assert.equal(await get('/pages/agent.js', {client: 'second'}), 'script')
})

test('a page whose gateway is slow has all files of a new release the next time', async () => {
  const files = ['/', '/pages/agent.js', '/pages/seat.js']
  globalThis.fetch = () => new Promise(done => setTimeout(done, 1_000, answerOf('new')))
  for (const file of files) store.set(file, answerOf('old'))
  const load = async client => {
    const page = get('/', {mode: 'navigate', client})
    await settle()
    mock.timers.tick(700)
    return [await page, ...(await Promise.all(files.slice(1).map(file => get(file, {client}))))]
  }
  assert.deepEqual(await load('third'), ['old', 'old', 'old'])
  mock.timers.tick(1_000)
  await settle()
  assert.deepEqual(await load('fourth'), ['new', 'new', 'new'])
})

test('a gateway that is just starting does not replace a page by an error', async () => {
  globalThis.fetch = async () => answerOf('bad gateway', false)
  store.set('/', answerOf('page'))
  assert.equal(await get('/', {mode: 'navigate'}), 'page')
  assert.equal(store.get('/').text, 'page')
})

test('what people do and see is never kept', () => {
  for (const path of ['/seat/me', '/seat/events', '/v1/queues']) assert.equal(get(path), undefined, path)
  assert.equal(get('/pages/agent.js', {method: 'POST'}), undefined)
})
