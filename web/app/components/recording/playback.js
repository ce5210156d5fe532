/** Streams audio, and continues at the same position from another site if a gateway fails. */
import {gateways} from '../../../link.js'

/** How long playback waits for data before it tries the next gateway. */
const STALL_TIMEOUT_MS = 4000

export class Playback {
  /** @type {'paused' | 'buffering' | 'playing' | 'failed'} */
  state = 'paused'
  #path = ''
  #gateway = ''
  #isLoaded = false
  /** The gateways to try if the current one fails. @type {string[]} */
  #fallbacks = []
  /** The position while no audio is loaded. */
  #startMs = 0
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #stallTimer
  #stallTimeoutMs = STALL_TIMEOUT_MS

  /** @param {HTMLAudioElement} audio @param {() => void} onChange */
  constructor(audio, onChange) {
    this.audio = audio
    this.onChange = onChange
    audio.crossOrigin = 'use-credentials'
    audio.preload = 'auto'
    audio.onloadedmetadata = () => this.#onLoaded()
    audio.ontimeupdate = onChange
    audio.onplaying = () => audio.paused || this.#enter('playing')
    audio.onwaiting = () => audio.paused || this.#enter('buffering')
    audio.onpause = () => audio.paused && !audio.error && this.isActive && this.#enter('paused')
    audio.onerror = () => (this.isActive ? this.#failOver() : this.#unload())
  }

  get isActive() {
    return this.state === 'playing' || this.state === 'buffering'
  }

  get positionMs() {
    return this.#isLoaded ? Math.round(this.audio.currentTime * 1000) : this.#startMs
  }

  /** Selects a file. Nothing is requested, and so nothing audited, until `play`. @param {string} path */
  select(path) {
    this.stop()
    this.#path = path
    this.seek(0)
  }

  play() {
    this.#fallbacks = gateways().filter(gateway => gateway !== this.#gateway || !this.#isLoaded)
    this.#stallTimeoutMs = STALL_TIMEOUT_MS
    if (this.#isLoaded) this.#resume()
    else this.#failOver()
  }

  pause() {
    this.audio.pause()
    this.#enter('paused')
  }

  /** Pauses, and ends the download. */
  stop() {
    this.#unload()
    this.#enter('paused')
  }

  /** @param {number} ms */
  seek(ms) {
    this.#startMs = ms
    if (this.#isLoaded) this.audio.currentTime = ms / 1000
    this.onChange()
  }

  /** Sets the speed. The default rate keeps it across files and gateways. @param {number} rate */
  setRate(rate) {
    Object.assign(this.audio, {defaultPlaybackRate: rate, playbackRate: rate})
  }

  #unload() {
    this.#startMs = this.positionMs
    this.#isLoaded = false
    this.audio.removeAttribute('src')
    this.audio.load()
  }

  #failOver() {
    this.#unload()
    const gateway = this.#fallbacks.shift()
    if (!gateway) return this.#enter('failed')
    this.#gateway = gateway
    this.audio.src = gateway + this.#path
    this.#enter('buffering')
  }

  /** Playback starts only after the seek, or a busy page would play the start of the file first. */
  #onLoaded() {
    this.#isLoaded = true
    this.seek(this.#startMs)
    if (this.isActive) this.#resume()
  }

  /** The gateway or the link may only be slow, so the gateway remains a fallback, and the timeout grows. */
  #onStall() {
    this.#fallbacks.push(this.#gateway)
    this.#stallTimeoutMs *= 2
    this.#failOver()
  }

  #resume() {
    if (!this.audio.paused) return
    this.#enter('buffering')
    // Browsers block playback without a gesture. Other failures also raise the `error` event.
    this.audio.play().catch(error => error.name === 'NotAllowedError' && this.pause())
  }

  /** @param {Playback['state']} state */
  #enter(state) {
    this.state = state
    clearTimeout(this.#stallTimer)
    if (state === 'buffering' && this.#fallbacks.length) {
      this.#stallTimer = setTimeout(() => this.#onStall(), this.#stallTimeoutMs)
    }
    this.onChange()
  }
}
