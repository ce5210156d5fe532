// The recovery key: the dialog that hands it out, and the reminder until an administrator has confirmed a copy.

import {openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {toast} from '../../../components/toast.js'
import {banner, button} from '../../../components/widgets.js'
import {change, post} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {secretField} from '../secret.js'
import {callout, saveFile} from '../section.js'
import {loadBackups} from './model.js'

/**
 * Shows the key, which the audit log records. Resolves to whether the user confirmed a copy.
 * @param {AbortSignal} signal
 * @param {string} [reason]
 */
export async function showRecoveryKey(signal, reason) {
  /** @type {import('../../../api-types.js').RecoveryKey} */
  const {key, fingerprint} = await post('/v1/admin/recovery-key', {reason}, {slow: true})
  // The file is a valid `--passphrase-file`.
  const download = () => saveFile(`quorumcall-recovery-key-${fingerprint}.txt`, `${key}\n`, 'text/plain')
  const isConfirmed = await openDialog({
    title: t('backups-key'),
    subtitle: t('backups-key-fingerprint', {fingerprint}),
    body: h(
      'div',
      {class: 'stack'},
      h('p', null, t('backups-key-advice')),
      secretField(t('backups-key'), key, 3),
      h('div', null, button(t('backups-key-download'), {icon: 'download', onclick: download})),
      callout(t('backups-key-warning'), 'warn'),
      field({label: t('backups-key-stored'), name: 'stored', type: 'checkbox', required: true}),
    ),
    submitLabel: t('backups-key-confirm'),
    cancelLabel: t('action-close'),
    onSubmit: () => change('POST', '/v1/admin/recovery-key/confirm', {fingerprint, reason}),
    signal,
  })
  if (isConfirmed) toast(t('backups-key-confirmed'), {tone: 'good'})
  return isConfirmed
}

/** Builds the reminder, or resolves to null if none is due. The open section reports an outage. */
export async function recoveryKeyReminder() {
  const backups = await loadBackups().catch(() => null)
  if (backups?.key?.is_confirmed !== false) return null
  const actions = button(t('backups-open'), {small: true, href: '/admin/backups'})
  return banner({tone: 'warn', title: t('backups-key-reminder'), actions})
}
