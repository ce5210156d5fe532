/** The formulas of key figures, shared by the dashboard and reports. */
import {h} from '../core/dom.js'
import {formatNumber} from '../core/format.js'
import {hasMessage, t} from '../core/i18n.js'

/**
 * Returns the definition of the figure `id`, if it has one.
 * @param {string} id
 * @param {{offered?: number, abandoned?: number, short?: number, days?: number}} [terms] The values in its formula.
 */
export function definitionOf(id, {offered, abandoned, short, days} = {}) {
  const terms = Object.entries({offered, abandoned, short, days}).map(([name, value]) => [name, formatNumber(value)])
  return hasMessage(`charts-definition-${id}`) ? t(`charts-definition-${id}`, Object.fromEntries(terms)) : undefined
}

/**
 * Builds the children of a `<details>` that repeats the tiles' tooltips for touch and keyboard users.
 * @param {{label: string, title?: string}[]} tiles
 * @param {string} period
 */
export const definitionList = (tiles, period) => [
  h('summary', null, t('charts-definitions')),
  h('p', null, period),
  h(
    'dl',
    null,
    tiles.map(({label, title}) => title && [h('dt', null, label), h('dd', null, title)]),
  ),
]
