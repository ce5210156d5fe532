/** The waiting, pending and closed conversations in the reader's scope, and the blocked senders. */

import {ConversationList, customerOf, stateOf} from '../../components/conversation-list.js'
import {button} from '../../components/widgets.js'
import {h, patch} from '../../core/dom.js'
import {joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {setQuery} from '../../core/router.js'
import {hasRole} from '../../core/store.js'
import {repeat} from '../dashboard/repeat.js'
import {bulkButtons, confirmAction} from './actions.js'

/** @typedef {import('../../components/conversation-list.js').Row} Row */

export const INBOX_LISTS = ['waiting', 'pending', 'closed', 'blocked']
const REFRESH_MS = 5000

/** Describes a block that covers more or less than one customer's messages. @param {Row} row */
function blockScope({state, customer, blocked_through: sender}) {
  if (state !== 'blocked' || sender === customer) return null
  if (sender) return h('small', null, t('inbox-blocked-through', {sender}))
  return customer?.includes('@') && h('small', null, t('inbox-blocked-all-authors'))
}

/** Builds the contents of the list's card, and keeps them current. @param {import('./index.js').ListContext} context */
export function inboxList({filters: {only: state, queue, agent}, directory, signal}) {
  const body = h('div', {class: 'inbox inbox--wide'})
  const list = new ConversationList('/v1/conversations', {state, queue, agent}, render)
  const canSelect = hasRole('supervisor') && (state === 'waiting' || state === 'pending')
  /** @type {Set<string>} */
  const selected = new Set()

  /** @param {Row[]} rows @param {string} label */
  function checkbox(rows, label) {
    const checked = rows.length > 0 && rows.every(({contact}) => selected.has(contact))
    function onchange() {
      for (const {contact} of rows) selected[checked ? 'delete' : 'add'](contact)
      render()
    }
    return canSelect && h('input', {type: 'checkbox', 'aria-label': label, 'data-checked': String(checked), onchange})
  }

  /** @param {Row} row */
  function item(row) {
    const [{contact}, action] = [row, state === 'blocked' ? 'unblock' : 'block']
    const toggleBlock = () => confirmAction(action, {contact}, {subtitle: row.customer ?? ''}).then(() => list.load())
    return h(
      'li',
      {key: contact, class: 'inbox__item'},
      checkbox([row], customerOf(row)),
      h(
        'div',
        {class: 'lines grow'},
        h('b', {class: 'truncate'}, h('bdi', null, joinParts([row.name ?? '', row.customer ?? '']))),
        blockScope(row),
        h(
          'button',
          {type: 'button', class: 'link truncate', dir: 'auto', onclick: () => setQuery({contact})},
          row.subject || t('messages-transcript'),
        ),
      ),
      h(
        'div',
        {class: 'lines grow'},
        stateOf(row),
        h(
          'small',
          {class: 'truncate'},
          joinParts([directory.name('queue', row.queue), row.owner ? directory.name('agent', row.owner) : '']),
        ),
      ),
      hasRole('supervisor') && button(t(`inbox-action-${action}`), {small: true, kind: 'ghost', onclick: toggleBlock}),
    )
  }

  function render() {
    // An action applies only to rows that the supervisor can see.
    const contacts = list.rows.map(({contact}) => contact).filter(contact => selected.has(contact))
    patch(
      body,
      h(
        'div',
        {key: 'head', class: 'inbox__item'},
        checkbox(list.rows, t('inbox-select-all')),
        h('h2', {class: 'grow'}, t(`inbox-list-${state}`)),
        canSelect && bulkButtons(contacts, directory, () => list.load()),
      ),
      h('ul', {key: 'rows'}, list.rows.map(item)),
      list.status(),
    )
    // `patch` keeps the user's input, but one box changes others.
    for (const box of body.querySelectorAll('input')) box.checked = box.dataset.checked === 'true'
  }

  render()
  repeat(() => list.load(), REFRESH_MS, signal)
  return [body]
}
