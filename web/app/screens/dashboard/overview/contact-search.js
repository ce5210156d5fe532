import {searchBox} from '../../../components/widgets.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {navigate} from '../../../core/router.js'
import {addShortcut, keyHint} from '../../../core/shortcuts.js'
import {formValue, urlOf} from '../shared.js'

const KEYS = 'Ctrl+K'

/** Builds the top bar's search box, which leads to the matching contacts. @param {AbortSignal} signal */
export function contactSearch(signal) {
  const label = t('dashboard-search-contacts')
  const box = searchBox({label, name: 'text', autocomplete: 'off'})
  box.append(keyHint(KEYS))
  const form = h('form', {role: 'search', class: 'hide-sm'}, box)
  form.addEventListener('submit', event => {
    event.preventDefault()
    navigate(urlOf('/contacts', {text: formValue(form, 'text')}))
  })
  addShortcut({keys: KEYS, label, run: () => box.querySelector('input')?.focus(), signal})
  return form
}
