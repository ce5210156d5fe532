/**
 * Moves the agent's session to a better gateway: that of the site where the agent works, or any other when the current
 * one is drained. The new session inherits the contacts, and the page is not reloaded, so drafts stay.
 */
import {softphoneAgent} from './app/softphone/selection.js'
import {askAt, gateways} from './link.js'

/** Pages that receive the same advice spread their moves over this time. */
const SPREAD_MS = 1_500
const PROBE_TIMEOUT_MS = 3_000
/** The pause after an attempt. It doubles while the advice lasts. */
const RETRY_MS = 5_000
const RETRY_MAX_MS = 120_000
const CALL_CHANNELS = ['voice', 'callback', 'outgoing']

/** @typedef {import('./seat.js').Seat} Seat */

/**
 * Returns the sites to whose gateways the session should move. The centre's name may lead each request to another
 * site, so a page that uses it moves to its site's own name.
 * @param {Seat} seat
 * @returns {string[]}
 */
function targetSites({state, isUnlisted}) {
  const {move_to: sites = [], gateway_site: own} = state?.availability ?? {}
  return sites.length === 0 && isUnlisted && own ? [own] : sites
}

/** A move would replace the leg of a softphone's call. @param {Seat} seat */
const canMove = ({gateway, state}) =>
  Boolean(gateway && state) && !state.contacts.some(it => CALL_CHANNELS.includes(it.channel) && it.state !== 'wrap-up')

/**
 * Returns a responding gateway at one of the target sites, preferably at the agent's own.
 * @param {Seat} seat
 * @returns {Promise<string | undefined>}
 */
async function findGateway(seat) {
  const sites = targetSites(seat)
  const probes = gateways()
    .filter(gateway => gateway !== seat.gateway)
    .map(async gateway => {
      const me = await askAt(gateway, 'GET', '/seat/me', undefined, PROBE_TIMEOUT_MS)
      const isSuitable = sites.includes(me.site) && me.gateways.includes(gateway) && (me.softphone || !softphoneAgent())
      return isSuitable ? [{gateway, site: me.site}] : []
    })
  // An unreachable gateway is no candidate.
  const found = (await Promise.allSettled(probes)).flatMap(probe => probe.value ?? [])
  const home = found.filter(({site}) => site === seat.state.availability.work_site)
  const best = home.length > 0 ? home : found
  return best[Math.floor(Math.random() * best.length)]?.gateway
}

/**
 * Returns a function to call on each event of the session's stream, which browsers deliver to hidden tabs, too.
 * @param {() => Seat} currentSeat
 * @param {(gateway: string) => void} moveTo
 */
export function followAdvice(currentSeat, moveTo) {
  let advice = ''
  let dueAt = 0
  let retryMs = RETRY_MS
  return async () => {
    const seat = currentSeat()
    if (!seat.gateway || !seat.state) return
    const sites = targetSites(seat).join()
    if (sites !== advice) {
      advice = sites
      retryMs = RETRY_MS
      dueAt = Math.min(dueAt, performance.now() + RETRY_MS)
      dueAt = Math.max(dueAt, performance.now() + Math.random() * SPREAD_MS)
    }
    if (!sites || !canMove(seat) || performance.now() < dueAt) return
    dueAt = performance.now() + retryMs
    retryMs = Math.min(2 * retryMs, RETRY_MAX_MS)
    const gateway = await findGateway(seat)
    const latest = currentSeat()
    if (gateway && latest.gateway === seat.gateway && canMove(latest) && targetSites(latest).join() === sites)
      moveTo(gateway)
  }
}
