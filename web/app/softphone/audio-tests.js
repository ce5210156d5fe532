/** Local tests of the speaker and the microphone. No audio leaves the browser. */
import {routeOutput} from './devices.js'
import {levelOf} from './level-meter.js'

export const ECHO_SECONDS = 4
const SAMPLE_RATE = 48_000
const CHIME_HZ = [523, 659, 784]
const NOTE_SECONDS = 0.3
/** Covers the output latency of a Bluetooth headset. */
const DRAIN_MS = 300

/** Waits for `ms`, or until `signal` aborts. @param {number} ms @param {AbortSignal} signal */
const pause = (ms, signal) =>
  new Promise(resolve => {
    setTimeout(resolve, signal.aborted ? 0 : ms)
    signal.addEventListener('abort', resolve)
  })

/** Plays through an audio element, as calls do. @param {AudioBuffer} buffer @param {AbortSignal} signal */
async function play(buffer, signal) {
  const [context, audio] = [new AudioContext(), new Audio()]
  try {
    const [source, output] = [new AudioBufferSourceNode(context, {buffer}), context.createMediaStreamDestination()]
    source.connect(output)
    audio.srcObject = output.stream
    routeOutput(audio, 'speaker', signal)
    source.start()
    await audio.play()
    await pause(1_000 * buffer.duration + DRAIN_MS, signal)
  } finally {
    audio.srcObject = null
    context.close()
  }
}

/** Plays three rising notes on the speaker. @param {AbortSignal} signal */
export function playChime(signal) {
  const noteLength = NOTE_SECONDS * SAMPLE_RATE
  const buffer = new AudioBuffer({length: CHIME_HZ.length * noteLength, sampleRate: SAMPLE_RATE})
  const samples = buffer.getChannelData(0)
  for (const index of samples.keys()) {
    const [frequency, offset] = [CHIME_HZ[Math.floor(index / noteLength)], index % noteLength]
    samples[index] = 0.25 * (1 - offset / noteLength) * Math.sin((2 * Math.PI * frequency * offset) / SAMPLE_RATE)
  }
  return play(buffer, signal)
}

/**
 * Records the microphone and plays the recording back. Resolves to whether it had any sound.
 * @param {MediaStreamTrack} track
 * @param {() => void} onPlayback
 * @param {AbortSignal} signal
 */
export async function runEchoTest(track, onPlayback, signal) {
  const recorder = new MediaRecorder(new MediaStream([track]))
  /** @type {Promise<BlobEvent>} */
  const recorded = new Promise(resolve => recorder.addEventListener('dataavailable', resolve))
  recorder.start()
  await pause(1_000 * ECHO_SECONDS, signal)
  recorder.stop()
  const {data} = await recorded
  if (!data.size) return false
  const buffer = await new OfflineAudioContext(1, 1, SAMPLE_RATE).decodeAudioData(await data.arrayBuffer())
  signal.throwIfAborted()
  if (levelOf(buffer.getChannelData(0)) === 0) return false
  onPlayback()
  await play(buffer, signal)
  return true
}
