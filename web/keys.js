/**
 * Keys beside acts. A button that has `data-hotkey="H"` shows this letter by CSS, and H presses it. So what is shown and
 * what works cannot differ. Where people write, Alt belongs to each of these keys: typed text presses nothing there, wherever
 * the focus is, and the keys also work in a field.
 */

const TYPING = 'input:not([type=checkbox],[type=radio]),textarea,select,[contenteditable]'
const OFF = 'quorumcall.keys-off'
/** On a Mac, Alt types other letters. Its browsers have Control and Alt for such keys, as MDN says of `accesskey`. */
export const isMac = /^Mac/.test(globalThis.navigator?.platform)

/** Where somebody works: in the form that is open, or on the page. */
export const place = () => document.querySelector('dialog[open]') ?? document

/** The field in which somebody types. One that has just been hidden may still have the focus. @param {Event} event */
export function fieldOf({target}) {
  const field = /** @type {HTMLElement | null} */ (/** @type {Element} */ (target).closest(TYPING))
  return field?.checkVisibility() ? field : undefined
}

/** Whether Alt has been pressed together with Shift. With these, many people change the layout, and type on before Alt is up. */
let isChanging = false

/** @param {KeyboardEvent} event */
function noteChange({key, altKey, shiftKey}) {
  if (altKey && shiftKey) isChanging = true
  else if (!altKey || key === 'Alt') isChanging = false
}

/** @param {KeyboardEvent} event @param {boolean} needsAlt */
function press(event, needsAlt) {
  const target = /** @type {Element} */ (event.target)
  const field = fieldOf(event)
  // An offer may come while somebody types: Escape and Enter answer it. In a dialog, Escape closes that.
  if (event.key === 'Escape' && !target.closest('dialog')) field?.blur()
  const {ctrlKey, altKey, metaKey} = event
  const hasAlt = needsAlt && altKey && ctrlKey === isMac && !metaKey && !isChanging
  if (event.repeat || (!hasAlt && (ctrlKey || altKey || metaKey || field))) return
  const key = name(event, hasAlt)
  // Whatever has the focus takes Enter for itself.
  if (key === 'Enter' && target.closest('button,a,summary')?.checkVisibility()) return
  const isTyped = needsAlt && !hasAlt && key !== 'Enter'
  // In a list that was opened to choose from, the digit alone is enough.
  if (isTyped && place() === document) return
  // Browsers open menus with such keys, also if the button has just gone.
  if (hasAlt && key.length === 1) event.preventDefault()
  /** @type {NodeListOf<HTMLElement>} */
  const all = place().querySelectorAll(`[data-hotkey="${CSS.escape(key)}"]`)
  const button = [...all].find(button => button.checkVisibility())
  if (!button) return
  event.preventDefault()
  button.click()
}

/**
 * The name of a key. With a Ukrainian or Russian layout it is that of the Latin letter in its place.
 * @param {Pick<KeyboardEvent, 'key' | 'code'>} event
 * @param {boolean} [hasAlt] then a digit counts by its place, too, and those of the keypad type characters
 */
export function name({key, code}, hasAlt = false) {
  if (hasAlt && /^(Digit|Numpad\d)/.test(code)) return code.replace('Digit', '')
  if (/^[\x21-\x7e]$/.test(key) && !(hasAlt && isMac)) return key.toUpperCase()
  return /^Key[A-Z]$/.test(code) ? code.slice(3) : key
}

/**
 * Makes the keys work. Single letters disturb people who talk to their computer: a box switches them off.
 * @param {HTMLInputElement} box
 * @param {boolean} [needsAlt] whether people write on this page
 */
export function useKeys(box, needsAlt = false) {
  const show = () => document.body.classList.toggle('no-keys', !box.checked)
  if (needsAlt) document.body.classList.add(isMac ? 'with-option' : 'with-alt')
  box.checked = !localStorage.getItem(OFF)
  box.onchange = () => {
    if (box.checked) localStorage.removeItem(OFF)
    else localStorage.setItem(OFF, 'yes')
    show()
  }
  show()
  document.addEventListener('keydown', event => {
    noteChange(event)
    if (box.checked) press(event, needsAlt)
  })
  // Screen readers say the key of what has the focus.
  document.addEventListener('focusin', ({target}) => {
    const button = /** @type {HTMLElement} */ (target)
    const key = (box.checked && button.dataset.hotkey) || null
    const isAlone = !needsAlt || key === 'Enter' || button.closest('dialog')
    button.ariaKeyShortcuts = key && (isAlone ? key : `${isMac ? 'Control+' : ''}Alt+${key}`)
  })
}
