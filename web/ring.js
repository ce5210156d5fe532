/** A sound and a notification for what cannot wait. */
import {write} from './figures.js'
import {isFirst} from './seat.js'

/** Two rising calls: start in s, frequency in Hz. */
const TONES = [[0, 660], [0.18, 880], [0.5, 660], [0.68, 880]]
const TONE_S = 0.16
const EVERY_S = 2.5
const LOUD = 0.25
/** In somebody's ear who is talking. */
const SOFT = 0.06

/** @type {AudioContext | undefined} */
let audio
/** @type {() => void} */
let stop = () => {}

/** Lets the page sound. Browsers allow it only after somebody has touched the page. */
export function wake() {
  audio ??= new AudioContext()
  audio.resume()
}

/** Asks whether the page may notify. */
export function askToNotify() {
  if ('Notification' in window && Notification.permission === 'default') Notification.requestPermission()
}

/** Whether a ring would be heard. */
export const isAwake = () => audio?.state === 'running'

/**
 * Rings for so long, in one tab only.
 * @param {number} seconds
 * @param {boolean} isTalking then it sounds once, and low
 */
export function ring(seconds, isTalking) {
  silence()
  if (!isAwake()) return
  let isOver = false
  stop = () => (isOver = true)
  navigator.locks.request('quorumcall.ring', {ifAvailable: true}, lock => {
    if (!lock || !audio || isOver) return
    return isTalking ? play(audio, EVERY_S, SOFT) : play(audio, Math.max(EVERY_S, seconds), LOUD)
  })
}

/** @param {AudioContext} audio @param {number} seconds @param {number} loudness */
function play(audio, seconds, loudness) {
  const [tone, volume] = [audio.createOscillator(), audio.createGain()]
  const end = audio.currentTime + seconds
  tone.connect(volume).connect(audio.destination)
  volume.gain.value = 0
  // All is planned now: timers of a tab that nobody looks at are slow.
  for (let round = audio.currentTime; round < end; round += EVERY_S) {
    for (const [start, pitch] of TONES) {
      tone.frequency.setValueAtTime(pitch, round + start)
      volume.gain.setTargetAtTime(loudness, round + start, 0.01)
      volume.gain.setTargetAtTime(0, round + start + TONE_S, 0.02)
    }
  }
  tone.start()
  tone.stop(end)
  stop = () => tone.stop()
  return new Promise(done => (tone.onended = done))
}

export function silence() {
  stop()
  stop = () => {}
}

/** Tells it to whoever listens to the page, or does not look at it. @param {string} text */
export function tell(text) {
  write(/** @type {Element} */ (document.getElementById('news')), text)
  // Another window may be before it.
  const isSeen = !document.hidden && document.hasFocus()
  if (isSeen || !isFirst() || !('Notification' in window) || Notification.permission !== 'granted') return
  let note
  try {
    note = new Notification(text, {tag: 'quorumcall', icon: '/pages/icon.svg'})
  } catch {
    // Chrome on Android has no such constructor. The offer must still be shown and ring.
    return
  }
  note.onclick = () => {
    window.focus()
    note.close()
  }
}
