/** Brief confirmations and errors, and announcements for screen readers. */
import {describeError} from '../core/api.js'
import {h} from '../core/dom.js'
import {t} from '../core/i18n.js'
import {store} from '../core/store.js'
import {button, toneIcon} from './widgets.js'

const VISIBLE_MS = 8000
const TOASTS_MAX = 3

/**
 * @param {string} title
 * @param {{detail?: string | false | null, tone?: string, action?: Node | {label: string, run: () => unknown}}} [options]
 */
export function toast(title, {detail, tone = 'good', action} = {}) {
  const dismiss = () => element.remove()
  const element = h(
    'div',
    {class: `toast is-${tone}`, role: tone === 'bad' ? 'alert' : 'status'},
    toneIcon(tone),
    h('span', {class: 'lines grow'}, h('b', null, title), detail && h('small', null, detail)),
    action &&
      h(
        'span',
        {onclick: dismiss},
        action instanceof Node ? action : button(action.label, {small: true, onclick: () => action.run()}),
      ),
    button(t('action-dismiss'), {icon: 'close', kind: 'ghost', small: true, iconOnly: true, onclick: dismiss}),
  )
  const region = document.getElementById('toasts')
  for (const other of [...(region?.children ?? [])]) if (other.textContent === element.textContent) other.remove()
  region?.append(element)
  if (region && region.childElementCount > TOASTS_MAX) region.firstElementChild?.remove()
  const expire = () => {
    // An error stays until the user can see the current state again.
    const isNeeded =
      element.matches(':hover, :focus-within') || (tone === 'bad' && store.state.connection === 'offline')
    if (isNeeded && element.isConnected) setTimeout(expire, VISIBLE_MS)
    else dismiss()
  }
  setTimeout(expire, VISIBLE_MS)
}

/** @param {unknown} error */
export const toastError = error => toast(describeError(error), {tone: 'bad'})

/** Has screen readers speak `text` at once. @param {string} text */
export const announce = text => document.getElementById('announcer')?.replaceChildren(h('p', null, text))
