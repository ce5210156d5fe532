// The drawer in which a channel is added or edited. A secret is stored after its channel, outside the plan.

import {openDrawer} from '../../../components/dialog.js'
import {toast} from '../../../components/toast.js'
import {change, describeError} from '../../../core/api.js'
import {t} from '../../../core/i18n.js'
import {createEditor} from '../config/editor.js'
import {findObject, loadConfig} from '../config/model.js'
import {inputValue} from '../section.js'
import {buildChannelForm} from './form.js'
import {serversOf, toEntryValue} from './model.js'

/**
 * @param {object} options
 * @param {import('./model.js').ChannelType} options.type
 * @param {import('../config/model.js').Entry} [options.entry]
 * @param {boolean} options.hasSecret
 * @param {import('../config/model.js').Config} options.config
 * @param {import('../config/model.js').User} options.user
 * @param {AbortSignal} options.signal
 * @param {() => void} options.onClose
 * @param {(id: string) => Promise<void>} options.onSaved
 */
export function openChannelEditor({type, entry, hasSecret, config, user, signal, onClose, onSaved}) {
  /** @param {string} id @param {FormDataEntryValue} secret */
  async function storeSecret(id, secret) {
    const saved = findObject(await loadConfig(), 'channel', id)
    if (!saved) return
    const entered = ['imap', 'smtp', 'api_url'].map(key => [key, toEntryValue(key, inputValue(form, `${type}.${key}`))])
    // Another user may have changed the servers meanwhile.
    if (serversOf(Object.fromEntries(entered)) !== serversOf(saved.entry[type]))
      throw new Error(t('channels-secret-again'))
    await change('POST', `/v1/admin/channels/${id}/secret`, {
      secret,
      revision: saved.revision,
      reason: t('channels-secret-reason'),
    })
  }

  const {form, footer} = createEditor({
    kind: 'channel',
    entry,
    config,
    user,
    signal,
    buildForm: values => buildChannelForm(type, values, config, hasSecret),
    onDiscard: onClose,
    async onSaved() {
      const [id, secret] = [entry?.id ?? inputValue(form, 'id'), new FormData(form).get('secret')]
      if (secret)
        await storeSecret(id, secret).catch(error =>
          toast(t('channels-secret-failed'), {tone: 'bad', detail: describeError(error)}),
        )
      await onSaved(id)
    },
  })
  const title = t(`channels-type-${type}`)
  openDrawer({
    title: entry?.name ?? title,
    subtitle: entry && `${title} · ${entry.id}`,
    body: form,
    footer,
    onClose,
    signal,
  })
}
