/** Plays the parts of a recording. The screen must load the `recording` messages and styles. */
import {h, patch, svg} from '../../core/dom.js'
import {formatDuration, formatTime, joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {addShortcut, describeKeys} from '../../core/shortcuts.js'
import {select} from '../field.js'
import {banner, button} from '../widgets.js'
import {recordingsPath} from './parts.js'
import {Playback} from './playback.js'
import {SegmentList} from './segments.js'

/**
 * @typedef {import('./parts.js').RecordingPart} RecordingPart
 * @typedef {import('./parts.js').Position} Position
 * @typedef {{directory: import('./parts.js').Directory, signal: AbortSignal, showsTranscript?: boolean, highlight?: string}} PlayerOptions
 */

const RATES = [0.75, 1, 1.25, 1.5, 2]
const RATE_KEY = 'quorumcall.playback-rate'
const SKIP_SECONDS = 5

/** @param {Event} event */
const numberIn = ({target}) => Number(/** @type {HTMLInputElement} */ (target).value)

/** Keep its element outside `patch`. */
export class RecordingPlayer {
  #partList = h('div', {class: 'choices'})
  #track = svg('svg', {'aria-hidden': 'true'})
  #slider = h('input', {type: 'range', step: 'any', 'aria-label': t('recording-position')})
  #transport = h('div', {class: 'row grow'})
  #notices = h('div', {class: 'stack'})
  #transcript = h('div')
  #playback = new Playback(h('audio'), () => this.#render())
  /** @type {SegmentList | undefined} */
  #segments
  /** @type {Position[]} */
  #markers = []
  #part

  /** @param {RecordingPart[]} parts At least one. @param {PlayerOptions} options */
  constructor(parts, options) {
    this.parts = parts
    this.options = options
    this.#part = parts[0]
    this.element = h(
      'div',
      {class: 'player', role: 'group', 'aria-label': t('recording-title')},
      this.#playback.audio,
      this.#partList,
      h('div', {class: 'player__track'}, this.#track, this.#slider),
      h('div', {class: 'row row--wrap'}, this.#transport, this.#rateSelect()),
      this.#notices,
      this.#transcript,
    )
    this.#slider.oninput = event => this.#seek(numberIn(event) * 1000)
    // Plain keys do not work as shortcuts while an input has the focus.
    this.#slider.onpointerup = () => this.#slider.blur()
    const {signal} = options
    for (const control of this.#controls()) addShortcut({...control, signal})
    signal.addEventListener('abort', () => this.#playback.stop())
    this.#select(parts[0])
  }

  /** @returns {Position} */
  get position() {
    return {part: this.#part.part, offset_ms: this.#playback.positionMs}
  }

  /** Marks positions on the track, such as those of comments. @param {Position[]} markers */
  setMarkers(markers) {
    this.#markers = markers
    this.#render()
  }

  /** @param {Position} position */
  playFrom({part: id, offset_ms}) {
    const part = this.parts.find(({part}) => part === id)
    if (!part || this.options.signal.aborted) return
    if (part !== this.#part) this.#select(part)
    this.#seek(offset_ms)
    this.#playback.play()
  }

  /** @param {number} ms */
  #seek(ms) {
    this.#playback.seek(Math.max(0, Math.min(ms, this.#part.duration_ms)))
  }

  /** @param {RecordingPart} part */
  #select(part) {
    const {showsTranscript: isOpen, highlight = ''} = this.options
    this.#part = part
    const onPlay = (/** @type {number} */ offset_ms) => this.playFrom({part: part.part, offset_ms})
    this.#segments = new SegmentList(part, {isOpen, highlight, onPlay})
    this.#transcript.replaceWith(this.#segments.element)
    this.#transcript = this.#segments.element
    this.#slider.max = String(part.duration_ms / 1000)
    this.#playback.select(`${recordingsPath(part.contact)}/audio?part=${part.part}`)
    patch(this.#partList, this.parts.map(this.#partLabel, this))
  }

  /** @param {RecordingPart} part */
  #partLabel(part) {
    const {directory} = this.options
    const label = joinParts([
      directory.name('agent', part.agent),
      directory.name('queue', part.queue),
      formatTime(part.started_at, {seconds: true}),
    ])
    if (this.parts.length === 1) return h('small', null, label)
    return h(
      'label',
      {class: 'choice'},
      h('input', {type: 'radio', name: 'part', checked: part === this.#part, onchange: () => this.#select(part)}),
      h('span', {class: 'lines'}, label),
      h('small', {class: 'num'}, formatDuration(part.duration_ms)),
    )
  }

  #rateSelect() {
    const value = RATES.find(rate => String(rate) === localStorage.getItem(RATE_KEY)) ?? 1
    this.#playback.setRate(value)
    const onchange = (/** @type {Event} */ event) => {
      this.#playback.setRate(numberIn(event))
      localStorage.setItem(RATE_KEY, String(numberIn(event)))
    }
    const options = RATES.map(rate => ({value: rate, label: t('recording-rate', {rate})}))
    return select(options, {'aria-label': t('recording-speed'), value, onchange})
  }

  #controls() {
    const playback = this.#playback
    const seconds = SKIP_SECONDS
    const skip = (/** @type {number} */ sign) => () => this.#seek(playback.positionMs + sign * seconds * 1000)
    return [
      {keys: 'J', label: t('recording-back', {seconds}), run: skip(-1)},
      {keys: 'K', label: t('recording-toggle'), run: () => (playback.isActive ? playback.pause() : playback.play())},
      {keys: 'L', label: t('recording-forward', {seconds}), run: skip(1)},
    ]
  }

  #render() {
    const {positionMs, state, isActive} = this.#playback
    const {part, duration_ms: durationMs, pauses} = this.#part
    const share = (/** @type {number} */ ms) => `${(100 * Math.min(1, ms / (durationMs || 1))).toFixed(2)}%`
    const bar = (/** @type {string} */ kind, /** @type {number} */ startMs, /** @type {number} */ lengthMs) =>
      svg('rect', {class: kind, x: share(startMs), width: share(lengthMs), y: 11, height: 6, rx: 3})
    patch(
      this.#track,
      bar('player__rest', 0, durationMs),
      bar('player__played', 0, positionMs),
      pauses.map(pause => bar('player__pause', pause.start_ms, pause.duration_ms)),
      this.#markers.map(marker => marker.part === part && svg('circle', {cx: share(marker.offset_ms), cy: 3, r: 3})),
    )
    const time = `${formatDuration(positionMs)} / ${formatDuration(durationMs)}`
    Object.assign(this.#slider, {value: positionMs / 1000, ariaValueText: time})

    const [back, toggle, forward] = this.#controls()
    const control = (/** @type {typeof back} */ {keys, label, run}, /** @type {string} */ icon, kind = '') =>
      button(label, {icon, kind, iconOnly: true, title: `${label} (${describeKeys(keys)})`, onclick: run})
    patch(
      this.#transport,
      control(back, 'chevron-left'),
      control(
        {...toggle, label: t(isActive ? 'recording-pause' : 'recording-play')},
        isActive ? 'hold' : 'play',
        'primary',
      ),
      control(forward, 'chevron-right'),
      h('span', {class: 'num'}, time),
      state === 'buffering' && h('i', {class: 'spinner', role: 'img', 'aria-label': t('state-loading')}),
    )
    const times = pauses.map(({start_ms, duration_ms}) =>
      [start_ms, start_ms + duration_ms].map(formatDuration).join('–'),
    )
    patch(
      this.#notices,
      times.length > 0 &&
        h('small', {class: 'row is-warn'}, h('i', {class: 'dot'}), t('recording-pauses', {times: times.join(', ')})),
      state === 'failed' && banner({tone: 'bad', title: t('recording-failed'), detail: t('recording-failed-detail')}),
    )
    this.#segments?.follow(positionMs)
  }
}
