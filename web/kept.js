/**
 * What this browser notes of the contacts at hand, for all tabs of a person: a refresh in a conversation loses nothing.
 * @typedef {{
 *   phase?: string, since?: number, notes?: string, disposition?: string, isSolved?: boolean, promised?: number,
 *   isPaused?: boolean, isMutedLocally?: boolean, isMissed?: boolean, isUnsaid?: boolean, asked?: Record<string, import('./targets.js').Target>,
 * }} Kept what the agent does and since when; notes that are not at the contact centre yet; what was chosen; the time of
 *   a call that was promised; whether the recording is paused; whether a conversation was gone when the agent came back; whether
 *   the contact centre has yet to hear what was chosen; and whom the agent wanted to ask, by the ids of the questions
 * @typedef {{contact: string, token: number}} Named
 */

let name = 'quorumcall.contacts'

/** Takes what this person has noted, and not others at the same computer. @param {string} person */
export const keepFor = person => (name = `quorumcall.contacts.${person}`)

/** @returns {Record<string, Kept>} */
const all = () => JSON.parse(localStorage.getItem(name) ?? '{}')

/** @param {Named} contact */
export const keyOf = ({contact, token}) => `${token} ${contact}`

/** @param {string} key @returns {Named} */
function named(key) {
  const end = key.indexOf(' ')
  return {contact: key.slice(end + 1), token: Number(key.slice(0, end))}
}

/** @param {Named} contact @returns {Kept} */
export const recall = contact => all()[keyOf(contact)] ?? {}

/** @param {Named} contact @param {Kept} news */
export function remember(contact, news) {
  const kept = all()
  const key = keyOf(contact)
  localStorage.setItem(name, JSON.stringify({...kept, [key]: {...kept[key], ...news}}))
}

/** Notes which conversations are gone. @param {Named[]} contacts those at hand now */
export function missOthers(contacts) {
  const here = new Set(contacts.map(({contact}) => contact))
  for (const [key, {phase}] of Object.entries(all())) {
    const contact = named(key)
    if (phase === 'connected' && !here.has(contact.contact)) remember(contact, {isMissed: true})
  }
}

/** Conversations that were gone when the agent came back, until they have read why. @returns {Named[]} */
export const missed = () =>
  Object.entries(all()).flatMap(([key, {isMissed}]) => (isMissed ? [named(key)] : []))

/** The agent has read it, or there is nothing to say. @param {Named} contact */
export const dismiss = contact => remember(contact, {phase: undefined, isMissed: undefined})

/**
 * Forgets all contacts but these, and those whose notes have not been sent, or of which the agent has yet to hear.
 * @param {Named[]} contacts
 * @returns {(Named & {notes: string})[]} the notes that have not been sent
 */
export function forgetOthers(contacts) {
  const here = new Set(contacts.map(keyOf))
  const isKept = (/** @type {[string, Kept]} */ [key, {notes, isMissed}]) =>
    here.has(key) || notes !== undefined || isMissed
  const kept = Object.entries(all()).filter(isKept)
  localStorage.setItem(name, JSON.stringify(Object.fromEntries(kept)))
  const unsent = kept.filter(([key, {notes}]) => !here.has(key) && notes !== undefined)
  return unsent.map(([key, {notes = ''}]) => ({...named(key), notes}))
}
