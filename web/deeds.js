/** What the buttons beside a contact do, by their `data-do`. Others send the act of that name. */
import {openCustomer} from './crm.js'
import {recall, remember} from './kept.js'
import {isOpen} from './link.js'
import {promise} from './promises.js'
import {pickTarget} from './targets.js'
import {t} from './text.js'

/** A contact ends without its notes if they take longer. They are sent all the same. */
const NOTES_MS = 1_000

/** @typedef {import('./contact.js').ContactView} View */

/** @type {Record<string, (view: View, about: DOMStringMap) => unknown>} */
export const deeds = {
  accept(view) {
    const accepted = view.act('accept')
    // Browsers open a window only at the moment when somebody presses something.
    openCustomer(view.element)
    return accepted
  },
  mute: view => view.act('mute', {muted: true}),
  unmute: view => view.act('mute', {muted: false}),
  record: view => record(view, true),
  'pause-recording': view => record(view, false),

  async ask(view) {
    const to = await pickTarget(t('Ask'), view.contact)
    if (!to) return
    const consult = crypto.randomUUID()
    // The contact centre names somebody as soon as their phone rings.
    remember(view.contact, {asked: {...recall(view.contact).asked, [consult]: to}})
    await view.act('consult', {consult, to})
  },
  async pass(view) {
    const to = await pickTarget(t('Pass on'), view.contact)
    if (to) await withNotes(view, 'transfer', {to})
  },
  confer: (view, {consult}) => view.act('conference', {consult}),
  enough: (view, {consult}) => view.act('end-consult', {consult}),
  give: (view, {agent, number}) => withNotes(view, 'transfer', {to: number ? {number} : {agent}}),

  end: view => withNotes(view, 'end'),
  complete: view => withNotes(view, 'complete', said(view)),

  choose(view, {result}) {
    remember(view.contact, {disposition: result})
    return say(view)
  },
  solved(view) {
    remember(view.contact, {isSolved: !recall(view.contact).isSolved})
    // Without a result, it is sent when the agent finishes.
    return said(view).disposition && say(view)
  },
  async later(view) {
    const note = await promise(view)
    if (note) view.write([note, view.notes.text].filter(Boolean).join('\n'))
  },
}

/** @param {View} view @param {boolean} on */
async function record(view, on) {
  await view.act('record', {on})
  remember(view.contact, {isPaused: !on})
}

/** What was chosen. Nobody was helped unless the agent says so. @param {View} view */
function said({contact}) {
  const {disposition, isSolved} = recall(contact)
  return {disposition, resolved: disposition ? isSolved === true : isSolved}
}

/** Tells the contact centre what was chosen, as soon as a gateway answers. @param {View} view */
export async function say(view) {
  remember(view.contact, {isUnsaid: true})
  try {
    await view.act('disposition', said(view))
  } catch (error) {
    if (isOpen(error)) return say(view)
    remember(view.contact, {isUnsaid: undefined})
    throw error
  }
  remember(view.contact, {isUnsaid: undefined})
}

/** @param {View} view @param {string} what @param {object} [more] */
async function withNotes(view, what, more) {
  const late = new Promise(done => setTimeout(done, NOTES_MS))
  await Promise.race([view.notes.flush().catch(() => {}), late])
  return view.act(what, more)
}
