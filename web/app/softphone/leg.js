/**
 * One WebRTC connection to Asterisk. ICE and DTLS complete while the leg rings, so answering takes one request. The
 * leg reports `connected` only after that handshake, which proves that the media path works in both directions.
 */
import {recall} from '../../kept.js'
import {askAt, isOpen} from '../../link.js'
import {routeOutput} from './devices.js'
import {gatherCandidates} from './ice.js'
import {microphone} from './microphone.js'
import {QualityMeter} from './quality.js'

const SETUP_TIMEOUT_MS = 15_000
const REQUEST_TIMEOUT_MS = 3_000
const SAMPLE_INTERVAL_MS = 1_000

export class Leg {
  /** `confirming` means that the gateway has yet to acknowledge `connected`. @type {'negotiating' | 'ringing' | 'confirming' | 'up' | 'closed'} */
  stage = 'negotiating'
  isMuted = false
  hadMediaPath = false
  createdAt = Date.now()
  quality = new QualityMeter()
  /** @type {RTCPeerConnection | undefined} */
  #peer
  /** A clone of the microphone's track, so that each leg is silenced separately. @type {MediaStreamTrack | undefined} */
  #track
  #audio = new Audio()
  #lifetime = new AbortController()
  #deadline = setTimeout(() => this.reject(), SETUP_TIMEOUT_MS)
  #sampler = setInterval(() => this.#sample(), SAMPLE_INTERVAL_MS)

  /** @param {import('./channel.js').Invite} invite @param {string} gateway @param {() => void} onChange */
  constructor(invite, gateway, onChange) {
    this.invite = invite
    this.gateway = gateway
    this.onChange = onChange
    this.isAnswered = invite.auto_answer
    // After a reload, the audio connects before the workspace has loaded.
    const {contact, token} = invite
    if (contact && token !== null) this.isMuted = recall({contact, token}).isMutedLocally === true
  }

  /** Whether the leg belongs to one of the agent's own contacts. */
  get isConversation() {
    return this.invite.token !== null
  }

  get hasMediaPath() {
    return this.#peer?.connectionState === 'connected'
  }

  get hasAudio() {
    return this.stage === 'up' && this.hasMediaPath
  }

  /** Sets up the media path. A failure rejects the leg, and the connector then rings again or gives up. */
  async ring() {
    try {
      await this.#negotiate()
    } catch (error) {
      if (this.stage !== 'closed') console.warn('Softphone call setup failed', error)
      this.reject()
    }
  }

  answer() {
    if (this.isAnswered) return
    this.isAnswered = true
    this.#update()
  }

  /** @param {boolean} isMuted */
  setMuted(isMuted) {
    this.isMuted = isMuted
    this.#update()
  }

  /** Gives up the leg. A conversation continues, and can be rung again. */
  reject() {
    this.#end(this.stage === 'up' && !this.isConversation ? 'hang-up' : 'reject')
  }

  hangUp() {
    this.#end('hang-up')
  }

  close() {
    if (this.stage === 'closed') return
    this.stage = 'closed'
    clearTimeout(this.#deadline)
    clearInterval(this.#sampler)
    this.#lifetime.abort()
    this.#peer?.close()
    this.#track?.stop()
    this.#audio.srcObject = null
    this.onChange()
  }

  /** @param {'reject' | 'hang-up'} action */
  #end(action) {
    // Without the request, Asterisk ends the leg when its media stops.
    if (this.stage !== 'closed') this.#send(action).catch(() => {})
    this.close()
  }

  /** Sends an action, with one retry: all actions are idempotent. @param {string} action @param {object} [fields] */
  #send(action, fields) {
    const body = {do: action, leg: this.invite.leg, ...fields}
    const options = {keepalive: action === 'hang-up'}
    const send = () => askAt(this.gateway, 'POST', '/seat/softphone', body, REQUEST_TIMEOUT_MS, options)
    return send().catch(error => (isOpen(error) ? send() : Promise.reject(error)))
  }

  async #negotiate() {
    const {sdp, ice_servers: iceServers} = this.invite
    const {signal} = this.#lifetime
    let source = microphone.state.track
    if (!source) return this.reject()
    const peer = new RTCPeerConnection({iceServers})
    this.#peer = peer
    const sender = peer.addTrack(this.#cloneTrack(source))
    microphone.watch(({track}) => {
      if (track === source) return
      source = track
      this.#track?.stop()
      if (track) sender.replaceTrack(this.#cloneTrack(track)).catch(() => this.reject())
    }, signal)
    routeOutput(this.#audio, 'speaker', signal)
    peer.addEventListener('connectionstatechange', () => this.#update())
    peer.addEventListener('track', ({track}) => {
      this.#audio.srcObject = new MediaStream([track])
      // A call that the user cannot hear must not be connected.
      this.#audio.play().catch(({name}) => name === 'AbortError' || this.reject())
    })
    const gathered = gatherCandidates(peer, iceServers)
    await peer.setRemoteDescription({type: 'offer', sdp})
    await peer.setLocalDescription()
    // A gateway that has restarted cannot report the end of the leg.
    sender.transport?.addEventListener('statechange', () => sender.transport?.state === 'closed' && this.close())
    await gathered
    if (!signal.aborted) await this.#send('answer', {sdp: peer.localDescription?.sdp})
    this.#advance('ringing')
  }

  get #isSending() {
    return this.isAnswered && !this.isMuted
  }

  /** @param {MediaStreamTrack} source */
  #cloneTrack(source) {
    this.#track = source.clone()
    this.#track.enabled = this.#isSending
    return this.#track
  }

  /** @param {Leg['stage']} stage */
  #advance(stage) {
    if (this.stage === 'closed') return
    this.stage = stage
    this.#update()
  }

  #update() {
    if (this.#peer?.connectionState === 'failed') return this.reject()
    if (this.#track) this.#track.enabled = this.#isSending
    this.hadMediaPath ||= this.hasMediaPath
    if (this.hasMediaPath) clearTimeout(this.#deadline)
    if (this.stage === 'ringing' && this.isAnswered && this.hasMediaPath) {
      if (!microphone.state.track) return this.reject()
      this.stage = 'confirming'
      this.#send('connected').then(
        () => this.#advance('up'),
        () => this.reject(),
      )
    }
    this.onChange()
  }

  async #sample() {
    // Fails only if the connection closes meanwhile.
    const report = this.stage === 'up' && (await this.#peer?.getStats().catch(() => undefined))
    if (!report) return
    this.quality.add(report)
    this.onChange()
  }
}
