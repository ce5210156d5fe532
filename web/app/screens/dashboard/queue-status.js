/** Rates a queue by its backlog and longest wait, and only then by its service level. */
import {t} from '../../core/i18n.js'

/** @typedef {import('../../api-types.js').Queue} Queue */

/** A wait of this many service-level thresholds is critical. */
const CRITICAL_THRESHOLDS = 3
/** The fewest waiting contacts that can count as a backlog. */
const BACKLOG_MIN = 3

/** Each status with its tone, the most urgent first. */
const TONES = /** @type {const} */ ({
  unserved: 'bad',
  critical: 'bad',
  'at-risk': 'warn',
  recovering: 'neutral',
  'on-target': 'good',
  closed: 'neutral',
})

/** Returns the rolling 15-minute service level, or null without contacts. @param {Queue} queue */
export const serviceLevel = queue => (queue.judged_by ? queue.judged_by.service_level : queue.service_level) ?? null

/** @param {Queue} queue */
export function isBelowTarget(queue) {
  const level = serviceLevel(queue)
  return level !== null && queue.target != null && level < queue.target.percent / 100
}

/**
 * Returns the waiting contacts per agent on duty. E-mails and messages may pile up within their
 * target, so only a queue that takes calls or chats has a backlog.
 * @param {Queue} queue
 */
function backlog({channels, waiting, agents}) {
  const isRealTime = channels.some(channel => channel === 'voice' || channel === 'chat')
  return isRealTime && waiting >= BACKLOG_MIN ? waiting / Math.max(1, agents.free + agents.busy) : 0
}

/** Returns the wait that is longest relative to its channel's threshold. @param {Queue} queue */
export const mostUrgent = ({most_urgent, longest_wait_ms, target}) =>
  most_urgent ?? (target && {wait_ms: longest_wait_ms ?? 0, threshold_ms: target.within_ms})

/** @param {Queue} queue @returns {keyof typeof TONES} */
function rate(queue) {
  if (queue.unserved) return 'unserved'
  if (!queue.waiting) {
    if (queue.stranded) return 'at-risk'
    if (!queue.open) return 'closed'
    return isBelowTarget(queue) ? 'recovering' : 'on-target'
  }
  const urgent = mostUrgent(queue)
  const thresholds = urgent ? urgent.wait_ms / urgent.threshold_ms : 0
  const isLate = thresholds > 1
  const isCrowded = backlog(queue) >= 1
  if (thresholds >= CRITICAL_THRESHOLDS || (isLate && isCrowded)) return 'critical'
  return isLate || isCrowded || queue.stranded || isBelowTarget(queue) ? 'at-risk' : 'on-target'
}

/** Returns a queue's status. A lower `rank` is more urgent. @param {Queue} queue */
export function queueStatus(queue) {
  const id = rate(queue)
  return {id, tone: TONES[id], label: t(`status-queue-${id}`), rank: Object.keys(TONES).indexOf(id)}
}

/** Returns the tone of a queue's waiting figures, if they are a concern. @param {Queue} queue */
export function waitingTone(queue) {
  const {tone} = queueStatus(queue)
  return queue.waiting && (tone === 'bad' || tone === 'warn') ? tone : undefined
}
