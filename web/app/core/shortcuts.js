/** Keyboard shortcuts, which work with any keyboard layout. */
import {h} from './dom.js'

/**
 * @typedef {object} Shortcut
 * @property {string} keys Such as `Alt+H`, `Ctrl+K`, `Enter` or `?`.
 * @property {string} label
 * @property {(event: KeyboardEvent) => unknown} run
 * @property {() => unknown} [when] The shortcut applies only while this is truthy.
 * @property {AbortSignal} [signal]
 */

const DISABLED_KEY = 'quorumcall.keys-off'
const TEXT_FIELDS = 'input:not([type=checkbox], [type=radio]), textarea, select, [contenteditable]'
/** On macOS, Option types characters, so Control+Option stands for Alt, as with `accesskey`. */
const IS_MAC = /^Mac/.test(globalThis.navigator?.platform)

/** The newest first. @type {Shortcut[]} */
let shortcuts = []
/** Whether Alt is still down after Alt+Shift, which switches the layout. Fast typists go on typing. */
let isSwitchingLayout = false

/** @param {Shortcut} shortcut */
export function addShortcut(shortcut) {
  if (shortcut.signal?.aborted) return
  shortcuts = [shortcut, ...shortcuts]
  shortcut.signal?.addEventListener('abort', () => {
    shortcuts = shortcuts.filter(other => other !== shortcut)
  })
}

/** Returns the registered shortcuts, the oldest first. */
export const listShortcuts = () => [...shortcuts].reverse()

export const areShortcutsEnabled = () => !localStorage.getItem(DISABLED_KEY)

/** Turns all shortcuts on or off. They can interfere with speech input (WCAG 2.1.4). @param {boolean} isEnabled */
export function setShortcutsEnabled(isEnabled) {
  if (isEnabled) localStorage.removeItem(DISABLED_KEY)
  else localStorage.setItem(DISABLED_KEY, 'yes')
  document.body.classList.toggle('no-shortcuts', !isEnabled)
}

/** Returns the keys as this platform names them. @param {string} keys */
export const describeKeys = keys =>
  (IS_MAC ? keys.replace('Ctrl+', '⌘').replace('Alt+', '⌃⌥') : keys)
    .replace(/\+(?=.)/g, ' ')
    .replace('ArrowUp', '↑')
    .replace('ArrowDown', '↓')

/** Builds a control's visual hint. It is not part of the control's accessible name. @param {string} keys */
export const keyHint = keys => h('kbd', {class: 'key-hint', 'aria-hidden': 'true'}, describeKeys(keys))

/**
 * Returns the name of a key combination, or undefined if it types a character (AltGr, Alt+numeric
 * keypad). With a Cyrillic layout, a letter is named after the Latin letter in its place.
 * @param {Pick<KeyboardEvent, 'key' | 'code' | 'altKey' | 'ctrlKey' | 'metaKey'>} event
 */
export function keysOf({key = '', code = '', altKey, ctrlKey, metaKey}, isMac = IS_MAC) {
  if (altKey && (metaKey || ctrlKey !== isMac || /^Numpad\d/.test(code))) return undefined
  if (!altKey && (isMac ? ctrlKey : metaKey)) return undefined
  const modifier = altKey ? 'Alt+' : ctrlKey || metaKey ? 'Ctrl+' : ''
  if (altKey && code.startsWith('Digit')) return modifier + code.slice(5)
  if (/^[!-~]$/.test(key) && !(altKey && isMac)) return modifier + key.toUpperCase()
  return modifier + (/^Key[A-Z]$/.test(code) ? code.slice(3) : key)
}

/** @param {KeyboardEvent} event */
function onKeyDown(event) {
  if (event.altKey && event.shiftKey) isSwitchingLayout = true
  else if (!event.altKey || event.key === 'Alt') isSwitchingLayout = false
  const keys = keysOf(event)
  const isBlocked = event.repeat || event.defaultPrevented || event.isComposing || isSwitchingLayout
  if (!keys || isBlocked || !areShortcutsEnabled() || document.querySelector('dialog:modal')) return
  const target = /** @type {HTMLElement} */ (event.target)
  // A control that has just been hidden may still have the focus.
  const isIn = (/** @type {string} */ selector) => target.closest(selector)?.getClientRects().length
  if (!/^(Alt|Ctrl)\+/.test(keys) && isIn(TEXT_FIELDS)) {
    // Escape leaves the field, after which plain keys work.
    if (keys === 'Escape') target.blur()
    return
  }
  if (keys === 'Enter' && isIn('button, a, summary')) return
  const bound = shortcuts.filter(shortcut => shortcut.keys.toUpperCase() === keys.toUpperCase())
  const shortcut = bound.find(({when}) => !when || when())
  // Otherwise, the browser would open its menu for a shortcut that has just gone out of scope.
  if (shortcut || (bound.length && event.altKey)) event.preventDefault()
  shortcut?.run(event)
}

export function startShortcuts() {
  document.body.classList.toggle('no-shortcuts', !areShortcutsEnabled())
  addEventListener('keydown', onKeyDown)
}
