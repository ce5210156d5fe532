/** The actions and notices of the list of unserved customers. */
import {openDialog} from '../../components/dialog.js'
import {field} from '../../components/field.js'
import {openVoicemail} from '../../components/voicemail.js'
import {banner, button} from '../../components/widgets.js'
import {change, get} from '../../core/api.js'
import {formatPhone, isolate, joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {interruptedSite, openRescue} from '../dashboard/rescue.js'
import {addressOf, customerName, isVoicemail} from './contact.js'

/**
 * @typedef {import('./contact.js').ListedContact} ListedContact
 * @typedef {import('../reports/directory.js').Directory} Directory
 * @typedef {{contact: string, queue: string, site: string, customer: string | null}} StrandedContact
 */

/** Returns whether the contact is a messenger's thread, whose user id may look like a phone number. @param {ListedContact} contact */
const isMessenger = ({channel, attributes}) => channel === 'message' && Boolean(attributes.inbox)

/** Returns the workspace's click-to-dial link, if the contact has a number. @param {ListedContact} contact @param {Directory} directory */
export function dialUrl(contact, directory) {
  const call = addressOf(contact).replace(/[\s()-]/g, '')
  if (isMessenger(contact) || !/^\+?\d{3,}$/.test(call)) return null
  if (directory.entries.queue.get(contact.queue)?.channels?.includes('voice')) {
    return `/#${new URLSearchParams({call, queue: contact.queue})}`
  }
  // A voicemail's queue may take only messages, so the agent chooses one.
  return contact.attributes.voicemail ? `/#${new URLSearchParams({call})}` : null
}

/** Returns the workspace's link to a messenger's thread, or to a new e-mail if the contact has an address. @param {ListedContact} contact */
export function writeUrl(contact) {
  if (isMessenger(contact)) return `/#${new URLSearchParams({reopen: contact.contact})}`
  const write = [addressOf(contact), contact.attributes.claimed_email].find(it => it && /^[^\s@]+@[^\s@]+$/.test(it))
  return write ? `/#${new URLSearchParams({write})}` : null
}

/** Returns the button that calls the customer or writes to them, if either is possible. @param {ListedContact} contact @param {Directory} directory */
export function reachButton(contact, directory) {
  const [call, write] = [dialUrl(contact, directory), writeUrl(contact)]
  if (call) return button(t('contacts-call'), {href: call, icon: 'phone', small: true})
  return write && button(t('contacts-write'), {href: write, icon: 'mail', small: true})
}

/** Returns the button that plays the contact's voicemail, if it is one. @param {ListedContact} contact */
export const playButton = contact =>
  isVoicemail(contact) &&
  button(t('voicemail-play'), {
    icon: 'voicemail',
    iconOnly: true,
    small: true,
    onclick: () => openVoicemail(contact.contact, customerName(contact)),
  })

/** Asks for a reason, and dismisses an entry. Resolves to whether it was dismissed. @param {ListedContact} contact @param {AbortSignal} signal */
export const dismiss = (contact, signal) =>
  openDialog({
    title: t('contacts-dismiss-named', {name: isolate(customerName(contact))}),
    body: field({
      label: t('contacts-dismiss-reason'),
      hint: t('contacts-dismiss-hint'),
      name: 'reason',
      required: true,
      maxlength: 100,
    }),
    submitLabel: t('contacts-dismiss'),
    signal,
    onSubmit: form =>
      change('POST', `/v1/contacts/${encodeURIComponent(contact.contact)}/dismiss`, {
        queue: contact.queue,
        reason: new FormData(form).get('reason'),
      }),
  })

/** Returns the sites whose callers await an operator's rescue. @returns {Promise<string[]>} */
export async function readInterruptedSites() {
  /** @type {{alarms: {id: string}[]}} */
  const {alarms} = await get('/v1/sites')
  return alarms.flatMap(alarm => interruptedSite(alarm) ?? [])
}

/** Opens the dashboard's rescue dialog. @param {Omit<Parameters<typeof openRescue>[0], 'live'>} context @param {string} site */
export async function reviewCallers(context, site) {
  const [{queues}, {sites}] = await Promise.all([get('/v1/queues'), get('/v1/sites')])
  await openRescue({...context, live: {current: {queues, sites}}}, site)
}

/**
 * Returns one banner for each site with stranded customers.
 * @param {Pick<import('./search.js').Search, 'stranded' | 'interruptedSites' | 'directory'>} search
 * @param {(site: string) => unknown} onReview
 */
export function strandedBanners({stranded, interruptedSites, directory}, onReview) {
  return [...new Set(stranded.map(contact => contact.site))].map(site => {
    const contacts = stranded.filter(contact => contact.site === site)
    const awaitsRescue = interruptedSites.includes(site)
    const values = {site: isolate(directory.name('site', site)), count: contacts.length}
    return banner({
      tone: awaitsRescue ? 'bad' : 'warn',
      title: t(awaitsRescue ? 'contacts-interrupted' : 'contacts-stranded', values),
      detail: joinParts(contacts.map(({customer}) => isolate(formatPhone(customer ?? '')))),
      actions: awaitsRescue && button(t('dashboard-rescue-review'), {onclick: () => onReview(site)}),
    })
  })
}
