/** The microphone's level meter. */
import {h, icon} from '../core/dom.js'
import {t} from '../core/i18n.js'
import {microphone} from './microphone.js'

const REFRESH_MS = 100
/** The meter's range below full scale. */
const RANGE_DB = 60
/** The share of the level that remains after one refresh, so that short sounds stay visible. */
const DECAY = 0.7

/** Returns the RMS level of audio samples on a logarithmic scale from 0 to 1. @param {Float32Array} samples */
export function levelOf(samples) {
  const power = samples.reduce((sum, sample) => sum + sample * sample, 0) / samples.length
  return Math.min(1, Math.max(0, 1 + (10 * Math.log10(power)) / RANGE_DB))
}

/** The latest level, from 0 to 100. */
let percent = 0
let isMeasuring = false

/** @param {Element} meter */
function paint(meter) {
  if (!(meter instanceof HTMLElement) || meter.getAttribute('aria-valuenow') === String(percent)) return
  meter.style.setProperty('--level', `${percent}%`)
  meter.setAttribute('aria-valuenow', String(percent))
}

/** Updates the document's meters until none is left. */
function measure() {
  const [context, lifetime] = [new AudioContext(), new AbortController()]
  const analyser = new AnalyserNode(context, {fftSize: 4_096})
  const samples = new Float32Array(analyser.fftSize)
  const meters = document.getElementsByClassName('softphone-level')
  /** @type {MediaStreamAudioSourceNode | null} */
  let source = null
  microphone.watch(({track}) => {
    source?.disconnect()
    source = track && context.createMediaStreamSource(new MediaStream([track]))
    source?.connect(analyser)
  }, lifetime.signal)
  const timer = setInterval(() => {
    analyser.getFloatTimeDomainData(samples)
    percent = source ? Math.floor(Math.max(100 * levelOf(samples), percent * DECAY)) : 0
    for (const meter of meters) paint(meter)
    if (meters.length) return
    clearInterval(timer)
    lifetime.abort()
    context.close()
    isMeasuring = false
  }, REFRESH_MS)
}

/** Builds a meter, which updates itself and can be used inside `patch`. */
export function levelMeter() {
  // Deferred, because opening an audio context would delay a call that is being connected.
  if (!isMeasuring) setTimeout(measure, REFRESH_MS)
  isMeasuring = true
  const meter = h('span', {class: 'softphone-level', role: 'meter', 'aria-label': t('softphone-level')})
  paint(meter)
  return h('span', {key: 'level', class: 'row softphone-input'}, icon('mic'), meter)
}
