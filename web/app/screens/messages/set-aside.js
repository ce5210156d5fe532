/** The notice above a set-aside message, from which a supervisor releases it. */
import {toast} from '../../components/toast.js'
import {banner, button} from '../../components/widgets.js'
import {change, describeError} from '../../core/api.js'
import {t} from '../../core/i18n.js'
import {hasRole} from '../../core/store.js'

/** @param {import('../../api-types.js').Message} message @param {() => void} onRelease */
export function setAsideBanner({contact, set_aside: reason, released}, onRelease) {
  if (!reason) return null
  async function release() {
    try {
      await change('POST', `/v1/contacts/${encodeURIComponent(contact)}/release`)
      toast(t('messages-released'))
      onRelease()
    } catch (error) {
      toast(describeError(error), {tone: 'bad'})
    }
  }
  return banner({
    title: t(released ? 'messages-released' : 'messages-not-routed'),
    detail: t(`messages-reason-${reason}`),
    actions: !released && hasRole('supervisor') && button(t('messages-release'), {kind: 'primary', onclick: release}),
  })
}
