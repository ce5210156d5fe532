/** Headset buttons and the browser's own call controls, through the Media Session API. */

/** @typedef {{title: string, isMuted: boolean, answer?: () => unknown, hangUp?: () => unknown, toggleMute?: () => unknown}} HeadsetCall */

/** Browsers send media keys only to a page that plays a file of at least 5 s. WebRTC audio does not count. */
const SILENCE_SECONDS = 10
const SAMPLE_RATE = 8_000

/** Builds a silent WAV file: PCM, one channel, 16 bits. */
function silentWav() {
  const bytes = 2 * SAMPLE_RATE * SILENCE_SECONDS
  const format = [Uint16Array.of(1, 1), Uint32Array.of(SAMPLE_RATE, 2 * SAMPLE_RATE), Uint16Array.of(2, 16)]
  const header = ['RIFF', Uint32Array.of(36 + bytes), 'WAVEfmt ', Uint32Array.of(16), ...format]
  return new Blob([...header, 'data', Uint32Array.of(bytes), new Uint8Array(bytes)], {type: 'audio/wav'})
}

/** @type {HeadsetCall | undefined} */
let current
/** @type {HTMLAudioElement | undefined} */
let silence

/** Play and pause never hang up, because some headsets send `pause` when they are taken off. */
const HANDLERS = {
  play: () => current?.answer?.(),
  pause: () => current?.answer?.(),
  hangup: () => current?.hangUp?.(),
  togglemicrophone: () => current?.toggleMute?.(),
}

/** Directs the buttons to `call`, or releases them. @param {HeadsetCall | undefined} call */
export function setHeadsetCall(call) {
  /** @type {(MediaSession & {setMicrophoneActive?: (isActive: boolean) => Promise<void> | undefined}) | undefined} */
  const session = navigator.mediaSession
  const previous = current
  current = call
  if (!session) return
  if (call?.title !== previous?.title) session.metadata = call ? new MediaMetadata({title: call.title}) : null
  // Only the browser's indicator depends on it.
  if (call?.isMuted !== previous?.isMuted) session.setMicrophoneActive?.(!call?.isMuted)?.catch(() => {})
  if (Boolean(call) === Boolean(previous)) return
  for (const [action, handler] of Object.entries(HANDLERS)) {
    try {
      session.setActionHandler(/** @type {MediaSessionAction} */ (action), call ? handler : null)
    } catch {
      // This browser does not have the action.
    }
  }
  silence ??= Object.assign(new Audio(URL.createObjectURL(silentWav())), {loop: true})
  // If playback is blocked, the buttons on the page still work.
  if (call) silence.play().catch(() => {})
  else silence.load()
}
