/**
 * Requests to whichever gateway answers. Browsers do not leave a silent address by themselves, so a page knows the
 * gateways of all cities, and goes on at the next one.
 */
import {stopwatch} from './stopwatch.js'

const KNOWN = 'quorumcall.gateways'
const USED = 'quorumcall.gateway'
const USABLE = 'quorumcall.usable'
/** A request that takes longer goes to the next gateway, too. */
const NEXT_AFTER_MS = 1_000
/** Gateways give up after 15 s. */
const PATIENCE_MS = 16_000
/** Passwords are checked slowly on purpose: gateways let people queue for 30 s, and give up 20 s later. */
const PASSWORD_MS = 55_000
/** How long a gateway may take to say anything at all, and how often it is asked whether it is still there. */
const THERE_MS = 5_000
/**
 * The longest `Retry-After` of a gateway that has too much to do. That after too many wrong passwords is longer, but in the last
 * second of the wait, and nothing is checked or counted then either.
 */
const SOON_S = 2
/** People who were put off together come back within this time, not all at once. */
const SPREAD_MS = 2_000
/** How long a page tries again by itself. */
const INSIST_MS = 120_000

/**
 * For so long a button counts after somebody has pressed it, wherever that is held up: much has changed since. It is enough for a
 * change of the city.
 */
export const COUNTS_FOR_MS = 5_000

/** A gateway's answer that is not a good one. */
export class Refusal extends Error {
  /**
   * @param {{status: number, code: string, detail: string}} problem
   * @param {number} [after] seconds until a retry makes sense
   */
  constructor(problem, after = 0) {
    const {status, code, detail} = problem
    super(detail)
    this.problem = problem
    this.status = status
    this.code = code
    this.after = after
  }
}

/** Whether a repeat may get another answer: nobody knows whether it was done, or it was not. @param {unknown} error */
export const isOpen = error => !(error instanceof Refusal) || [502, 503, 504].includes(error.status)

/** Whether it may have been done, although there is no good answer. @param {unknown} error */
export const isInDoubt = error => !(error instanceof Refusal) || error.status === 504

/**
 * Whether a password was certainly not checked, and may be sent again in a moment: too many people sign in, or no node leads.
 * @param {unknown} error
 * @returns {error is Refusal}
 */
export const isPutOff = error =>
  error instanceof Refusal && [429, 503].includes(error.status) && error.after > 0 && error.after <= SOON_S

/** Notes that a gateway has answered. @param {string} gateway */
export function prefer(gateway) {
  // A wallboard hears one all the time, and may write to a memory card.
  if (localStorage.getItem(USED) !== gateway) localStorage.setItem(USED, gateway)
}

/** All gateways, beginning with the one that answered last. @returns {string[]} */
export function listedGateways() {
  const known = JSON.parse(localStorage.getItem(KNOWN) ?? '[]')
  const used = localStorage.getItem(USED) ?? location.origin
  return [...new Set([used, ...known, location.origin])]
}

/** The listed gateways to which requests may go: those whose hosts have the current cookies. @returns {string[]} */
export function gateways() {
  const [listed, allowed] = [listedGateways(), JSON.parse(localStorage.getItem(USABLE) ?? 'null')]
  const usable = listed.filter(gateway => allowed?.includes(gateway))
  return usable.length ? usable : listed
}

/** Limits `gateways()` in all tabs. @param {string[] | null} usable `null` allows all. */
export function restrictTo(usable) {
  const text = JSON.stringify(usable)
  if (text !== (localStorage.getItem(USABLE) ?? 'null')) localStorage.setItem(USABLE, text)
}

/**
 * Where this page asks for something. The wallboard has places of its own: browsers send the key of a screen only there, so that
 * it opens no other page, and stands in nobody's way who has signed in.
 * @param {string} path
 */
export const placeOf = path => (location.pathname === '/wall' ? `/wall${path}` : path)

/** Notes which gateways there are. @param {string[]} addresses */
export function learn(addresses) {
  localStorage.setItem(KNOWN, JSON.stringify(addresses))
  if (!addresses.includes(localStorage.getItem(USED) ?? '')) localStorage.removeItem(USED)
}

/**
 * Asks one gateway. Throws a `Refusal`, or whatever the browser throws if there is no answer.
 * @param {string} gateway
 * @param {string} method
 * @param {string} path
 * @param {object} [body]
 * @param {number} [patience] in ms
 * @param {RequestInit} [more] how the browser is to ask, and a signal that ends it sooner
 */
export async function askAt(gateway, method, path, body, patience = PATIENCE_MS, more = {}) {
  const late = AbortSignal.timeout(patience)
  const answer = await fetch(gateway + path, {
    ...more,
    method,
    credentials: 'include',
    headers: {
      'Accept-Language': globalThis.document?.documentElement?.lang || 'en',
      ...(body ? {'Content-Type': 'application/json'} : {}),
      ...more.headers,
    },
    body: body && JSON.stringify(body),
    signal: more.signal ? AbortSignal.any([late, more.signal]) : late,
  })
  if (answer.ok) return answer.status === 204 ? undefined : answer.json()
  const problem = await answer.json().catch(() => ({code: 'unavailable', detail: answer.statusText}))
  throw new Refusal({...problem, status: answer.status}, Number(answer.headers.get('Retry-After')))
}

/**
 * Asks a gateway, and others if it takes long: what several of them do must be the same as what one does.
 * @param {string} method
 * @param {string} path
 * @param {object} [body]
 * @param {number} [nextAfter] how long one gateway is asked alone, in ms
 * @param {RequestInit} [more] how the browser is to ask
 * @returns {Promise<any>}
 */
export function ask(method, path, body, nextAfter = NEXT_AFTER_MS, more = {}) {
  const rest = gateways()
  let open = 0
  /** Why it may have been done, whatever the other gateways say. @type {unknown} */
  let doubt
  return new Promise((resolve, reject) => {
    const next = () => {
      const gateway = rest.shift()
      if (!gateway) return
      open += 1
      const slow = setTimeout(next, nextAfter)
      const settle = (/** @type {() => void} */ end) => {
        clearTimeout(slow)
        rest.length = 0
        prefer(gateway)
        end()
      }
      askAt(gateway, method, path, body, PATIENCE_MS, more).then(
        answer => settle(() => resolve(answer)),
        error => {
          open -= 1
          if (method !== 'GET' && isInDoubt(error)) doubt ??= error
          if (!isOpen(error)) return settle(() => reject(error))
          clearTimeout(slow)
          if (rest.length) next()
          else if (!open) reject(doubt ?? error)
        },
      )
    }
    next()
  })
}

/**
 * Sends a password. While a gateway is there, no other one is asked: each would have the same slow work.
 * @param {string} path
 * @param {object} body
 * @param {AbortSignal} signal ends it
 */
export async function askAlone(path, body, signal) {
  /** @type {unknown} */
  let trouble
  for (const gateway of gateways()) {
    const gone = new AbortController()
    const look = async () => {
      try {
        await askAt(gateway, 'GET', '/seat/me', undefined, THERE_MS)
      } catch (error) {
        // Whoever says no is there.
        if (!(error instanceof Refusal)) gone.abort(error)
      }
    }
    await look()
    if (gone.signal.aborted) {
      // Nothing was sent there: what another gateway has said still holds.
      trouble ??= gone.signal.reason
      continue
    }
    const watch = setInterval(look, THERE_MS)
    try {
      const answer = await askAt(gateway, 'POST', path, body, PASSWORD_MS, {signal: AbortSignal.any([gone.signal, signal])})
      prefer(gateway)
      return answer
    } catch (error) {
      if (!isOpen(error) || signal.aborted) throw error
      trouble = error
    } finally {
      clearInterval(watch)
    }
  }
  throw trouble
}

/**
 * Sends a password, and again for as long as it is put off.
 * @param {string} path
 * @param {object} body
 * @param {AbortSignal} signal ends it
 * @param {() => void} wait is called whenever it was put off
 */
export async function insist(path, body, signal, wait) {
  const lasted = stopwatch()
  for (;;) {
    try {
      return await askAlone(path, body, signal)
    } catch (error) {
      if (signal.aborted || !isPutOff(error) || lasted() > INSIST_MS) throw error
      wait()
      await new Promise((done, fail) => {
        setTimeout(done, error.after * 1_000 + Math.random() * SPREAD_MS)
        signal.onabort = () => fail(signal.reason)
      })
    }
  }
}
