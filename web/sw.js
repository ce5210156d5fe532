/**
 * Caches one version of the application, so that reloading and navigation work while the page's own
 * site is down. API responses are never cached. The gateway prepends `self.manifest`, so each release
 * installs a new worker.
 */

const worker = /** @type {ServiceWorkerGlobalScope & {manifest: Manifest}} */ (/** @type {unknown} */ (self))
/** @typedef {{version: string, routes: string[]}} Manifest */
const {version, routes} = worker.manifest

/** A gateway that takes longer to send a document counts as down. */
const DOCUMENT_TIMEOUT_MS = 700
/** Leaves connections and bandwidth for the page's own requests. */
const PARALLEL_DOWNLOADS = 3
/** The failover scripts load their timer from this unversioned URL. */
const TIMER_PATH = '/pages/ticks.js'
const ASSETS_PATH = `/assets/${version}/`
/** All assets in one response, which saves hundreds of requests and cache entries. */
const BUNDLE_PATH = `${ASSETS_PATH}bundle.json`

/** The cached bundle, by asset name. @type {Promise<Record<string, {type: string, text: string}>> | undefined} */
let bundle

/** @param {Response} response */
const isOwnVersion = response => response.ok && Boolean(response.headers.get('etag')?.includes(version))

/** Fails unless all files are of this version. The previous worker then stays in control. */
async function precache() {
  const cache = await caches.open(version)
  const pending = [...routes, TIMER_PATH, BUNDLE_PATH]
  const download = async () => {
    for (let path = pending.pop(); path; path = pending.pop()) {
      const response = await fetch(path)
      if (!(path === BUNDLE_PATH ? response.ok : isOwnVersion(response))) throw new Error(`${path} is unavailable`)
      await cache.put(path, response)
    }
  }
  await Promise.all(Array.from({length: PARALLEL_DOWNLOADS}, download))
  await worker.skipWaiting()
}

async function deleteOtherVersions() {
  for (const name of await caches.keys()) if (name !== version) await caches.delete(name)
  await worker.clients.claim()
}

/** @param {string} path */
const cached = path => caches.match(path, {cacheName: version, ignoreVary: true})

/** Responds from the bundle, or from the gateway if the cache is gone. @param {Request} request @param {string} name */
async function loadAsset(request, name) {
  bundle ??= cached(BUNDLE_PATH)
    .then(response => response?.json() ?? {})
    .catch(() => ({}))
  const assets = await bundle
  const asset = Object.hasOwn(assets, name) && assets[name]
  if (!asset) return fetch(request)
  return new Response(asset.text, {headers: {'content-type': asset.type, 'x-content-type-options': 'nosniff'}})
}

/** Responds with the gateway's document if it arrives in time. @param {FetchEvent} event @param {string} route */
async function loadDocument(event, route) {
  const fallback = await cached(route)
  if (!fallback) return fetch(event.request)
  const fresh = fetch(event.request).then(async response => {
    // The content security policy changes with the CRM's address.
    if (isOwnVersion(response) && response.headers.get('etag') !== fallback.headers.get('etag')) {
      await (await caches.open(version)).put(route, response.clone())
    }
    return response.status < 500 ? response : fallback
  })
  const settled = fresh.catch(() => fallback)
  event.waitUntil(settled)
  return Promise.race([settled, new Promise(resolve => setTimeout(resolve, DOCUMENT_TIMEOUT_MS, fallback))])
}

worker.addEventListener('install', event => event.waitUntil(precache()))
worker.addEventListener('activate', event => event.waitUntil(deleteOtherVersions()))
worker.addEventListener('fetch', event => {
  const {request} = event
  const {origin, pathname} = new URL(request.url)
  if (request.method !== 'GET' || origin !== location.origin) return
  const route = routes.find(path => path === `/${pathname.split('/')[1]}`)
  if (route && request.mode === 'navigate') event.respondWith(loadDocument(event, route))
  else if (pathname.startsWith(ASSETS_PATH)) event.respondWith(loadAsset(request, pathname.slice(ASSETS_PATH.length)))
  else if (pathname === TIMER_PATH) event.respondWith(cached(pathname).then(response => response ?? fetch(request)))
})
