/** Each agent's totals for today, from the agent report. */
import {dayOf} from '../../core/format.js'
import {ratio, sum} from './shared.js'

/** @typedef {import('./centre.js').Agent} Agent */

export class AgentTotals {
  /** @type {Map<string, {handlingMs: number, availableMs: number, uncounted: number}>} */
  #totals = new Map()
  #day

  /**
   * @param {import('../../api-types.js').ReportRow[]} rows Today's report, just read.
   * @param {Map<string, Agent>} live The agents as the stream reports them.
   * @param {number} requestedAt
   */
  constructor(rows, live, requestedAt) {
    this.#day = dayOf(requestedAt)
    this.rows = new Map(rows.map(row => [row.id, row]))
    for (const {id, contacts, outgoing, handling_ms: handlingMs, available_ms: availableMs} of rows) {
      const uncounted = Math.max(0, contacts.handled + outgoing.reached - (live.get(id)?.handled ?? 0))
      this.#totals.set(id, {handlingMs, availableMs, uncounted})
    }
  }

  /** Returns whether the totals are those of the day of `time`. @param {number} time */
  isCurrent(time) {
    return dayOf(time) === this.#day
  }

  /** Adds the contacts that the live counter lacks, such as those of the demo's history. @param {Agent} agent */
  complete(agent) {
    const uncounted = this.#totals.get(agent.agent)?.uncounted
    return uncounted && agent.handled !== null ? {...agent, handled: agent.handled + uncounted} : agent
  }

  /** Returns the agents' joint occupancy, or null if they have not been ready. @param {Agent[]} agents */
  occupancy(agents) {
    const totals = agents.flatMap(({agent}) => this.#totals.get(agent) ?? [])
    const handlingMs = sum(totals, it => it.handlingMs)
    return ratio(handlingMs, handlingMs + sum(totals, it => it.availableMs))
  }
}
