/**
 * Keeps the pages, so that a refresh works while their gateway does not answer. Only their files: what people do and see
 * always comes from a gateway.
 */

const FILES = /^\/(wall|floor|pages\/.*|texts\/.*)?$/
/** A gateway that takes longer is taken for silent. */
const PATIENCE_MS = 700
/** Then nothing waits for a file any more. While their own city is lost, wallboards go on asking for theirs. */
const GIVEN_UP_MS = 30_000

/** Pages that came from the cache: so do their other files, at once. @type {Set<string>} */
const kept = new Set()

addEventListener('install', () => skipWaiting())
addEventListener('activate', event => event.waitUntil(clients.claim()))
addEventListener('fetch', event => {
  const {origin, pathname} = new URL(event.request.url)
  if (event.request.method === 'GET' && origin === location.origin && FILES.test(pathname)) {
    event.respondWith(answer(event, pathname))
  }
})

/** @param {FetchEvent} event @param {string} path */
async function answer(event, path) {
  const cache = await caches.open('pages')
  const before = await cache.match(path)
  const isPage = event.request.mode === 'navigate'
  const limit = isPage ? undefined : {signal: AbortSignal.timeout(GIVEN_UP_MS)}
  const now = fetch(event.request, limit).then(async fresh => {
    // Wallboards ask every 30 s, and many keep their files on a memory card.
    const isNew = ['etag', 'content-security-policy'].some(
      name => fresh.headers.get(name) !== before?.headers.get(name),
    )
    if (fresh.ok && isNew) await cache.put(path, fresh.clone())
    return fresh.ok ? fresh : (before ?? fresh)
  })
  if (!before) return now
  event.waitUntil(now.catch(() => {}))
  // The next time, the page has all of them from the same release.
  if (kept.has(event.clientId)) return before
  const late = new Promise(done => setTimeout(done, PATIENCE_MS, before))
  const first = await Promise.race([now.catch(() => before), late])
  if (first === before && isPage) kept.add(event.resultingClientId)
  return first
}
