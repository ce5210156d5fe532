/**
 * The microphone. It stays open between calls: answering then needs no device start-up, and browsers neither throttle
 * the timers of a capturing page nor block its audio.
 */
import {Store} from '../core/store.js'
import {devices} from './devices.js'

/**
 * @typedef {'blocked' | 'missing' | 'unavailable' | 'muted'} MicrophoneProblem `muted` is by the system or a switch.
 * @typedef {{track: MediaStreamTrack | null, problem: MicrophoneProblem | null}} MicrophoneState
 */

/** @type {Record<string, MicrophoneProblem>} */
const PROBLEMS = {NotAllowedError: 'blocked', SecurityError: 'blocked', NotFoundError: 'missing'}

/** Opens a device, or else the default one. @param {string} id @returns {Promise<MicrophoneState>} */
async function capture(id) {
  try {
    const stream = await navigator.mediaDevices.getUserMedia({audio: id ? {deviceId: {exact: id}} : true})
    const [track] = stream.getAudioTracks()
    return {track, problem: track.muted ? 'muted' : null}
  } catch (error) {
    const problem = PROBLEMS[/** @type {Error} */ (error).name] ?? 'unavailable'
    return id && problem !== 'blocked' ? capture('') : {track: null, problem}
  }
}

/** @extends {Store<MicrophoneState>} */
export class Microphone extends Store {
  #users = 0
  /** Serialises the attempts to open a device. */
  #opening = Promise.resolve()

  constructor() {
    super({track: null, problem: null})
    let previous = devices.state
    devices.watch(next => {
      if (next.microphone !== previous.microphone || next.revision !== previous.revision) this.#open(() => true)
      previous = next
    })
  }

  /** Keeps the microphone open until `signal` aborts. Resolves to its problem, if any. @param {AbortSignal} signal */
  acquire(signal) {
    if (!signal.aborted) this.#users++
    signal.addEventListener('abort', () => {
      if (--this.#users === 0) this.#replace({track: null, problem: null})
    })
    return this.check()
  }

  /** Tries again to open a microphone that does not work. Resolves to the remaining problem, if any. */
  async check() {
    await this.#open(() => this.state.track?.readyState !== 'live')
    return this.state.problem
  }

  /** @param {() => boolean} isNeeded Evaluated after the earlier attempts have finished. */
  #open(isNeeded) {
    this.#opening = this.#opening.then(async () => {
      if (!this.#users || !isNeeded()) return
      const next = await capture(devices.state.microphone)
      if (!this.#users) next.track?.stop()
      // A failed change of device must not silence a call.
      else if (next.track || this.state.track?.readyState !== 'live') this.#replace(next)
    })
    return this.#opening
  }

  /** @param {MicrophoneState} next */
  #replace(next) {
    const {track} = next
    this.state.track?.stop()
    track?.addEventListener('ended', () => this.check())
    for (const type of ['mute', 'unmute']) {
      track?.addEventListener(
        type,
        () => track === this.state.track && this.set({problem: track.muted ? 'muted' : null}),
      )
    }
    this.set(next)
  }
}

export const microphone = new Microphone()
