/**
 * The part of the contact centre that a supervisor may change. They may see more. Nodes refuse everything else
 * (`acd/src/scope.rs`), so nobody is shown a plan for it. A test compares the two (`tests/pages/supervisors.rs`).
 */

/**
 * @typedef {{teams: string[], queues: string[], sites: string[]} | null} Part null: everything
 * @typedef {{
 *   home_site: string, queues: string[], teams: string[], moved: {queues: Record<string, number>, home_site: string} | null,
 * }} Agent
 */

/** @param {Part} part @param {string} queue */
export const hasQueue = (part, queue) => !part || part.queues.includes(queue)

/** @param {Part} part @param {string} site */
export const hasSite = (part, site) => !part || part.sites.includes(site)

/** Whether an agent is in a team or at home in a city of theirs. @param {Part} part @param {Agent} agent */
export const leads = (part, {home_site: home, teams, moved}) =>
  !part ||
  teams.some(team => part.teams.includes(team)) ||
  [home, moved?.home_site].some(site => site !== undefined && hasSite(part, site))

/** The same without regard to a loan: whoever has borrowed an agent cannot keep them. @param {Part} part @param {Agent} agent */
export const leadsForGood = (part, agent) => leads(part, {...agent, moved: null})

/** Whether they may change something about an agent, who may only serve a queue of theirs. @param {Part} part @param {Agent} agent */
export const hasAgent = (part, agent) =>
  leads(part, agent) || [...agent.queues, ...Object.keys(agent.moved?.queues ?? {})].some(queue => hasQueue(part, queue))

/**
 * Whether a contact is theirs, by its queue or by the agent who has it.
 * @param {Part} part
 * @param {string} queue
 * @param {Agent} [agent]
 */
export const hasContact = (part, queue, agent) => hasQueue(part, queue) || (agent !== undefined && leads(part, agent))
