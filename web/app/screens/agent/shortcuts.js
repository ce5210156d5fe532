/**
 * The workspace's shortcuts. Each one clicks the visible control that declares it, so hints and behaviour cannot
 * differ. The controls of an interaction respond only while that interaction is selected.
 */
import {t} from '../../core/i18n.js'
import {addShortcut} from '../../core/shortcuts.js'
import {isTarget} from './typing.js'

const SELECTED = '.panel--selected'
const OFFER = '.panel--offer'

/** The key, the end of its label's id, and where its control is. */
const SHORTCUTS = [
  ['Enter', 'answer', OFFER],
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
  const controls = [...document.querySelectorAll(`${scope} [data-key="${key}"]`)].filter(control => control.checkVisibility())
  return /** @type {HTMLElement | undefined} */ (controls.find(control => control.closest(SELECTED)) ?? controls[0])
}

/** @param {import('./workspace.js').Workspace} workspace @param {AbortSignal} signal */
export function addShortcuts(workspace, signal) {
  // These have no `when`: an unhandled Alt+E or Alt+F would open the browser's menu.
  for (const [key, name, scope] of SHORTCUTS) {
    addShortcut({keys: `Alt+${key}`, label: t(`agent-${name}`), run: () => controlOf(key, scope)?.click(), signal})
  }
  for (const digit of '1234567890') {
    const control = () => controlOf(digit, SELECTED)
    const label = t('agent-disposition-number', {digit})
    addShortcut({keys: `Alt+${digit}`, label, when: () => Boolean(control()), run: () => control()?.click(), signal})
  }
  const next = {label: t('agent-next-interaction'), run: () => workspace.cycle(1), signal}
  addShortcut({keys: 'Alt+X', ...next})
  addShortcut({keys: 'Alt+ArrowDown', ...next})
  addShortcut({keys: 'Alt+ArrowUp', label: t('agent-previous-interaction'), run: () => workspace.cycle(-1), signal})
  const primary = () => controlOf('Enter', OFFER) ?? controlOf('Enter', '.idle')
  // A focused control takes Enter for itself.
  const when = () => Boolean(primary()) && !isTarget({target: document.activeElement}, 'button,a,summary')
  addShortcut({keys: 'Enter', label: t('agent-answer'), when, run: () => primary()?.click(), signal})
}
