/** The names of queues, agents, sites and codes, for reports and contact lists. */
import {get} from '../../core/api.js'
import {compareNames, setTimeZone} from '../../core/format.js'
import {nameOf} from '../../core/i18n.js'
import {readScope} from '../../core/store.js'
import {hasQueue, hasSite, manages} from '../dashboard/scope.js'

/**
 * @typedef {import('../../api-types.js').Agent} Agent
 * @typedef {import('../../api-types.js').Queue} Queue
 * @typedef {import('../../api-types.js').Site} Site
 * @typedef {{name: string, teams?: string[], channels?: string[], target?: {percent: number} | null}} Entry
 * @typedef {'queue' | 'agent' | 'site' | 'team' | 'disposition'} Kind
 * @typedef {{id: string, name: string, names?: Record<string, string>, is_work?: boolean}} Code
 */

const AGENTS_PER_PAGE = 1000

/** Indexes entries by id, in the order of their names. Namesakes get their id as a suffix. @param {[string, Entry][]} entries */
function index(entries) {
  /** @type {Map<string, number>} */
  const counts = new Map()
  for (const [, {name}] of entries) counts.set(name, (counts.get(name) ?? 0) + 1)
  const sorted = entries.toSorted(([, one], [, other]) => compareNames(one.name, other.name))
  return new Map(
    sorted.map(([id, entry]) => [id, counts.get(entry.name) === 1 ? entry : {...entry, name: `${entry.name} (${id})`}]),
  )
}

export class Directory {
  /** @param {{queues: Queue[], agents: Agent[], sites: Site[], reasons: Code[], dispositions: Code[]}} lists */
  constructor({queues, agents, sites, reasons, dispositions}) {
    /** @type {Record<Kind, Map<string, Entry>>} */
    this.entries = {
      queue: index(queues.map(queue => [queue.queue, queue])),
      agent: index(agents.map(agent => [agent.agent, agent])),
      site: index(sites.map(site => [site.site, site])),
      team: index([...new Set(agents.flatMap(agent => agent.teams))].map(name => [name, {name}])),
      disposition: index(dispositions.map(code => [code.id, {name: nameOf(code)}])),
    }
    this.reasons = reasons
    this.agents = agents
  }

  /** Returns a test of whether the user's scope includes an object's figures. @param {string} kind @returns {(id: string) => boolean} */
  scopeTest(kind) {
    const scope = readScope()
    if (!scope || kind === 'channel') return () => true
    if (kind === 'queue') return id => hasQueue(scope, id)
    if (kind === 'site') return id => hasSite(scope, id)
    const managed = this.agents.filter(agent => manages(scope, agent))
    const ids = new Set(managed.flatMap(({agent, teams}) => (kind === 'team' ? teams : agent)))
    return id => ids.has(id)
  }

  /** Returns an object's name, or its id if it has been deleted. @param {Kind} kind @param {string | null | undefined} id */
  name(kind, id) {
    return this.entries[kind].get(id ?? '')?.name ?? id ?? ''
  }

  /** @param {Kind} kind */
  options(kind) {
    return [...this.entries[kind]].map(([value, {name}]) => ({value, label: name}))
  }

  /** @param {string | null} agent @param {string} team */
  isInTeam(agent, team) {
    return this.entries.agent.get(agent ?? '')?.teams?.includes(team) ?? false
  }

  /** Returns the service level target that the queues share, from 0 to 1, or null. @param {string[]} queues */
  targetOf(queues) {
    const [percent, ...others] = new Set(queues.map(id => this.entries.queue.get(id)?.target?.percent))
    return percent && !others.length ? percent / 100 : null
  }
}

async function listAgents() {
  /** @type {Agent[]} */
  const all = []
  for (;;) {
    const {agents} = await get('/v1/agents', {limit: AGENTS_PER_PAGE, after: all.at(-1)?.agent})
    all.push(...agents)
    if (agents.length < AGENTS_PER_PAGE) return all
  }
}

export async function loadDirectory() {
  const lists = [get('/v1/queues'), get('/v1/sites'), get('/seat/choices'), listAgents()]
  const [{queues}, {sites, time_zone}, {reasons, dispositions}, agents] = await Promise.all(lists)
  setTimeZone(time_zone)
  return new Directory({queues, agents, sites, reasons, dispositions})
}
