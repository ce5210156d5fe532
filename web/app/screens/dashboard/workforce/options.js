/** Words rebalancing options. */
import {formatPercent, isolate, joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {queueName} from '../centre.js'

/** @typedef {import('../../../api-types.js').RebalancingOption} Option @typedef {Pick<import('../centre.js').Centre, 'queues'>} Names */

const EFFECTS_NAMED_MAX = 3

/** @param {Names} centre @param {Pick<Option, 'action' | 'queue' | 'agents' | 'helper'>} option */
export const optionTitle = (centre, {action, queue, agents, helper}) =>
  t(`dashboard-option-${action}`, {
    count: agents.length,
    queue: isolate(queueName(centre, queue)),
    helper: isolate(queueName(centre, helper ?? '')),
  })

/** @param {number | null} before @param {number | null} after */
export const levelChange = (before, after) => `${formatPercent(before)} → ${formatPercent(after)}`

/** Summarises the predicted service levels, beginning with the option's own queue. @param {Names} centre @param {Option} option */
export function describeEffects(centre, {effects}) {
  const changes = effects
    .filter(({before}, index) => index === 0 || before !== null)
    .slice(0, EFFECTS_NAMED_MAX)
    .map(({queue, before, after}) => `${isolate(queueName(centre, queue))} ${levelChange(before, after)}`)
  return t('dashboard-predicted-levels', {changes: joinParts(changes)})
}

/** @param {Option} option */
export const verdictTone = ({verdict, recommended}) =>
  recommended ? 'good' : verdict === 'harms-donor' ? 'bad' : 'neutral'
