// Simulates a headset for the softphone tests. Runs before the page's own scripts.
{
  /** @type {Set<HTMLMediaElement>} */
  const players = new Set()
  /** @type {Map<MediaStream, MediaStreamAudioSourceNode>} */
  const sources = new Map()
  /** @type {MediaStreamTrack[]} */
  const microphones = []
  /** @type {RTCPeerConnection[]} */
  const connections = []
  /** @type {{context: AudioContext, analyser: AnalyserNode} | undefined} */
  let speaker
  let microphoneError = ''

  const {getUserMedia} = MediaDevices.prototype
  MediaDevices.prototype.getUserMedia = async function (constraints) {
    if (microphoneError) throw new DOMException('', microphoneError)
    // Speech processing would remove the test tones as noise.
    const unprocessed = {echoCancellation: false, noiseSuppression: false, autoGainControl: false}
    const stream = await getUserMedia.call(this, {audio: {...Object(constraints?.audio), ...unprocessed}})
    microphones.push(...stream.getTracks())
    return stream
  }

  const {clone} = MediaStreamTrack.prototype
  MediaStreamTrack.prototype.clone = function () {
    const track = clone.call(this)
    if (microphones.includes(this)) microphones.push(track)
    return track
  }

  const {play} = HTMLMediaElement.prototype
  HTMLMediaElement.prototype.play = function () {
    players.add(this)
    return play.call(this)
  }

  window.RTCPeerConnection = class extends RTCPeerConnection {
    /** @param {RTCConfiguration} [configuration] */
    constructor(configuration) {
      super(configuration)
      connections.push(this)
    }
  }

  const headset = {
    /** @returns {number[]} The last 64 ms of the streams that the page is playing, as 16-bit samples at 8 kHz. */
    samples() {
      if (players.size === 0) return []
      if (!speaker) {
        const context = new AudioContext({sampleRate: 8000})
        speaker = {context, analyser: new AnalyserNode(context, {fftSize: 512})}
      }
      const {context, analyser} = speaker
      void context.resume()
      const audible = [...players].filter(({paused, muted, volume}) => !paused && !muted && volume > 0)
      const streams = audible.map(({srcObject}) => srcObject)
      for (const [stream, source] of sources) {
        if (streams.includes(stream)) continue
        source.disconnect()
        sources.delete(stream)
      }
      for (const stream of streams) {
        if (!(stream instanceof MediaStream) || !stream.active || sources.has(stream)) continue
        const source = context.createMediaStreamSource(stream)
        source.connect(analyser)
        sources.set(stream, source)
      }
      const samples = new Float32Array(analyser.fftSize)
      // An analyser without inputs keeps its last samples.
      if (sources.size > 0) analyser.getFloatTimeDomainData(samples)
      return [...Int16Array.from(samples, sample => sample * 32767)]
    },

    /** @param {string} error The name of the error with which the microphone fails, or '' if it works. */
    setMicrophoneError(error) {
      microphoneError = error
      for (const track of error ? microphones.splice(0) : []) {
        if (track.readyState === 'ended') continue
        track.stop()
        track.dispatchEvent(new Event('ended'))
      }
      navigator.mediaDevices.dispatchEvent(new Event('devicechange'))
    },

    /** @returns {RTCPeerConnectionState[]} The states of the connections that the page has not closed. */
    connectionStates: () => connections.map(({connectionState}) => connectionState).filter(state => state !== 'closed'),
  }
  Object.assign(window, {headset})
}
