/** An agent's states along a time axis. Times are in milliseconds since the Unix epoch. */
import {h, svg} from '../core/dom.js'
import {formatDuration} from '../core/format.js'
import {t} from '../core/i18n.js'
import {length} from './scale.js'

/**
 * @typedef {{from: number, to: number, label: string, tone: import('./scale.js').Tone}} Span
 * @typedef {{from: number, to: number, formatTime: (at: number) => string}} TimeAxis
 */

/**
 * Draws one row of states. Its text alternative is the total time in each state.
 * @param {TimeAxis & {spans: Span[]}} options
 */
export function stateTimeline({from, to, spans, formatTime}) {
  const clipped = spans
    .map(span => ({...span, from: Math.max(span.from, from), to: Math.min(span.to, to)}))
    .filter(span => span.to > span.from)
  /** @type {Map<string, number>} */
  const totals = new Map()
  for (const span of clipped) totals.set(span.label, (totals.get(span.label) ?? 0) + span.to - span.from)
  const summary = [...totals].map(([label, ms]) => `${label} ${formatDuration(ms)}`).join(', ')
  const parts = clipped.map(span =>
    svg(
      'rect',
      {
        class: `is-${span.tone}`,
        x: length((span.from - from) / (to - from)),
        width: length((span.to - span.from) / (to - from)),
        height: '100%',
      },
      svg('title', null, `${span.label}, ${formatTime(span.from)}–${formatTime(span.to)}`),
    ),
  )
  return svg('svg', {class: 'state-timeline', role: 'img', 'aria-label': summary || t('charts-no-data')}, ...parts)
}

/** Labels the time axis of state timelines of the same width. @param {TimeAxis} axis */
export function timelineAxis({from, to, formatTime}) {
  const labels = [0, 0.5, 1].map(share => h('span', null, formatTime(from + share * (to - from))))
  return h('span', {class: 'state-timeline__axis num'}, ...labels)
}
