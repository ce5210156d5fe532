/** Calls that agents make to customers. */
import {fillIn} from './dialogs.js'
import {ask} from './link.js'
import {act, beAtWork} from './seat.js'
import {numberIn} from './targets.js'
import {phone} from './words.js'

/** Stands before the id of a person: the queue for which they have called a customer last. */
const CALLED_FOR = 'quorumcall.called-for.'

/** What the list of customers to call back has said: `/#call=+380441234567&queue=billing`. */
const inAddress = () => new URLSearchParams(location.hash.slice(1))

/** Whether that list has opened the page for a call. */
export const isToCall = () => inAddress().has('call')

/** @param {string} me the id of the agent */
export async function callSomebody(me) {
  const said = inAddress()
  const usual = said.get('queue') ?? localStorage.getItem(CALLED_FOR + me)
  const queues = await queuesWith(usual)
  // Another call begins with an empty form. But until there is one, the address keeps the number.
  if (said.has('call')) history.replaceState(null, '', location.pathname)
  const filled = await fillIn('calling', form => {
    const {number, queue} = /** @type {Record<string, HTMLInputElement>} */ (/** @type {unknown} */ (form.elements))
    queue.replaceChildren(...queues.map(({id, name}) => new Option(name, id)))
    // If that queue is gone, none is chosen, and the agent has to do it.
    if (usual) queue.value = usual
    number.value = phone(numberIn(said.get('call') ?? ''))
  })
  if (!filled) return
  const number = numberIn(String(filled.get('number')))
  const queue = String(filled.get('queue'))
  localStorage.setItem(CALLED_FOR + me, queue)
  // The list of customers to call back is also there for agents who have ended their work.
  await beAtWork()
  await act({do: 'call', contact: crypto.randomUUID(), queue, number})
}

/**
 * The queues to choose from. The contact centre lists the first 100, so this one is asked for if it is not among them.
 * @param {string | null} id
 * @returns {Promise<import('./targets.js').Targets['queues']>}
 */
async function queuesWith(id) {
  const list = async (/** @type {string} */ filter) =>
    (await ask('GET', `/seat/targets?filter=${encodeURIComponent(filter)}`)).queues
  const isThis = (/** @type {{id: string}} */ queue) => queue.id === id
  const first = await list('')
  return !id || first.some(isThis) ? first : [...(await list(id)).filter(isThis), ...first]
}
