/**
 * Loads the wallboard again if its script does not begin: one of its files did not come, or is from another release. This file
 * needs no other one.
 */

/** Within this time the script begins, on a slow line, too. */
const BEGUN_WITHIN_MS = 60_000
const PATIENCE_MS = 10_000

/** The script writes the day first. */
const hasBegun = () => Boolean(document.getElementById('day')?.textContent)

async function look() {
  if (hasBegun()) return
  try {
    // Without an answer, the browser's own page about that would come instead, and stay.
    const answer = await fetch(location.pathname, {cache: 'no-cache', signal: AbortSignal.timeout(PATIENCE_MS)})
    // A body that is not read keeps its connection.
    await answer.arrayBuffer()
    if (answer.ok && !hasBegun()) location.reload()
  } catch {
    // The next time.
  }
}

setInterval(look, BEGUN_WITHIN_MS)
