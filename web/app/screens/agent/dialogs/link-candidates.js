/** The customers to whom a contact's customer can be linked. No DOM. */
import {parseNumber} from '../model.js'

/**
 * @typedef {import('../contact-list.js').FoundContact} FoundContact
 * @typedef {{id: string, name?: string | null, latest?: FoundContact}} LinkCandidate Without `latest`, the id is an
 *   address or number that has no visible contacts.
 */

const ADDRESS = /^[^\s@]+@[^\s@.]+(\.[^\s@.]+)+$/
/** Shorter numbers are extensions, or parts of a number. */
const NUMBER_DIGITS_MIN = 7

/**
 * Returns the distinct customers of the found contacts, or else the search text if it is an address or number.
 * @param {string} text The search text.
 * @param {FoundContact[]} contacts The latest first.
 * @param {string[]} own The ids that the customer already has.
 * @returns {LinkCandidate[]}
 */
export function linkCandidates(text, contacts, own) {
  /** @type {LinkCandidate[]} */
  const found = [...new Set(contacts.map(({customer}) => customer))].flatMap(id => {
    const group = contacts.filter(({customer}) => customer === id)
    return id ? [{id, name: group.find(({name}) => name)?.name, latest: group[0]}] : []
  })
  const number = parseNumber(text)
  const isAddress = ADDRESS.test(text)
  const typed = isAddress ? text.toLowerCase() : number.length >= NUMBER_DIGITS_MIN ? number : ''
  // A national number is the end of its international form.
  const isFound = found.some(({id}) => (isAddress ? id === typed : id.endsWith(typed.replace(/^0+/, ''))))
  return [...found, ...(typed && !isFound ? [{id: typed}] : [])].filter(({id}) => !own.includes(id))
}
