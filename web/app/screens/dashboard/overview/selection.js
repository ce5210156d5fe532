/** The dashboard's filters. Statistics are kept per queue and per site, not per pair, so one filter applies at a time. */
import {setQuery} from '../../../core/router.js'
import {readScope} from '../../../core/store.js'
import {filterAgents} from '../agents/roster.js'
import {queueOptions, servedQueues, siteOptions, teamOptions} from '../centre.js'
import {hasSite} from '../scope.js'
import {queryFilter} from '../shared.js'

/**
 * @typedef {import('../centre.js').Centre} Centre
 * @typedef {{queue?: string, site?: string, team?: string}} Filter At most one member is set.
 */

const FILTERS = {site: siteOptions, team: teamOptions, queue: queueOptions}

/** @param {URLSearchParams} query @returns {Filter} */
export function filterOf(query) {
  const name = Object.keys(FILTERS).findLast(it => query.get(it))
  return name ? {[name]: query.get(name)} : {}
}

/** Returns the agents and queues that a filter selects. A team selects the queues that it serves. @param {Centre} centre @param {Filter} filter */
export function selectBy(centre, filter) {
  const agents = filterAgents(centre, new URLSearchParams(filter))
  const served = filter.team ? new Set(agents.flatMap(servedQueues)) : null
  const queues = centre.queues.filter(({queue}) => served?.has(queue) ?? queue === (filter.queue ?? queue))
  return {agents, queues}
}

/**
 * Returns whose statistics the tiles show. If the user's scope has none of the selected queues or sites, only the
 * agents' statistics remain.
 * @param {Filter} filter
 * @param {unknown[]} queues The visible queues that the filter selects.
 * @returns {'queues' | 'sites' | 'agents'}
 */
export function statisticsSource(filter, queues) {
  const scope = readScope()
  if (filter.site) return hasSite(scope, filter.site) ? 'sites' : 'agents'
  if (!scope || queues.length) return 'queues'
  return scope.sites.length && !filter.team && !filter.queue ? 'sites' : 'agents'
}

/** Builds the filters that offer a choice. @param {Centre} centre @param {Filter} filter */
export function filterControls(centre, filter) {
  const [active] = Object.keys(filter)
  return Object.entries(FILTERS).map(([name, optionsOf]) => {
    const options = optionsOf(centre)
    if (name !== active && options.length < (name === 'queue' ? 1 : 2)) return null
    const choose = (/** @type {string | null} */ value) =>
      setQuery({site: null, team: null, queue: null, [name]: value}, {replace: true})
    return queryFilter(name, options, new URLSearchParams(filter), choose)
  })
}
