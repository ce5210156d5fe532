/** Whether the gateway has another version of this page. */
import {isOld} from './fresh.js'

/** A page that nobody touches is loaded anew after a day: so nothing adds up in it. */
const PAGE_MAX_MS = 86_400_000
const PATIENCE_MS = 5_000

/** @type {string[] | undefined} */
let files
/** That of this page. */
let version = ''

/** Compares the files that this page was made of with those of its gateway. */
export async function isReplaced() {
  files ??= filesOfPage()
  let now
  try {
    now = (await Promise.all(files.map(versionOf))).join()
  } catch {
    // The gateway is starting, or gone. This page goes on.
    return false
  }
  version ||= now
  return version !== now || isWorn()
}

/** Whether the page should be loaded anew, although it is the same. It would lose what was known last, and the full screen. */
const isWorn = () => performance.now() > PAGE_MAX_MS && !isOld() && !document.fullscreenElement

function filesOfPage() {
  const loaded = performance.getEntriesByType('resource').map(({name}) => new URL(name))
  const own = loaded.filter(({origin, pathname}) => origin === location.origin && /^\/(pages|texts)\//.test(pathname))
  return [...new Set([location.pathname, ...own.map(({pathname}) => pathname)])]
}

/** @param {string} file */
async function versionOf(file) {
  const answer = await fetch(file, {cache: 'no-cache', signal: AbortSignal.timeout(PATIENCE_MS)})
  // A body that is not read keeps its connection.
  await answer.arrayBuffer()
  if (!answer.ok) throw new Error(`no ${file}`)
  return answer.headers.get('etag')
}
