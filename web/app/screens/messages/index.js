/** Lists the live conversations, or searches messages. The URL holds the filters and the open transcript. */

import {button, loadingState, searchBox, segmented} from '../../components/widgets.js'
import {now} from '../../core/api.js'
import {h, patch} from '../../core/dom.js'
import {t} from '../../core/i18n.js'
import {setQuery} from '../../core/router.js'
import {addShortcut} from '../../core/shortcuts.js'
import {watchAlarmCount} from '../dashboard/alarm-count.js'
import {loadDirectory} from '../reports/directory.js'
import {filter, periodMenu} from '../reports/filters.js'
import {periodOf} from '../reports/period.js'
import {openTranscript} from './drawer.js'
import {INBOX_LISTS, inboxList} from './inbox.js'
import {liveConversations} from './live.js'
import {searchResults} from './results.js'

/**
 * @typedef {object} ListContext
 * @property {{text: string, only: string | null, queue: string | null, agent: string | null}} filters
 * @property {import('../reports/period.js').Period} period
 * @property {import('../reports/directory.js').Directory} directory
 * @property {AbortSignal} signal Aborts when the list is replaced.
 */

/** The API takes 200 bytes, and Cyrillic letters have two each. */
const TEXT_LENGTH_MAX = 100
/** The lists of messages that no agent has handled. */
const UNHANDLED = ['set-aside', 'missed']

/** @param {string | null} name */
const isInboxList = name => INBOX_LISTS.includes(name ?? '')

/** @param {string | null} current */
const listSwitch = current =>
  segmented(
    t('messages-list'),
    [null, ...INBOX_LISTS, ...UNHANDLED].map(value => ({
      value,
      label: isInboxList(value) ? t(`inbox-list-${value}`) : t(`messages-only-${value ?? 'all'}`),
    })),
    current,
    only => setQuery({only, contact: null, ...(isInboxList(only) && {text: null})}),
  )

/** @param {SubmitEvent} event */
function onsubmit(event) {
  event.preventDefault()
  const text = String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get('text')).trim()
  setQuery({text, contact: null})
}

/** @param {ListContext} context @param {AbortSignal} signal */
const filterBar = ({filters: {text, only, queue, agent}, period, directory}, signal) => [
  h(
    'form',
    {class: 'row contacts__search', role: 'search', onsubmit},
    searchBox({label: t('messages-search-label'), name: 'text', value: text, maxlength: TEXT_LENGTH_MAX}),
    button(t('contacts-search'), {type: 'submit'}),
  ),
  h(
    'div',
    {class: 'filters report__filters'},
    listSwitch(only),
    filter('queue', queue, directory.options('queue')),
    filter('agent', agent, directory.options('agent')),
    Boolean(text || only) && !isInboxList(only) && periodMenu(period, signal),
    text !== '' &&
      button(t('messages-clear-search'), {icon: 'close', onclick: () => setQuery({text: null, contact: null})}),
  ),
]

/** @param {import('../../core/router.js').ScreenContext} context */
export async function mount({root, signal, onLocation}) {
  root.append(loadingState())
  const directory = await loadDirectory()
  watchAlarmCount(signal)
  const bar = h('div', {class: 'filters contacts__filters'})
  const card = h('section', {class: 'card card--table contacts__list'})
  const page = h('div', {class: 'page'}, bar, card)
  root.replaceChildren(page)
  addShortcut({keys: '/', label: t('contacts-search'), run: () => bar.querySelector('input')?.focus(), signal})

  let [list, drawer] = [new AbortController(), new AbortController()]
  /** @type {{listKey: string, contact: string | null} | undefined} */
  let shown
  function onRelease() {
    // The list must be read again.
    shown = undefined
    setQuery({contact: null})
  }
  onLocation(({query}) => {
    // A search covers all messages, not an inbox list.
    const only =
      [...UNHANDLED, ...(query.get('text') ? [] : INBOX_LISTS)].find(name => name === query.get('only')) ?? null
    const filters = {text: query.get('text')?.trim() ?? '', only, queue: query.get('queue'), agent: query.get('agent')}
    const contact = query.get('contact')
    drawer.abort()
    drawer = new AbortController()
    page.classList.toggle('page--with-drawer', Boolean(contact))
    if (contact) {
      openTranscript(contact, {
        directory,
        highlight: filters.text,
        onRelease,
        signal: AbortSignal.any([signal, drawer.signal]),
      })
    }
    // Opening or closing a transcript keeps the list. Submitting the same search again refreshes it.
    const listKey = String([...query].filter(([name]) => name !== 'contact'))
    const keepsList = shown?.listKey === listKey && (contact || shown.contact)
    shown = {listKey, contact}
    if (keepsList) return
    list.abort()
    list = new AbortController()
    const period = periodOf(query, 'last-7-days', now())
    const context = {filters, period, directory, signal: AbortSignal.any([signal, list.signal])}
    patch(bar, filterBar(context, signal))
    const build = isInboxList(only) ? inboxList : filters.text || only ? searchResults : liveConversations
    card.replaceChildren(...build(context))
  })
}
