/** CSV exports of the dashboard's lists. */

import {get} from '../../core/api.js'
import {dayOf} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {downloadCsv, secondsCell, timeCell, timeHeading} from '../reports/export.js'
import {agentStatus} from './agent-status.js'
import {personName, queueName, servedQueues, siteName} from './centre.js'
import {queueStatus, serviceLevel} from './queue-status.js'
import {stageName} from './shared.js'

/** @typedef {import('./centre.js').Centre} Centre */

const PAGE_SIZE = 1000

/** @param {string} id */
const heading = id => (id === 'started' ? timeHeading(t('dashboard-started')) : t(`dashboard-${id}`))

/** @param {Centre} centre @param {readonly import('./centre.js').Agent[]} agents */
export function exportAgents(centre, agents) {
  const rows = agents.map(agent => [
    agent.agent,
    agent.name,
    agent.teams.join(', '),
    agentStatus(agent, centre).label,
    servedQueues(agent)
      .map(queue => queueName(centre, queue))
      .join(', '),
    siteName(centre, agent.site ?? agent.home_site),
    agent.handled,
    timeCell(agent.since),
  ])
  const columns = ['column-id', 'agent', 'filter-team', 'status', 'queues', 'filter-site', 'handled-today', 'started']
  downloadCsv(t('dashboard-view-agents'), [columns.map(heading), ...rows])
}

/** @param {readonly import('./centre.js').Queue[]} queues @param {number} time */
export function exportQueues(queues, time) {
  const rows = queues.map(queue => [
    queue.name,
    queueStatus(queue).label,
    queue.waiting,
    queue.with_agents,
    secondsCell(queue.longest_wait_ms),
    serviceLevel(queue),
    queue.agents.free,
    queue.today.offered,
    queue.today.abandoned,
    queue.today.short_abandons,
    dayOf(time),
  ])
  const columns = [
    'queue',
    'status',
    'in-queue',
    'active-contacts',
    'column-wait',
    'rolling-level',
    'available',
    'offered',
    'abandoned',
    'short-abandons',
    'column-day',
  ]
  downloadCsv(t('dashboard-queues'), [columns.map(heading), ...rows])
}

/** Exports a queue's waiting and active contacts. The audit log records the export. @param {Centre} centre @param {string} queue */
export async function exportLiveContacts(centre, queue) {
  /** @type {import('./actions/waiting-contact.js').LiveContact[]} */
  const contacts = []
  /** @type {string | null} */
  let cursor = null
  do {
    // Queue positions change between pages, but the order of creation does not.
    const page = await get('/v1/contacts', {queue, order: 'created', cursor, limit: PAGE_SIZE, export: true})
    contacts.push(...page.contacts)
    cursor = page.next_cursor
  } while (cursor)
  const rows = contacts.map(({contact, attributes, channel, state, agent, arrived_at}) => [
    contact,
    attributes.name,
    attributes.from || attributes.callback || attributes.to,
    t(`dashboard-channel-${channel}`),
    stageName({state, channel}),
    agent && personName(centre, agent),
    timeCell(arrived_at),
  ])
  const columns = ['column-id', 'column-customer', 'column-address', 'column-channel', 'status', 'agent', 'started']
  downloadCsv(queueName(centre, queue), [columns.map(heading), ...rows])
}
