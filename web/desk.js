/** The contacts that the agent has: which of them is shown, and what a new offer sets off. */
import {ContactView} from './contact.js'
import {keep, write} from './figures.js'
import {forgetOthers, keyOf} from './kept.js'
import {Refusal, ask} from './link.js'
import {namesOf} from './names.js'
import {sendRest} from './notes.js'
import {make} from './page.js'
import {cardOf} from './past.js'
import {showReturned} from './returned.js'
import {ring, silence, tell} from './ring.js'
import {act, isFirst} from './seat.js'
import {mostUrgent} from './standing.js'
import {t} from './text.js'
import {CALLS, beside, customer, doing} from './words.js'

/** @typedef {import('./seat.js').Contact} Contact */

const $ = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id))

/** @type {Map<string, ContactView>} */
const views = new Map()
/** The contact that is shown. Offers are shown besides. */
let chosen = ''
/** Whether notes of before a refresh were looked for. */
let isTidy = false
/** Whoever presses something within this time after a change has aimed at what stood there before. */
const SEEN_MS = 500
/** When contacts or their buttons have changed their places last. */
let moved = -Infinity

$('contacts').addEventListener(
  'click',
  event => {
    // Keys and screen readers press what they have found, wherever it is now.
    if (!event.detail || performance.now() - moved > SEEN_MS) return
    event.preventDefault()
    event.stopPropagation()
    const [view] = views.values()
    view?.complain(new Refusal({status: 0, code: 'moved', detail: ''}))
  },
  true,
)

/** Changes what stands above the contacts, which may give them other places. @param {() => void} change */
export function changeAbove(change) {
  const top = $('contacts').offsetTop
  change()
  if ($('contacts').offsetTop !== top) moved = performance.now()
}

/**
 * Shows the contacts, and gives the view of the one that is in front.
 * @param {Contact[] | undefined} known undefined: not known yet, or not any more
 * @param {import('./contact.js').Disposition[]} dispositions
 * @param {(error: unknown) => void} complain
 */
export function showContacts(known, dispositions, complain) {
  const contacts = known ?? []
  const keys = new Set(contacts.map(keyOf))
  const gone = [...views].filter(([key]) => !keys.has(key))
  for (const [key, view] of gone) {
    view.element.remove()
    views.delete(key)
  }
  // Nothing has moved in an empty place.
  const wasEmpty = !views.size && !gone.length
  let hasMoved = gone.length > 0
  changeAbove(showReturned)
  if (known && (gone.length || !isTidy)) tidy(known)
  for (const contact of contacts) {
    const before = views.get(keyOf(contact))
    if (before?.contact.state !== contact.state) hasMoved = true
    const view = before ?? add(contact, complain)
    // Whom one answers is in front.
    if (view.contact.state === 'offered' && contact.state !== 'offered') chosen = keyOf(contact)
    view.show(contact, contacts, dispositions)
  }
  const taken = contacts.filter(({state}) => state !== 'offered')
  const offer = contacts.find(({state}) => state === 'offered')
  if (!taken.some(contact => keyOf(contact) === chosen)) chosen = taken.length ? keyOf(mostUrgent(taken)) : ''
  for (const [key, {element, contact}] of views) element.hidden = key !== chosen && contact.state !== 'offered'
  if (hasMoved && !wasEmpty) moved = performance.now()
  if (!offer) silence()
  showTabs(taken)
  return views.get(offer ? keyOf(offer) : chosen)
}

/** @param {Contact} contact @param {(error: unknown) => void} complain */
function add(contact, complain) {
  const view = new ContactView(contact, complain)
  views.set(keyOf(contact), view)
  // An offer is shown before the others, and whoever goes by Tab comes to it first.
  const others = contact.state === 'offered' && $('contacts').querySelector(':scope > :not([data-state=offered])')
  $('contacts').insertBefore(view.element, others || null)
  cardOf(contact).then(
    card => {
      view.card = card
      // Somebody else may have the customer by now.
      if (view.element.isConnected) view.showPage()
    },
    () => {},
  )
  if (CALLS.includes(contact.channel)) {
    ask('GET', `/seat/callbacks?${new URLSearchParams({queue: contact.queue})}`).then(
      ({taken}) => (view.canPromise = taken),
      () => {},
    )
  }
  if (contact.state === 'offered') announce(view)
  return view
}

/** @param {ContactView} view */
function announce({contact, element, complain}) {
  if (contact.auto_answer && isFirst()) {
    act({do: 'accept', contact: contact.contact, token: contact.token}).catch(complain)
  }
  const others = [...views.values()].map(({contact}) => contact)
  const isTalking = others.some(({state, channel}) => state === 'connected' && CALLS.includes(channel))
  ring(((contact.ends ?? 0) - Date.now()) / 1_000, isTalking)
  namesOf('queues', [contact.queue]).then(queue => {
    // It may be over by now.
    if (!views.has(keyOf(contact))) return
    tell(t('{what}. Enter answers.', {what: `${doing(contact)}: ${customer(contact).name}, ${queue}`}))
  })
  setTimeout(() => {
    // Nobody is interrupted who types.
    const isFree = document.activeElement === document.body || document.activeElement?.closest('button')
    const accept = /** @type {HTMLElement} */ (element.querySelector('[data-do=accept]'))
    if (isFree && !document.querySelector('dialog[open]')) accept.focus()
  })
}

/** The contacts beside each other, if there are several. @param {Contact[]} contacts */
function showTabs(contacts) {
  $('tabs').hidden = contacts.length < 2
  const next = (contacts.findIndex(contact => keyOf(contact) === chosen) + 1) % contacts.length
  keep($('tabs'), contacts, keyOf, () => make('button', {className: 'pill'}), (tab, contact) => {
    tab.onclick = () => (chosen = keyOf(contact))
    tab.dataset.hotkey = contact === contacts[next] ? 'X' : ''
    tab.ariaPressed = String(keyOf(contact) === chosen)
    write(tab, beside([customer(contact).name, doing(contact)]))
  })
}

/** Forgets what is over. Notes that a refresh has cut off are sent now. @param {Contact[]} contacts */
function tidy(contacts) {
  const unsent = forgetOthers(contacts)
  const isBeginning = !isTidy && isFirst()
  isTidy = true
  if (isBeginning) sendRest(unsent, sendNotes)
}

/** Sends all notes before the agent signs out: the next one at this computer must not find them. */
export async function finishNotes() {
  const contacts = [...views.values()].map(({contact}) => contact)
  await sendRest(forgetOthers(contacts), sendNotes)
  forgetOthers(contacts)
}

/** @param {import('./kept.js').Named} contact @param {string} notes */
const sendNotes = (contact, notes) => act({do: 'notes', ...contact, notes})
