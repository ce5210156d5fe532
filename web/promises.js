/** Calls that an agent promises to a customer. The contact centre offers them in time, to this agent first. */
import {fillIn} from './dialogs.js'
import {moment, write} from './figures.js'
import {recall, remember} from './kept.js'
import {numberIn} from './targets.js'
import {t} from './text.js'
import {phone} from './words.js'

const HOUR_MS = 3_600_000

/** What a field for a time takes, which has no time zone: it is this computer's. @param {number} at */
const local = at => new Date(at - new Date(at).getTimezoneOffset() * 60_000).toISOString().slice(0, 16)

/** @param {number} at */
const named = at => moment(at, {dateStyle: 'medium', timeStyle: 'short'})

/**
 * Asks when and where to call, has it promised, and gives the line for the notes. Empty: the agent has closed the form.
 * @param {import('./contact.js').ContactView} view
 */
export async function promise(view) {
  const {attributes, channel} = view.contact
  const known = (channel === 'outgoing' ? attributes.to : attributes.callback || attributes.from) ?? ''
  const {promised} = recall(view.contact)
  const filled = await fillIn('times', form => {
    const {at, number} = /** @type {Record<string, HTMLInputElement>} */ (/** @type {unknown} */ (form.elements))
    at.min = local(Date.now())
    at.value = local(new Date().setMinutes(0, 0, 0) + HOUR_MS)
    number.value = numberIn(known) && phone(known)
    const before = promised
      ? t('You have promised a call already: {time}. This will be another one.', {time: named(promised)})
      : ''
    write(/** @type {Element} */ (form.querySelector('.bad')), before)
  })
  if (!filled) return ''
  const at = Date.parse(String(filled.get('at')))
  const call = {callback: crypto.randomUUID(), at: new Date(at).toISOString(), number: numberIn(String(filled.get('number')))}
  await view.act('call-back-at', call)
  remember(view.contact, {promised: at})
  return t('Call back: {time}', {time: named(at)})
}
