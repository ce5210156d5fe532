/** Chats, e-mails and messages that others have got because the agent was away for too long. */
import {keep, write} from './figures.js'
import {dismiss, keyOf, missed} from './kept.js'
import {Refusal, ask} from './link.js'
import {make} from './page.js'
import {t} from './text.js'
import {beside, customer, kind, when} from './words.js'

const AGAIN_MS = 30_000

const place = /** @type {HTMLElement} */ (document.getElementById('returned'))
const [list, close] = /** @type {HTMLElement[]} */ ([...place.children])

/**
 * @typedef {import('./kept.js').Named} Named
 * @typedef {{
 *   since: string, queue_name: string, channel: string, attributes: Record<string, string>, colleague: string | null,
 * }} Returned
 */

/**
 * What the contact centre says of conversations that are gone. Undefined: nothing yet.
 * @type {Map<string, Returned | undefined>}
 */
const said = new Map()

/** Asks it whether others have got one. @param {Named} contact */
async function look(contact) {
  const key = keyOf(contact)
  said.set(key, undefined)
  try {
    said.set(key, await ask('GET', `/seat/returned?${new URLSearchParams({contact: contact.contact})}`))
  } catch (error) {
    if (error instanceof Refusal && error.status === 404) dismiss(contact)
    else setTimeout(() => said.delete(key), AGAIN_MS)
  }
}

/** Those that others have got. */
const returned = () => missed().filter(contact => said.get(keyOf(contact)))

/** Says it until the agent has read it. */
export function showReturned() {
  for (const contact of missed()) if (!said.has(keyOf(contact))) look(contact)
  const all = returned()
  place.hidden = !all.length
  const row = () => make('p', {}, make('b'), ' ', make('span'))
  keep(list, all, keyOf, row, ({children: [who, what]}, contact) => {
    const about = /** @type {Returned} */ (said.get(keyOf(contact)))
    write(who, beside([customer(about).name, kind(about.channel)]))
    const values = {time: when(about.since), queue: about.queue_name, name: about.colleague ?? ''}
    const news = about.colleague
      ? t('You were away since {time}. Your colleague {name} took it over.', values)
      : t('You were away since {time}. It went back to the queue {queue}, so that a colleague can take it.', values)
    write(what, news)
  })
}

close.onclick = () => {
  returned().forEach(dismiss)
  showReturned()
}
