/** The dialog that lists a lost site's callers, and calls them back. */

import {openDialog} from '../../components/dialog.js'
import {toast} from '../../components/toast.js'
import {change, get} from '../../core/api.js'
import {h} from '../../core/dom.js'
import {isolate, joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {customerLabel} from './actions/waiting-contact.js'
import {queueName, siteName} from './centre.js'

/** @typedef {import('../../api-types.js').Contact} Contact */
/** @typedef {import('./centre.js').Centre} Centre */

const PAGE_SIZE = 1000

/** Returns the site whose callers an alarm is about, if any. @param {{id: string} | undefined} alarm */
export const interruptedSite = alarm => /^callers-interrupted:(.+)$/.exec(alarm?.id ?? '')?.[1]

/** Returns whether a customer was on the line. @param {Contact} contact */
const isCaller = ({channel, state, waits_as}) =>
  ['voice', 'callback', 'outgoing'].includes(channel) &&
  !['wrap-up', 'scheduled'].includes(state) &&
  (waits_as ?? channel) !== 'callback'

/** @param {string} site @returns {Promise<Contact[]>} */
async function listCallers(site) {
  const callers = []
  let cursor
  do {
    /** @type {{contacts: Contact[], next_cursor?: string | null}} */
    const page = await get('/v1/contacts', {site, limit: PAGE_SIZE, cursor})
    callers.push(...page.contacts.filter(isCaller))
    cursor = page.next_cursor
  } while (cursor)
  return callers
}

/** @param {Pick<Centre, 'queues'>} centre @param {Contact} caller */
export const describeCaller = (centre, {contact, attributes, queue}) =>
  joinParts([customerLabel({contact, attributes: attributes ?? {}}), queue && queueName(centre, queue)])

/**
 * @param {Pick<import('./index.js').ActionContext, 'user' | 'signal'> & {live: {current: Pick<Centre, 'queues' | 'sites'>}}} context
 * @param {string} site
 */
export async function openRescue({live, user, signal}, site) {
  const callers = await listCallers(site)
  const rows = callers.map(caller => h('li', null, describeCaller(live.current, caller)))
  const mayRescue = user.roles.includes('operator')
  const reason = t('dashboard-rescue-submit')
  await openDialog({
    title: t('dashboard-rescue-title', {site: isolate(siteName(live.current, site))}),
    body: [h('p', null, t('dashboard-rescue-warning')), h('ol', null, rows)],
    note: !mayRescue && t('dashboard-rescue-needs-operator'),
    submitLabel: mayRescue && reason,
    signal,
    async onSubmit() {
      await change('POST', `/v1/admin/sites/${encodeURIComponent(site)}/rescue`, {reason})
      toast(t('dashboard-rescue-started'))
    },
  })
}
