/** How a supervisor listens to a conversation: a phone rings, and lets them hear it. */
import {write} from './figures.js'
import {get} from './fresh.js'
import {Refusal} from './link.js'
import {getQueues, getSites} from './lists.js'
import {hasContact} from './part.js'
import {done, propose} from './propose.js'
import {t} from './text.js'
import {CALLS, beside, customer} from './words.js'

/** Stands before the id of a person: the phone from which they have listened last, and its city. */
const PHONE = 'quorumcall.ear.'

/** Refusals to ring a phone: an agent has a call there, or the telephone system says that it does not ring. */
const SILENT = ['agent-busy', 'phone-silent']

/** @typedef {import('./roster.js').Agent} Agent */

/**
 * The calls of an agent that a supervisor may hear now. Of letters there is nothing to hear.
 * @param {Agent} agent
 * @param {import('./part.js').Part} part
 */
export async function calls(agent, part) {
  const isTalk = (/** @type {{state: string}} */ {state}) => state === 'connected' || state === 'held'
  const theirs = agent.contacts.filter(one => isTalk(one) && hasContact(part, one.queue, agent))
  const all = theirs.map(({contact}) => get(`/v1/contacts/${encodeURIComponent(contact)}`))
  return (await Promise.all(all)).filter(one => isTalk(one) && one.agent === agent.agent && CALLS.includes(one.channel))
}

/**
 * Reads what there is to choose from, and gives what opens the form.
 * @param {Agent} agent
 * @param {import('./sign-in.js').Person} me
 */
export async function listen(agent, me) {
  const [{queues}, sites, found] = await Promise.all([getQueues(), getSites(), calls(agent, me.supervises)])
  const names = new Map(queues.map(({queue, name}) => [queue, name]))
  let heard = found
  return () =>
    propose(
      'listen',
      form => {
        const find = (/** @type {string} */ what) => /** @type {HTMLInputElement} */ (form.querySelector(what))
        write(find('h2'), t('{name}: listen in', {name: agent.name}))
        // The request names the contact, so that nobody hears the next customer by accident.
        const contacts = heard.map(call => {
          const {contact, queue} = call
          return new Option(beside([customer(call, contact).name, names.get(queue) ?? queue]), contact)
        })
        find('[name=contact]').replaceChildren(...contacts)
        // The same number is somebody else's phone in another city.
        const last = JSON.parse(localStorage.getItem(PHONE + me.person) ?? '{}')
        const cities = sites.map(({site, name}) => new Option(name, site, false, site === last.site))
        find('[name=site]').replaceChildren(new Option('–', ''), ...cities)
        find('[name=phone]').value = last.phone ?? ''
        return () => t('Your phone rings. Answer it to hear the conversation.')
      },
      async (filled, change) => {
        const {contact, ...wanted} = Object.fromEntries(filled)
        const {phone, site} = wanted
        try {
          await change(`/v1/contacts/${encodeURIComponent(String(contact))}/listen`, wanted)
          localStorage.setItem(PHONE + me.person, JSON.stringify({phone, site}))
          done(agent)
        } catch (error) {
          // The conversation may be over.
          const now = get(`/v1/agents/${encodeURIComponent(agent.agent)}`)
          heard = await now.then(agent => calls(agent, me.supervises)).catch(() => heard)
          if (!(error instanceof Refusal && SILENT.includes(error.code))) throw error
          return t('This phone does not ring: it is in a call, or cannot be reached.')
        }
      },
    )
}
