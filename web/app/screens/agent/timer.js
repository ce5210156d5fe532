/** Running times. They tick on their own, so the workspace renders only when its state changes. */
import {h, setText} from '../../core/dom.js'
import {formatDuration} from '../../core/format.js'

const TICK_MS = 250

/** A countdown rounds up, so that it ends at 0:01. @param {number} since @param {number} until */
const text = (since, until) =>
  formatDuration(
    1_000 * Math.max(0, until ? Math.ceil((until - Date.now()) / 1_000) : Math.floor((Date.now() - since) / 1_000)),
  )

/**
 * Builds a timer that counts down to `until`, or else up from `since`. Without either, returns null.
 * @param {{since?: number, until?: number}} times by the browser's clock
 * @param {Record<string, string>} [attributes]
 */
export function timer({since = 0, until = 0}, attributes) {
  if (!since && !until) return null
  return h(
    'span',
    {class: 'num', role: 'timer', 'data-since': since, 'data-until': until, ...attributes},
    text(since, until),
  )
}

/** @param {AbortSignal} signal */
export function runTimers(signal) {
  const interval = setInterval(() => {
    for (const element of /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll('[data-since]'))) {
      setText(element, text(Number(element.dataset.since), Number(element.dataset.until)))
    }
  }, TICK_MS)
  signal.addEventListener('abort', () => clearInterval(interval))
}

/**
 * Runs `read` periodically while the page is visible, and returns a function that runs it now.
 * A failed read leaves the previous data on display.
 * @param {() => Promise<unknown>} read
 * @param {number} intervalMs
 * @param {AbortSignal} signal
 */
export function refreshEvery(read, intervalMs, signal) {
  const refresh = () => document.hidden || read().catch(() => {})
  const interval = setInterval(refresh, intervalMs)
  signal.addEventListener('abort', () => clearInterval(interval))
  document.addEventListener('visibilitychange', refresh, {signal})
  return refresh
}
