/** The dialog that adds an interaction's customer to the do-not-call list. */
import {FieldError, openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {toast} from '../../../components/toast.js'
import {post} from '../../../core/api.js'
import {h, icon} from '../../../core/dom.js'
import {formatPhone} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {codeOf} from '../errors.js'
import {addressOf} from '../model.js'

/** @param {import('../interaction.js').Interaction} interaction */
export function confirmDoNotCall({contact}) {
  const number = addressOf(contact)
  return openDialog({
    title: t('agent-do-not-call'),
    subtitle: formatPhone(number),
    body: [
      h('p', {class: 'callout is-warn'}, icon('alert'), t('agent-do-not-call-effect')),
      field({label: t('agent-do-not-call-marketing'), name: 'marketing', type: 'checkbox'}),
      field({label: t('plan-reason'), name: 'reason', value: t('agent-do-not-call-reason'), maxlength: 100}),
    ],
    submitLabel: t('agent-do-not-call'),
    danger: true,
    async onSubmit(form) {
      const reason = String(new FormData(form).get('reason')).trim()
      // Agents may not use idempotency keys, and a repeated or late request does no harm.
      await post('/v1/do-not-call/add', {
        number,
        reason,
        marketing: new FormData(form).has('marketing') || undefined,
      }).catch(error => {
        // Wrap-up may time out while the dialog is open.
        throw codeOf(error) === 'not-permitted' ? new FieldError('number', t('agent-do-not-call-late')) : error
      })
      toast(t('agent-do-not-call-done'), {detail: formatPhone(number)})
    },
  })
}
