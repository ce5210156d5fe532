/**
 * Gives every gateway's host the current session in advance, so that the page can fail over without warning.
 *
 * Cookies are host-only and hidden from scripts. Each host reports the revision of its cookies, and the page carries an
 * encrypted, short-lived ticket from the newest host to those that lag. `gateways()` omits a host until it has seen the
 * latest sign-in or sign-out, since its cookies may be the previous user's.
 */
import {askAt, gateways, learn, listedGateways, restrictTo} from '../../link.js'
import {stopwatch} from '../../stopwatch.js'

/**
 * @typedef {{generation: number, updated: number}} Revision `generation` changes with each sign-in and sign-out.
 * @typedef {{ticket: string, revision: Revision, gateways: string[], age: () => number}} Ticket
 */

const REVISIONS_KEY = 'quorumcall.revisions'
const RETRY_INTERVAL_MS = 5000
/** How often the active gateway is checked for changes that the page did not make, and a held ticket is replaced. */
const CHECK_INTERVAL_MS = 30_000
const REQUEST_TIMEOUT_MS = 5000
const TICKET_LIFETIME_MS = 120_000
/** How long callers wait for unresponsive gateways. */
const WAIT_MS = 1000
/** @type {Revision} */
const NO_COOKIES = {generation: 0, updated: 0}

/** Held only while a host lags, in case that host returns after the others have failed. @type {Ticket | undefined} */
let held
/** @type {((isNewSession: boolean) => void) | undefined} */
let listener
let notified = {revisions: '', generation: 0}
let requestCount = 0
/** The latest request that each host has answered. @type {Map<string, number>} */
const lastAnswered = new Map()

/** @param {Revision} a @param {Revision} b */
const compare = (a, b) => a.generation - b.generation || a.updated - b.updated
/** The hosts' last known revisions, which all tabs share. @returns {Record<string, Revision>} */
const readRevisions = () => JSON.parse(localStorage.getItem(REVISIONS_KEY) ?? '{}')
/** @param {string} gateway */
const revisionOf = gateway => readRevisions()[gateway] ?? NO_COOKIES
/** @param {Iterable<string>} hosts */
const newestOf = hosts => [...hosts].sort((a, b) => compare(revisionOf(b), revisionOf(a)))[0]
const latest = () => revisionOf(newestOf(listedGateways()))
const laggingHosts = () => listedGateways().filter(gateway => compare(revisionOf(gateway), latest()) < 0)
/** @param {string} gateway */
const hasLatestSession = gateway => revisionOf(gateway).generation === latest().generation

/** Applies the revisions to the choice of gateways, and notifies the listener of changes. */
function publish() {
  const {generation} = latest()
  restrictTo(generation ? listedGateways().filter(hasLatestSession).sort() : null)
  const previous = notified
  notified = {revisions: JSON.stringify(readRevisions()), generation}
  if (notified.revisions !== previous.revisions) listener?.(generation !== previous.generation)
}

/** @param {string} gateway @param {string} path @param {object} body @returns {Promise<any>} Undefined on failure. */
const post = (gateway, path, body) => askAt(gateway, 'POST', path, body, REQUEST_TIMEOUT_MS).catch(() => undefined)

/**
 * Updates a host's cookies, and records their revision.
 * @param {string} gateway
 * @param {{ticket?: string, generation?: number}} body
 * @returns {Promise<{revision: Revision | null, gateways: string[]} | undefined>} No revision: cookies need no copying.
 */
async function exchange(gateway, body) {
  const number = ++requestCount
  const response = await post(gateway, '/seat/cookies', body)
  if (!response || number < (lastAnswered.get(gateway) ?? 0)) return response
  lastAnswered.set(gateway, number)
  const revision = response.revision ?? NO_COOKIES
  if (compare(revision, revisionOf(gateway)) !== 0) {
    localStorage.setItem(REVISIONS_KEY, JSON.stringify({...readRevisions(), [gateway]: revision}))
  }
  publish()
  return response
}

/** Returns the held ticket, unless it has expired or belongs to an earlier session. */
function validTicket() {
  if (held && (held.age() > TICKET_LIFETIME_MS || held.revision.generation !== latest().generation)) held = undefined
  return held
}

/** Gets a ticket from the newest of `responders`, if a host lags and the held ticket is old. @param {Set<string>} responders */
async function refreshTicket(responders) {
  const [issuer, ticket] = [newestOf(responders), validTicket()]
  if (!laggingHosts().length || !hasLatestSession(issuer)) return
  const lead = ticket ? compare(revisionOf(issuer), ticket.revision) : 1
  if (lead < 0 || (lead === 0 && ticket && ticket.age() < CHECK_INTERVAL_MS)) return
  const response = await post(issuer, '/seat/ticket', {})
  if (response) held = {...response, age: stopwatch()}
}

/** Checks `hosts`, and then the hosts that `further` returns. Updates each as soon as it responds. */
async function synchronise(/** @type {string[]} */ hosts, /** @type {() => string[]} */ further) {
  const probed = new Set()
  /** @type {Set<string>} */
  const responders = new Set()
  /** @type {Map<string, Ticket>} */
  const sent = new Map()
  let refreshing = Promise.resolve()

  async function deliverTicket() {
    refreshing = refreshing.then(() => refreshTicket(responders))
    await refreshing
    const ticket = validTicket()
    if (!ticket) return
    // The stored list may name a host that has left the cluster.
    const recipients = [...responders]
      .filter(gateway => gateway === location.origin || ticket.gateways.includes(gateway))
      .filter(gateway => sent.get(gateway) !== ticket && compare(revisionOf(gateway), ticket.revision) < 0)
    const deliveries = recipients.map(async gateway => {
      sent.set(gateway, ticket)
      // A recipient with a newer wallboard key becomes the newest host.
      if (await exchange(gateway, {ticket: ticket.ticket})) await deliverTicket()
    })
    await Promise.all(deliveries)
  }

  /** @param {string} gateway */
  async function probe(gateway) {
    if (probed.has(gateway)) return
    probed.add(gateway)
    const response = await exchange(gateway, {})
    if (!response?.revision) return
    responders.add(gateway)
    const listed = listedGateways()
    if (gateway === location.origin && response.gateways.some(other => !listed.includes(other)))
      learn(response.gateways)
    await Promise.all([...further().map(probe), deliverTicket()])
  }

  await Promise.all([...hosts, ...laggingHosts()].map(probe))
  if (!validTicket() && ![...responders].some(hasLatestSession)) {
    // The session is out of reach. These hosts can offer a new sign-in once they have discarded any earlier session.
    await Promise.all([...responders].map(gateway => exchange(gateway, {generation: latest().generation})))
  }
  if (!laggingHosts().length) held = undefined
}

/**
 * Copies the newest cookies to all hosts. Call it after a request that changes them, and before concluding that the user is
 * signed out. The copying continues if it takes longer than `waitMs`.
 * @returns {Promise<boolean>} Whether the hosts have separate cookies, so that a rejected request may now succeed.
 */
export async function syncCookies(waitMs = WAIT_MS) {
  if (!listener) return false
  const done = synchronise([location.origin, gateways()[0]], listedGateways)
  await Promise.race([done, new Promise(resolve => setTimeout(resolve, waitMs))])
  return latest().generation > 0
}

/**
 * Enables `syncCookies`, and keeps updating the hosts that join or return.
 * @param {(isNewSession: boolean) => void} onChange Called when any host's cookies have changed.
 */
export function startCookieSync(onChange) {
  publish()
  listener = onChange
  let sinceCheck = stopwatch()
  let isRunning = false
  setInterval(async () => {
    publish()
    if (isRunning || (!laggingHosts().length && sinceCheck() < CHECK_INTERVAL_MS)) return
    isRunning = true
    sinceCheck = stopwatch()
    await synchronise([gateways()[0]], laggingHosts).finally(() => {
      isRunning = false
    })
  }, RETRY_INTERVAL_MS)
}
