/** Has this page kept by the service worker, which sees a page's files only from the second visit on. */

/** The page, and the files that it has loaded. */
function files() {
  const loaded = performance.getEntriesByType('resource').map(({name}) => new URL(name).pathname)
  return new Set([location.pathname, ...loaded.filter(path => /^\/(pages|texts)\//.test(path))])
}

const workers = navigator.serviceWorker
if (workers && !workers.controller) {
  const load = () => files().forEach(file => fetch(file).catch(() => {}))
  workers.addEventListener('controllerchange', load, {once: true})
}
workers?.register('/sw.js').catch(() => {})
