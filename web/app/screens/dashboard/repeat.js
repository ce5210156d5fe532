/** Periodic refreshes of data that is not in the live stream. */

/** The result of a refresh that failed and should be repeated soon. */
export const RETRY = Symbol('retry')
const RETRY_DELAY_MS = 5000
const HIDDEN_DELAY_MS = 1000

/**
 * Calls `refresh` now and `intervalMs` after each call has settled, except while the page is hidden.
 * Unlike `poll`, a failure does not mark the connection as lost: the caller shows it in place.
 * @param {() => Promise<unknown>} refresh Must not reject.
 * @param {number} intervalMs
 * @param {AbortSignal} signal
 */
export async function repeat(refresh, intervalMs, signal) {
  while (!signal.aborted) {
    let delay = HIDDEN_DELAY_MS
    if (!document.hidden) delay = (await refresh()) === RETRY ? RETRY_DELAY_MS : intervalMs
    await new Promise(resolve => setTimeout(resolve, delay))
  }
}
