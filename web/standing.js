/** The card that says what the agent does, since when, and who wanted it so. */
import {clock, keep, write} from './figures.js'
import {called} from './names.js'
import {make} from './page.js'
import {nameOf, t} from './text.js'
import {beside, doing} from './words.js'

/**
 * @typedef {import('./seat.js').Seat} Seat
 * @typedef {import('./seat.js').Contact} Contact
 * @typedef {import('./seat.js').Presence} Presence
 * @typedef {import('./menu.js').Reason} Reason
 */

const $ = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id))

/** Buttons that no gateway obeys unless the agent is at work. */
const AT_WORK = ['break', 'closed', 'phone', 'leave']

/** What needs the agent first. */
const URGENT = ['offered', 'connected', 'held', 'accepted', 'wrap-up']

/** @param {Contact[]} contacts */
export const mostUrgent = contacts => [...contacts].sort((a, b) => URGENT.indexOf(a.state) - URGENT.indexOf(b.state))[0]

/**
 * @param {Seat} seat
 * @param {Reason[]} reasons
 * @param {number | undefined} answered since when the agent talks, if only the contact's card tells it
 */
export function showStanding({state, ahead, over}, reasons, answered) {
  for (const id of AT_WORK) $(id).hidden = !state
  $('ready').hidden = !state || (state.presence.state === 'ready' && !state.pending)
  if (!state) {
    document.body.dataset.state = 'offline'
    write($('state'), over ? t('Not at work') : t('Connecting'))
    for (const id of ['clock', 'by', 'then']) write($(id), '')
    return
  }
  const {presence, pending, closed_media: closed, contacts} = state
  const contact = mostUrgent(contacts)
  document.body.dataset.state = contact?.state ?? presence.state
  write($('state'), contact ? doing(contact) : presenceName(presence, reasons))
  const since = presence.since ? Date.parse(presence.since) - ahead : undefined
  write($('clock'), contact ? timeOf(contact, answered) : elapsed(since))
  write($('by'), contact ? '' : whoseWish(presence, closed))
  write($('then'), contact ? afterwards(pending ? {state: 'not-ready', ...pending} : presence, reasons) : '')
  keep($('closed'), closed, medium => medium, () => make('button'), (button, medium) => {
    button.dataset.medium = medium
    write(button, openAgain(medium))
  })
}

/** @param {Contact} contact @param {number | undefined} answered */
function timeOf({state, since, ends}, answered) {
  // Like the sentence beside the offer, it ends with 0:01.
  if (state === 'offered') return ends ? clock(ends - Date.now() + 999) : ''
  return elapsed(since ?? answered)
}

/** @param {number | undefined} since */
const elapsed = since => (since ? clock(Date.now() - since) : '')

/** @param {Omit<Presence, 'since'>} presence @param {Reason[]} reasons */
function presenceName({state, reason, reason_kind: kind}, reasons) {
  if (state === 'ready') return t('Ready')
  if (state === 'unreachable') return t('Cut off')
  return kind === 'said' || kind === 'supervisor' ? reasonName(reason ?? '', reasons) : t('Not ready')
}

/** What comes after the contact, and who wants it so. @param {Omit<Presence, 'since'>} next @param {Reason[]} reasons */
function afterwards(next, reasons) {
  const what = t('Afterwards: {what}', {what: presenceName(next, reasons)})
  return beside([what, setBy(next)])
}

/** Who has set a state, if it was not the agent. @param {Omit<Presence, 'since'>} presence */
function setBy({set_by: by}) {
  const who = by && called('agents', by)
  return who ? t('{who} has set this.', {who}) : ''
}

/** @param {string} id @param {Reason[]} reasons */
function reasonName(id, reasons) {
  const known = reasons.find(reason => reason.id === id)
  return known ? nameOf(known) : id || t('Break')
}

/**
 * Why the agent is not ready, or gets no more of a kind, if it was not their own wish.
 * @param {Presence} presence
 * @param {string[]} closed media of which one has waited for them in vain
 */
function whoseWish(presence, closed) {
  const {state, reason_kind: kind, set_by: by} = presence
  if (state !== 'not-ready' && !by) return closed.length ? t('You did not answer in time.') : ''
  if (kind === 'rona') return t('A call rang, and you did not answer.')
  if (kind === 'phone-off') return t('Your phone is off.')
  if (kind === 'other-call') return t('Your phone is in another call.')
  if (kind === 'logged-in') return t('You have just begun.')
  if (by) return setBy(presence)
  return kind === 'supervisor' ? t('A supervisor has set this.') : ''
}

/** @param {string} medium */
function openAgain(medium) {
  if (medium === 'chat') return t('Take chats again')
  if (medium === 'email') return t('Take e-mails again')
  if (medium === 'message') return t('Take messages again')
  return t('Take calls again')
}
