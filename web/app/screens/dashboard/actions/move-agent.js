/** Moves an agent to other queues, temporarily or permanently, and ends a temporary move. */

import {FieldError} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {confirmPlan} from '../../../components/plan-dialog.js'
import {toast, toastError} from '../../../components/toast.js'
import {change, get} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {formatRecent, isolate} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {homeSiteOptions} from '../../../core/sites.js'
import {queueName, siteOptions} from '../centre.js'
import {hasQueue, managesPermanently} from '../scope.js'
import {apiPath, formValue} from '../shared.js'
import {durationFields} from './duration.js'
import {applyGrades, isSamePlacement, moveChoices, startingPlacement} from './move-rules.js'
import {cached, planList, preview} from './preview.js'

/**
 * @typedef {import('../index.js').ActionContext} ActionContext
 * @typedef {import('../centre.js').Centre} Centre
 * @typedef {import('../centre.js').Agent & {revision: number, usual_queues: Record<string, number>}} AgentDetail
 */

export const MOVE_MINUTES = [30, 60, 120, 240, 480, 1_440]
const PERMANENT = 'permanent'
const GRADE_PREFIX = 'grade:'

/** @param {string} id @returns {Promise<AgentDetail>} */
const readAgent = id => get(apiPath('agents', id))

/** Ends an agent's temporary move, unless it has already ended. @param {string} id @param {string} reason */
export async function endMove(id, reason) {
  const {moved, revision} = await readAgent(id)
  if (moved) await change('POST', `${apiPath('agents', id)}/move-back`, {revision, reason})
}

/** Returns a toast's Undo action for temporary moves. @param {string[]} agents */
export const undoMoves = agents => ({
  label: t('dashboard-undo'),
  run: () =>
    Promise.all(agents.map(id => endMove(id, t('dashboard-undo-reason')))).then(
      () => toast(t('dashboard-undone')),
      toastError,
    ),
})

/** @param {Centre} centre @param {Record<string, number>} grades @param {import('./preview.js').Preview} predicted */
export function describeMove(centre, grades, {queues = []}) {
  const names = Object.keys(grades).map(queue => isolate(queueName(centre, queue)))
  return [
    names.length ? t('dashboard-plan-serves', {queues: names.join(', ')}) : t('dashboard-plan-serves-none'),
    ...queues.map(({queue, agents_now: before, agents_then: after}) =>
      t('dashboard-plan-staffing', {queue: isolate(queueName(centre, queue)), before, after}),
    ),
  ]
}

/** Builds the queue and site fields, filled in with the placement that the move edits. @param {ActionContext} context @param {AgentDetail} agent @param {boolean} isPermanent */
function placementFields({live, user}, agent, isPermanent) {
  const [allowed, start] = [moveChoices(user.closes, agent, isPermanent), startingPlacement(agent, isPermanent)]
  const grades = Array.from({length: 10}, (_, index) => ({
    value: String(index + 1),
    label: t('dashboard-priority', {grade: index + 1}),
  }))
  const options = [{value: '0', label: t('dashboard-not-assigned')}, ...grades]
  const queues = live.current.queues
    .filter(({queue}) => allowed.hasQueue(queue))
    .map(({queue, name}) =>
      field({
        label: name,
        name: GRADE_PREFIX + queue,
        type: 'select',
        options,
        value: String(start.queues[queue] ?? 0),
      }),
    )
  const permitted = siteOptions(live.current).filter(({value}) => allowed.hasSite(value))
  const sites = homeSiteOptions(permitted, live.current, start.home_site)
  return [
    h(
      'fieldset',
      null,
      h('legend', {class: 'label'}, t('dashboard-queue-priorities')),
      h('div', {class: 'grade-grid'}, ...queues),
    ),
    field({label: t('dashboard-home-site'), name: 'site', type: 'select', options: sites, value: start.home_site}),
  ]
}

/** @param {HTMLFormElement} form @param {AgentDetail} agent @param {boolean} isPermanent */
function readPlacement(form, agent, isPermanent) {
  const chosen = [...new FormData(form)]
    .filter(([name]) => name.startsWith(GRADE_PREFIX))
    .map(([name, grade]) => [name.slice(GRADE_PREFIX.length), Number(grade)])
  const queues = applyGrades(startingPlacement(agent, isPermanent).queues, Object.fromEntries(chosen))
  return {queues, home_site: formValue(form, 'site')}
}

/** @param {ActionContext} context @param {string} id */
export async function moveAgent(context, id) {
  const {live, user, signal} = context
  let agent = await readAgent(id)
  // A supervisor who has only borrowed the agent cannot keep them.
  const canKeep =
    managesPermanently(user.closes, agent) || live.current.queues.some(({queue}) => hasQueue(user.closes, queue))
  const duration = durationFields(MOVE_MINUTES, canKeep ? [{value: PERMANENT, label: t('dashboard-permanently')}] : [])
  const placement = h('div', {class: 'stack'}, ...placementFields(context, agent, false))
  let isPermanent = false
  /** The values that the user has chosen, which survive a rebuild of the fields. @type {Map<string, string>} */
  const edits = new Map()
  const rebuild = () => {
    placement.replaceChildren(...placementFields(context, agent, isPermanent))
    for (const control of placement.querySelectorAll('select')) {
      const edit = edits.get(control.name)
      if (edit && [...control.options].some(({value}) => value === edit)) control.value = edit
    }
  }
  placement.addEventListener('input', event => {
    const {name, value} = /** @type {HTMLSelectElement} */ (event.target)
    edits.set(name, value)
  })
  duration.element.addEventListener('input', () => {
    isPermanent = duration.element.querySelector('select')?.value === PERMANENT
    rebuild()
  })
  const predict = cached(preview)
  const isUnchanged = (/** @type {import('../scope.js').Placement} */ to) =>
    !agent.moved && isSamePlacement(to, startingPlacement(agent, false))

  return confirmPlan({
    title: t('dashboard-move-named', {name: agent.name}),
    fields: [placement, duration.element],
    submitLabel: t('dashboard-move-agent'),
    reasonRequired: true,
    signal,
    async plan(form) {
      const to = readPlacement(form, agent, isPermanent)
      if (isUnchanged(to)) return planList([t('dashboard-plan-no-change')])
      // The immediate effects do not depend on the length.
      const predicted = await predict({'move-agent': {agent: id, ...to, for_ms: isPermanent ? null : 3_600_000}})
      const end = duration.describe(form)
      const sentences = [
        ...describeMove(live.current, to.queues, predicted),
        isPermanent ? t('dashboard-plan-permanent') : end && t('dashboard-plan-returns', {when: end}),
        agent.moved?.until && t('dashboard-plan-replaces-move', {time: formatRecent(Date.parse(agent.moved.until))}),
      ]
      return planList(sentences, predicted)
    },
    async apply({form, reason}) {
      const to = readPlacement(form, agent, isPermanent)
      if (isUnchanged(to)) throw new FieldError('duration', t('dashboard-plan-no-change'))
      const body = {...to, for_ms: duration.read(form), revision: agent.revision, reason}
      const canUndo = !isPermanent && !agent.moved
      try {
        await change('POST', `${apiPath('agents', id)}/move`, body)
      } catch (error) {
        // Another supervisor may have moved the agent. The next attempt starts from that state.
        agent = await readAgent(id).catch(() => agent)
        predict.clear()
        rebuild()
        throw error
      }
      toast(t('dashboard-moved', {name: agent.name}), {action: canUndo ? undoMoves([id]) : undefined})
    },
  })
}

/** @param {ActionContext} context @param {string} id */
export async function returnAgent({live, signal}, id) {
  const agent = await readAgent(id)
  const predict = cached(preview)
  return confirmPlan({
    title: t('dashboard-end-move-of', {name: agent.name}),
    submitLabel: t('dashboard-end-move'),
    reasonRequired: true,
    signal,
    async plan() {
      const predicted = await predict({'end-move': {agent: id}})
      return planList(describeMove(live.current, agent.usual_queues, predicted), predicted)
    },
    async apply({reason}) {
      try {
        await change('POST', `${apiPath('agents', id)}/move-back`, {revision: agent.revision, reason})
      } catch (error) {
        // The response may have been lost, or the move may have ended meanwhile.
        if ((await readAgent(id).catch(() => agent)).moved) throw error
      }
      toast(t('dashboard-returned', {name: agent.name}))
    },
  })
}
