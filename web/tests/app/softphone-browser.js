/** Stand-ins for the browser's media, WebRTC, lock and event-stream APIs, which Node.js lacks. */
import './environment.js'

export const emit = (target, type, fields) => target.dispatchEvent(Object.assign(new Event(type), fields))

/** What the page has opened and sent, and the ids of the microphones that are plugged in. */
export const browser = {streams: [], peers: [], requests: [], microphones: [], actions: {}, rejection: null}

class Track extends EventTarget {
  readyState = 'live'
  constructor(device) {
    super()
    this.device = device
  }
  clone = () => new Track(this.device)
  stop() {
    this.readyState = 'ended'
  }
}

async function getUserMedia({audio}) {
  const device = audio.deviceId?.exact ?? browser.microphones[0]
  if (!browser.microphones.includes(device)) throw new DOMException('', 'NotFoundError')
  return {getAudioTracks: () => [new Track(device)]}
}

/** The lock's holder, followed by its queue. */
const claims = []
function requestLock(_name, {steal}, hold) {
  return new Promise((resolve, reject) => {
    const grant = async () => {
      resolve(await Promise.resolve().then(hold))
      if (claims[0]?.grant !== grant) return
      claims.shift()
      claims[0]?.grant()
    }
    if (steal) claims.splice(0, 1, {grant, reject})[0]?.reject(new DOMException('', 'AbortError'))
    else claims.push({grant, reject})
    if (claims[0].grant === grant) grant()
  })
}

Object.defineProperty(globalThis, 'navigator', {
  value: {
    mediaDevices: Object.assign(new EventTarget(), {getUserMedia}),
    mediaSession: {setActionHandler: (action, handler) => Object.assign(browser.actions, {[action]: handler})},
    locks: {request: requestLock},
  },
})

globalThis.MediaMetadata = class {}
globalThis.Audio = class {
  async play() {}
  load() {}
}

globalThis.EventSource = class extends EventTarget {
  constructor(url) {
    super()
    this.url = url
    browser.streams.push(this)
  }
  send(name, data = {}) {
    if (!this.isClosed) emit(this, name, {data: JSON.stringify(data)})
  }
  close() {
    this.isClosed = true
  }
}

globalThis.RTCPeerConnection = class extends EventTarget {
  connectionState = 'new'
  constructor() {
    super()
    browser.peers.push(this)
  }
  addTrack(track) {
    this.track = track
    return {replaceTrack: async track => Object.assign(this, {track})}
  }
  async setRemoteDescription() {}
  async setLocalDescription() {
    emit(this, 'icecandidate', {candidate: null})
  }
  getStats = async () => []
  enter(state) {
    this.connectionState = state
    emit(this, 'connectionstatechange')
  }
  close() {
    this.connectionState = 'closed'
  }
}

globalThis.fetch = async (url, {body}) => {
  browser.requests.push(`${new URL(url).hostname.split('.')[0]} ${JSON.parse(body).do}`)
  const code = browser.rejection
  return {ok: !code, status: code ? 409 : 200, headers: new Map(), json: async () => ({code})}
}
