/** One contact on the agent's page, from the offer to the end of the wrap-up. Its element stays, so typing goes on. */
import {showCustomer} from './crm.js'
import {deeds, say} from './deeds.js'
import {clock, copy, keep, showFacts, write} from './figures.js'
import {recall} from './kept.js'
import {called} from './names.js'
import {Notes, isWhole} from './notes.js'
import {make} from './page.js'
import {act} from './seat.js'
import {nameOf, t} from './text.js'
import {CALLS, beside, customer, facts, kind, phone, whyYou} from './words.js'

/**
 * @typedef {import('./seat.js').Contact} Contact
 * @typedef {{id: string, name: string, names?: Record<string, string>, queues?: string[]}} Disposition
 */

const RESULT_KEYS = 9
/** While somebody types, something is always on its way. */
const LATE_MS = 5_000

/** What can be done with a contact now. @param {Contact} contact @returns {string[]} */
function possible(contact) {
  const {state, channel, muted, recorded, consult_of: question} = contact
  const isCall = CALLS.includes(channel)
  const record = recorded && !recall(contact).isPaused ? 'pause-recording' : 'record'
  const others = question ? [] : [...(isCall ? [record] : []), 'ask', 'pass']
  const acts = {
    offered: ['accept', 'decline'],
    accepted: channel === 'outgoing' ? ['end'] : [],
    connected: ['hold', ...(isCall ? [muted ? 'unmute' : 'mute'] : []), ...others, 'end'],
    held: ['retrieve', ...others, 'end'],
    'wrap-up': ['complete'],
  }
  return acts[state] ?? []
}

export class ContactView {
  element = copy('contact')
  /** @type {import('./past.js').Card | undefined} */
  card
  /** Whether its queue calls customers back. Gateways of earlier releases do not tell. */
  canPromise = true
  /** Whether the end of the notes was cut off, because they were too long. */
  isCut = false

  /** @param {Contact} contact @param {(error: unknown) => void} complain */
  constructor(contact, complain) {
    this.contact = contact
    this.complain = complain
    this.notes = new Notes(contact, contact.notes, notes => this.act('notes', {notes}))
    this.field = /** @type {HTMLTextAreaElement} */ (this.find('.notes'))
    this.field.value = this.notes.text
    this.heard = contact.notes
    this.field.oninput = () => this.write(this.field.value)
    // A refresh has cut it off.
    if (recall(contact).isUnsaid) say(this).catch(complain)
    this.find('.title').onclick = () => this.field.focus()
    this.element.onclick = event => {
      const button = /** @type {Element} */ (event.target).closest('button')
      if (button) this.press(button)
    }
  }

  /** @param {string} what @returns {HTMLElement} */
  find(what) {
    return /** @type {HTMLElement} */ (this.element.querySelector(what))
  }

  /** @param {string} what @param {object} [more] */
  act(what, more) {
    const {contact, token} = this.contact
    return act({do: what, contact, token, ...more})
  }

  /** Does what a button says, once at a time. @param {HTMLElement} button */
  async press(button) {
    if (button.ariaBusy === 'true') return
    button.ariaBusy = 'true'
    try {
      const what = button.dataset.do ?? ''
      const deed = deeds[what]
      await (deed ? deed(this, button.dataset) : this.act(what))
    } catch (error) {
      this.complain(error)
    }
    button.ariaBusy = 'false'
  }

  /** Changes the notes. @param {string} text */
  write(text) {
    this.isCut = !isWhole(text)
    this.notes.write(text)
    if (this.field.value !== this.notes.text) this.field.value = this.notes.text
  }

  /**
   * @param {Contact} contact
   * @param {Contact[]} others all that the agent has
   * @param {Disposition[]} dispositions
   */
  show(contact, others, dispositions) {
    this.contact = contact
    const {state, channel, queue, ends} = contact
    const hadFocus = this.element.contains(document.activeElement)
    this.element.dataset.state = state
    const {name, number} = customer(contact)
    write(this.find('.name'), name)
    write(this.find('.number'), number)
    const {queue_name: queueName = called('queues', queue), waited_ms: waited = 0} = this.card ?? {}
    const time = waited ? t('waited {time}', {time: clock(waited)}) : ''
    write(this.find('.about'), beside([kind(channel), queueName, time]))
    write(this.find('.why'), whyYou(this.card?.why ?? '', channel))
    // In the conversation, they are in the field.
    const isNew = state === 'offered' || state === 'accepted'
    write(this.find('.said'), isNew && contact.notes ? t('Noted so far: {notes}', {notes: contact.notes}) : '')
    showFacts(this.find('.facts'), facts(contact))
    this.showPage()

    const acts = possible(contact)
    const buttons = /** @type {NodeListOf<HTMLElement>} */ (this.element.querySelectorAll('.now button, .finish'))
    for (const button of buttons) button.hidden = !acts.includes(button.dataset.do ?? '')
    this.showOffer(state === 'offered' ? ends : undefined, channel)
    write(this.find('.left'), state === 'wrap-up' && ends ? t('{time} left', {time: clock(ends - Date.now())}) : '')
    const {asked = {}} = recall(contact)
    const questions = contact.consults.map(consult => {
      const own = others.find(({contact}) => contact === consult.contact)
      return {...consult, own, to: asked[consult.contact]}
    })
    keep(this.find('.consults'), questions, ({contact}) => contact, () => copy('consult'), showConsult)
    this.showNotes()
    this.showResults(dispositions.filter(({queues}) => !queues?.length || queues.includes(queue)))
    const later = this.find('[data-do=later]')
    later.hidden = !CALLS.includes(channel) || contact.consult_of !== null || !this.canPromise
    later.ariaPressed = String(recall(contact).promised !== undefined)
    // What had the focus may be hidden now.
    if (hadFocus && !document.activeElement?.checkVisibility()) this.find('.name').focus()
  }

  /** Shows the page of the CRM. It does not wait for `show`, which comes late while this page is behind another window. */
  showPage() {
    showCustomer(this.element, this.card?.page, this.contact.state === 'offered')
  }

  /** @param {number | undefined} ends @param {string} channel */
  showOffer(ends, channel) {
    const left = ends ? Math.max(0, ends - Date.now()) : 0
    this.offeredFor = Math.max(this.offeredFor ?? 0, left)
    const bar = this.find('.bar')
    bar.hidden = !ends
    bar.style.setProperty('--left', String(left / (this.offeredFor || 1)))
    const time = clock(left + 999)
    const isCall = CALLS.includes(channel)
    const after = isCall
      ? t('If you do not answer within {time}, somebody else gets the call, and you are not ready any more.', {time})
      : t('If you do not answer within {time}, somebody else gets it, and you get no more of this kind.', {time})
    write(this.find('.warning'), ends ? after : '')
  }

  showNotes() {
    const {notes} = this.contact
    // Another tab, or a colleague, has changed them.
    if (notes !== this.heard && document.activeElement !== this.field) {
      this.heard = notes
      this.notes.hear(notes)
      this.field.value = this.notes.text
    }
    this.unsentSince = this.notes.isSent ? Infinity : Math.min(this.unsentSince ?? Infinity, Date.now())
    const late = Date.now() - this.unsentSince > LATE_MS ? t('not saved yet') : ''
    write(this.find('.saved'), this.isCut ? t('There is no more room: the end was cut off.') : late)
  }

  /** @param {Disposition[]} dispositions */
  showResults(dispositions) {
    const {disposition, isSolved = false} = recall(this.contact)
    const pill = () => make('button', {className: 'pill'})
    keep(this.find('.results'), dispositions, ({id}) => id, pill, (button, result) => {
      const key = dispositions.indexOf(result) + 1
      Object.assign(button.dataset, {do: 'choose', result: result.id, hotkey: key <= RESULT_KEYS ? key : ''})
      button.ariaPressed = String(result.id === disposition)
      write(button, nameOf(result))
    })
    this.find('[data-do=solved]').ariaPressed = String(isSolved)
  }
}

/**
 * Somebody who is asked about the customer.
 * @param {HTMLElement} row
 * @param {import('./seat.js').Consult & {own?: Contact, to?: import('./targets.js').Target}} consult `own` is the call by which
 *   the agent asks somebody outside, and `to` whom the agent wanted
 */
function showConsult(row, {contact, agent, state, in_conference: isTogether, own, to}) {
  const number = own?.attributes.to ?? ''
  const who = nameOfTarget(number ? {number} : agent ? {agent} : to) || t('Somebody')
  const isTalking = state === 'connected' || state === 'held'
  const [what, confer, give, enough] = /** @type {HTMLElement[]} */ ([...row.children])
  if (isTogether) write(what, t('{who} talks with both of you', {who}))
  else if (isTalking) write(what, t('{who} talks with you, the customer hears music', {who}))
  else write(what, t('{who} is being called', {who}))
  confer.hidden = !isTalking || isTogether
  give.hidden = !isTalking
  confer.dataset.consult = enough.dataset.consult = contact
  Object.assign(give.dataset, {agent: agent ?? '', number})
}

/** @param {import('./targets.js').Target} [target] */
function nameOfTarget({agent, queue, number = ''} = {}) {
  if (agent) return called('agents', agent)
  return queue ? called('queues', queue) : phone(number)
}
