/** The dialog in which users change their own password. */

import {ask, Refusal} from '../../link.js'
import {FieldError, openDialog} from '../components/dialog.js'
import {field} from '../components/field.js'
import {toast} from '../components/toast.js'
import {h} from './dom.js'
import {t} from './i18n.js'
import {replaceSession} from './session.js'
import {describeFailure, PASSWORD_LENGTH_MIN} from './sign-in.js'

/** Verifying and hashing passwords is slow on purpose. */
const FAILOVER_MS = 15_000

/** @param {string} name The user name. */
export async function changePassword(name) {
  const secret = {type: 'password', required: true}
  const isChanged = await openDialog({
    title: t('password-change'),
    body: h(
      'div',
      {class: 'stack'},
      h('input', {name: 'name', value: name, autocomplete: 'username', hidden: true}),
      field({label: t('password-current'), name: 'password', autocomplete: 'current-password', ...secret}),
      field({
        label: t('invitation-password'),
        hint: t('invitation-hint', {count: PASSWORD_LENGTH_MIN}),
        name: 'new_password',
        autocomplete: 'new-password',
        minlength: PASSWORD_LENGTH_MIN,
        ...secret,
      }),
      h('small', null, t('password-effect')),
    ),
    submitLabel: t('password-change'),
    async onSubmit(form) {
      try {
        await replaceSession(ask('POST', '/seat/sign-in', Object.fromEntries(new FormData(form)), FAILOVER_MS))
      } catch (error) {
        if (!(error instanceof Refusal) || error.status >= 500) throw error
        throw new FieldError(
          error.status === 400 ? 'new_password' : 'password',
          describeFailure(error, t('password-wrong')),
        )
      }
    },
  })
  if (isChanged) toast(t('password-changed'), {tone: 'good'})
}
