/** One contact that is over, whole: what is known of it, and all notes. */
import {fillIn} from './dialogs.js'
import {mail} from './export.js'
import {showFacts, write} from './figures.js'
import {dayOf, later} from './period.js'
import {beside, customer, facts} from './words.js'

/**
 * @param {any} contact as the gateway has it
 * @param {[string, string][]} known what the list tells of it, by its headings
 * @param {string} notes
 */
export const openRecord = (contact, known, notes) =>
  fillIn('record', form => {
    const find = (/** @type {string} */ what) => /** @type {HTMLElement} */ (form.querySelector(what))
    const {name, number} = customer(contact)
    const title = beside([name, number])
    const all = [...known.filter(([, value]) => value), ...facts(contact)]
    write(find('h2'), title)
    showFacts(find('dl'), all)
    write(find('.said'), notes)
    const lines = [addressOf(contact), '', ...all.map(([name, value]) => `${name}: ${value}`), '', notes]
    const link = /** @type {HTMLAnchorElement} */ (find('a'))
    link.href = mail(title, lines)
  })

/** What finds the contact again. @param {{contact: string, closed_ms: number}} contact */
function addressOf({contact, closed_ms: closed}) {
  // In no time zone, the day of its end is another one than these.
  const day = dayOf(closed, 'UTC')
  const query = new URLSearchParams({text: contact, from: later(day, -1), to: later(day, 2)})
  return new URL(`/floor#contacts?${query}`, location.href).href
}
