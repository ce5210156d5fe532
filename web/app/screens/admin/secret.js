// Dialogs for secrets, which the server returns only once.

import {gateways} from '../../../link.js'
import {openDialog} from '../../components/dialog.js'
import {announce} from '../../components/toast.js'
import {button} from '../../components/widgets.js'
import {h, setText} from '../../core/dom.js'
import {t} from '../../core/i18n.js'
import {store} from '../../core/store.js'
import {callout} from './section.js'

/**
 * Returns the URL of `path` under the centre's name, or else at the gateway in use, since the page's own site may be down.
 * @param {string} path
 */
export const shareableUrl = path => (store.state.user?.centre_address ?? gateways()[0]) + path

/**
 * Builds a read-only field with a button that copies its value.
 * @param {string} label
 * @param {string} value
 * @param {number} [rows] Wraps the value, so that all of it is visible.
 */
export function secretField(label, value, rows) {
  const input = /** @type {HTMLInputElement} */ (
    h(rows ? 'textarea' : 'input', {class: 'input admin-secret', readonly: true, value, rows, 'aria-label': label})
  )
  input.addEventListener('focus', () => input.select())
  const outcome = h('small', null)
  const copy = async () => {
    input.select()
    // Browsers may deny access to the clipboard; the selected text can still be copied by hand.
    const text = await Promise.resolve()
      .then(() => navigator.clipboard.writeText(value))
      .then(
        () => t('admin-copied'),
        () => t('admin-copy-failed'),
      )
    setText(outcome, text)
    announce(text)
  }
  const row = h('div', {class: 'row'}, input, button(t('admin-copy'), {onclick: copy}))
  return h('div', {class: 'field'}, h('span', {class: 'label'}, label), row, outcome)
}

/**
 * Shows a new secret. `secret` is null if the response that carried it was lost in a failover.
 * @param {{title: string, label: string, secret: string | null, usage: string, warning?: string | false}} options
 */
export function showSecret({title, label, secret, usage, warning}) {
  const parts = secret
    ? [secretField(label, secret), h('p', null, usage), callout(t('admin-shown-once'), 'warn')]
    : [callout(t('admin-secret-lost'), 'warn')]
  return openDialog({title, body: h('div', {class: 'stack'}, ...parts, warning && callout(warning, 'warn'))})
}
