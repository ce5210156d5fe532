/** The sign-in session: finding out who the user is, renewal, expiry and sign-out. */
import {ask, learn, placeOf, Refusal} from '../../link.js'
import {renew, stay} from '../../renewal.js'
import {end, leave} from '../../signed-in.js'
import {stopwatch} from '../../stopwatch.js'
import {startCookieSync, syncCookies} from './cookie-sync.js'
import {clearDrafts} from './drafts.js'
import {setTimeZone} from './format.js'
import {store} from './store.js'

/** @typedef {import('./store.js').User} User */

const REFRESH_INTERVAL_MS = 10_000
const RETRY_DELAY_MS = 1000
/** How long a sign-out waits for the other gateways. The workspace reloads after 1 s, which would interrupt it. */
const SIGN_OUT_WAIT_MS = 300

let clock = {at: Date.now(), elapsed: stopwatch()}
let isIsland = false
/** The latest request that ends this session and opens another. @type {Promise<unknown> | undefined} */
let replacement
let signOutHandler = () => endSession()

/** Returns the gateway's time in ms since 1970. */
export const gatewayTime = () => clock.at + clock.elapsed()

/** Removes a parameter from the URL's fragment, so that it stays out of the history. @param {string} name */
export function takeFromFragment(name) {
  const parameters = new URLSearchParams(location.hash.slice(1))
  const value = parameters.get(name) ?? ''
  if (value) {
    parameters.delete(name)
    const rest = String(parameters)
    history.replaceState(null, '', location.pathname + location.search + (rest && `#${rest}`))
  }
  return value
}

/** @param {User} user @param {number} [roundTripMs] The maximum age of the response. */
function adopt(user, roundTripMs = 0) {
  learn(user.gateways)
  if (user.renewed) stay()
  if (user.now) {
    // A delayed response must not set the clock back, or changes would expire early.
    const sentAt = Date.parse(user.now)
    clock = {at: Math.max(sentAt, Math.min(gatewayTime(), sentAt + roundTripMs)), elapsed: stopwatch()}
  }
  if (user.time_zone != null) setTimeZone(user.time_zone)
  // The agent workspace reports island mode sooner, so only a change overrides its value.
  if (Boolean(user.island) !== isIsland) store.set({island: user.island ? user.site : null})
  isIsland = Boolean(user.island)
  store.set({user})
  return user
}

/** @param {unknown} error */
const isSignedOut = error => error instanceof Refusal && error.status === 401

/** Reads the signed-in user, whose session may so far be only at another gateway's host. @returns {Promise<User>} */
async function readUser() {
  const read = () => ask('GET', placeOf('/seat/me'))
  try {
    return await read()
  } catch (error) {
    if (isSignedOut(error) && (await syncCookies())) return read()
    throw error
  }
}

/** Reloads the sign-in page if a session has arrived from another gateway's host. */
const reloadIfSignedIn = () => ask('GET', placeOf('/seat/me')).then(end, () => {})

/** Returns the signed-in user, or undefined. Retries until a gateway responds. @param {string} wallboardKey */
async function identify(wallboardKey) {
  for (;;) {
    try {
      return await (wallboardKey ? ask('POST', '/seat/key', {key: wallboardKey}) : readUser())
    } catch (error) {
      if (isSignedOut(error)) return undefined
      store.set({connection: 'offline'})
      await new Promise(resolve => setTimeout(resolve, RETRY_DELAY_MS))
    }
  }
}

/**
 * Establishes the session from the cookie or the URL: `#welcome=…` is an invitation, `#key=…` a
 * wallboard's key, and `#refused=…` a failed single sign-on.
 * @returns {Promise<{user?: User, invitation: string, ssoError: string}>} No user: sign-in is needed.
 */
export async function startSession() {
  // The invitation stays in the URL until its form is shown, so that a page that fails to start can be reloaded.
  const invitation = new URLSearchParams(location.hash.slice(1)).get('welcome') ?? ''
  const [ssoError, key, returnPath] = ['refused', 'key', 'return'].map(takeFromFragment)
  if (/^\/\w/.test(returnPath)) history.replaceState(null, '', returnPath)
  let hasChanged = false
  /** @type {(isNewSession: boolean) => unknown} */
  let onCookiesChanged = () => {
    hasChanged = true
  }
  startCookieSync(isNewSession => onCookiesChanged(isNewSession))
  if (invitation) return {invitation, ssoError}
  // A single sign-on session lapses while the computer sleeps, but can still be renewed.
  const user = (await identify(key)) ?? (ssoError ? undefined : await renew().catch(() => undefined))
  store.set({connection: 'online'})
  onCookiesChanged = user ? isNewSession => isNewSession && refreshUser() : reloadIfSignedIn
  if (!user && hasChanged) reloadIfSignedIn()
  if (!user) return {invitation, ssoError}
  const refreshIfVisible = () => document.hidden || refreshUser()
  setInterval(refreshIfVisible, REFRESH_INTERVAL_MS)
  document.addEventListener('visibilitychange', refreshIfVisible)
  // A gateway that has just started has not read the time zone yet.
  if (user.time_zone === null) setTimeout(refreshUser, 2 * RETRY_DELAY_MS)
  adopt(user)
  syncCookies()
  return {user, invitation, ssoError}
}

/** Reads the user again. Reloads if the session has ended, so that the next person sees none of its data. */
export async function refreshUser() {
  const awaited = replacement
  await awaited
  try {
    const elapsed = stopwatch()
    const user = await readUser()
    if (user.person === store.state.user?.person) adopt(user, elapsed())
    else end()
  } catch (error) {
    // Screens report connection failures.
    if (isSignedOut(error) && awaited === replacement) end()
  }
}

/** Keeps the page open while `request` replaces the session. @param {Promise<unknown>} request */
export function replaceSession(request) {
  // The caller reports a failure.
  replacement = request.then(() => syncCookies()).catch(() => {})
  return request
}

/** Signs out at the gateway, and returns the identity provider's sign-out page, if it has one. */
async function requestSignOut() {
  const response = await ask('POST', '/seat/sign-out', {})
  clearDrafts()
  await syncCookies(SIGN_OUT_WAIT_MS)
  return response?.then
}

/**
 * Ends the session, also at the identity provider. Other requests that fail meanwhile do not reload the page, which
 * would interrupt the sign-out.
 * @param {string} [next] The page to load afterwards.
 * @param {(page?: string) => void} [navigate] Loads that page, or reloads without one.
 */
export const endSession = (next, navigate) => leave(async () => (await requestSignOut()) ?? next, navigate)

/** Replaces what `signOut` does, for a screen that must finish work first. @param {() => any} handler */
export function setSignOutHandler(handler) {
  signOutHandler = handler
}

/** Signs out. Fails with `agent-busy` while the user is handling a contact. */
export const signOut = async () => signOutHandler()
