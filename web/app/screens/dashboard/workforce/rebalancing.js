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
import {canApplyOption, canRebalance} from '../scope.js'
import {plainTable, sum, urlOf} from '../shared.js'
import {applyOption, restoreRouting} from './apply-option.js'
import {describeEffects, levelWithRange, optionTitle, verdictTone} from './options.js'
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
 * @property {string | null} reason
 * @property {{queue: string, until_ms: number}[]} temporary_routings
 * @property {string} as_of
 */

const REFRESH_MS = 30_000

/** @param {import('../centre.js').Centre} centre @param {Rebalancing} rebalancing */
function balanceCard(centre, {queues, horizon_ms: horizon}) {
  /** @param {number | null} value @param {number} target @param {import('./options.js').Range} [range] */
  const level = (value, target, range) =>
    h('span', {class: value !== null && value < target && 'toned is-bad'}, levelWithRange(value, range))
  const rows = queues.map(it => [
    h(
      'a',
      {class: 'text-link cell-text truncate', href: urlOf('/floor/workforce/rebalancing', {queue: it.queue})},
      queueName(centre, it.queue),
    ),
    h(
      'span',
      {class: it.backlog && 'toned is-bad'},
      joinParts([formatNumber(sum(it.sites, ({waiting}) => waiting)), it.backlog && t('dashboard-persistent-backlog')]),
    ),
    formatNumber(it.arrivals_per_minute, 1),
    formatMeanDuration(it.aht_ms),
    joinParts([
      formatNumber(it.required, 1),
      it.outbound >= 0.5 && t('dashboard-outbound-agents', {agents: formatNumber(it.outbound)}),
    ]),
    h('span', {class: it.allocated < it.required - 0.5 && 'toned is-warn'}, formatNumber(it.allocated, 1)),
    formatPercent(it.target),
    level(it.measured, it.target),
    level(it.predicted, it.target, it.predicted_range),
  ])
  const ids = ['queue', 'in-queue', 'arrivals', 'aht', 'required', 'allocated', 'target', 'measured', 'predicted']
  const title = t('dashboard-demand-capacity')
  return card(
    {title, subtitle: joinParts([t('dashboard-horizon', {span: formatSpan(horizon)}), t('dashboard-ranges-hint')])},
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
      canApplyOption(user, option) &&
        button(t('dashboard-review'), {kind, 'aria-label': `${t('dashboard-review')}: ${title}`, onclick: review}),
    )
  }

  /** @param {Rebalancing} rebalancing */
  function optionsCard({queue, options, reason, automatic, as_of: asOf}) {
    if (!live.current.queues.length)
      return card({}, emptyState({icon: 'phone', title: t('dashboard-no-queues'), action: setupStep()}))
    const title = queue
      ? t('dashboard-options-for', {queue: isolate(queueName(live.current, queue))})
      : t('dashboard-recommendations')
    const why = reason ? t(`dashboard-no-action-${reason}`) : null
    const subtitle = joinParts([
      options.length > 0 && why,
      t('dashboard-as-of', {time: formatTime(Date.parse(asOf), {seconds: true})}),
      automatic && t('dashboard-automatic-on'),
    ])
    const none = queue
      ? emptyState({icon: 'info', title: why ?? t('dashboard-no-options')})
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

  /** @param {Rebalancing} rebalancing */
  function routingsCard({temporary_routings: routings}) {
    if (!routings?.length) return null
    const items = routings.map(({queue, until_ms: until}) => {
      const name = isolate(queueName(live.current, queue))
      const text = t('dashboard-temporary-routing', {queue: name, time: formatTime(until)})
      const onclick = () => restoreRouting(queue).then(refresh)
      return h(
        'li',
        null,
        h('span', {class: 'grow'}, text),
        canRebalance(user) && button(t('dashboard-undo'), {'aria-label': `${t('dashboard-undo')}: ${text}`, onclick}),
      )
    })
    const list = h('div', {class: 'card__body card__body--list'}, h('ul', {class: 'list'}, ...items))
    return card({title: t('dashboard-temporary-routings')}, list)
  }

  async function refresh() {
    try {
      /** @type {Rebalancing} */
      const rebalancing = await get('/v1/rebalancing', query.has('queue') ? {queue: query.get('queue')} : {}, {
        slow: true,
      })
      const cards = [optionsCard(rebalancing), routingsCard(rebalancing), balanceCard(live.current, rebalancing)]
      patch(page, incompleteNotice(rebalancing), ...cards)
    } catch (error) {
      patch(page, failureState(error, refresh))
    }
  }
  page.append(loadingState())
  repeat(refresh, REFRESH_MS, signal)
}
