/** Who is there, and what they do. */
import {get} from './fresh.js'
import {distinct} from './lists.js'
import {nameOf, t} from './text.js'
import {beside} from './words.js'

/** The most agents that a gateway sends at once. */
const PAGE = 1_000

/**
 * @typedef {import('./part.js').Agent & {
 *   agent: string, name: string, site: string | null, state: string, since: string,
 *   reason: string | null, reason_kind: string | null, set_by: string | null,
 *   contacts: {contact: string, queue: string, state: string}[],
 * }} Agent
 */

/** Agents who were read, by id. @type {Map<string, Agent>} */
const known = new Map()
/** Whether all were read, and not only those of a filter. */
let isWhole = false

/** An agent who was read. @param {string | null} id */
export const agentOf = id => known.get(id ?? '')

/** The name of an agent, or of somebody else their id. @param {string | null} id */
export const agentName = id => agentOf(id)?.name ?? id

/** Makes sure that the names of agents are there. */
export async function knowAgents() {
  if (!isWhole) await everyAgent()
}

/**
 * All agents.
 * @param {Record<string, string>} [filter] `queue`, `site` and `text`, as the gateway takes them
 * @returns {Promise<Agent[]>}
 */
export async function everyAgent(filter = {}) {
  /** @type {Agent[]} */
  const all = []
  for (;;) {
    const query = new URLSearchParams({...filter, limit: String(PAGE), after: all.at(-1)?.agent ?? ''})
    const {agents} = await get(`/v1/agents?${query}`)
    all.push(...agents)
    if (agents.length < PAGE) break
  }
  const named = distinct(all, 'agent')
  if (!Object.keys(filter).length) {
    // Whoever has left the roster is in no list of all.
    known.clear()
    isWhole = true
  }
  named.forEach(agent => known.set(agent.agent, agent))
  return named
}

/**
 * Why an agent is not ready, and who wanted it so.
 * @param {Pick<Agent, 'reason' | 'reason_kind' | 'set_by'>} agent
 * @param {import('./menu.js').Reason[]} reasons
 */
export function whyAway({reason, reason_kind: kind, set_by: by}, reasons) {
  const said = reasons.find(({id}) => id === reason)
  const others = {
    rona: t('did not answer a call'),
    'phone-off': t('the phone is off'),
    'other-call': t('in another call'),
    'logged-in': t('has just begun'),
  }
  return beside([said ? nameOf(said) : reason ?? others[kind ?? ''], agentName(by)])
}

/**
 * What agents do, for groups of them.
 * @type {{name: string, states: string[], title: (count: number) => string}[]}
 */
const GROUPS = [
  {
    name: 'at-work',
    states: ['talking', 'writing', 'on-hold', 'connecting'],
    title: count => t('{count} in conversation', {count}),
  },
  {name: 'ringing', states: ['ringing'], title: count => t('{count} being called', {count})},
  {name: 'wrap-up', states: ['wrap-up'], title: count => t('{count} wrapping up', {count})},
  {name: 'ready', states: ['ready'], title: count => t('{count} ready', {count})},
  {name: 'idle', states: ['idle'], title: count => t('{count} out of service', {count})},
  {name: 'not-ready', states: ['not-ready'], title: count => t('{count} not ready', {count})},
  {name: 'unreachable', states: ['unreachable'], title: count => t('{count} cut off', {count})},
  {name: 'offline', states: ['offline'], title: count => t('{count} not at work', {count})},
]

/**
 * Agents by what they do, those first who have been doing it the longest. Of those who are not at work, the last one to leave
 * comes first. Whoever is ready where contacts are not offered can take nothing off the others.
 * @param {Agent[]} agents
 * @param {import('./site.js').Site[]} [sites]
 */
export function grouped(agents, sites = []) {
  const idle = new Set(sites.flatMap(({site, state}) => (state === 'active' ? [] : site)))
  const doing = (/** @type {Agent} */ {state, site}) => (state === 'ready' && idle.has(site ?? '') ? 'idle' : state)
  const groups = GROUPS.map(({name, states, title}) => {
    const members = agents.filter(agent => states.includes(doing(agent)))
    const order = name === 'offline' ? -1 : 1
    members.sort((a, b) => order * (Date.parse(a.since) - Date.parse(b.since)))
    return {name, members, title: title(members.length)}
  })
  return groups.filter(({members}) => members.length > 0)
}
