/** Moves an unanswered contact to another queue, or rejects it. */

import {field} from '../../../components/field.js'
import {confirmPlan} from '../../../components/plan-dialog.js'
import {toast} from '../../../components/toast.js'
import {change} from '../../../core/api.js'
import {formatPhone, isolate} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {personName, queueName, queueOptions} from '../centre.js'
import {hasQueue} from '../scope.js'
import {apiPath, formValue} from '../shared.js'
import {cached, planList, preview} from './preview.js'

/**
 * @typedef {object} LiveContact
 * @property {string} contact
 * @property {string} state
 * @property {string} channel
 * @property {string | null} waits_as
 * @property {string} queue
 * @property {string | null} agent
 * @property {string | null} arrived_at
 * @property {Record<string, string>} attributes
 * @typedef {import('../centre.js').Centre} Centre
 */

const UNANSWERED_STATES = ['scheduled', 'queued', 'stranded', 'offered', 'accepted']

/** @param {LiveContact} contact */
export const isUnanswered = ({state, channel}) => UNANSWERED_STATES.includes(state) && channel !== 'outgoing'

/** Returns the customer's name or number, or else the contact's id. @param {Pick<LiveContact, 'contact' | 'attributes'>} contact */
export function customerLabel({contact, attributes: {name, callback, from, to}}) {
  const number = from || callback || to
  return name || (number ? formatPhone(number) : contact)
}

/**
 * Returns the other queues that take the contact. A customer who has answered a callback may also
 * wait in a queue that takes only calls.
 * @template {{queue: string, channels: string[]}} Q
 * @param {Pick<LiveContact, 'queue' | 'channel' | 'waits_as'>} contact
 * @param {Q[]} queues
 */
export const eligibleQueues = ({queue: own, channel, waits_as: waitsAs}, queues) =>
  queues.filter(({queue, channels}) => queue !== own && channels.some(it => it === channel || it === waitsAs))

/** @param {Centre} centre @param {LiveContact} contact */
const withdrawnOffer = (centre, {agent}) =>
  agent && t('dashboard-plan-offer-withdrawn', {name: isolate(personName(centre, agent))})

/** @param {Centre} centre @param {LiveContact} contact @param {string} target @param {import('./preview.js').Preview} predicted */
export function describeContactMove(centre, contact, target, {fates = []}) {
  const effect = fates.find(({first}) => first.includes(contact.contact))
  if (!effect) return [withdrawnOffer(centre, contact)]
  const reached = centre.queues.find(({queue}) => queue === target && queue === effect.queue)
  return [
    effect.queue !== target && t('dashboard-plan-target-overflows'),
    t('dashboard-plan-waits-in', {queue: isolate(queueName(centre, effect.queue))}),
    t('dashboard-plan-steps-restart'),
    reached && t('dashboard-plan-target-load', {waiting: reached.waiting, available: reached.agents.free}),
    effect.state === 'offered' && t('dashboard-plan-offered', {count: 1}),
    withdrawnOffer(centre, contact),
    reached?.open === false && effect.callback && t('dashboard-plan-target-calls-back'),
  ]
}

/** @param {import('../index.js').ActionContext} context @param {LiveContact} contact */
export function moveContact({live, user, signal}, contact) {
  const [name, predict] = [customerLabel(contact), cached(preview)]
  // Live figures would keep changing the plan while it awaits confirmation.
  const centre = live.current
  const queues = eligibleQueues(contact, centre.queues).filter(({queue}) => hasQueue(user.supervises, queue))
  const options = [{value: '', label: '–'}, ...queueOptions({queues})]
  return confirmPlan({
    title: t('dashboard-move-named', {name}),
    fields: [field({label: t('dashboard-new-queue'), name: 'queue', type: 'select', options, required: true})],
    submitLabel: t('dashboard-move-contact'),
    reasonRequired: true,
    signal,
    async plan(form) {
      const queue = formValue(form, 'queue')
      if (!queue) return planList([queues.length ? t('dashboard-plan-choose-queue') : t('dashboard-plan-no-queue')])
      const predicted = await predict({move: {contact: contact.contact, queue}})
      return planList(describeContactMove(centre, contact, queue, predicted), predicted)
    },
    async apply({form, reason}) {
      await change('POST', `${apiPath('contacts', contact.contact)}/move`, {queue: formValue(form, 'queue'), reason})
      toast(t('dashboard-moved', {name}))
    },
  })
}

/** @param {import('../index.js').ActionContext} context @param {LiveContact} contact */
export function rejectContact({live, signal}, contact) {
  const [name, predict] = [customerLabel(contact), cached(preview)]
  return confirmPlan({
    title: t('dashboard-reject-named', {name}),
    submitLabel: t('dashboard-reject-contact'),
    danger: true,
    reasonRequired: true,
    signal,
    async plan() {
      const predicted = await predict({remove: {contact: contact.contact}})
      return planList([t('dashboard-plan-reject'), withdrawnOffer(live.current, contact)], predicted)
    },
    async apply({reason}) {
      await change('POST', `${apiPath('contacts', contact.contact)}/remove`, {reason})
      toast(t('dashboard-rejected', {name}))
    },
  })
}
