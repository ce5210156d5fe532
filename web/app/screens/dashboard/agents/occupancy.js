/** Loads each quarter hour's occupancy of the agents on the screen. State records do not show contacts. */
import {get} from '../../../core/api.js'

/** @typedef {{from_ms: number, occupancy: number}} Quarter */

const QUARTER_MS = 900_000
const LIFETIME_MS = 60_000
/** A node computes one report at a time, so scrolling must not request one per row. */
const PAUSE_MS = 2000
const RETRY_MS = 10_000
const AGENTS_MAX = 50

/**
 * Divides a ready period into quarter hours, each with its share of time on contacts.
 *
 * Below feature level 7, an activity is counted when it ends. A quarter without a figure therefore lies
 * within the activity that dominates the next figure.
 * @param {{from: number, to: number}} period
 * @param {Quarter[]} quarters Oldest first.
 */
export function contactShares({from, to}, quarters) {
  const shares = []
  for (let start = from - (from % QUARTER_MS); start < to; start += QUARTER_MS) {
    const next = quarters.find(quarter => quarter.from_ms >= start) ?? quarters.at(-1)
    if (!next) break
    const share = next.from_ms > start ? Math.round(next.occupancy) : next.occupancy
    shares.push({from: Math.max(start, from), to: Math.min(start + QUARTER_MS, to), share})
  }
  return shares
}

export class Occupancies {
  /** @type {Map<string, {quarters?: Quarter[], hasFailed?: boolean, expiry: number}>} */
  #entries = new Map()
  #pausedUntil = 0

  /** Returns an agent's quarter hours, or undefined if they are unknown. @param {string} agent */
  get(agent) {
    return this.#entries.get(agent)?.quarters
  }

  /** @param {string} agent @returns {'loading' | 'failed' | 'loaded'} */
  statusOf(agent) {
    const entry = this.#entries.get(agent)
    if (!entry) return 'loading'
    return entry.hasFailed ? 'failed' : 'loaded'
  }

  /**
   * Reads the figures of `agents` if any are missing or old, and resolves to whether it did.
   * @param {string[]} agents
   * @param {string | undefined} from The start of the period, by default that of today.
   */
  async refresh(agents, from) {
    const isOld = (/** @type {string} */ id) => (this.#entries.get(id)?.expiry ?? 0) <= performance.now()
    const ids = agents.filter(isOld).slice(0, AGENTS_MAX)
    if (performance.now() < this.#pausedUntil || !ids.length) return false
    this.#pausedUntil = Number.POSITIVE_INFINITY
    /** @type {import('../../../api-types.js').ReportRow[] | null} */
    const rows = await get('/v1/reports/agents', {from, by: '15m', agents: ids.join()}, {slow: true}).then(
      report => report.rows,
      // For a user without access to the figures, ready periods are labelled "Available or on contact".
      ({status}) => (status === 403 ? [] : null),
    )
    for (const id of ids) {
      if (!rows) {
        this.#entries.set(id, {quarters: this.get(id), hasFailed: !this.get(id), expiry: performance.now() + RETRY_MS})
        continue
      }
      const own = rows.filter(row => row.id === id)
      const quarters = own.flatMap(({from_ms, occupancy}) => (occupancy === null ? [] : [{from_ms, occupancy}]))
      this.#entries.set(id, {quarters: quarters.length ? quarters : undefined, expiry: performance.now() + LIFETIME_MS})
    }
    this.#pausedUntil = performance.now() + PAUSE_MS
    return true
  }
}
