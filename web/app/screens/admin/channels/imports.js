// The offers of new mailboxes to import their unread mail.

import {confirmPlan} from '../../../components/plan-dialog.js'
import {button} from '../../../components/widgets.js'
import {change, get} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {hasRole} from '../../../core/store.js'
import {callout, planOf} from '../section.js'

/** @typedef {{inbox: string, unread: number, accepted: boolean}} MailImport */

/** @returns {Promise<MailImport[]>} */
export const loadImports = async () =>
  hasRole('admin', 'operator') ? (await get('/v1/admin/mail-imports')).imports : []

/** @param {MailImport} offer @param {boolean} accept */
function decide({inbox, unread}, accept) {
  const title = t(accept ? 'channels-import' : 'channels-import-skip')
  return confirmPlan({
    title,
    subtitle: t('channels-import-offer', {inbox, count: unread}),
    submitLabel: title,
    done: t('channels-import-decided'),
    plan: async () => planOf(callout(t(accept ? 'channels-import-effect' : 'channels-import-skip-effect'))),
    apply: ({reason}) => change('POST', `/v1/admin/mail-imports/${encodeURIComponent(inbox)}`, {accept, reason}),
  })
}

/** @param {MailImport} offer */
export function importNotice(offer) {
  const {inbox, unread: count, accepted} = offer
  return h(
    'div',
    {key: `import ${inbox}`, class: 'row row--wrap'},
    accepted
      ? callout(t('channels-import-running', {inbox, count}))
      : callout(t('channels-import-offer', {inbox, count}), 'warn'),
    !accepted &&
      hasRole('admin') && [
        button(t('channels-import'), {kind: 'primary', onclick: () => decide(offer, true)}),
        button(t('channels-import-skip'), {onclick: () => decide(offer, false)}),
      ],
  )
}
