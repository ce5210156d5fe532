/**
 * Caches one version of the application, so that reloading and navigation work while the page's own
 * site is down. API responses are never cached. The gateway prepends `self.manifest`, so each release
 * installs a new worker.
 */

const worker = /** @type {ServiceWorkerGlobalScope & {manifest: Manifest}} */ (/** @type {unknown} */ (self))
/** @typedef {{version: string, files: string[], routes: string[]}} Manifest */
const {version, files, routes} = worker.manifest

/** A gateway that takes longer to send a document counts as down. */
const DOCUMENT_TIMEOUT_MS = 700
/** Leaves connections and bandwidth for the page's own requests. */
const PARALLEL_DOWNLOADS = 3
/** The failover scripts load their timer from this unversioned URL. */
const TIMER_PATH = '/pages/ticks.js'
const ASSETS_PATH = `/assets/${version}/`

/** @param {Response} response */
const isOwnVersion = response => response.ok && Boolean(response.headers.get('etag')?.includes(version))

/** Fails unless all files are of this version. The previous worker then stays in control. */
async function precache() {
  const cache = await caches.open(version)
  const pending = [...routes, TIMER_PATH, ...files.map(name => ASSETS_PATH + name)]
  const download = async () => {
    for (let path = pending.pop(); path; path = pending.pop()) {
      const response = await fetch(path)
      if (!(path.startsWith(ASSETS_PATH) ? response.ok : isOwnVersion(response)))
        throw new Error(`${path} is unavailable`)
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
  else if (pathname.startsWith(ASSETS_PATH) || pathname === TIMER_PATH) {
    event.respondWith(cached(pathname).then(response => response ?? fetch(request)))
  }
})
