/** The signalling stream from a gateway. The gateway rings the user's newest stream. */

/** A beat comes every 0.5 s. After a network change, a browser takes minutes to notice that a stream is dead. */
const SILENCE_MS = 3_000
const FRESH_MS = 1_000
const RETRY_STEP_MS = 200
const RETRY_MAX_MS = 3_000
const CONNECT_TIMEOUT_MS = 10_000

/**
 * @typedef {{gateway: string, phone: string, site: string}} Line An open stream, and the phone that it serves.
 * @typedef {{
 *   leg: string, sdp: string, contact: string | null, token: number | null, auto_answer: boolean,
 *   ice_servers: RTCIceServer[],
 * }} Invite Monitoring, playback and prompt recording have no contact and no token.
 * @typedef {object} ChannelHandlers
 * @property {(line: Line | null) => void} onLine
 * @property {(invite: Invite, gateway: string) => void} onInvite
 * @property {(leg: string) => void} onEnded
 * @property {() => void} onReplaced
 */

export class Channel {
  /** @type {EventSource | undefined} */
  #source
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer
  #gateway = ''
  #activeAt = 0
  #failures = 0
  #isRetired = false

  /** @param {() => string} chooseGateway @param {ChannelHandlers} handlers */
  constructor(chooseGateway, handlers) {
    this.chooseGateway = chooseGateway
    this.handlers = handlers
    this.#connect()
  }

  /** Reconnects at once, unless the stream is alive and on the right gateway. */
  refresh() {
    const isFresh = this.#source && Date.now() - this.#activeAt < FRESH_MS
    if (this.#isRetired || (isFresh && this.#gateway === this.chooseGateway())) return
    this.close()
    this.handlers.onLine(null)
    this.#connect()
  }

  /** Stops reconnecting. The stream still reports the end of its legs, until the gateway closes it. */
  retire() {
    this.#isRetired = true
    if (!this.#source) this.close()
  }

  close() {
    clearTimeout(this.#timer)
    this.#source?.close()
    this.#source = undefined
  }

  #connect() {
    const {handlers} = this
    const gateway = this.chooseGateway()
    const source = new EventSource(`${gateway}/seat/softphone`, {withCredentials: true})
    this.#gateway = gateway
    this.#source = source
    /** @param {string} name @param {(data: any) => void} [handle] */
    const on = (name, handle) =>
      source.addEventListener(name, ({data}) => {
        this.#expectEvent(SILENCE_MS)
        handle?.(JSON.parse(data))
      })
    on('beat')
    on('ready', ({phone, site}) => {
      this.#failures = 0
      if (!this.#isRetired) handlers.onLine({gateway, phone, site})
    })
    on('invite', invite => handlers.onInvite(invite, gateway))
    on('ended', ({leg}) => handlers.onEnded(leg))
    on('replaced', () => handlers.onReplaced())
    source.addEventListener('error', () => this.#onLost())
    this.#expectEvent(CONNECT_TIMEOUT_MS)
  }

  /** @param {number} withinMs */
  #expectEvent(withinMs) {
    clearTimeout(this.#timer)
    this.#activeAt = Date.now()
    this.#timer = setTimeout(() => this.#onLost(), withinMs)
  }

  #onLost() {
    this.close()
    if (this.#isRetired) return
    this.#timer = setTimeout(() => this.#connect(), Math.min(++this.#failures * RETRY_STEP_MS, RETRY_MAX_MS))
    this.handlers.onLine(null)
  }
}
