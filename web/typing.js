/**
 * Typed text where people write about customers. They look at the customer, and not at what has the focus: so letters go into
 * the field that `data-typed` marks, and a space or Enter within a text presses no button.
 */
import {fieldOf, isMac, place} from './keys.js'

/** Whoever types presses the next key sooner. */
const PAUSE_MS = 2_000
/** With these, people go to what they press next. */
const MOVES = /^(Tab|Escape|Arrow|Home|End|Page)/

/** When a letter was typed last. */
let typed = -Infinity

const isTyping = () => performance.now() - typed < PAUSE_MS

/** Whether a key writes something. @param {KeyboardEvent} event */
function writes(event) {
  const {key, ctrlKey, altKey, metaKey} = event
  // Browsers tell of a key without a name when they fill in a password.
  if (!key) return false
  // Some letters need AltGr, which Windows takes for Control and Alt, or on a Mac Alt.
  const isLetter = event.getModifierState('AltGraph') || !(ctrlKey || metaKey || (altKey && !isMac))
  // Others are made of several keys.
  return isLetter && ([...key].length === 1 || ['Dead', 'Process', 'Unidentified'].includes(key))
}

/** Takes the text into its field, if there is one now. */
function goToField() {
  const fields = /** @type {NodeListOf<HTMLElement>} */ (place().querySelectorAll('[data-typed]'))
  const field = [...fields].find(field => field.checkVisibility())
  field?.focus()
  return field !== undefined
}

/** Keeps text away from buttons. */
export function guardTyping() {
  addEventListener('pointerdown', () => (typed = -Infinity), true)
  addEventListener(
    'keydown',
    event => {
      if (MOVES.test(event.key)) typed = -Infinity
      const presses = event.key === ' ' || event.key === 'Enter'
      if (!presses || event.altKey || fieldOf(event) || !isTyping()) return
      event.stopPropagation()
      // The key that is pressed writes into the field that has the focus by then.
      if (event.key === 'Enter' || !goToField()) event.preventDefault()
      // Whoever presses Enter again and again means a button.
      if (event.key === ' ') typed = performance.now()
    },
    true,
  )
  // Keys beside acts come first.
  addEventListener('keydown', event => {
    if (event.defaultPrevented) typed = -Infinity
    else if (event.key !== ' ' && writes(event)) {
      typed = performance.now()
      if (!fieldOf(event)) goToField()
    }
  })
}
