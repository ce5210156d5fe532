/** Live data by polling or server-sent events. Both report their health in `store.state.connection`. */
import {listen} from '../../events.js'
import {answered, begin, isOld} from '../../fresh.js'
import {gateways, isOpen, placeOf, Refusal} from '../../link.js'
import {refreshUser} from './session.js'
import {store} from './store.js'

/** @typedef {import('./store.js').Connection} Connection */

/** How long polls may fail or hang before the user is warned. */
const POLL_GRACE_MS = 10_000
/** The same for a stream. Failover to another site takes less. */
const STREAM_GRACE_MS = 2500
const RETRY_DELAY_MS = 2000

/** @type {Map<object, Connection>} */
const sources = new Map()

function publish() {
  const states = [...sources.values()]
  store.set({
    connection: states.find(state => state === 'offline') ?? states.find(state => state === 'stale') ?? 'online',
  })
}

/** Tracks the health of one source until `signal` aborts. @param {number} graceMs @param {AbortSignal} signal */
function trackHealth(graceMs, signal) {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer
  const health = {
    /** Counts the source as offline unless it reports within the grace period. */
    expect() {
      timer ??= setTimeout(() => health.report('offline'), graceMs)
    },
    /** @param {Connection} state */
    report(state) {
      clearTimeout(timer)
      timer = undefined
      if (signal.aborted) sources.delete(health)
      else sources.set(health, state)
      publish()
    },
  }
  signal.addEventListener('abort', () => health.report('online'))
  return health
}

/**
 * Calls `read` now, and again `intervalMs` after each call, while the page is visible. If the
 * responses' `as_of` stops advancing, the data counts as stale and another site is tried.
 * @param {() => Promise<any>} read
 * @param {number} intervalMs
 * @param {AbortSignal} signal
 */
export function poll(read, intervalMs, signal) {
  const health = trackHealth(POLL_GRACE_MS, signal)
  /** Undefined during a read. @type {ReturnType<typeof setTimeout> | undefined} */
  let timer
  async function run() {
    if (signal.aborted) return
    clearTimeout(timer)
    timer = undefined
    let delay = intervalMs
    try {
      health.expect()
      const asOf = (await read())?.as_of
      if (asOf !== undefined) answered(asOf)
      health.report(asOf !== undefined && isOld() ? 'stale' : 'online')
    } catch (error) {
      if (!(error instanceof Refusal)) reportError(error)
      if (error instanceof Refusal && isOpen(error)) delay = Math.min(delay, RETRY_DELAY_MS)
      else health.report('stale')
    }
    timer = setTimeout(() => document.hidden || run(), delay)
  }
  document.addEventListener('visibilitychange', () => !document.hidden && timer && run(), {signal})
  if (!sources.size) begin()
  run()
}

/**
 * Subscribes to server-sent events, failing over when a gateway's beats stop.
 * @param {string | (() => string)} path
 * @param {Record<string, (data: any) => void>} handlers By event name.
 * @param {AbortSignal} signal
 */
export function stream(path, handlers, signal) {
  if (signal.aborted) return
  const health = trackHealth(STREAM_GRACE_MS, signal)
  /** @type {string | null | undefined} */
  let asOf
  let gateway = ''
  /** Without a quorum, beats continue while `as_of` stands still. @param {any} data */
  function checkFreshness(data) {
    if (data?.as_of !== undefined) asOf = data.as_of
    if (asOf === undefined) return
    const preferred = gateways()[0]
    answered(asOf)
    health.report(isOld() ? 'stale' : 'online')
    if (gateways()[0] === preferred || gateways()[0] === gateway) return
    asOf = undefined
    events.close()
    events = connect()
  }
  const entries = Object.entries({beat() {}, ...handlers}).map(([name, handle]) => [
    name,
    (/** @type {any} */ data) => {
      checkFreshness(data)
      Reflect.apply(handle, handlers, [data])
    },
  ])
  const lose = () => {
    asOf = undefined
    health.expect()
  }
  const connect = () =>
    listen(() => placeOf(typeof path === 'string' ? path : path()), {
      on: Object.fromEntries(entries),
      found(origin) {
        gateway = origin
        health.report('online')
      },
      lost: lose,
      missed: lose,
      slept() {
        health.report('stale')
        lose()
      },
      refused: refreshUser,
    })
  if (!sources.size) begin()
  let events = connect()
  signal.addEventListener('abort', () => events.close())
}
