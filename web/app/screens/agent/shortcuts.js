/**
 * The workspace's shortcuts. Each one clicks the visible control that declares it, so hints and behaviour cannot
 * differ. The controls of an interaction respond only while that interaction is selected.
 */
import {t} from '../../core/i18n.js'
import {addShortcut} from '../../core/shortcuts.js'

const SELECTED = ':is(.panel--selected, .docked)'
const OFFER = '.panel--offer'

/** The key, the end of its label's id, and where its control is. */
const SHORTCUTS = [
  ['N', 'decline', OFFER],
  ['H', 'hold', SELECTED],
  ['M', 'mute', SELECTED],
  ['K', 'keypad', SELECTED],
  ['V', 'record', SELECTED],
  ['C', 'consult', SELECTED],
  ['J', 'conference', SELECTED],
  ['G', 'complete-transfer', SELECTED],
  ['Q', 'end-consult', SELECTED],
  ['T', 'transfer', SELECTED],
  ['E', 'end', SELECTED],
  ['A', 'reply', SELECTED],
  ['U', 'call', SELECTED],
  ['L', 'park', SELECTED],
  ['I', 'inbox', 'body'],
  ['W', 'notes', SELECTED],
  ['S', 'resolved', SELECTED],
  ['B', 'schedule-callback', SELECTED],
  ['F', 'complete', SELECTED],
  ['O', 'open-crm', 'body'],
  ['D', 'dial', 'body'],
]

/** Returns the attributes that bind a control to Alt and `key`. @param {string} key */
export const bind = key => ({'data-key': key, 'aria-keyshortcuts': `Alt+${key}`})

/** Returns the control of `key`, preferring the selected interaction's. @param {string} key @param {string} scope */
function controlOf(key, scope) {
  const controls = [...document.querySelectorAll(`${scope} [data-key="${key}"]`)].filter(control =>
    control.checkVisibility(),
  )
  return /** @type {HTMLElement | undefined} */ (controls.find(control => control.closest(SELECTED)) ?? controls[0])
}

/** @param {import('./workspace.js').Workspace} workspace @param {AbortSignal} signal */
export function addShortcuts(workspace, signal) {
  /** @param {string} keys @param {string} label @param {() => HTMLElement | undefined} control */
  const add = (keys, label, control) => addShortcut({keys, label, when: control, run: () => control()?.click(), signal})
  add('Enter', t('agent-answer'), () => controlOf('Enter', OFFER) ?? controlOf('Enter', '.idle'))
  add('Alt+Enter', t('agent-answer'), () => controlOf('Enter', OFFER) ?? controlOf('Enter', '.idle'))
  for (const [key, name, scope] of SHORTCUTS) add(`Alt+${key}`, t(`agent-${name}`), () => controlOf(key, scope))
  for (const digit of '1234567890') add(`Alt+${digit}`, t('agent-disposition'), () => controlOf(digit, SELECTED))
  const next = {label: t('agent-next-interaction'), run: () => workspace.cycle(1), signal}
  addShortcut({keys: 'Alt+ArrowDown', ...next})
  addShortcut({keys: 'Alt+X', ...next})
  addShortcut({keys: 'Alt+ArrowUp', label: t('agent-previous-interaction'), run: () => workspace.cycle(-1), signal})
}
