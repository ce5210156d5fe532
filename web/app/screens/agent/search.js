/** The customer search drawer. Each search is audited, so it runs on Enter and not while the agent types. */
import {openDrawer} from '../../components/dialog.js'
import {button, searchBox} from '../../components/widgets.js'
import {h, patch} from '../../core/dom.js'
import {timeZone} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {ContactList} from './contact-list.js'

/** The fewest letters and digits, and the most bytes, that a node accepts. */
const CHARACTERS_MIN = 3
const BYTES_MAX = 200

/** @type {(() => void) | undefined} */
let closeOpenDrawer

/** @param {import('./workspace.js').Workspace} workspace @param {string} [text] searched for at once */
export function openSearch(workspace, text = '') {
  closeOpenDrawer?.()
  const list = new ContactList(workspace)
  const box = searchBox({label: t('agent-search-label'), autocomplete: 'off', 'aria-describedby': 'search-error'})
  const input = /** @type {HTMLInputElement} */ (box.querySelector('input'))
  const error = h('p', {id: 'search-error', class: 'field__error', role: 'alert'})
  const results = h('div', {class: 'stack search-results'})
  const search = () => {
    const customer = input.value.trim()
    const isShort = customer !== '' && (customer.match(/[\p{L}\p{N}]/gu)?.length ?? 0) < CHARACTERS_MIN
    const isLong = new TextEncoder().encode(customer).length > BYTES_MAX
    error.textContent = isShort
      ? t('agent-search-short', {count: CHARACTERS_MIN})
      : isLong
        ? t('agent-search-long')
        : ''
    input.ariaInvalid = String(isShort || isLong)
    if (!isShort && !isLong) list.load(customer || undefined)
  }
  const onsubmit = (/** @type {Event} */ event) => {
    event.preventDefault()
    search()
  }
  const render = () => {
    const title = list.customer === undefined ? t('agent-recent') : t('agent-search-results')
    patch(
      results,
      h(
        'div',
        {class: 'row row--baseline'},
        h('h3', null, title),
        h('small', {class: 'push'}, t('agent-times-in', {zone: timeZone()})),
      ),
      list.build(),
    )
  }
  const form = h(
    'form',
    {class: 'search-form', role: 'search', onsubmit},
    box,
    button(t('agent-search-submit'), {type: 'submit'}),
    error,
  )
  const drawer = openDrawer({
    title: t('agent-search'),
    subtitle: t('agent-search-audited'),
    body: [form, results],
    onClose: () => workspace.views.delete(render),
    signal: workspace.signal,
  })
  closeOpenDrawer = drawer.close
  workspace.views.add(render)
  input.value = text
  input.focus()
  search()
}
