/** Since when an agent has been doing something with each contact: the gateway does not tell it. */
import {recall, remember} from './kept.js'

/** Hold is a part of the conversation. */
const PHASES = {held: 'connected'}

/**
 * Gives the contacts of a new state their times by the clock of this computer.
 * @param {import('./seat.js').State} state
 * @param {boolean} isGoingOn whether it follows the state before at once: then what is new began now
 */
export function withTimes(state, isGoingOn) {
  const now = Date.now()
  const contacts = state.contacts.map(contact => {
    const before = recall(contact)
    const phase = PHASES[contact.state] ?? contact.state
    if (before.phase !== phase) {
      const since = isGoingOn ? now : undefined
      Object.assign(before, {phase, since})
      remember(contact, {phase, since})
    }
    const ends = contact.ends_in_ms == null ? undefined : now + contact.ends_in_ms
    return {...contact, since: before.since, ends}
  })
  return {...state, contacts}
}
