/** Whether the person of a page is still signed in. Otherwise it is loaded anew: whoever comes next must not see what it shows. */
import {Refusal, ask} from './link.js'

const EVERY_MS = 10_000
const SOON_MS = 3_600_000

/** Whether the page goes elsewhere. To load it anew would stop that. */
let isLeaving = false

/** Nobody is signed in any more. */
export const end = () => isLeaving || location.reload()

/**
 * When the person has to sign in again, if that is within the hour. Nobody has to whose OpenID provider is asked again and again.
 * @param {import('./sign-in.js').Person | undefined} person
 * @param {number} now by the clock of the gateway
 */
export function endsSoon(person, now) {
  const ends = person?.renewed ? NaN : Date.parse(person?.until ?? '')
  return ends - now < SOON_MS ? ends : undefined
}

/** Looks again and again while somebody sees the page, and as soon as they come back to it. @param {string} person */
export function watch(person) {
  const look = async () => {
    if (document.hidden) return
    try {
      const now = await ask('GET', '/seat/me')
      if (now.person !== person) end()
    } catch (error) {
      if (error instanceof Refusal && error.status === 401) end()
    }
  }
  setInterval(look, EVERY_MS)
  document.addEventListener('visibilitychange', look)
}

/** Signs somebody out, and goes with them where they do so elsewhere. @param {() => Promise<string | undefined>} signOut */
export async function leave(signOut, navigate = then => (then ? location.assign(then) : location.reload())) {
  isLeaving = true
  try {
    navigate(await signOut())
  } catch (error) {
    isLeaving = false
    throw error
  }
}
