/** Words rebalancing options. */
import {formatNumber, formatPercent, isolate, joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {queueName} from '../centre.js'

/** @typedef {import('../../../api-types.js').RebalancingOption} Option @typedef {Pick<import('../centre.js').Centre, 'queues'>} Names */

/** @typedef {{low: number, high: number} | null} Range */

const EFFECTS_NAMED_MAX = 3

/** @param {Names} centre @param {Pick<Option, 'action' | 'queue' | 'agents' | 'helper'>} option */
export const optionTitle = (centre, {action, queue, agents, helper}) =>
  t(`dashboard-option-${action}`, {
    count: agents.length,
    queue: isolate(queueName(centre, queue)),
    helper: isolate(queueName(centre, helper ?? '')),
  })

/** Formats a predicted service level with its 80% range. @param {number | null} level @param {Range} [range] */
export const levelWithRange = (level, range) =>
  range
    ? `${formatPercent(level)} (${formatNumber(range.low * 100)}–${formatPercent(range.high)})`
    : formatPercent(level)

/** @param {number | null} before @param {number | null} after @param {Range} [range] */
export const levelChange = (before, after, range) => `${formatPercent(before)} → ${levelWithRange(after, range)}`

/** Words what the donors lose besides service level. @param {Names} centre @param {Pick<Option, 'effects'>} option */
export const donorCosts = (centre, {effects}) =>
  effects.slice(1).flatMap(({queue: id, outbound_loss: loss, waiting}) => {
    const queue = isolate(queueName(centre, id))
    return [
      ...(loss ? [t('dashboard-donor-outbound', {queue, share: formatPercent(loss)})] : []),
      ...(waiting ? [t('dashboard-donor-waiting', {queue, waiting: formatNumber(waiting)})] : []),
    ]
  })

/** Summarises the predicted service levels, beginning with the option's own queue. @param {Names} centre @param {Option} option */
export function describeEffects(centre, {effects}) {
  const changes = effects
    .filter(({before}, index) => index === 0 || before !== null)
    .slice(0, EFFECTS_NAMED_MAX)
    .map(({queue, before, after, after_range: range}, index) => {
      const levels = levelChange(before, after, index === 0 ? range : null)
      return `${isolate(queueName(centre, queue))} ${levels}`
    })
  return joinParts([t('dashboard-predicted-levels', {changes: joinParts(changes)}), ...donorCosts(centre, {effects})])
}

/** @param {Option} option */
export const verdictTone = ({verdict, recommended}) =>
  recommended ? 'good' : verdict === 'harms-donor' ? 'bad' : 'neutral'
