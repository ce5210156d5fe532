/** The dialog in which an agent's hot-desking PIN is set or removed, by the agent or an administrator. */

import {FieldError, openDialog} from '../components/dialog.js'
import {field} from '../components/field.js'
import {toast, toastError} from '../components/toast.js'
import {button} from '../components/widgets.js'
import {ApiError, change, get} from './api.js'
import {h} from './dom.js'
import {formatDateTime} from './format.js'
import {loadMessages, t} from './i18n.js'

/** @typedef {{set_at: string | null, locked_until: string | null}} PinStatus */

const DIGITS = {min: 6, max: 12}

/** @param {PinStatus} status */
function describeStatus({set_at, locked_until}) {
  if (locked_until) return t('pin-status-locked', {time: formatDateTime(locked_until)})
  return set_at ? t('pin-status-set', {time: formatDateTime(set_at)}) : t('pin-status-none')
}

/** @param {string} name @param {string} label @param {string} [hint] */
const pinField = (name, label, hint) =>
  field({name, label, hint, type: 'password', inputmode: 'numeric', autocomplete: 'off', required: true})

/** @param {string} path The agent's resource. @param {HTMLFormElement} form */
async function savePin(path, form) {
  const {pin, repeated} = Object.fromEntries(new FormData(form))
  if (pin !== repeated) throw new FieldError('repeated', t('pin-mismatch'))
  try {
    await change('POST', `${path}/set-pin`, {pin})
  } catch (error) {
    if (error instanceof ApiError && error.status === 400) throw new FieldError('pin', t('pin-invalid', DIGITS))
    throw error
  }
}

/** @param {string} agent The agent's id. @param {string} name The agent's display name. */
export async function changePin(agent, name) {
  const path = `/v1/agents/${encodeURIComponent(agent)}`
  const [status] = await Promise.all([get(`${path}/pin`), loadMessages('pin')])
  const closer = new AbortController()

  async function removePin() {
    await change('POST', `${path}/clear-pin`)
    closer.abort()
    toast(t('pin-removed'), {tone: 'good'})
  }

  const isSaved = await openDialog({
    title: t('pin-title'),
    subtitle: name,
    body: h(
      'div',
      {class: 'stack'},
      h('p', null, t('pin-purpose')),
      h('p', null, describeStatus(status)),
      pinField('pin', t('pin-new'), t('pin-hint', DIGITS)),
      pinField('repeated', t('pin-repeat')),
    ),
    note: status.set_at && button(t('pin-remove'), {onclick: () => removePin().catch(toastError)}),
    submitLabel: t('pin-save'),
    onSubmit: form => savePin(path, form),
    signal: closer.signal,
  })
  if (isSaved) toast(t('pin-saved'), {tone: 'good'})
}
