// The sound of a new message.

/** @type {AudioContext | undefined} */
let audio

/** Plays a short tone. Browsers allow it only after the visitor has used the page. */
export function chime() {
  if (!navigator.userActivation?.hasBeenActive) return
  audio ??= new AudioContext()
  const [tone, gain] = [new OscillatorNode(audio, {frequency: 880}), new GainNode(audio, {gain: 0.1})]
  gain.gain.setTargetAtTime(0, audio.currentTime + 0.1, 0.05)
  tone.connect(gain).connect(audio.destination)
  tone.start()
  tone.stop(audio.currentTime + 0.5)
}
