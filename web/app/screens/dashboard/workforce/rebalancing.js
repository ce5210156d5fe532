/** Each queue's demand and capacity, and the options to rebalance them. */

import {setupStep} from '../../../components/next-step.js'
import {badge, button, card, emptyState, loadingState} from '../../../components/widgets.js'
import {get} from '../../../core/api.js'
import {h, icon, patch} from '../../../core/dom.js'
import {
  formatMeanDuration,
  formatNumber,
  formatPercent,
  formatSpan,
  formatTime,
  isolate,
  joinParts,
} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {queueName} from '../centre.js'
import {repeat} from '../repeat.js'
import {canRebalance} from '../scope.js'
import {plainTable, sum, urlOf} from '../shared.js'
import {applyOption} from './apply-option.js'
import {describeEffects, optionTitle, verdictTone} from './options.js'
import {failureState, incompleteNotice} from './states.js'

/**
 * @typedef {import('./options.js').Option} Option
 * @typedef {object} Rebalancing
 * @property {number} horizon_ms
 * @property {string | null} queue
 * @property {Option[]} options
 * @property {import('../../../api-types.js').QueueBalance[]} queues
 * @property {boolean} automatic
 * @property {boolean} incomplete
 * @property {string} as_of
 */

const REFRESH_MS = 30_000

/** @param {import('../centre.js').Centre} centre @param {Rebalancing} rebalancing */
function balanceCard(centre, {queues, horizon_ms: horizon}) {
  const level = (/** @type {number | null} */ value, /** @type {number} */ target) =>
    h('span', {class: value !== null && value < target && 'toned is-bad'}, formatPercent(value))
  const rows = queues.map(it => [
    h(
      'a',
      {class: 'text-link cell-text truncate', href: urlOf('/floor/workforce/rebalancing', {queue: it.queue})},
      queueName(centre, it.queue),
    ),
    formatNumber(sum(it.sites, ({waiting}) => waiting)),
    formatNumber(it.arrivals_per_minute, 1),
    formatMeanDuration(it.aht_ms),
    formatNumber(it.required, 1),
    h('span', {class: it.allocated < it.required - 0.5 && 'toned is-warn'}, formatNumber(it.allocated, 1)),
    formatPercent(it.target),
    level(it.measured, it.target),
    level(it.predicted, it.target),
  ])
  const ids = ['queue', 'in-queue', 'arrivals', 'aht', 'required', 'allocated', 'target', 'measured', 'predicted']
  const title = t('dashboard-demand-capacity')
  return card(
    {title, subtitle: t('dashboard-horizon', {span: formatSpan(horizon)})},
    plainTable(
      title,
      ids.map(id => t(`dashboard-${id}`)),
      rows,
    ),
  )
}

/** @param {import('./index.js').TabContext} context */
export function mountRebalancing(context) {
  const {page, query, live, user, signal} = context

  /** @param {Option} option @param {number} index */
  const optionItem = (option, index) => {
    const title = optionTitle(live.current, option)
    const review = async () => (await applyOption(context, option)) && refresh()
    const kind = index === 0 && option.recommended ? 'primary' : undefined
    return h(
      'li',
      null,
      h('span', {class: `glyph is-${verdictTone(option)}`}, icon(option.agents.length ? 'agents' : 'transfer')),
      h('span', {class: 'lines grow'}, h('b', null, title), h('small', null, describeEffects(live.current, option))),
      badge(t(`dashboard-verdict-${option.verdict}`), verdictTone(option), {dot: true}),
      canRebalance(user) &&
        button(t('dashboard-review'), {kind, 'aria-label': `${t('dashboard-review')}: ${title}`, onclick: review}),
    )
  }

  /** @param {Rebalancing} rebalancing */
  function optionsCard({queue, options, automatic, as_of: asOf}) {
    if (!live.current.queues.length)
      return card({}, emptyState({icon: 'phone', title: t('dashboard-no-queues'), action: setupStep()}))
    const title = queue
      ? t('dashboard-options-for', {queue: isolate(queueName(live.current, queue))})
      : t('dashboard-recommendations')
    const subtitle = joinParts([
      t('dashboard-as-of', {time: formatTime(Date.parse(asOf), {seconds: true})}),
      automatic && t('dashboard-automatic-on'),
    ])
    const none = queue
      ? emptyState({icon: 'info', title: t('dashboard-no-options')})
      : emptyState({
          icon: 'check-circle',
          title: t('dashboard-all-on-target'),
          detail: t('dashboard-choose-queue-for-options'),
        })
    const list = h(
      'div',
      {class: 'card__body card__body--list'},
      h('ul', {class: 'list rebalancing-options'}, ...options.map(optionItem)),
    )
    return card({title, subtitle}, options.length ? list : none)
  }

  async function refresh() {
    try {
      /** @type {Rebalancing} */
      const rebalancing = await get('/v1/rebalancing', query.has('queue') ? {queue: query.get('queue')} : {}, {
        slow: true,
      })
      patch(page, incompleteNotice(rebalancing), optionsCard(rebalancing), balanceCard(live.current, rebalancing))
    } catch (error) {
      patch(page, failureState(error, refresh))
    }
  }
  page.append(loadingState())
  repeat(refresh, REFRESH_MS, signal)
}
