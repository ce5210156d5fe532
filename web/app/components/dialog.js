/** Modal dialogs and the side drawer. */
import {describeError} from '../core/api.js'
import {h, setText, uniqueId} from '../core/dom.js'
import {t} from '../core/i18n.js'
import {setFieldError, validate} from './field.js'
import {button} from './widgets.js'

/** @typedef {import('../core/dom.js').Child} Child */

/** An error that a dialog shows at the control named `field`. */
export class FieldError extends Error {
  /** @param {string} field @param {string} text */
  constructor(field, text) {
    super(text)
    this.field = field
  }
}

/** @param {{kind: string, id: string, title: Child, subtitle?: Child, lead?: Child, onClose: () => void}} parts */
const header = ({kind, id, title, subtitle, lead, onClose}) =>
  h(
    'div',
    {class: `${kind}__head`},
    lead,
    h(
      'div',
      {class: 'lines grow'},
      h('h2', {id, tabindex: -1}, title),
      subtitle && h('span', {class: 'muted'}, subtitle),
    ),
    button(t('action-close'), {icon: 'close', kind: 'ghost', iconOnly: true, onclick: onClose}),
  )

/**
 * Opens a modal form. It stays open, with its input, if `onSubmit` returns `false` or throws.
 * @param {object} options
 * @param {Child} options.title
 * @param {Child} [options.subtitle]
 * @param {Child} options.body
 * @param {string | false} [options.submitLabel] Without it, there is no submit button.
 * @param {string} [options.cancelLabel]
 * @param {Child} [options.note] Precedes the buttons.
 * @param {boolean} [options.danger]
 * @param {(form: HTMLFormElement) => unknown} [options.onSubmit]
 * @param {AbortSignal} [options.signal] Closes the dialog.
 * @returns {Promise<boolean>} Whether the form was submitted.
 */
export function openDialog({title, subtitle, body, submitLabel, cancelLabel, note, danger, onSubmit, signal}) {
  if (signal?.aborted) return Promise.resolve(false)
  const id = uniqueId()
  const close = () => dialog.close()
  const failure = h('p', {class: 'dialog__error', role: 'alert'})
  const content = h('div', {class: 'dialog__body'}, body)
  const cancel = button(cancelLabel ?? t(submitLabel ? 'action-cancel' : 'action-done'), {
    class: 'push',
    onclick: close,
  })
  const submit = submitLabel && button(submitLabel, {type: 'submit', kind: danger ? 'danger' : 'primary'})
  const head = header({kind: 'dialog', id, title, subtitle, onClose: close})
  const foot = h('div', {class: 'dialog__foot'}, note, cancel, submit)
  const form = h('form', {novalidate: true}, head, content, failure, foot)
  const dialog = h('dialog', {class: 'dialog', 'aria-labelledby': id}, form)

  /** The submission in progress. @type {Promise<boolean> | undefined} */
  let pending
  async function run() {
    try {
      return (await onSubmit?.(form)) !== false
    } catch (error) {
      if (!(error instanceof FieldError)) setText(failure, describeError(error))
      else if (!setFieldError(form, error.field, error.message)) setText(failure, error.message)
      return false
    }
  }
  form.addEventListener('submit', async event => {
    event.preventDefault()
    if (pending || !validate(form)) return
    setText(failure, '')
    if (submit) submit.ariaBusy = 'true'
    pending = run()
    if (await pending) return close()
    pending = undefined
    if (submit) submit.ariaBusy = 'false'
  })

  document.body.append(dialog)
  dialog.showModal()
  // Keyboard users can scroll only what they can focus.
  new ResizeObserver(() => {
    if (content.scrollHeight > content.clientHeight) content.tabIndex = 0
  }).observe(content)
  const fields = content.querySelectorAll(/** @type {'input'} */ (':is(input, select, textarea):enabled'))
  const first = content.querySelector('[autofocus]') ?? [...fields].find(field => field.getClientRects().length)
  const initial = first instanceof HTMLElement ? first : (!danger && submit) || cancel
  initial.focus()
  signal?.addEventListener('abort', close)
  return new Promise(resolve => {
    dialog.addEventListener('close', () => {
      signal?.removeEventListener('abort', close)
      dialog.remove()
      // A submission may still succeed after the user has closed the dialog.
      resolve(pending ?? false)
    })
  })
}

/**
 * Opens a panel beside the page, which stays usable.
 * @param {object} options
 * @param {Child} options.title
 * @param {Child} [options.subtitle]
 * @param {Child} [options.lead] Precedes the title.
 * @param {Child} options.body
 * @param {Child} [options.footer]
 * @param {() => unknown} [options.onClose] Runs when the drawer is closed other than by `signal`.
 * @param {AbortSignal} [options.signal]
 */
export function openDrawer({title, subtitle, lead, body, footer, onClose, signal}) {
  const id = uniqueId()
  const opener = document.activeElement
  function remove() {
    const hadFocus = element.contains(document.activeElement)
    signal?.removeEventListener('abort', remove)
    element.remove()
    if (!hadFocus) return
    if (opener instanceof HTMLElement) opener.focus()
    // A change made in the drawer may have removed its opener.
    if (document.activeElement === document.body) document.querySelector('h1')?.focus()
  }
  function close() {
    if (!element.isConnected) return
    remove()
    onClose?.()
  }
  const element = h(
    'aside',
    {
      class: 'drawer',
      'aria-labelledby': id,
      onkeydown: (/** @type {KeyboardEvent} */ {key}) => key === 'Escape' && close(),
    },
    header({kind: 'drawer', id, title, subtitle, lead, onClose: close}),
    h('div', {class: 'drawer__body', tabindex: 0}, body),
    footer && h('div', {class: 'drawer__foot'}, footer),
  )
  if (!signal?.aborted) document.querySelector('.frame')?.append(element)
  element.querySelector('h2')?.focus()
  signal?.addEventListener('abort', remove)
  return {element, close}
}
