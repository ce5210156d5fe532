/**
 * Keeps somebody signed in who came by the OpenID provider: their session is over within a minute unless it is asked again
 * whether they may stay. One tab does so for all.
 */
import {syncCookies} from './app/core/cookie-sync.js'
import {Refusal, ask} from './link.js'

const STAYS = 'quorumcall.stays'
const RENEWED = 'quorumcall.renewed'
const EVERY_MS = 40_000
const PAUSE_MS = 5_000
/** What the provider has given is often good only once: no other gateway may ask while the first one does. */
const ALONE_MS = 15_000

let isStaying = false

/** Asks the provider whether the person may stay. @returns {Promise<import('./sign-in.js').Person>} */
export const renew = () =>
  navigator.locks.request(RENEWED, async () => {
    // A provider may revoke the session if a host presents an outdated refresh token.
    await syncCookies()
    // The answer has the next token: the browser takes it even if the page is closed meanwhile.
    const person = await ask('POST', '/seat/oidc/renew', {}, ALONE_MS, {keepalive: true})
    localStorage.setItem(RENEWED, String(Date.now()))
    syncCookies()
    return person
  })

/** Asks again and again, until the provider says no or the page is closed. */
export function stay() {
  if (isStaying) return
  isStaying = true
  // The lock is free again when this tab is closed.
  navigator.locks.request(STAYS, () => new Promise(done => {
    const since = Date.now() - Number(localStorage.getItem(RENEWED))
    let next = performance.now() + (since >= 0 && since < EVERY_MS ? EVERY_MS - since : 0)
    // Timers of a tab that nobody looks at may come once a minute; those of workers do not slow down.
    const ticks = new Worker('/pages/ticks.js')
    ticks.onmessage = async () => {
      if (performance.now() < next) return
      next = Infinity
      try {
        await renew()
        next = performance.now() + EVERY_MS
      } catch (error) {
        next = performance.now() + PAUSE_MS
        if (!(error instanceof Refusal && error.status === 401)) return
        ticks.terminate()
        isStaying = false
        done(undefined)
      }
    }
  }))
}
