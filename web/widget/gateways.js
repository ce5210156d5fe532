// Requests to the chat servers, with failover. The protocol is described in crates/web-chat/src/routes.rs.

const REQUEST_TIMEOUT_MS = 12_000
/** Servers send an event at least every 5 s. */
const SILENCE_MAX_MS = 15_000

export class Gateways {
  #current = 0

  /** @param {string[]} addresses in order of preference @param {string} prefix the widget's path on each server */
  constructor(addresses, prefix) {
    this.addresses = [...new Set(addresses)]
    this.prefix = prefix
  }

  /** Adds the servers of sites that joined after the script was cached. @param {string[]} addresses */
  learn(addresses) {
    this.addresses = [...new Set([...this.addresses, ...addresses])]
  }

  /**
   * Sends an idempotent request, trying each gateway at most once. Resolves to 'ok' or an error code.
   * @param {string} path
   * @param {object} body
   * @returns {Promise<string>}
   */
  async post(path, body) {
    const first = this.#current
    for (let attempt = 0; attempt < this.addresses.length; attempt++) {
      const index = (first + attempt) % this.addresses.length
      try {
        const response = await this.#fetch(index, path, body, AbortSignal.timeout(REQUEST_TIMEOUT_MS))
        if (response.ok) return 'ok'
        if (response.status < 500) return (await response.json()).code
      } catch {
        // The next gateway may be reachable.
      }
      this.#skip(index)
    }
    return 'unavailable'
  }

  /**
   * Passes a stream's events to `onEvent` until the stream fails or `controller` aborts it.
   * @template T
   * @param {object} body
   * @param {AbortController} controller
   * @param {(event: T) => void} onEvent
   */
  async follow(body, controller, onEvent) {
    const index = this.#current
    const arm = () => setTimeout(() => controller.abort('silent'), SILENCE_MAX_MS)
    let watchdog = arm()
    try {
      const response = await this.#fetch(index, 'events', body, controller.signal)
      const reader = response.ok && response.body?.pipeThrough(new TextDecoderStream()).getReader()
      let rest = ''
      while (reader) {
        const {done, value} = await reader.read()
        if (done || controller.signal.aborted) break
        clearTimeout(watchdog)
        watchdog = arm()
        const events = (rest + value).split('\n\n')
        rest = events.pop() ?? ''
        for (const event of events) onEvent(JSON.parse(event.slice('data:'.length)))
      }
    } catch {
      // The caller reconnects.
    }
    clearTimeout(watchdog)
    if (!controller.signal.aborted || controller.signal.reason === 'silent') this.#skip(index)
    controller.abort()
  }

  /** @param {number} failed */
  #skip(failed) {
    if (this.#current === failed) this.#current = (failed + 1) % this.addresses.length
  }

  /** @type {(index: number, path: string, body: object, signal: AbortSignal) => Promise<Response>} */
  #fetch(index, path, body, signal) {
    // A plain-text body needs no CORS preflight.
    const url = `${this.addresses[index]}${this.prefix}/chat/${path}`
    return fetch(url, {method: 'POST', body: JSON.stringify(body), credentials: 'omit', signal})
  }
}
