/**
 * The softphone: a signalling channel and its legs. Legs outlive the channel, because media bypasses the gateway.
 *
 * One tab of the browser is the phone. The newest tab takes a Web Lock from its holder, which queues for the lock
 * again and so takes over when that tab closes.
 */
import {gateways} from '../../link.js'
import {Store} from '../core/store.js'
import {Channel} from './channel.js'
import {Leg} from './leg.js'
import {microphone} from './microphone.js'

const LOCK_NAME = 'quorumcall.softphone'
/** How long a leg keeps playing after its replacement is up, while the connector swaps them. */
const HANDOVER_MS = 2_000

/**
 * @typedef {object} PhoneState
 * @property {import('./channel.js').Line | null} line
 * @property {boolean} isStandby Whether another tab or browser is the phone.
 * @property {Leg[]} legs The oldest first. The array is replaced whenever a leg changes.
 */

/** @extends {Store<PhoneState>} */
export class Phone extends Store {
  /** @type {Channel | undefined} */
  #channel
  /** Aborting it releases the lock, or leaves its queue. @type {AbortController | undefined} */
  #claim
  /** @type {string | undefined} */
  #gateway

  /** @param {AbortSignal} signal Switches the phone off. */
  constructor(signal) {
    super({line: null, isStandby: false, legs: []})
    this.signal = signal
    microphone.acquire(signal)
    // A tab without a microphone must not take the calls.
    microphone.watch(({track}) => track && !this.#claim && this.takeOver(), signal)
    const hangUpMonitoring = () => {
      for (const leg of this.state.legs) if (!leg.isConversation) leg.hangUp()
    }
    addEventListener('pagehide', hangUpMonitoring, {signal})
    signal.addEventListener('abort', () => {
      this.#channel?.close()
      this.#claim?.abort()
      for (const leg of this.state.legs) leg.reject()
    })
  }

  /** Makes this tab the phone. */
  takeOver() {
    this.#requestLock(true)
  }

  /** Moves the channel to the gateway at which the agent's session has just connected. @param {string} gateway */
  follow(gateway) {
    this.#gateway = gateway
    this.#channel?.refresh()
  }

  /** @param {boolean} steal */
  #requestLock(steal) {
    this.#claim?.abort()
    this.#claim = new AbortController()
    const {signal} = this.#claim
    const hold = () => {
      if (signal.aborted) return undefined
      this.#connect()
      return new Promise(resolve => signal.addEventListener('abort', resolve))
    }
    navigator.locks.request(LOCK_NAME, steal ? {steal} : {signal}, hold).catch(error => {
      if (signal.aborted) return
      if (error.name !== 'AbortError') throw error
      this.#standBy()
      this.#requestLock(false)
    })
  }

  #standBy() {
    this.#channel?.retire()
    this.set({line: null, isStandby: true})
  }

  #connect() {
    this.#channel?.close()
    this.#channel = new Channel(() => this.#gateway ?? gateways()[0], {
      onLine: line => this.set({line}),
      onInvite: (invite, gateway) => this.#onInvite(invite, gateway),
      onEnded: id => this.state.legs.find(({invite}) => invite.leg === id)?.close(),
      onReplaced: () => this.#standBy(),
    })
    this.set({line: null, isStandby: false})
  }

  /** @param {import('./channel.js').Invite} invite @param {string} gateway */
  #onInvite(invite, gateway) {
    const {legs} = this.state
    if (legs.some(leg => leg.invite.leg === invite.leg)) return
    // Of several attempts that ring together, the connector picks the winner.
    const established = legs.filter(old => old.isConversation && old.stage === 'up')
    const replaced = established.filter(
      old => old.invite.contact === invite.contact && old.invite.token === invite.token,
    )
    const leg = new Leg(invite, gateway, () => {
      // After a failover, no gateway reports the end of the replaced legs.
      if (leg.hasAudio) for (const old of replaced.splice(0)) setTimeout(() => leg.hasAudio && old.close(), HANDOVER_MS)
      this.set({legs: this.state.legs.filter(({stage}) => stage !== 'closed')})
    })
    this.set({legs: [...legs, leg]})
    if (leg.stage !== 'closed') leg.ring()
  }
}
