/** A queue against its target, now and over the last hours. */
import {percent, span} from './figures.js'
import {getSeldom, isMissing} from './fresh.js'
import {t} from './text.js'
import {when} from './words.js'

/**
 * @typedef {{
 *   queue: string, name: string, channels: string[], open: boolean, closed_until: string | null,
 *   when_closed: 'reject' | 'callback' | {queue: string}, waiting: number, stranded: number, unserved: number,
 *   offered: number, with_agents: number, longest_wait_ms: number | null, service_level: number | null,
 *   judged_by?: {service_level: number | null, from_ms: number} | null, target: {percent: number, within_ms: number} | null,
 *   agents: {free: number, busy: number, not_ready: number}, revision: number,
 * }} Queue
 */

const HOURS = 4
const CURVES = `/v1/curves?hours=${HOURS}`

/**
 * The service level by which it is judged. A gateway of an earlier release has only that of two quarters of an hour.
 * @param {Queue} queue
 */
export const levelOf = ({judged_by: now, service_level: both}) => now ? now.service_level : both

/** Whether it answers fewer in time than it should. @param {Queue} queue */
export function isBelow(queue) {
  const level = levelOf(queue)
  return level !== null && queue.target !== null && level * 100 < queue.target.percent
}

/** How it stands: nobody is there for those who wait, or it is below its target, or well. @param {Queue} queue */
export const standing = queue =>
  queue.unserved ? 'unserved' : levelOf(queue) === null ? 'none' : isBelow(queue) ? 'below' : 'good'

/** Says that nobody is there for those who wait. Empty: somebody is, or nobody waits. @param {Queue} queue */
export const plea = ({name: queue, unserved}) =>
  unserved ? t('{queue}: customers wait, and nobody is there for them.', {queue}) : ''

/** Whether there are no curves, because nobody tells the last hours. */
export const lacksCurves = () => isMissing(CURVES)

/** What it should reach, or until when it is closed. @param {Queue} queue */
export function aim({open, closed_until: until, target}) {
  if (!open) return until ? t('closed until {time}', {time: when(until)}) : t('closed now')
  return target
    ? t('target {share} within {time}', {share: percent(target.percent / 100), time: span(target.within_ms)})
    : ''
}

/**
 * Draws the service level with its target, into an SVG of 100 × 100 that has two paths. Gives the levels.
 * @param {Element} svg
 * @param {Queue} queue
 * @param {number} now in ms
 */
export function draw(svg, {queue, target}, now) {
  const from = now - HOURS * 3_600_000
  /** @type {{at: string, level: number | null}[]} */
  const all = getSeldom(CURVES)?.queues[queue] ?? []
  const points = all.filter(({at}) => Date.parse(at) >= from)
  const x = (/** @type {string} */ at) => tenths((Date.parse(at) - from) / (now - from))
  const y = (/** @type {number} */ level) => tenths(1 - level)
  let path = ''
  let isOpen = false
  for (const {at, level} of points) {
    // A line of no length shows a point that stands alone.
    if (level !== null) path += isOpen ? `L${x(at)} ${y(level)}` : `M${x(at)} ${y(level)}h0`
    isOpen = level !== null
  }
  const [goal, curve] = svg.children
  goal.setAttribute('d', target ? `M0 ${y(target.percent / 100)}H100` : '')
  curve.setAttribute('d', path)
  return points.flatMap(({level}) => (level === null ? [] : [level]))
}

/** A share in percent, with one decimal. @param {number} share */
const tenths = share => Math.round(1_000 * Math.min(share, 1)) / 10
