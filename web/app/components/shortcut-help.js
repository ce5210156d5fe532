/** The list of keyboard shortcuts. */
import {h} from '../core/dom.js'
import {t} from '../core/i18n.js'
import {areShortcutsEnabled, describeKeys, listShortcuts, setShortcutsEnabled} from '../core/shortcuts.js'
import {openDialog} from './dialog.js'

export function showShortcutHelp() {
  const unique = new Map(listShortcuts().map(shortcut => [shortcut.keys + shortcut.label, shortcut]))
  const items = [...unique.values()].map(({keys, label}) =>
    h('li', null, h('span', {class: 'grow'}, label), h('kbd', null, describeKeys(keys))),
  )
  const toggle = h('input', {type: 'checkbox', class: 'switch', role: 'switch', checked: areShortcutsEnabled()})
  toggle.onchange = () => setShortcutsEnabled(toggle.checked)
  return openDialog({
    title: t('shortcuts-title'),
    body: [h('label', {class: 'row'}, toggle, t('shortcuts-enabled')), h('ul', {class: 'list'}, items)],
  })
}
