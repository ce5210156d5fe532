/** The list of keyboard shortcuts. */
import {h} from '../core/dom.js'
import {t} from '../core/i18n.js'
import {areShortcutsEnabled, describeKeys, listShortcuts, setShortcutsEnabled} from '../core/shortcuts.js'
import {openDialog} from './dialog.js'

export function showShortcutHelp() {
  /** @type {Map<string, Set<string>>} */
  const keysByLabel = new Map()
  for (const {keys, label} of listShortcuts()) keysByLabel.set(label, new Set(keysByLabel.get(label)).add(keys))
  const items = [...keysByLabel].map(([label, keys]) => {
    const hints = [...keys].map(name => h('kbd', null, describeKeys(name)))
    return h('li', null, h('span', {class: 'grow'}, label), h('span', {class: 'row row--wrap shortcut-keys'}, hints))
  })
  const toggle = h('input', {type: 'checkbox', class: 'switch', role: 'switch', checked: areShortcutsEnabled()})
  toggle.onchange = () => setShortcutsEnabled(toggle.checked)
  return openDialog({
    title: t('shortcuts-title'),
    body: [h('label', {class: 'row'}, toggle, t('shortcuts-enabled')), h('ul', {class: 'list'}, items)],
  })
}
