/** The ringtone and the desktop notification of an offer. */

/** Two rising pairs of tones: the start in seconds, and the frequency in Hz. */
const TONES = [
  [0, 660],
  [0.18, 880],
  [0.5, 660],
  [0.68, 880],
]
const TONE_S = 0.16
const PERIOD_S = 2.5
const VOLUME = 0.25
const VOLUME_DURING_CALL = 0.06

/** @type {AudioContext | undefined} */
let audio
let stop = () => {}

/** Returns the context that plays the ringtone. */
export function audioContext() {
  audio ??= new AudioContext()
  return audio
}

/** Enables audio. Browsers allow this only in response to a click or a key. */
export const enableAudio = () => audioContext().resume()

export const canRing = () => audio?.state === 'running'

/** Rings in one tab of the browser. During a call, rings once and quietly. @param {number} seconds @param {boolean} isOnCall */
export function ring(seconds, isOnCall) {
  stopRinging()
  if (!canRing()) return
  let isStopped = false
  stop = () => {
    isStopped = true
  }
  navigator.locks.request('quorumcall.ring', {ifAvailable: true}, lock => {
    if (!lock || !audio || isStopped) return
    return isOnCall ? play(audio, PERIOD_S, VOLUME_DURING_CALL) : play(audio, Math.max(PERIOD_S, seconds), VOLUME)
  })
}

/** Plays one short tone for a new message. */
export function chime() {
  if (!audio || !canRing()) return
  const [tone, gain] = [new OscillatorNode(audio, {frequency: 990}), new GainNode(audio, {gain: VOLUME_DURING_CALL})]
  gain.gain.setTargetAtTime(0, audio.currentTime + TONE_S, 0.04)
  tone.connect(gain).connect(audio.destination)
  tone.start()
  tone.stop(audio.currentTime + 3 * TONE_S)
}

export function stopRinging() {
  stop()
  stop = () => {}
}

/** @param {AudioContext} audio @param {number} seconds @param {number} volume */
function play(audio, seconds, volume) {
  const [tone, gain] = [audio.createOscillator(), audio.createGain()]
  const end = audio.currentTime + seconds
  tone.connect(gain).connect(audio.destination)
  gain.gain.value = 0
  // Scheduled in advance, because browsers throttle the timers of background tabs.
  for (let period = audio.currentTime; period < end; period += PERIOD_S) {
    for (const [start, frequency] of TONES) {
      tone.frequency.setValueAtTime(frequency, period + start)
      gain.gain.setTargetAtTime(volume, period + start, 0.01)
      gain.gain.setTargetAtTime(0, period + start + TONE_S, 0.02)
    }
  }
  tone.start()
  tone.stop(end)
  stop = () => tone.stop()
  return new Promise(resolve => tone.addEventListener('ended', resolve))
}

export function requestNotifications() {
  if (globalThis.Notification?.permission === 'default') Notification.requestPermission()
}

/** Shows a desktop notification, unless the page is in the foreground. @param {string} text */
export function notify(text) {
  if ((!document.hidden && document.hasFocus()) || globalThis.Notification?.permission !== 'granted') return
  try {
    const icon = document.querySelector('link[rel=icon]')?.getAttribute('href') ?? undefined
    const notification = new Notification(text, {tag: 'quorumcall', icon})
    notification.onclick = () => {
      window.focus()
      notification.close()
    }
  } catch {
    // Chrome on Android has no such constructor. The offer still rings.
  }
}
