/**
 * Registers the softphone as the agent's phone. The cluster answers each registration by ringing the agent's calls
 * again, which is the one remedy for a reload, another tab, a failover and a network change.
 *
 * This module needs neither the workspace nor messages, so after a reload it runs before they have loaded.
 */
import {askAt, isOpen, Refusal} from '../../link.js'
import {Store} from '../core/store.js'
import {microphone} from './microphone.js'
import {Phone} from './phone.js'
import {markInterrupted} from './resume.js'

/** With `alone`, the leg rings during the offer, so its media path is ready when the agent answers. */
export const USE_SOFTPHONE = {do: 'use-phone', softphone: true, alone: true}
const REQUEST_TIMEOUT_MS = 5_000
const CHECK_INTERVAL_MS = 500
/** The delay before registering again. It doubles while the problem lasts. */
const RETRY_MS = 1_000
const RETRY_MAX_MS = 8_000
/** A new leg has this long to connect before another is requested. */
const SETUP_GRACE_MS = 4_000

/** @typedef {{isRegistered: boolean, rejection: Refusal | null}} RegistrationState */

/** @extends {Store<RegistrationState>} */
export class Registration extends Store {
  #lifetime = new AbortController()
  signal = this.#lifetime.signal
  phone = new Phone(this.signal)
  /** @type {{gateway?: string, epoch?: number, hasCall?: boolean}} */
  #session = {}
  /** The latest request, while it is in progress. @type {Promise<unknown> | undefined} */
  #request
  #retryMs = RETRY_MS
  #waitedMs = 0

  constructor() {
    super({isRegistered: false, rejection: null})
    const {phone, signal} = this
    let known = phone.state.line
    phone.watch(({line}) => {
      if (line === known) return
      known = line
      this.#retryMs = RETRY_MS
      this.set({isRegistered: false})
      this.#register()
    }, signal)
    addEventListener('pagehide', () => phone.state.legs.some(leg => leg.isConversation) && markInterrupted(), {signal})
    const timer = setInterval(() => this.#check(), CHECK_INTERVAL_MS)
    signal.addEventListener('abort', () => clearInterval(timer))
  }

  stop() {
    this.#lifetime.abort()
  }

  /** Follows the agent's session. @param {{gateway?: string, epoch?: number, hasCall: boolean}} session */
  onSession(session) {
    const before = this.#session
    this.#session = session
    if (!session.gateway) return
    const hasReconnected = session.gateway !== before.gateway
    if (hasReconnected) this.phone.follow(session.gateway)
    // The agent may have been logged out between two sessions, which resets the phone.
    const isNewSession = before.epoch !== undefined && session.epoch !== before.epoch
    if (isNewSession || (hasReconnected && !this.state.isRegistered && !this.#request)) this.#register()
  }

  /** Whether a call has lost its media, and no replacement is on its way. */
  get #needsLeg() {
    const legs = this.phone.state.legs.filter(leg => leg.isConversation)
    const isUsable = legs.some(leg => leg.hasMediaPath || Date.now() - leg.createdAt < SETUP_GRACE_MS)
    return Boolean(this.#session.hasCall && microphone.state.track && !isUsable)
  }

  #check() {
    if (this.#request) return
    if (this.state.isRegistered && !this.#needsLeg) {
      this.#waitedMs = 0
      this.#retryMs = RETRY_MS
      return
    }
    this.#waitedMs += CHECK_INTERVAL_MS
    if (this.#waitedMs <= this.#retryMs) return
    this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MAX_MS)
    this.#register()
  }

  async #register() {
    const {line} = this.phone.state
    const {signal} = this
    // The phone's site is that of the gateway that receives the action.
    const request = line
      ? askAt(line.gateway, 'POST', '/seat/acts', USE_SOFTPHONE, REQUEST_TIMEOUT_MS, {signal})
      : undefined
    this.#request = request
    this.#waitedMs = 0
    const outcome = await request?.then(
      () => ({isRegistered: true, rejection: null}),
      error => {
        const isRejected = error instanceof Refusal && !isOpen(error) && error.code !== 'no-session'
        return {isRegistered: false, rejection: isRejected ? error : null}
      },
    )
    if (!outcome || this.#request !== request) return
    this.#request = undefined
    this.set(outcome)
  }
}

/** @type {Registration | undefined} */
let running

/** Returns the page's registration, which it starts if necessary. */
export function startRegistration() {
  if (!running || running.signal.aborted) running = new Registration()
  return running
}
