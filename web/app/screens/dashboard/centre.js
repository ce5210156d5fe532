/** The live state of the centre, assembled from the gateway's dashboard stream. */
import {get} from '../../core/api.js'
import {compareNames} from '../../core/format.js'
import {stream} from '../../core/live.js'
import {Store} from '../../core/store.js'
import {AgentTotals} from './agent-totals.js'
import {RETRY, repeat} from './repeat.js'

/**
 * @typedef {import('../../api-types.js').DashboardSnapshot} Snapshot
 * @typedef {import('../../api-types.js').DashboardAgents} AgentChanges
 * @typedef {import('../../api-types.js').DashboardAgent} Agent
 * @typedef {import('../../api-types.js').DashboardQueue} Queue
 * @typedef {import('./agent-status.js').ReasonCode} ReasonCode
 * @typedef {Snapshot & {agents: Agent[], reasons: ReasonCode[], time: number, totals?: AgentTotals}} Centre
 *   `time` is `as_of` in milliseconds. Durations are measured against it, so they stop with stale data.
 * @typedef {{readonly current: Centre, watch(render: (centre: Centre) => void, signal: AbortSignal): void}} LiveCentre
 */

const REASONS_REFRESH_MS = 600_000
/** The agent report has a row per agent, so a large centre reads it less often. */
const TOTALS_REFRESH_MS = 60_000
const TOTALS_REFRESH_PER_AGENT_MS = 250

/**
 * Appends the id to each name that is not unique.
 * @template {{name: string}} T
 * @param {T[]} items
 * @param {(item: T) => string} idOf
 */
export function withDistinctNames(items, idOf) {
  /** @type {Map<string, number>} */
  const counts = new Map()
  for (const {name} of items) counts.set(name, (counts.get(name) ?? 0) + 1)
  return items.map(item => (counts.get(item.name) === 1 ? item : {...item, name: `${item.name} (${idOf(item)})`}))
}

/** Accumulates `agents` events. A `snapshot` event publishes them, so a half-received update is never shown. */
export class CentreBuilder {
  /** @type {Map<string, Agent>} */
  #agents = new Map()
  /** @type {ReasonCode[]} */
  reasons = []
  /** @type {AgentTotals | undefined} */
  #totals

  /** @param {import('../../api-types.js').ReportRow[]} rows Today's agent report. @param {number} requestedAt */
  applyReport(rows, requestedAt) {
    this.#totals = new AgentTotals(rows, this.#agents, requestedAt)
  }

  /** @param {AgentChanges} changes */
  applyAgents({reset, changed, removed}) {
    if (reset) this.#agents.clear()
    for (const id of removed) this.#agents.delete(id)
    for (const agent of changed) this.#agents.set(agent.agent, agent)
  }

  /** @param {Snapshot} snapshot @returns {Centre} */
  build(snapshot) {
    const time = Date.parse(snapshot.as_of ?? '') || 0
    // An island cannot refresh the report.
    const totals = !snapshot.island && this.#totals?.isCurrent(time) ? this.#totals : undefined
    const agents = [...this.#agents.values()].map(agent => totals?.complete(agent) ?? agent)
    return {
      ...snapshot,
      queues: withDistinctNames(snapshot.queues, ({queue}) => queue),
      sites: withDistinctNames(snapshot.sites, ({site}) => site),
      agents: withDistinctNames(agents, ({agent}) => agent),
      reasons: this.reasons,
      time,
      totals,
    }
  }
}

/**
 * Subscribes to the stream until `signal` is aborted. Resolves with the first snapshot.
 * @param {AbortSignal} signal
 * @returns {Promise<LiveCentre>}
 */
export function watchCentre(signal) {
  const builder = new CentreBuilder()
  // Until the reason codes arrive, breaks are labelled with their ids.
  const readReasons = () =>
    get('/seat/choices').then(
      ({reasons}) => Object.assign(builder, {reasons}),
      () => RETRY,
    )
  repeat(readReasons, REASONS_REFRESH_MS, signal)
  const readTotals = (/** @type {Centre} */ {time}) =>
    get('/v1/reports/agents', null, {slow: true}).then(
      ({rows}) => builder.applyReport(rows, time),
      ({status}) => (status >= 500 || status === 429) && RETRY,
    )
  return new Promise(resolve => {
    /** @type {Store<{centre: Centre}> | undefined} */
    let shared
    const snapshot = (/** @type {Snapshot} */ data) => {
      const centre = builder.build(data)
      if (shared) return shared.set({centre})
      const created = new Store({centre})
      shared = created
      const intervalMs = Math.max(TOTALS_REFRESH_MS, centre.agents.length * TOTALS_REFRESH_PER_AGENT_MS)
      repeat(() => readTotals(created.state.centre), intervalMs, signal)
      resolve({
        get current() {
          return created.state.centre
        },
        watch: (render, until) => created.watch(state => render(state.centre), until),
      })
    }
    stream('/v1/dashboard', {agents: changes => builder.applyAgents(changes), snapshot}, signal)
  })
}

/** Counts the voters, and those that the responding node can reach. @param {Pick<Centre, 'nodes'>} centre */
export function quorumOf({nodes}) {
  const voters = nodes.filter(({voter}) => voter)
  const up = voters.filter(node => node.up).length
  return {up, total: voters.length, isLost: voters.length > 0 && up <= voters.length / 2}
}

/** @param {Pick<Centre, 'queues'>} centre @param {string} id */
export const queueName = ({queues}, id) => queues.find(({queue}) => queue === id)?.name ?? id
/** @param {Pick<Centre, 'sites'>} centre @param {string} id */
export const siteName = ({sites}, id) => sites.find(({site}) => site === id)?.name ?? id
/** @param {Pick<Centre, 'agents'>} centre @param {string | null | undefined} id */
export const findAgent = ({agents}, id) => agents.find(({agent}) => agent === id)
/** Returns an agent's name, or the id of any other principal. @param {Pick<Centre, 'agents'>} centre @param {string} id */
export const personName = (centre, id) => findAgent(centre, id)?.name ?? id
/** Returns the queues that an agent serves now. @param {Agent} agent */
export const servedQueues = ({queues, moved}) => (moved ? Object.keys(moved.queues) : queues)
/** Returns an agent's time in the current state. @param {Pick<Centre, 'time'>} centre @param {Pick<Agent, 'since'>} agent */
export const timeInState = ({time}, {since}) => (since ? Math.max(0, time - Date.parse(since)) : null)
/** @param {Pick<Centre, 'queues'>} centre */
export const queueOptions = ({queues}) => queues.map(({queue, name}) => ({value: queue, label: name}))
/** @param {Pick<Centre, 'sites'>} centre */
export const siteOptions = ({sites}) => sites.map(({site, name}) => ({value: site, label: name}))
/** @param {Pick<Centre, 'agents'>} centre */
export const teamsOf = ({agents}) => [...new Set(agents.flatMap(({teams}) => teams))].sort(compareNames)
/** @param {Pick<Centre, 'agents'>} centre */
export const teamOptions = centre => teamsOf(centre).map(team => ({value: team, label: team}))
