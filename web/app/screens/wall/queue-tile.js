/** One queue on the wallboard: its status, labelled figures and service-level trend. */
import {h, svg} from '../../core/dom.js'
import {
  formatDuration,
  formatNumber,
  formatPercent,
  formatRecent,
  formatServiceLevel,
  formatSpan,
} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {isBelowTarget, queueStatus, serviceLevel, waitingTone} from '../dashboard/queue-status.js'
import {TREND_HOURS, trendOf} from './feed.js'

/** @typedef {import('./feed.js').Queue} Queue */

const TREND_MS = TREND_HOURS * 3_600_000
/** A shorter trend is only a dot, so the figures get its space. */
const TREND_MIN_MS = 1_800_000
/** Longer texts are set in smaller type. */
const NAME_LENGTH_MAX = 16
const NUMBER_LENGTH_MAX = 4
const DURATION_LENGTH_MAX = 5

/**
 * Returns the path of a trend in a 100 × 100 box. An interval without contacts breaks the line.
 * @param {import('./feed.js').TrendPoint[]} points
 * @param {number} now
 */
export function trendPath(points, now) {
  const recent = points.filter(({at}) => now - Date.parse(at) <= TREND_MS)
  const coordinate = (/** @type {number} */ share) => Math.round(1000 * Math.min(share, 1)) / 10
  const segments = recent.map(({at, level}, index) => {
    if (level === null) return ''
    const position = `${coordinate(1 - (now - Date.parse(at)) / TREND_MS)} ${coordinate(1 - level)}`
    // `h0` makes an isolated point visible.
    return recent[index - 1]?.level == null ? `M${position}h0` : `L${position}`
  })
  return segments.join('')
}

/** Describes the target, or the closure of a closed queue. @param {Queue} queue @param {number} now */
function describeTarget({open, closed_until: until, target}, now) {
  if (!open) return until ? t('wall-closed-until', {time: formatRecent(until, now)}) : t('wall-outside-hours')
  return (
    target && t('wall-target', {target: formatPercent(target.percent / 100), threshold: formatSpan(target.within_ms)})
  )
}

/** @param {Queue} queue @param {number} now @param {string | false} path */
const trend = (queue, now, path) =>
  h(
    'figure',
    {class: 'wall-trend'},
    path &&
      svg(
        'svg',
        {viewBox: '0 0 100 100', preserveAspectRatio: 'none', 'aria-hidden': 'true'},
        svg('path', {class: 'wall-trend__target', d: queue.target && `M0 ${100 - queue.target.percent}H100`}),
        svg('path', {class: 'wall-trend__level', d: path}),
      ),
    h(
      'figcaption',
      null,
      path && h('span', {class: 'truncate'}, t('wall-trend', {hours: TREND_HOURS})),
      h('span', null, describeTarget(queue, now)),
    ),
  )

/** @param {string} id @param {string} value @param {string | false} [tone] @param {string | false} [marker] */
const figure = (id, value, tone, marker) =>
  h(
    'div',
    {'data-figure': id},
    h('dt', null, t(`wall-figure-${id}`)),
    h(
      'dd',
      {
        class: [
          'num',
          tone && `toned is-${tone}`,
          value.length > (id === 'longest' ? DURATION_LENGTH_MAX : NUMBER_LENGTH_MAX) && 'wall-queue__long',
        ],
      },
      value,
      marker && h('small', null, marker),
    ),
  )

/** @param {Queue} queue @param {number} now */
export function queueTile(queue, now) {
  const {id, tone, label} = queueStatus(queue)
  const concern = waitingTone(queue)
  const level = id === 'closed' ? null : serviceLevel(queue)
  const points = trendOf(queue.queue)
  const hasTrend = points.some(point => point.level !== null && now - Date.parse(point.at) >= TREND_MIN_MS)
  const isBelow = level !== null && isBelowTarget(queue)
  return h(
    'article',
    {
      key: queue.queue,
      class: [`wall-queue is-${tone}`, !hasTrend && 'wall-queue--no-trend'],
      'data-queue': queue.queue,
      'data-status': id,
    },
    h(
      'header',
      null,
      h('h2', {class: ['truncate', queue.name.length > NAME_LENGTH_MAX && 'wall-queue__long']}, queue.name),
      h('b', null, label),
    ),
    h(
      'dl',
      null,
      figure('waiting', formatNumber(queue.waiting), concern),
      figure('longest', formatDuration(queue.longest_wait_ms), concern),
      figure('level', formatServiceLevel(level), isBelow && concern, isBelow && '▼'),
      figure('available', formatNumber(queue.agents.free)),
    ),
    trend(queue, now, hasTrend && trendPath(points, now)),
  )
}
