/** Expected agents as bars, against the required number as a stepped line. */
import {countTicks, labelStride, length} from '../../../charts/scale.js'
import {h, svg} from '../../../core/dom.js'
import {formatNumber, formatTime} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'

/** @typedef {{from: number, required: number, present: number, isShort: boolean}} Slot */

const AXIS_LABELS_MAX = 9

/** @param {Slot[]} slots @param {string} summary The text alternative. */
export function staffingChart(slots, summary) {
  const ticks = countTicks(Math.max(0, ...slots.map(({required, present}) => Math.max(required, present))))
  const top = ticks.at(-1) ?? 1
  const [width, stride] = [1 / slots.length, labelStride(slots.length, AXIS_LABELS_MAX)]
  const y = (/** @type {number} */ count) => length(1 - count / top)
  const grid = ticks.flatMap(tick => [
    svg('line', {class: tick ? 'c-grid' : 'c-axis', x2: '100%', y1: y(tick), y2: y(tick)}),
    svg('text', {x: -8, y: y(tick), dy: 4, 'text-anchor': 'end'}, formatNumber(tick)),
  ])
  const columns = slots.map(({from, required, present, isShort}, index) => {
    const x = (/** @type {number} */ share) => length((index + share) * width)
    const label = {
      class: (index / stride) % 2 === 1 && 'c-minor',
      x: x(0.5),
      y: '100%',
      dy: 18,
      'text-anchor': 'middle',
    }
    return svg(
      'g',
      null,
      svg('title', null, t('dashboard-slot', {time: formatTime(from), required, present: formatNumber(present, 1)})),
      isShort &&
        svg('rect', {
          class: 'c-shortfall',
          x: x(0.17),
          width: length(0.66 * width),
          y: y(required),
          height: length((required - present) / top),
        }),
      svg('rect', {
        class: 'c-1',
        x: x(0.17),
        width: length(0.66 * width),
        y: y(present),
        height: length(present / top),
      }),
      svg('line', {class: 'c-line', x1: x(0), x2: x(1), y1: y(required), y2: y(required)}),
      svg('line', {
        class: 'c-line',
        x1: x(1),
        x2: x(1),
        y1: y(required),
        y2: y(slots[index + 1]?.required ?? required),
      }),
      index % stride === 0 && svg('text', label, formatTime(from)),
    )
  })
  return h(
    'div',
    {class: 'chart staffing-chart', role: 'img', 'aria-label': summary},
    h('span', {class: 'chart__title'}, t('dashboard-view-agents')),
    h('div', {class: 'chart__plot'}, svg('svg', null, ...grid, ...columns)),
  )
}

export function staffingLegend() {
  const entry = (/** @type {string} */ kind, /** @type {string} */ label) => h('li', null, h('i', {class: kind}), label)
  return h(
    'ul',
    {class: 'legend push'},
    entry('key', t('dashboard-present')),
    entry('key key--shortfall', t('dashboard-understaffed')),
    entry('key key--line', t('dashboard-required')),
  )
}
