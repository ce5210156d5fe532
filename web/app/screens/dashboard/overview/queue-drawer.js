/** A queue's details, with its waiting and active contacts. */

import {openDrawer} from '../../../components/dialog.js'
import {toastError} from '../../../components/toast.js'
import {button, emptyState, errorState, loadingState} from '../../../components/widgets.js'
import {get} from '../../../core/api.js'
import {h, patch} from '../../../core/dom.js'
import {
  formatDuration,
  formatNumber,
  formatPercent,
  formatRecent,
  formatServiceLevel,
  formatSpan,
  joinParts,
} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {canReadMessages, isWritten} from '../../messages/access.js'
import {closeQueue, reopenQueue} from '../actions/close-queue.js'
import {customerLabel, isUnanswered, moveContact, rejectContact} from '../actions/waiting-contact.js'
import {findAgent, personName, queueName} from '../centre.js'
import {exportLiveContacts} from '../exports.js'
import {serviceLevel} from '../queue-status.js'
import {repeat} from '../repeat.js'
import {canCloseQueue, hasContact, isSupervisor} from '../scope.js'
import {factList, stageName, urlOf} from '../shared.js'
import {queueBadge} from './queue-table.js'

/** @typedef {import('../actions/waiting-contact.js').LiveContact} LiveContact */

const CONTACTS_MAX = 100
const REFRESH_MS = 2_000

/** @param {import('../centre.js').Queue} queue */
function queueFacts(queue) {
  const {target, agents, closed_until: closedUntil} = queue
  const goal =
    target &&
    t('dashboard-target-within', {target: formatPercent(target.percent / 100), threshold: formatSpan(target.within_ms)})
  const staffing = t('dashboard-queue-agents', {free: agents.free, busy: agents.busy, away: agents.not_ready})
  const closure = closedUntil
    ? t('dashboard-closed-until', {time: formatRecent(Date.parse(closedUntil))})
    : t('dashboard-outside-hours')
  return factList([
    [t('dashboard-status'), h('span', {class: 'row row--wrap'}, queueBadge(queue), !queue.open && closure)],
    [t('dashboard-rolling-level'), joinParts([formatServiceLevel(serviceLevel(queue)), goal])],
    [t('dashboard-in-queue'), formatNumber(queue.waiting)],
    [t('dashboard-longest-wait'), formatDuration(queue.longest_wait_ms)],
    [t('dashboard-expected-wait'), formatDuration(queue.expected_wait_ms)],
    [
      t('dashboard-view-agents'),
      h('a', {class: 'text-link', href: urlOf('/floor/agents', {queue: queue.queue})}, staffing),
    ],
  ])
}

/** @param {import('../index.js').ActionContext} context @param {LiveContact} contact */
function contactItem(context, contact) {
  const {user, live} = context
  const name = customerLabel(contact)
  const age = formatDuration(Math.max(0, live.current.time - Date.parse(contact.arrived_at ?? '')))
  const agent = contact.agent && personName(live.current, contact.agent)
  const details = joinParts([t(`dashboard-channel-${contact.channel}`), stageName(contact), age, agent])
  const isInScope = hasContact(user.supervises, contact.queue, findAgent(live.current, contact.agent))
  return h(
    'li',
    {key: contact.contact},
    h('span', {class: 'lines grow'}, h('b', {class: 'truncate'}, name), h('small', {class: 'num'}, details)),
    isWritten(contact) &&
      canReadMessages() &&
      button(t('dashboard-read-along-named', {name}), {
        icon: 'chat',
        small: true,
        iconOnly: true,
        href: urlOf('/messages', {queue: contact.queue, contact: contact.contact}),
      }),
    isSupervisor(user) &&
      isInScope &&
      isUnanswered(contact) &&
      h(
        'span',
        {class: 'btn-group'},
        button(t('dashboard-move'), {
          small: true,
          'aria-label': t('dashboard-move-named', {name}),
          onclick: () => moveContact(context, contact),
        }),
        button(t('dashboard-reject'), {
          small: true,
          'aria-label': t('dashboard-reject-named', {name}),
          onclick: () => rejectContact(context, contact),
        }),
      ),
  )
}

/** @param {import('../index.js').ActionContext} context @param {{contacts: LiveContact[], total: number}} page */
function contactLists(context, {contacts, total}) {
  if (!contacts.length) return [emptyState({icon: 'check-circle', title: t('dashboard-no-live-contacts')})]
  const section = (/** @type {string} */ title, /** @type {LiveContact[]} */ items) =>
    items.length > 0 &&
    h(
      'section',
      {key: title, class: 'watchlist'},
      h('h3', {class: 'label'}, title),
      h('ul', {class: 'list'}, ...items.map(contact => contactItem(context, contact))),
    )
  return [
    section(t('dashboard-waiting-contacts'), contacts.filter(isUnanswered)),
    section(
      t('dashboard-active-contacts'),
      contacts.filter(contact => !isUnanswered(contact)),
    ),
    total > contacts.length && h('small', null, t('dashboard-shown-of', {shown: contacts.length, total})),
  ]
}

/** @param {import('../drawer-route.js').DrawerContext} context @param {string} id */
export function openQueueDrawer(context, id) {
  const {live, user, signal, onClose} = context
  const [facts, lists, footer] = [
    h('div'),
    h('div', {class: 'stack'}, loadingState()),
    h('div', {class: 'row row--wrap grow'}),
  ]
  openDrawer({title: queueName(live.current, id), body: [facts, lists], footer, onClose, signal})
  live.watch(centre => {
    const queue = centre.queues.find(it => it.queue === id)
    const canClose = queue && canCloseQueue(user, id)
    patch(facts, queue && queueFacts(queue))
    patch(
      footer,
      canClose && button(t('dashboard-close-queue'), {icon: 'lock', onclick: () => closeQueue(context, queue)}),
      canClose &&
        !!queue.closed_until &&
        button(t('dashboard-reopen-queue'), {kind: 'primary', onclick: () => reopenQueue(context, queue)}),
      button(t('dashboard-export'), {
        key: 'export',
        icon: 'download',
        onclick: () => exportLiveContacts(centre, id).catch(toastError),
      }),
      h('a', {class: 'link push', href: urlOf('/contacts', {queue: id})}, t('dashboard-closed-contacts')),
    )
  }, signal)
  const refresh = () =>
    get('/v1/contacts', {queue: id, limit: String(CONTACTS_MAX)}).then(
      page => patch(lists, ...contactLists(context, page)),
      error => patch(lists, errorState(error)),
    )
  repeat(refresh, REFRESH_MS, signal)
}
