/** What is known of a contact's customer: the card that the gateway has. */
import {keep, write} from './figures.js'
import {ask} from './link.js'
import {called} from './names.js'
import {make} from './page.js'
import {nameOf, t} from './text.js'
import {beside, ending, kind, when} from './words.js'

/**
 * @typedef {{
 *   arrived_at: string, channel: string, queue: string, outcome: string, agent: string | null, disposition: string | null,
 *   notes: string, waited_ms: number,
 * }} Past
 * @typedef {{
 *   queue_name: string, why: string, waited_ms: number, past: Past[], more: number, incomplete: boolean,
 *   page: import('./crm.js').Page | null,
 * }} Card
 */

const AGAIN_MS = 1_000
const TRIES = 5

/**
 * The card of a contact. A gateway elsewhere may know the contact a moment later.
 * @param {import('./kept.js').Named} contact
 * @param {number} [tries]
 * @returns {Promise<Card>}
 */
export async function cardOf({contact, token}, tries = TRIES) {
  try {
    return await ask('GET', `/seat/card?${new URLSearchParams({contact, token: String(token)})}`)
  } catch (error) {
    if (tries === 1) throw error
    await new Promise(done => setTimeout(done, AGAIN_MS))
    return cardOf({contact, token}, tries - 1)
  }
}

/**
 * @param {HTMLElement} place
 * @param {Card | undefined} card
 * @param {{id: string, name: string}[]} dispositions
 * @param {string} me
 */
export function showPast(place, card, dispositions, me) {
  place.hidden = !card
  if (!card) return
  const list = /** @type {Element} */ (place.querySelector('ol'))
  const row = () => make('li', {}, make('p', {className: 'soft'}), make('p'), make('p'))
  const key = (/** @type {Past} */ {arrived_at, queue}) => `${arrived_at} ${queue}`
  keep(list, card.past, key, row, ({children: [head, result, notes]}, past) => {
    const who = past.agent === me ? t('you') : past.agent && called('agents', past.agent)
    write(head, beside([when(past.arrived_at), kind(past.channel), who]))
    const known = dispositions.find(({id}) => id === past.disposition)
    write(result, known ? nameOf(known) : past.disposition ?? (past.notes ? '' : ending(past)))
    write(notes, past.notes)
  })
  const texts = [
    card.past.length ? '' : t('No earlier contacts to show.'),
    card.more ? t('{count} earlier one.', '{count} earlier ones.', {count: card.more}) : '',
    card.incomplete ? t('There may be more: this city does not have all records yet.') : '',
  ]
  write(/** @type {Element} */ (place.querySelector(':scope > p')), texts.filter(Boolean).join(' '))
}
