/** Reviews and applies one rebalancing option. */

import {FieldError} from '../../../components/dialog.js'
import {confirmPlan} from '../../../components/plan-dialog.js'
import {toast, toastError} from '../../../components/toast.js'
import {change, describeError, get, post} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {isolate} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {queueChanger} from '../actions/close-queue.js'
import {durationFields} from '../actions/duration.js'
import {MOVE_MINUTES, undoMoves} from '../actions/move-agent.js'
import {cached, planList, preview} from '../actions/preview.js'
import {findAgent, queueName, servedQueues, siteName} from '../centre.js'
import {agentBadge, apiPath, plainTable} from '../shared.js'
import {donorCosts, levelChange, optionTitle} from './options.js'

/**
 * @typedef {import('./options.js').Option} Option
 * @typedef {import('../../../api-types.js').RebalancingPreview} RebalancingPreview
 * @typedef {import('../index.js').ActionContext} ActionContext
 */

/** Moves that are sent together, well within the gateway's rate limit. */
const BATCH_SIZE = 10

/** @param {object} action @returns {Promise<RebalancingPreview>} */
const assess = action => post('/v1/rebalancing/preview', action, {slow: true})

/**
 * Finds the single points of failure that moves create. Changes of routing only add agents, so they create none.
 * @param {RebalancingPreview['moves']} moves
 * @returns {Promise<import('../actions/preview.js').Preview>}
 */
const previewMoves = moves =>
  // Each move reports its own rejection when it is sent.
  preview({rebalance: {moves: moves.map(({agent, queues}) => ({agent, queues}))}}).catch(() => ({isUnknown: true}))

/** @param {import('../centre.js').Centre} centre @param {RebalancingPreview} assessment */
const describeAssessment = (centre, {option: {verdict, effects}}) => [
  t('dashboard-plan-verdict', {verdict: t(`dashboard-verdict-${verdict}`)}),
  ...effects.map(({queue, before, after, after_range: range, agents_before: from, agents_after: to}) =>
    t('dashboard-plan-effect', {
      queue: isolate(queueName(centre, queue)),
      levels: levelChange(before, after, range),
      from,
      to,
    }),
  ),
  ...donorCosts(centre, {effects}),
]

/** Ends a queue's temporary routing, and reports the outcome. @param {string} queue */
export const restoreRouting = queue =>
  change('POST', `${apiPath('queues', queue)}/restore-routing`, {reason: t('dashboard-undo-reason')}).then(
    () => toast(t('dashboard-undone')),
    toastError,
  )

/** @param {import('../centre.js').Centre} centre @param {string[]} ids */
function agentChecklist(centre, ids) {
  const rows = ids.map(id => {
    const agent = findAgent(centre, id)
    const box = h(
      'label',
      {class: 'row'},
      h('input', {type: 'checkbox', name: 'agent', value: id, checked: true}),
      agent?.name ?? id,
    )
    if (!agent) return [box, '', '', '']
    const queues = servedQueues(agent).map(queue => isolate(queueName(centre, queue)))
    return [box, siteName(centre, agent.site ?? agent.home_site), agentBadge(centre, agent), queues.join(', ')]
  })
  const headings = [t('dashboard-agent'), t('dashboard-filter-site'), t('dashboard-status'), t('dashboard-queues')]
  return h('div', {class: 'boxed checklist'}, plainTable(t('dashboard-view-agents'), headings, rows, headings.length))
}

/**
 * Sends each agent's move, and stops after the batch in which one fails. Each move has its own
 * idempotency key, so it takes effect once even if the gateway fails over.
 * @param {RebalancingPreview['moves']} moves
 * @param {{reason: string, for_ms: number | null}} terms
 * @param {(agent: string) => void} onMoved
 */
async function sendMoves(moves, {reason, for_ms}, onMoved) {
  for (let start = 0; start < moves.length; start += BATCH_SIZE) {
    const sending = moves.slice(start, start + BATCH_SIZE).map(async ({agent, queues, revision}) => {
      const path = apiPath('agents', agent)
      if (queues) await change('POST', `${path}/move`, {queues, for_ms, revision, reason})
      else await change('POST', `${path}/move-back`, {revision, reason})
      onMoved(agent)
    })
    for (const result of await Promise.allSettled(sending)) if (result.status === 'rejected') throw result.reason
  }
}

/** @param {ActionContext} context @param {Option} option */
function applyMoves({live, signal}, option) {
  const {action, queue} = option
  const duration = action === 'move' ? durationFields(MOVE_MINUTES) : null
  const [checklist, predict] = [agentChecklist(live.current, option.agents), cached(assess)]
  const findWeaknesses = cached(previewMoves)
  const selected = (/** @type {HTMLFormElement} */ form) => new FormData(form).getAll('agent').map(String)
  // Undo ends a move, which would not restore an earlier one.
  const canUndo = duration && option.agents.every(id => !findAgent(live.current, id)?.moved)
  /** @type {string[]} */
  const moved = []
  const onMoved = (/** @type {string} */ agent) => {
    moved.push(agent)
    // A disabled box is not submitted, so another attempt covers only the remaining agents.
    for (const box of checklist.querySelectorAll('input')) if (box.value === agent) box.disabled = true
  }
  return confirmPlan({
    title: optionTitle(live.current, option),
    subtitle: duration ? t('dashboard-return-automatically') : undefined,
    fields: duration ? [checklist, duration.element] : [checklist],
    submitLabel: duration ? t('dashboard-move-agents') : t('dashboard-end-moves'),
    reasonRequired: true,
    signal,
    async plan(form) {
      const agents = selected(form)
      if (!agents.length) return planList([t('dashboard-select-agent')])
      const assessment = await predict({action, queue, agents})
      return planList(describeAssessment(live.current, assessment), await findWeaknesses(assessment.moves))
    },
    async apply({form, reason}) {
      const agents = selected(form)
      if (!agents.length) throw new FieldError('reason', t('dashboard-select-agent'))
      const {moves} = await predict({action, queue, agents})
      try {
        await sendMoves(moves, {reason, for_ms: duration?.read(form) ?? null}, onMoved)
      } catch (error) {
        predict.clear()
        if (!moved.length) throw error
        const values = {done: moved.length, total: option.agents.length, error: describeError(error)}
        throw new FieldError('reason', t('dashboard-partly-moved', values))
      }
      const detail = optionTitle(live.current, {...option, agents: moved})
      toast(t('dashboard-option-applied'), {detail, action: canUndo ? undoMoves(moved) : undefined})
    },
  })
}

/** @param {ActionContext} context @param {Option} option */
function applyRerouting({live, signal}, option) {
  const {action, queue, helper} = option
  const target = live.current.queues.find(it => it.queue === queue)
  if (!target) return Promise.resolve(false)
  const [title, predict, send] = [optionTitle(live.current, option), cached(assess), queueChanger(target)]
  const duration = option.duration_ms ? durationFields(MOVE_MINUTES) : null
  const isOwnedByFile = get('/v1/config').then(
    ({owners}) => owners.queue === 'file',
    () => false,
  )
  return confirmPlan({
    title,
    subtitle: duration ? t('dashboard-routing-restored-automatically') : undefined,
    fields: duration ? [duration.element] : [],
    submitLabel: t('dashboard-change-routing'),
    reasonRequired: true,
    signal,
    async plan() {
      const effects = describeAssessment(live.current, await predict({action, queue, helper}))
      if (duration) return planList(effects)
      return planList([
        ...effects,
        (await isOwnedByFile) ? t('dashboard-plan-rerouting-file') : t('dashboard-plan-rerouting'),
      ])
    },
    async apply({form, reason}) {
      await send('reroute', {helper, reason, for_ms: duration?.read(form) ?? undefined})
      const undo = {label: t('dashboard-undo'), run: () => restoreRouting(queue)}
      toast(t('dashboard-option-applied'), {detail: title, action: duration ? undo : undefined})
    },
  })
}

/** Resolves to whether the option was applied. @param {ActionContext} context @param {Option} option */
export const applyOption = (context, option) =>
  option.agents.length ? applyMoves(context, option) : applyRerouting(context, option)
