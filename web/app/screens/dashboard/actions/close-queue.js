/** Closes a queue temporarily, overriding its opening hours, and reopens it. */

import {FieldError} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {confirmPlan} from '../../../components/plan-dialog.js'
import {toast, toastError} from '../../../components/toast.js'
import {change, get, now} from '../../../core/api.js'
import {formatRecent, isolate} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {queueName} from '../centre.js'
import {apiPath, formValue, sum} from '../shared.js'
import {radioGroup} from './choices.js'
import {durationFields, MINUTE_MS} from './duration.js'
import {cached, planList, preview} from './preview.js'

/**
 * @typedef {import('../centre.js').Queue} Queue
 * @typedef {Pick<import('../centre.js').Centre, 'queues'>} Names
 * @typedef {import('./preview.js').Preview} Preview
 */

const CLOSURE_MINUTES = [15, 30, 60, 120, 240, 480, 1_440, 4_320]
const WAITING_STATES = ['scheduled', 'queued', 'stranded']

/** @param {import('./preview.js').ArrivalEffect} effect */
const isAccepted = ({queue, fate}) => typeof fate !== 'string' && fate.queue === queue

/** Words what happens to new contacts, naming any channels and any queue other than `own`. @param {Names} centre @param {string} own @param {import('./preview.js').ArrivalEffect} effect */
function describeArrivals(centre, own, effect) {
  const {queue, channels, fate} = effect
  let text = fate === 'reject' ? t('dashboard-plan-new-rejected') : t('dashboard-plan-new-callback')
  if (isAccepted(effect)) text = t('dashboard-plan-new-accepted')
  else if (typeof fate !== 'string')
    text = t('dashboard-plan-new-overflow', {queue: isolate(queueName(centre, fate.queue))})
  const subjects = channels.map(channel => t(`dashboard-channel-${channel}`))
  if (queue !== own) subjects.unshift(isolate(queueName(centre, queue)))
  return subjects.length ? `${subjects.join(', ')}: ${text}` : text
}

/** @param {Names} centre @param {Pick<Queue, 'queue' | 'when_closed' | 'closed_until'>} closed @param {Preview} predicted */
export function describeClosure(
  centre,
  {queue, when_closed: rule, closed_until: earlier},
  {fates = [], newcomers = []},
) {
  // Without a prediction, the queue's own rule is the best guess.
  const arrivals = newcomers.some(it => it.queue === queue)
    ? newcomers
    : [{queue, channels: [], fate: rule}, ...newcomers]
  const count = (/** @type {(state: string) => boolean} */ matches) =>
    sum(fates, it => (it.queue === queue && matches(it.state) ? it.contacts : 0))
  const [rejected, waiting] = [count(state => state === 'flushed'), count(state => WAITING_STATES.includes(state))]
  return [
    ...arrivals.map(effect => describeArrivals(centre, queue, effect)),
    rejected > 0 && t('dashboard-plan-rejected', {count: rejected}),
    waiting > 0 && t('dashboard-plan-kept', {count: waiting}),
    count(() => true) > rejected + waiting && t('dashboard-plan-agents-keep'),
    earlier && t('dashboard-plan-replaces-closure', {time: formatRecent(Date.parse(earlier))}),
  ]
}

/** @param {Names} centre @param {string} queue @param {Preview} predicted */
export function describeReopening(centre, queue, {fates = [], newcomers = []}) {
  const offered = sum(fates, it => (it.state === 'offered' ? it.contacts : 0))
  const notable = newcomers.filter(it => it.queue !== queue || !isAccepted(it))
  return [
    t('dashboard-plan-reopens'),
    ...notable.map(effect => describeArrivals(centre, queue, effect)),
    offered > 0 && t('dashboard-plan-offered', {count: offered}),
  ]
}

/**
 * Returns a function that changes a queue at the revision that the user saw. After a failure it
 * reads the queue again, so that a second, deliberate attempt can succeed.
 * @param {Queue} queue
 */
export function queueChanger({queue, revision}) {
  let expected = revision
  return async (/** @type {string} */ action, /** @type {object} */ body) => {
    try {
      await change('POST', `${apiPath('queues', queue)}/${action}`, {...body, revision: expected})
    } catch (error) {
      expected = (await get(apiPath('queues', queue)).catch(() => null))?.revision ?? expected
      throw error
    }
  }
}

/** @param {string} queue */
async function undoClosure(queue) {
  await queueChanger(await get(apiPath('queues', queue)))('reopen', {reason: t('dashboard-undo-reason')})
  toast(t('dashboard-undone'))
}

/** @param {import('../index.js').ActionContext} context @param {Queue} queue */
export function closeQueue({live, signal}, queue) {
  const [duration, predict, send] = [durationFields(CLOSURE_MINUTES), cached(preview), queueChanger(queue)]
  const options = ['keep', 'reject'].map(value => ({value, label: t(`dashboard-waiting-${value}`)}))
  const waiting = radioGroup(t('dashboard-waiting-contacts'), 'waiting', options, 'keep')
  const confirmation = field({label: t('dashboard-type-queue-name'), name: 'confirmation', autocomplete: 'off'})
  confirmation.hidden = true
  waiting.addEventListener('input', event => {
    confirmation.hidden = /** @type {HTMLInputElement} */ (event.target).value !== 'reject'
  })
  const isFlush = (/** @type {HTMLFormElement} */ form) => formValue(form, 'waiting') === 'reject'
  // The immediate effects do not depend on the length.
  const previewEnd = new Date(now() + 1_440 * MINUTE_MS).toISOString()
  return confirmPlan({
    title: t('dashboard-close-named', {name: queue.name}),
    fields: [waiting, confirmation, duration.element],
    submitLabel: t('dashboard-close-queue'),
    danger: true,
    reasonRequired: true,
    signal,
    async plan(form) {
      const predicted = await predict({close: {queue: queue.queue, until: previewEnd, flush: isFlush(form)}})
      const when = duration.describe(form)
      return planList(
        [...describeClosure(live.current, queue, predicted), when && t('dashboard-plan-closure-ends', {when})],
        predicted,
      )
    },
    async apply({form, reason}) {
      const flush = isFlush(form)
      if (flush && formValue(form, 'confirmation') !== queue.name) {
        throw new FieldError('confirmation', t('dashboard-wrong-queue-name', {name: queue.name}))
      }
      await send('close', {until: new Date(now() + (duration.read(form) ?? 0)).toISOString(), flush, reason})
      const undo = {label: t('dashboard-undo'), run: () => undoClosure(queue.queue).catch(toastError)}
      toast(t('dashboard-queue-closed', {name: queue.name}), {action: flush || queue.closed_until ? undefined : undo})
    },
  })
}

/** @param {import('../index.js').ActionContext} context @param {Queue} queue */
export function reopenQueue({live, signal}, queue) {
  const [predict, send] = [cached(preview), queueChanger(queue)]
  return confirmPlan({
    title: t('dashboard-reopen-named', {name: queue.name}),
    submitLabel: t('dashboard-reopen-queue'),
    reasonRequired: true,
    signal,
    async plan() {
      const predicted = await predict({reopen: {queue: queue.queue}})
      return planList(describeReopening(live.current, queue.queue, predicted), predicted)
    },
    async apply({reason}) {
      await send('reopen', {reason})
      toast(t('dashboard-queue-reopened', {name: queue.name}))
    },
  })
}
