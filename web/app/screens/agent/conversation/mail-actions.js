/** The buttons below each mail of a thread. */
import {openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {button} from '../../../components/widgets.js'
import {change} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {formatDateTime} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {changedCustomerEnvelope, forwardableMails, forwardedAuthor, mailKey} from './envelope.js'

/** @typedef {import('../../../components/transcript.js').Message} Message */
/** @typedef {import('./composer.js').Composer} Composer */

/** Makes the author of a mail that a colleague has forwarded the customer. @param {Composer} composer @param {Message} message */
function changeCustomer({state}, message) {
  return openDialog({
    title: t('conversation-change-customer'),
    body: field({
      label: t('conversation-customer-address'),
      name: 'address',
      value: forwardedAuthor(message.text),
      hint: t('conversation-change-customer-hint'),
      required: true,
    }),
    submitLabel: t('conversation-change-customer'),
    async onSubmit(form) {
      const address = String(new FormData(form).get('address'))
      const {contact} = state.status
      await change('POST', '/v1/conversations/actions', {action: 'change-customer', contact, email: address})
      // The notice of the change may not have loaded yet, and a draft must not keep the colleague's address or subject.
      state.chooseMail('reply')
      state.editEnvelope(changedCustomerEnvelope(state.transcript, address.trim()))
    },
  })
}

/** @param {Composer} composer @param {Message} message */
export function mailActions(composer, message) {
  const {mail, from, reply_to, sender_name, customer_change} = message
  if (!mail || customer_change || !composer.state.status.has_envelope) return null
  const values = {sender: from ?? reply_to ?? sender_name ?? '', time: formatDateTime(message.at)}
  const modes = [
    'reply',
    ...(mail.reply_all_cc.length ? ['reply-all'] : []),
    ...(forwardableMails([message]).length ? ['forward'] : []),
  ]
  const style = {kind: 'ghost', small: true}
  const isFirst = mailKey(composer.state.transcript.find(it => it.mail) ?? message) === mailKey(message)
  return h(
    'div',
    {class: 'row row--wrap'},
    modes.map(mode => {
      const action = t(`conversation-mode-${mode}`)
      const label = t('conversation-mail-action', {action, ...values})
      return button(action, {
        ...style,
        'aria-label': label,
        onclick: () => composer.head.choose(mode, mailKey(message)),
      })
    }),
    isFirst &&
      message.author === 'customer' &&
      button(t('conversation-change-customer'), {...style, onclick: () => changeCustomer(composer, message)}),
  )
}
