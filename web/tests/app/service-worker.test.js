import assert from 'node:assert/strict'
import {beforeEach, mock, test} from 'node:test'
import {happens, settle} from '../browser.js'

const stored = new Map()
globalThis.caches = {
  async open(name) {
    if (!stored.has(name)) stored.set(name, new Map())
    return {put: async (path, response) => stored.get(name).set(path, response)}
  },
  match: async (path, {cacheName}) => stored.get(cacheName)?.get(path)?.clone(),
  keys: async () => [...stored.keys()],
  delete: async name => stored.delete(name),
}
const manifest = {version: 'v1', routes: ['/', '/floor']}
globalThis.self = {manifest, addEventListener, skipWaiting() {}, clients: {claim() {}}}
await import('../../sw.js')
mock.timers.enable({apis: ['setTimeout']})

const lifecycle = name => new Promise(waitUntil => happens[name]({waitUntil}))

function serve(text, etag, status = 200) {
  const bundle = JSON.stringify({'app/main.js': {type: 'text/javascript', text}})
  globalThis.fetch = async path =>
    new Response(path === '/assets/v1/bundle.json' ? bundle : text, {status, headers: {etag}})
}

/** Returns the response's text, or undefined if the worker leaves the request to the browser. */
function request(path, mode = 'navigate', method = 'GET') {
  let text
  happens.fetch({
    request: {url: location.origin + path, method, mode},
    respondWith: response => (text = response.then(body => body.text())),
    waitUntil() {},
  })
  return text
}

beforeEach(async () => {
  stored.clear()
  serve('cached', 'v1-a')
  await lifecycle('install')
})

test('documents and assets come from the cache while the site hangs', async () => {
  globalThis.fetch = () => new Promise(() => {})
  const page = request('/floor/agents')
  await settle()
  mock.timers.tick(700)
  assert.equal(await page, 'cached')
  for (const path of ['/assets/v1/app/main.js', '/pages/ticks.js']) assert.equal(await request(path, 'cors'), 'cached')
})

test('an asset that the bundle lacks is requested from the gateway', async () => {
  serve('not found', 'v1-a', 404)
  for (const name of ['missing.js', 'constructor'])
    assert.equal(await request(`/assets/v1/${name}`, 'cors'), 'not found')
})

test('only a document of the same version replaces the cached one', async () => {
  for (const [text, etag] of [
    ['new policy', 'v1-b'],
    ['next release', 'v2-b'],
  ]) {
    serve(text, etag)
    assert.equal(await request('/'), text)
    serve('error', 'v1-c', 502)
    assert.equal(await request('/'), 'new policy')
  }
})

test('installation fails if the gateway is upgraded meanwhile', async () => {
  serve('next release', 'v2-a')
  await assert.rejects(lifecycle('install'), /unavailable/)
})

test('activation deletes other versions', async () => {
  await caches.open('v0')
  await lifecycle('activate')
  assert.deepEqual(await caches.keys(), ['v1'])
})

test('API requests and other versions bypass the worker', () => {
  for (const path of ['/seat/me', '/v1/queues', '/floor/v1/queues', '/assets/v2/app/main.js'])
    assert.equal(request(path, 'cors'), undefined, path)
  assert.equal(request('/', 'navigate', 'POST'), undefined)
})
