/** Horizontal bars: a meter, a ranking and the shares of agent states. */
import {h, svg} from '../core/dom.js'
import {formatNumber, formatPercent} from '../core/format.js'
import {length} from './scale.js'

/** @typedef {{label: string, value: number, tone?: import('./scale.js').Tone, href?: string}} Category */

/** @param {Category[]} categories */
const sum = categories => categories.reduce((total, {value}) => total + value, 0)

/**
 * Draws a share as a bar. It is hidden from screen readers, so show the figure beside it.
 * @param {number | null} share From 0 to 1.
 * @param {{tone?: import('./scale.js').Tone, target?: number | null}} [options]
 */
export function meter(share, {tone = 'accent', target} = {}) {
  return svg(
    'svg',
    {class: ['bar', `is-${tone}`], 'aria-hidden': 'true'},
    svg('rect', {width: length(share ?? 0), height: '100%', rx: 3}),
    target != null && svg('line', {x1: length(target), x2: length(target), y1: -3, y2: 9}),
  )
}

/**
 * Lists categories in the given order, each with its count, its share of `total` and a bar.
 * @param {Category[]} categories
 * @param {{total?: number}} [options]
 */
export function rankedBars(categories, {total = sum(categories)} = {}) {
  const largest = Math.max(...categories.map(({value}) => value))
  const items = categories.map(({label, value, href, tone}) =>
    h(
      'li',
      null,
      h(href ? 'a' : 'span', {class: 'truncate', href, title: label}, label),
      h('span', {class: 'num muted'}, formatNumber(value)),
      h('b', {class: 'num'}, formatPercent(total ? value / total : null, 1)),
      meter(value / largest, {tone}),
    ),
  )
  return h('ul', {class: 'ranking'}, ...items)
}

/**
 * Draws categories as the parts of one bar.
 * @param {Category[]} categories
 * @param {{format?: (value: number) => string}} [options] `format` words the values of the text alternative.
 */
export function stateBar(categories, {format = formatNumber} = {}) {
  const total = sum(categories)
  const shown = categories.filter(({value}) => value > 0)
  const describe = (/** @type {Category} */ {label, value}) => `${label}: ${format(value)}`
  const parts = shown.map((category, index) =>
    svg(
      'rect',
      {
        class: `is-${category.tone ?? 'neutral'}`,
        x: length(sum(shown.slice(0, index)) / total),
        y: -2,
        width: length(category.value / total),
        height: 14,
      },
      svg('title', null, describe(category)),
    ),
  )
  const label = shown.map(describe).join(', ') || formatNumber(null)
  return svg('svg', {class: ['bar', total > 0 && 'bar--stacked'], role: 'img', 'aria-label': label}, ...parts)
}

/** Lists the categories of a state bar with their counts. @param {Category[]} categories */
export function stateLegend(categories) {
  const items = categories.map(({label, value, href, tone = 'neutral'}) =>
    h(
      'li',
      null,
      h('i', {class: `dot is-${tone}`}),
      href ? h('a', {href}, label) : label,
      h('b', {class: 'num'}, formatNumber(value)),
    ),
  )
  return h('ul', {class: 'states'}, ...items)
}
