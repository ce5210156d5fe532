/** A part's transcript, which follows playback. */
import {get} from '../../core/api.js'
import {h, patch} from '../../core/dom.js'
import {formatDuration} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {button, errorState, loadingState} from '../widgets.js'
import {splitWordMatches} from './matches.js'
import {recordingsPath} from './parts.js'

/** @typedef {import('./parts.js').Segment} Segment */

/** Builds an utterance that plays when clicked. @param {Segment} segment @param {string} highlight @param {() => unknown} onclick */
export const segmentButton = ({speaker, start_ms, text}, highlight, onclick) =>
  h(
    'button',
    {type: 'button', class: ['segment', speaker === 'agent' ? 'is-accent' : 'is-teal'], onclick},
    h('small', {class: 'num'}, formatDuration(start_ms)),
    h(
      'span',
      null,
      speaker !== 'mixed' && [h('b', {class: 'toned'}, t(`recording-speaker-${speaker}`)), ' '],
      h(
        'bdi',
        null,
        splitWordMatches(text, highlight).map((piece, index) => (index % 2 ? h('mark', null, piece) : piece)),
      ),
    ),
  )

export class SegmentList {
  element = h('div', {class: 'player__transcript'})
  #list = h('div', {class: 'segments', role: 'group', 'aria-label': t('recording-transcript')})
  /** @type {Segment[]} */
  #segments = []
  #currentIndex = -1
  #positionMs = 0

  /**
   * @param {import('./parts.js').RecordingPart} part
   * @param {{isOpen?: boolean, highlight: string, onPlay: (ms: number) => void}} options Reading a transcript is
   *   audited, so it takes a click unless `isOpen` is set.
   */
  constructor(part, options) {
    this.part = part
    this.options = options
    if (part.transcript === 'none') return
    if (part.transcript !== 'ready') patch(this.element, h('small', null, t(`recording-transcript-${part.transcript}`)))
    else if (options.isOpen) this.#load()
    else {
      const onclick = () => this.#load().then(() => this.element.querySelector('button')?.focus())
      patch(this.element, button(t('recording-show-transcript'), {small: true, icon: 'file', onclick}))
    }
  }

  /** Marks the utterance at a position, and scrolls to it unless the pointer is over the list. @param {number} ms */
  follow(ms) {
    this.#positionMs = ms
    const list = this.#list
    const index = this.#segments.findLastIndex(({start_ms}) => start_ms <= ms)
    if (index === this.#currentIndex) return
    list.children[this.#currentIndex]?.removeAttribute('aria-current')
    this.#currentIndex = index
    const current = list.children[index]
    if (!(current instanceof HTMLElement)) return
    current.setAttribute('aria-current', 'true')
    if (!list.matches(':hover')) list.scrollTop = current.offsetTop - list.clientHeight / 3
  }

  /** @returns {Promise<void>} */
  async #load() {
    const {contact, part} = this.part
    const {highlight, onPlay} = this.options
    patch(this.element, loadingState())
    try {
      this.#segments = (await get(`${recordingsPath(contact)}/transcript`, {part})).segments
    } catch (error) {
      return patch(
        this.element,
        errorState(error, () => this.#load()),
      )
    }
    if (!this.#segments.length) return patch(this.element, h('small', null, t('recording-no-speech')))
    patch(
      this.#list,
      this.#segments.map(segment => segmentButton(segment, highlight, () => onPlay(segment.start_ms))),
    )
    this.element.replaceChildren(this.#list, h('small', null, t('recording-transcript-note')))
    this.follow(this.#positionMs)
  }
}
