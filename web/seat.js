/**
 * The agent's session, for all tabs of this browser. One tab has the event stream, and passes on what it hears; when it is
 * closed, another one takes over within the 10 s for which the session waits.
 */
import {listen} from './events.js'
import {followAdvice} from './home.js'
import {missOthers} from './kept.js'
import {COUNTS_FOR_MS, Refusal, askAt, isInDoubt, isOpen, learn, prefer} from './link.js'
import {stopwatch} from './stopwatch.js'
import {withTimes} from './times.js'

/**
 * @typedef {{contact: string, agent: string | null, state: string | null, in_conference: boolean}} Consult
 * @typedef {{
 *   contact: string, token: number, state: string, channel: string, queue: string, priority: number, arrived_at: string,
 *   ends_in_ms: number | null, auto_answer: boolean, consult_of: string | null, muted: boolean, recorded: boolean,
 *   in_conference: boolean, consults: Consult[], attributes: Record<string, string>, notes: string, since?: number,
 *   ends?: number,
 * }} Contact `since` and `ends` are by the clock of this computer
 * @typedef {{reason: string | null, reason_kind: string | null, set_by?: string | null}} Reason
 * @typedef {Reason & {state: string, since: string | null}} Presence
 * @typedef {{
 *   session?: number, presence: Presence, pending: Reason | null, closed_media: string[], contacts: Contact[],
 *   through?: string | null, outages?: Record<string, 'lost' | 'returning'>, island?: string | null,
 *   availability?: {move_to: string[], work_site: string | null, gateway_site: string | null},
 * }} State `through` is the city of the node that has the session; gateways of earlier releases do not tell it. `island` is the
 *   city that serves its callers alone
 * @typedef {{
 *   state?: State, gateway?: string, city?: string, lost?: number, over?: string, by?: string | null, ahead: number,
 *   dropsLate?: boolean, isUnlisted?: boolean,
 * }} Seat where the session is; since when no gateway answers; why it is over, and who ended it; the gateway's clock less
 *   this one, in ms; whether the gateway can be told until when an act counts, which those of earlier releases refuse
 */

const NAME = 'quorumcall.seat'
const PATIENCE_MS = 3_000
/** What was written counts later, too, and is repeated for so long while nobody knows whether it was done. */
const WRITTEN = ['notes', 'disposition']
const REPEATED_FOR_MS = 20_000
const PAUSE_MS = 300
/** A gateway that was left may still log the agent in, and so log out the one where the page is. */
const LEFT_MS = 15_000
const SIGNED_OUT_MS = 1_000
/** Differences of clocks below this are the line's. */
const CLOCK_MS = 250

/** @type {Seat} */
let seat = {ahead: 0}
let leads = false
let isLeaving = false
/** How many sessions have ended. */
let ended = 0
/** @type {ReturnType<typeof listen> | undefined} */
let events
/** When a gateway was left. */
let left = -Infinity
/** Gateways that may have opened a session for this page and could not say so. @type {Set<string>} */
const unheard = new Set()
/** Since when there are any. */
let unheardSince = 0
/** Whether the state is still that of before a sleep. */
let isOld = false
/** Ends what was asked of a gateway when the page leaves it. */
let line = new AbortController()
/** @type {(seat: Seat) => void} */
let show = () => {}
const tabs = new BroadcastChannel(NAME)
const moveIfAdvised = followAdvice(
  () => seat,
  gateway => {
    left = performance.now()
    prefer(gateway)
    begin()
  },
)

/** Whether this tab has the event stream. */
export const isFirst = () => leads

/** Begins, and shows the seat whenever something has changed. @param {(seat: Seat) => void} reader */
export function sit(reader) {
  show = reader
  tabs.onmessage = ({data}) => {
    if (data.ask === 'reload') location.reload()
    else if (data.seat && !leads) take(data.seat)
    else if (data.ask === 'begin' && leads) begin()
    else if (data.ask === 'seat' && leads) tabs.postMessage({seat})
  }
  tabs.postMessage({ask: 'seat'})
  // The lock is free again when this tab is closed.
  navigator.locks.request(NAME, () => {
    leads = true
    if (!seat.over) begin()
    return new Promise(() => {})
  })
}

/** Begins a session again that was over. */
export function begin() {
  if (!leads) return tabs.postMessage({ask: 'begin'})
  events?.close()
  change({over: undefined, gateway: undefined, lost: Date.now()})
  // The gateway looks whether the agent has worked elsewhere since.
  const path = () => (seat.state?.session ? `/seat/events?session=${seat.state.session}` : '/seat/events')
  events = listen(path, {
    on: {
      state: state => {
        unheard.clear()
        const isGoingOn = seat.state !== undefined && !isOld
        isOld = false
        // While a session goes on, the agent sees how conversations end.
        if (seat.state?.session !== state.session) missOthers(state.contacts)
        change({state: withTimes(state, isGoingOn)})
      },
      beat: ({now, drops_late: dropsLate}) => {
        const ahead = Date.parse(now) - Date.now()
        if (Math.abs(ahead - seat.ahead) > CLOCK_MS || dropsLate !== seat.dropsLate) change({ahead, dropsLate})
        moveIfAdvised()
      },
      over: ({why, by}) => {
        if (why === 'taken-over' && performance.now() - left < LEFT_MS) {
          left = -Infinity
          change({state: seat.state && {...seat.state, session: undefined}})
          return begin()
        }
        unheard.delete(seat.gateway ?? '')
        const [other] = unheard
        if (why === 'taken-over' && other && performance.now() - unheardSince < LEFT_MS) {
          prefer(other)
          return begin()
        }
        unheard.clear()
        events?.close()
        change({over: why, by, state: undefined})
        // The answer that takes the session from the browser is still under way.
        if (why === 'signed-out') setTimeout(reload, SIGNED_OUT_MS)
      },
    },
    found: gateway => {
      change({gateway, lost: undefined, isUnlisted: undefined})
      whereIs(gateway)
    },
    lost: () => {
      left = performance.now()
      change({gateway: undefined, dropsLate: undefined, lost: Date.now()})
    },
    slept: () => {
      unheard.clear()
      isOld = true
      // Whatever was left before the sleep is over.
      left = -Infinity
      change({state: withoutOffers(seat.state), gateway: undefined, dropsLate: undefined, lost: Date.now()})
    },
    refused: whereIs,
    missed: gateway => {
      if (!unheard.size) unheardSince = performance.now()
      unheard.add(gateway)
    },
  })
}

/** Waits until the agent is at work, and begins again if that was over. After a while, it is up to the next act. */
export async function beAtWork() {
  const passed = stopwatch()
  while (!seat.state && passed() < COUNTS_FOR_MS) {
    if (seat.over) begin()
    await new Promise(done => setTimeout(done, PAUSE_MS))
  }
}

/** What there was before a sleep, as far as it may still be so. @param {State} [state] */
const withoutOffers = state => state && {...state, contacts: state.contacts.filter(({state}) => state !== 'offered')}

/** Loads the page anew in all tabs, or goes elsewhere in this one. @param {string} [elsewhere] */
export function reload(elsewhere) {
  if (isLeaving) return
  isLeaving = Boolean(elsewhere)
  tabs.postMessage({ask: 'reload'})
  if (elsewhere) location.assign(elsewhere)
  else location.reload()
}

/**
 * Does something. It is repeated as it was while nobody knows whether it was done, and still counts. But an act of a session that
 * is over would concern the next one, and log the agent out again who has just come back.
 * @param {{do: string} & Record<string, unknown>} act
 */
export async function act(act) {
  const [passed, before] = [stopwatch(), ended]
  // An acceptance needs no deadline: its token expires with the offer.
  const hasNoDeadline = WRITTEN.includes(act.do) || act.do === 'accept'
  const left = () => (hasNoDeadline ? REPEATED_FOR_MS : COUNTS_FOR_MS) - passed()
  // The browser and the line may hold it up, too, so the gateway is told by its own clock.
  const until = () =>
    hasNoDeadline || !seat.dropsLate ? {} : {until: new Date(Date.now() + seat.ahead + left()).toISOString()}
  /** Why it may have been done. @type {unknown} */
  let doubt
  for (let isRepeated = false; ; isRepeated = true) {
    try {
      if (!seat.gateway) throw new Refusal({status: 503, code: 'too-late', detail: 'no gateway answers'})
      return await askAt(seat.gateway, 'POST', '/seat/acts', {...act, ...until()}, PATIENCE_MS, {signal: line.signal})
    } catch (error) {
      const code = error instanceof Refusal ? error.code : ''
      // Only this page has the id, so the call has begun. Another city's gateway may write its number in another way.
      if (isRepeated && code === 'contact-id-reused') return
      if (isInDoubt(error)) doubt = error
      // This time it was not, but it may have been before.
      if (code === 'too-late' && !isOpen(error)) throw doubt ?? error
      if (!(isOpen(error) || code === 'no-session')) throw error
      await new Promise(done => setTimeout(done, PAUSE_MS))
      const isOver = ended !== before
      if (isOver && act.do === 'log-out') return
      if (isOver || left() <= 0) throw doubt ?? error
    }
  }
}

/** @param {Partial<Seat>} news */
function change(news) {
  const next = {...seat, ...news}
  tabs.postMessage({seat: next})
  take(next)
}

/** @param {Seat} next */
function take(next) {
  if (next.gateway !== seat.gateway) {
    line.abort()
    line = new AbortController()
  }
  if (next.over && !seat.over) ended += 1
  seat = next
  show(seat)
}

/** Asks a gateway for its city. Whoever is not signed in there has to do it again. @param {string} gateway */
async function whereIs(gateway) {
  try {
    const {site, gateways} = await askAt(gateway, 'GET', '/seat/me', undefined, PATIENCE_MS)
    learn(gateways)
    if (gateway === seat.gateway) change({city: site, isUnlisted: !gateways.includes(gateway)})
  } catch (error) {
    if (error instanceof Refusal && error.status === 401) reload()
  }
}
