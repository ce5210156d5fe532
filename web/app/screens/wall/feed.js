/** Polls the wallboard's data. The dashboard's stream needs a user session, which a wallboard's key lacks. */
import {getSeldom, isMissing} from '../../../fresh.js'
import {get} from '../../core/api.js'
import {poll} from '../../core/live.js'
import {Store} from '../../core/store.js'
import {withDistinctNames} from '../dashboard/centre.js'

/**
 * @typedef {import('../../api-types.js').Queue} Queue
 * @typedef {import('../../api-types.js').Agent} Agent
 * @typedef {import('../../api-types.js').Site} Site
 * @typedef {{at: string, level: number | null}} TrendPoint
 * @typedef {object} Feed
 * @property {Queue[]} queues
 * @property {Site[]} sites
 * @property {import('../dashboard/notices.js').Alarm[]} alarms
 * @property {Agent[]} agents
 * @property {number} time When the data was current, or 0 before the first response.
 * @property {import('../../core/api.js').ApiError | null} error Why the last poll failed.
 */

export const TREND_HOURS = 4
const TRENDS_PATH = `/v1/curves?hours=${TREND_HOURS}`
const POLL_INTERVAL_MS = 2000
const PAGE_SIZE = 1000
/** Larger rosters skip polls, so that on average no more agents than this (170 kB) are read per poll. */
const AGENTS_PER_POLL = 500

/** Returns a queue's cached service levels, and refreshes the cache when due. @param {string} queue @returns {TrendPoint[]} */
export const trendOf = queue => getSeldom(TRENDS_PATH)?.queues[queue] ?? []

export const areTrendsUnavailable = () => isMissing(TRENDS_PATH)

async function readAgents() {
  /** @type {Agent[]} */
  const all = []
  for (;;) {
    const {agents} = await get('/v1/agents', {limit: PAGE_SIZE, after: all.at(-1)?.agent})
    all.push(...agents)
    if (agents.length < PAGE_SIZE) return withDistinctNames(all, ({agent}) => agent)
  }
}

/** @param {AbortSignal} signal */
export function watchFeed(signal) {
  const feed = new Store(/** @type {Feed} */ ({queues: [], sites: [], alarms: [], agents: [], time: 0, error: null}))
  let polls = 0

  async function read() {
    const areAgentsDue = ++polls % Math.ceil((feed.state.agents.length + 1) / AGENTS_PER_POLL) === 0
    /** @type {[{queues: Queue[], as_of: string}, Pick<Feed, 'sites' | 'alarms'>, Agent[]]} */
    const [{queues, as_of}, {sites, alarms}, agents] = await Promise.all([
      get('/v1/queues'),
      get('/v1/sites'),
      areAgentsDue ? readAgents() : feed.state.agents,
    ]).catch(error => {
      feed.set({error})
      throw error
    })
    feed.set({
      queues: withDistinctNames(queues, ({queue}) => queue),
      sites: withDistinctNames(sites, ({site}) => site),
      alarms,
      agents,
      time: Date.parse(as_of) || 0,
      error: null,
    })
    return {as_of}
  }
  poll(read, POLL_INTERVAL_MS, signal)
  return feed
}
