/**
 * Sends typed text to the field marked `data-typed`, wherever the focus is, and keeps the spaces and line breaks of
 * that text from activating buttons. Agents look at the customer's record while they type, not at the focus.
 */

const FIELDS = 'input:not([type=checkbox],[type=radio]),textarea,select'
const CONTROLS = 'button,a,input,summary'
/** A key within this time of a letter continues the same text. */
const TYPING_GAP_MS = 2_000
const NAVIGATION_KEYS = /^(Tab|Escape|Arrow|Home|End|Page)/
/** On a Mac, Option types characters. */
const IS_MAC = /^Mac/.test(globalThis.navigator?.platform)

/** @param {KeyboardEvent} event */
function isCharacter(event) {
  const {key, ctrlKey, altKey, metaKey} = event
  // Autofill sends events without a key.
  if (!key) return false
  // Windows reports AltGr as Control and Alt.
  const isPlain = event.getModifierState('AltGraph') || !(ctrlKey || metaKey || (altKey && !IS_MAC))
  return isPlain && ([...key].length === 1 || ['Dead', 'Process', 'Unidentified'].includes(key))
}

/** Returns whether the event's target is a visible `selector`. @param {Event} event @param {string} selector */
const isTarget = ({target}, selector) => Boolean(/** @type {Element} */ (target).closest?.(selector)?.checkVisibility())

/** Focuses the field that receives typed text, and returns whether there is one. */
function focusField() {
  const scope = document.querySelector('dialog[open]') ?? document
  const fields = /** @type {NodeListOf<HTMLTextAreaElement>} */ (scope.querySelectorAll('[data-typed]'))
  const field = [...fields].find(field => field.checkVisibility())
  field?.focus()
  return field !== undefined
}

/** When a dialog closes, Chromium returns the focus to a field without its caret, and then discards typed text. */
function restoreCaret() {
  const field = document.activeElement
  if (!(field instanceof HTMLElement && field.matches(FIELDS))) return
  field.blur()
  field.focus()
}

/** @param {AbortSignal} signal */
export function redirectTyping(signal) {
  let typedAt = -Infinity
  /** Whether a click, rather than the keyboard, chose the focused control. */
  let isClicked = false
  const capture = {capture: true, signal}

  addEventListener('close', restoreCaret, capture)
  addEventListener(
    'pointerdown',
    () => {
      typedAt = -Infinity
      isClicked = true
    },
    capture,
  )
  addEventListener(
    'keydown',
    event => {
      const {key} = event
      if (NAVIGATION_KEYS.test(key)) {
        typedAt = -Infinity
        isClicked = false
      }
      if ((key !== ' ' && key !== 'Enter') || event.altKey || isTarget(event, FIELDS)) return
      const isTyping = performance.now() - typedAt < TYPING_GAP_MS
      // Moving the focus makes the browser type this key into the field.
      const isTyped = key === ' ' && (isTyping || isClicked || !isTarget(event, CONTROLS)) && focusField()
      if (!isTyped && !isTyping) return
      event.stopPropagation()
      if (!isTyped) event.preventDefault()
      // Enter does not extend the text, so pressing it repeatedly reaches the button.
      if (key === ' ') typedAt = performance.now()
    },
    capture,
  )
  // Runs after the shortcuts, which take precedence.
  addEventListener(
    'keydown',
    event => {
      if (event.defaultPrevented) typedAt = -Infinity
      else if (event.key !== ' ' && isCharacter(event)) {
        typedAt = performance.now()
        if (!isTarget(event, FIELDS)) focusField()
      }
    },
    {signal},
  )
}
