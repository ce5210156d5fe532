/** Small forms over the page. Each is a `<dialog>` in the markup with one form. */
import {keep, write} from './figures.js'
import {make} from './page.js'
import {t} from './text.js'

/**
 * Shows a dialog, and gives what was filled in; null: it was closed.
 * @param {string} id
 * @param {(form: HTMLFormElement) => void} [prepare]
 * @returns {Promise<FormData | null>}
 */
export function fillIn(id, prepare = () => {}) {
  const dialog = /** @type {HTMLDialogElement} */ (document.getElementById(id))
  const form = /** @type {HTMLFormElement} */ (dialog.querySelector('form'))
  /** @type {FormData | null} */
  let filled = null
  form.reset()
  form.onsubmit = event => {
    event.preventDefault()
    filled = new FormData(form, event.submitter)
    dialog.close()
  }
  form.onkeydown = event => {
    const step = {ArrowDown: 1, ArrowUp: -1}[event.key]
    if (step) moveFocus(form, step)
  }
  const close = /** @type {HTMLElement} */ (form.querySelector('[data-close]'))
  close.onclick = () => dialog.close()
  prepare(form)
  // Screen readers say which form has opened.
  dialog.ariaLabel = form.querySelector('h2')?.textContent ?? null
  dialog.showModal()
  return new Promise(resolve => (dialog.onclose = () => resolve(filled)))
}

/**
 * Shows a field with its label, or hides both: then it need not be filled in.
 * @param {HTMLInputElement} field
 * @param {boolean} isNeeded
 */
export function showField(field, isNeeded) {
  field.disabled = !isNeeded
  const label = /** @type {HTMLElement} */ (field.parentElement)
  label.hidden = !isNeeded
}

/**
 * Offers everything, or one of several things.
 * @param {HTMLInputElement} field
 * @param {[string, string][]} options values with their names
 * @param {string | null} chosen
 */
export function offerAll(field, options, chosen) {
  const all = /** @type {[string, string][]} */ ([['', t('all')], ...options])
  keep(field, all, ([value]) => value, () => make('option'), (option, [value, text]) => {
    option.value = value
    write(option, text)
  })
  if (document.activeElement !== field) field.value = chosen ?? ''
}

/** From the field into the list below it, and along that. @param {HTMLFormElement} form @param {number} step */
function moveFocus(form, step) {
  const choices = /** @type {HTMLElement[]} */ ([...form.querySelectorAll('.choices button')])
  const at = choices.findIndex(choice => choice === document.activeElement)
  choices[Math.min(Math.max(at + step, 0), choices.length - 1)]?.focus()
}
