/** Service level above stacked volume, on a shared time axis. */
import {h, svg} from '../core/dom.js'
import {formatNumber, formatPercent, formatServiceLevel} from '../core/format.js'
import {t} from '../core/i18n.js'
import {axisMaximum, countTicks, labelStride, length, levelFloor} from './scale.js'

/**
 * @typedef {object} IntervalPoint Missing figures are null or absent.
 * @property {string} label The interval's full name.
 * @property {string} [tick] Its short name for the axis.
 * @property {number | null} [serviceLevel] From 0 to 1.
 * @property {number | null} [answered]
 * @property {number | null} [abandoned]
 * @property {number | null} [offered] Also counts rejected and overflowed contacts.
 * @property {number | null} [forecast]
 */

const AXIS_LABELS_MAX = 9
/** Above this count, the volume axis can have labels of six digits. */
const SHORT_TICK_MAX = 90_000
/** A bar's share of its interval's width. */
const BAR_WIDTH = 0.66

/** @param {IntervalPoint} point */
const volume = ({answered, abandoned}) => (answered ?? 0) + (abandoned ?? 0)
/** @param {IntervalPoint} point */
const offered = point => point.offered ?? volume(point)

/** @param {string} y @param {string} label @param {string} kind */
const gridLine = (y, label, kind) => [
  svg('line', {class: kind, x2: '100%', y1: y, y2: y}),
  svg('text', {x: -8, y, dy: 4, 'text-anchor': 'end'}, label),
]

/** @param {IntervalPoint} point */
function describePoint(point) {
  const parts = [
    point.answered != null &&
      t('charts-point', {
        offered: formatNumber(offered(point)),
        abandoned: formatNumber(point.abandoned),
        level: formatServiceLevel(point.serviceLevel),
      }),
    point.forecast != null && t('charts-point-forecast', {count: formatNumber(Math.round(point.forecast))}),
  ]
  return `${point.label}: ${parts.filter(Boolean).join(', ') || t('charts-no-data')}`
}

/**
 * Summarises the chart for screen readers: the volume, its peak and the intervals below target.
 * @param {IntervalPoint[]} points
 * @param {number | null | undefined} target
 */
export function describeIntervals(points, target) {
  const total = points.reduce((sum, point) => sum + offered(point), 0)
  if (!total) return t('charts-no-data')
  const busiest = points.reduce((most, point) => (offered(point) > offered(most) ? point : most))
  const summary = t('charts-summary', {
    total: formatNumber(total),
    interval: busiest.label,
    peak: formatNumber(offered(busiest)),
  })
  if (target == null) return summary
  const misses = points.filter(({serviceLevel}) => serviceLevel != null && serviceLevel < target)
  return `${summary} ${t('charts-summary-misses', {target: formatPercent(target), count: misses.length})}`
}

/** @param {IntervalPoint[]} points @param {number | null | undefined} target */
function levelPlot(points, target) {
  const known = points.flatMap(({serviceLevel: level}, index) => (level == null ? [] : [{level, index}]))
  const floor = levelFloor([...known.map(({level}) => level), target ?? 1])
  const x = (/** @type {number} */ index) => length((index + 0.5) / points.length)
  const y = (/** @type {number} */ level) => length((1 - level) / (1 - floor))
  // An interval without data breaks the line. A point without neighbours is a dot.
  const lines = known.map(({level, index}) => {
    const next = points[index + 1]?.serviceLevel
    const end = next == null ? {x2: x(index), y2: y(level)} : {x2: x(index + 1), y2: y(next)}
    const isAlone = next == null && points[index - 1]?.serviceLevel == null
    return svg('line', {class: ['c-line', isAlone && 'c-line--dot'], x1: x(index), y1: y(level), ...end})
  })
  const misses = known.filter(({level}) => level < (target ?? 0))
  const worst = misses.toSorted((one, other) => one.level - other.level)[0]
  const isWorstLate = worst && worst.index > points.length / 2
  const radius = points.length > 60 ? 3 : 4
  return svg(
    'svg',
    null,
    ...gridLine(y(floor), formatPercent(floor), 'c-axis'),
    ...gridLine(y(1), formatPercent(1), 'c-grid'),
    target != null && svg('line', {class: 'c-target', x2: '100%', y1: y(target), y2: y(target)}),
    ...lines,
    ...misses.map(({level, index}) => svg('circle', {class: 'c-miss', cx: x(index), cy: y(level), r: radius})),
    target != null &&
      svg(
        'text',
        {
          class: 'c-label',
          x: isWorstLate ? 4 : '100%',
          y: y(target),
          dy: 14,
          'text-anchor': isWorstLate ? null : 'end',
        },
        t('charts-target', {target: formatPercent(target)}),
      ),
    worst &&
      svg(
        'text',
        {
          class: 'c-label c-miss-label',
          x: x(worst.index),
          y: y(worst.level),
          dx: isWorstLate ? -9 : 9,
          dy: 8,
          'text-anchor': isWorstLate ? 'end' : null,
        },
        formatServiceLevel(worst.level),
      ),
  )
}

/** @param {IntervalPoint[]} points @param {(index: number) => void} [onSelect] */
function volumePlot(points, onSelect) {
  const heights = points.map(point => Math.max(volume(point), point.forecast ?? 0))
  const peak = heights.indexOf(Math.max(...heights))
  const ticks = countTicks(axisMaximum(heights))
  const top = ticks.at(-1) ?? 1
  const slot = 1 / points.length
  const width = Math.min(BAR_WIDTH * slot, 0.06)
  const stride = labelStride(points.length, AXIS_LABELS_MAX)
  const columns = points.map((point, index) => {
    // An outlier is drawn at full height, with a break.
    const full = Math.max(top, heights[index])
    const bar = (/** @type {string} */ kind, /** @type {number} */ base, /** @type {number} */ count) =>
      count > 0 &&
      svg('rect', {
        class: kind,
        x: length((index + 0.5) * slot - width / 2),
        width: length(width),
        y: length(1 - (base + count) / full),
        height: length(count / full),
      })
    return svg(
      'g',
      {class: onSelect && 'c-selectable', onclick: onSelect && (() => onSelect(index))},
      svg('title', null, describePoint(point)),
      svg('rect', {class: 'c-hover', x: length(index * slot), width: length(slot), height: '100%'}),
      bar('c-forecast', 0, point.forecast ?? 0),
      bar('c-1', 0, point.answered ?? 0),
      bar('c-2', point.answered ?? 0, point.abandoned ?? 0),
      full > top &&
        svg('line', {class: 'c-break', x1: length(index * slot), x2: length((index + 1) * slot), y1: 20, y2: 14}),
      full > top &&
        index === peak &&
        svg(
          'text',
          {class: 'c-label', x: length((index + 0.5) * slot), y: -4, 'text-anchor': 'middle'},
          formatNumber(full),
        ),
      index % stride === 0 &&
        svg(
          'text',
          {
            class: (index / stride) % 2 === 1 && 'c-minor',
            x: length((index + 0.5) * slot),
            y: '100%',
            dy: 18,
            'text-anchor': 'middle',
          },
          point.tick ?? point.label,
        ),
    )
  })
  const grid = ticks.flatMap(tick => gridLine(length(1 - tick / top), formatNumber(tick), tick ? 'c-grid' : 'c-axis'))
  return svg('svg', null, ...grid, ...columns)
}

/**
 * Draws the chart. `onSelect` works by pointer only, so offer its action elsewhere too.
 * @param {{points: IntervalPoint[], target?: number | null, onSelect?: (index: number) => void}} options
 */
export function intervalChart({points, target, onSelect}) {
  const hasLongTicks = points.some(point => Math.max(volume(point), point.forecast ?? 0) > SHORT_TICK_MAX)
  return h(
    'div',
    {
      class: ['chart', hasLongTicks && 'chart--wide-axis'],
      role: 'img',
      'aria-label': describeIntervals(points, target),
    },
    h('span', {class: 'chart__title'}, t('charts-service-level')),
    h('div', {class: 'chart__plot chart__plot--short'}, levelPlot(points, target)),
    h('span', {class: 'chart__title'}, t('charts-offered')),
    h('div', {class: 'chart__plot'}, volumePlot(points, onSelect)),
  )
}

/** Builds the chart's legend. @param {{forecast?: boolean, target?: boolean | number | null}} [options] */
export function intervalLegend({forecast = false, target = true} = {}) {
  const entry = (/** @type {string} */ kind, /** @type {string} */ label) => h('li', null, h('i', {class: kind}), label)
  return h(
    'ul',
    {class: 'legend push'},
    entry('key', t('charts-answered')),
    entry('key key--2', t('charts-abandoned')),
    forecast && entry('key key--forecast', t('charts-forecast')),
    Boolean(target) && entry('key key--miss', t('charts-below-target')),
  )
}
