/** What a supervisor does with a contact that nobody has answered: it waits in another queue, or is turned away. */
import {showField} from './dialogs.js'
import {write} from './figures.js'
import {hasQueue} from './part.js'
import {done, forecaster, propose, whyRefused} from './propose.js'
import {agentName} from './roster.js'
import {t} from './text.js'
import {beside, customer, kind, sentences} from './words.js'

const UNANSWERED = ['scheduled', 'queued', 'stranded', 'offered', 'accepted']

/**
 * @typedef {{
 *   contact: string, state: string, channel: string, waits_as: string | null, queue: string, agent: string | null,
 *   attributes: Record<string, string>,
 * }} Contact
 * @typedef {import('./queue.js').Queue} Queue
 */

/** Whether no agent has it yet. @param {Contact} contact */
export const isUnanswered = ({state, channel}) => UNANSWERED.includes(state) && channel !== 'outgoing'

/**
 * The other queues that take a contact. Whoever was called back and is on the line may also wait where nobody is called back.
 * @param {Pick<Contact, 'queue' | 'channel' | 'waits_as'>} contact
 * @param {Queue[]} queues
 */
export const othersFor = ({queue: own, channel, waits_as}, queues) =>
  queues.filter(({queue, channels}) => queue !== own && channels.some(one => one === channel || one === waits_as))

/**
 * Asks what to do and why until it is done, or left.
 * @param {Contact} contact
 * @param {Queue[]} queues
 * @param {import('./sign-in.js').Person} me
 */
export function redirect(contact, queues, me) {
  const {contact: id} = contact
  const path = `/v1/contacts/${encodeURIComponent(id)}`
  const others = othersFor(contact, queues).filter(({queue}) => hasQueue(me.supervises, queue))
  const names = new Map(queues.map(({queue, name}) => [queue, name]))
  const {name, number} = customer(contact, id)
  return propose(
    'waiting',
    form => {
      const {what, to} = /** @type {Record<string, HTMLInputElement>} */ (/** @type {unknown} */ (form.elements))
      const whom = beside([kind(contact.channel), name, number, name === id ? '' : id])
      write(/** @type {Element} */ (form.querySelector('h2')), whom)
      to.replaceChildren(new Option('–', ''), ...others.map(({queue, name}) => new Option(name, queue)))
      const foretell = forecaster()
      return async () => {
        const isMoved = what.value !== 'remove'
        showField(to, isMoved)
        const queue = isMoved ? others.find(({queue}) => queue === to.value) : undefined
        if (isMoved && !queue) return ''
        const forecast = await foretell(queue ? {move: {contact: id, queue: queue.queue}} : {remove: {contact: id}})
        return whyRefused(forecast, 'queue-closed') || sentences(plan(contact, queue, names, forecast))
      }
    },
    async (filled, change) => {
      const reason = filled.get('reason')
      if (filled.get('what') === 'remove') await change(`${path}/remove`, {reason})
      else await change(`${path}/move`, {queue: filled.get('to'), reason})
      done({name})
    },
  )
}

/**
 * What it means for the customer, as the console says it, too.
 * @param {Contact} contact
 * @param {Queue | undefined} to the other queue; none: the customer is turned away
 * @param {Map<string, string>} names of queues
 * @param {import('./propose.js').Forecast} forecast
 */
export function plan(contact, to, names, {refusal, fates = []}) {
  if (refusal?.code === 'queue-closed') return [t('the queue is closed, and turns such contacts away')]
  const agent = agentName(contact.agent)
  const back = agent ? [t('the offer to {agent} is taken back', {agent})] : []
  const unknown = refusal ? [t('no city can tell now what follows')] : []
  if (!to) {
    return [t('the customer is TURNED AWAY, and loses the place'), t('this cannot be undone'), ...back, ...unknown]
  }
  const fate = fates.find(({first}) => first.includes(contact.contact))
  if (!fate) return [...unknown, ...back]
  const isThere = fate.queue === to.queue
  const queue = names.get(fate.queue) ?? fate.queue
  return [
    t('waits in {queue} with its own arrival', {queue}),
    t('its steps begin anew'),
    isThere
      ? t('waiting there: {waiting}, free agents: {free}', {waiting: to.waiting, free: to.agents.free})
      : t('the queue is CLOSED now, and sends it there'),
    ...(fate.state === 'offered' ? [t('an agent is offered it at once')] : []),
    ...back,
    ...(isThere && !to.open && fate.callback
      ? [t('the queue is CLOSED now: the customer is called back when it opens')]
      : []),
  ]
}
