/** The table of queues, coloured by backlog and longest wait as well as by service level. */

import {meter} from '../../../charts/bars.js'
import {setupStep} from '../../../components/next-step.js'
import {dataTable} from '../../../components/table.js'
import {badge, emptyState} from '../../../components/widgets.js'
import {h, icon} from '../../../core/dom.js'
import {compareNames, formatDuration, formatNumber, formatServiceLevel} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {isBelowTarget, queueStatus, serviceLevel, waitingTone} from '../queue-status.js'
import {drawerUrl, urlOf} from '../shared.js'

/** @typedef {import('../centre.js').Queue} Queue */

/** The backlog that fills the bar, unless a queue has more. */
const BACKLOG_SCALE_MIN = 10

/** @param {Queue} queue */
function channelIcon({channels}) {
  if (channels.includes('voice')) return 'phone'
  if (channels.includes('callback')) return 'callback'
  return channels.includes('email') ? 'mail' : 'chat'
}

/** @param {string} text @param {string | false | undefined} tone */
const toned = (text, tone) => h('span', {class: ['num', tone && `toned is-${tone}`]}, text)

/** @param {Queue} queue */
export function queueBadge(queue) {
  const {label, tone} = queueStatus(queue)
  return badge(label, tone, {dot: true})
}

/** @param {Queue} queue */
const nameCell = queue =>
  h(
    'a',
    {class: 'row', href: drawerUrl('queues', queue.queue)},
    h('span', {class: 'row muted'}, icon(queue.open ? channelIcon(queue) : 'lock')),
    h('bdi', {class: 'truncate queue-name'}, queue.name),
  )

/** @param {'offered' | 'abandoned'} figure @param {string} visibility @param {() => boolean} isKnown */
const todayColumn = (figure, visibility, isKnown) => ({
  id: figure,
  label: t(figure === 'offered' ? 'dashboard-offered' : 'dashboard-abandoned-short'),
  numeric: true,
  class: visibility,
  sortBy: (/** @type {Queue} */ queue) => queue.today[figure],
  cell: (/** @type {Queue} */ {queue, today}) => [
    h('a', {href: urlOf('/contacts', {queue, counted_as: figure})}, formatNumber(isKnown() ? today[figure] : null)),
    figure === 'abandoned' && isKnown() && h('small', null, ` (${formatNumber(today.short_abandons)})`),
  ],
})

export function queueTable() {
  let scale = BACKLOG_SCALE_MIN
  let areTotalsKnown = false
  const table = dataTable({
    label: t('dashboard-queues'),
    class: 'queue-table',
    keyOf: (/** @type {Queue} */ {queue}) => queue,
    rowAttributes: queue => ({'data-queue': queue.queue, 'data-status': queueStatus(queue).id}),
    empty: emptyState({icon: 'phone', title: t('dashboard-no-queues'), action: setupStep()}),
    columns: [
      {id: 'name', label: t('dashboard-queue'), header: true, sortBy: ({name}) => name, cell: nameCell},
      {
        id: 'status',
        label: t('dashboard-status'),
        class: 'hide-sm',
        sortBy: queue => queueStatus(queue).rank,
        cell: queueBadge,
      },
      {
        id: 'waiting',
        label: t('dashboard-in-queue'),
        sortBy: ({waiting}) => waiting,
        cell: queue =>
          h(
            'span',
            {class: 'backlog'},
            toned(formatNumber(queue.waiting), waitingTone(queue)),
            meter(queue.waiting / scale, {tone: waitingTone(queue)}),
          ),
      },
      {
        id: 'longest',
        label: t('dashboard-longest-wait'),
        numeric: true,
        sortBy: queue => queue.longest_wait_ms,
        cell: queue => toned(formatDuration(queue.longest_wait_ms), waitingTone(queue)),
      },
      {
        id: 'level',
        label: t('dashboard-rolling-level'),
        numeric: true,
        class: 'last-sm',
        sortBy: serviceLevel,
        cell: queue => toned(formatServiceLevel(serviceLevel(queue)), isBelowTarget(queue) && waitingTone(queue)),
      },
      {
        id: 'available',
        label: t('dashboard-available'),
        numeric: true,
        class: 'hide-sm',
        sortBy: ({agents}) => agents.free,
        cell: ({queue, agents: {free, busy, not_ready: notReady}}) =>
          h(
            'a',
            {href: urlOf('/floor/agents', {queue})},
            `${formatNumber(free)} `,
            h('span', {class: 'muted'}, t('dashboard-of', {total: formatNumber(free + busy + notReady)})),
          ),
      },
      todayColumn('offered', 'hide-sm last-md', () => areTotalsKnown),
      todayColumn('abandoned', 'hide-md', () => areTotalsKnown),
    ],
  })
  /** @param {Queue[]} queues @param {boolean} hasTotals Whether the queues' daily counters are complete. */
  const update = (queues, hasTotals) => {
    areTotalsKnown = hasTotals
    scale = Math.max(BACKLOG_SCALE_MIN, ...queues.map(({waiting}) => waiting))
    // Only troubled queues move up, so that rows do not jump with every contact.
    const urgency = (/** @type {Queue} */ queue) => (waitingTone(queue) ? queueStatus(queue).rank : 9)
    table.rows = queues.toSorted((one, other) => urgency(one) - urgency(other) || compareNames(one.name, other.name))
  }
  return {element: table, update}
}
