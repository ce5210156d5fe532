/**
 * What a supervisor may change, which can be less than they may see. These rules mirror
 * `acd/src/config/scope.rs` so that no rejected action is offered; `supervisors.rs` compares the two.
 */

/**
 * @typedef {{teams: string[], queues: string[], sites: string[]} | null} Scope Null means unrestricted.
 * @typedef {{roles: string[], supervises: Scope, closes: Scope}} User
 * @typedef {{queues: Record<string, number>, home_site: string}} Placement Queues map to their grades.
 * @typedef {{home_site: string, queues: string[], teams: string[], moved: Placement | null}} Member
 */

/** @param {Scope} scope @param {string} queue */
export const hasQueue = (scope, queue) => !scope || scope.queues.includes(queue)

/** @param {Scope} scope @param {string} site */
export const hasSite = (scope, site) => !scope || scope.sites.includes(site)

/** Returns whether the agent's team or usual home site is in scope. @param {Scope} scope @param {Member} agent */
export const managesPermanently = (scope, {home_site: home, teams}) =>
  hasSite(scope, home) || teams.some(team => scope?.teams.includes(team))

/** Also counts the home site of a temporary move. @param {Scope} scope @param {Member} agent */
export const manages = (scope, agent) =>
  managesPermanently(scope, agent) || (agent.moved !== null && hasSite(scope, agent.moved.home_site))

/** Also counts an agent who only serves a queue in scope. @param {Scope} scope @param {Member} agent */
export const hasAgent = (scope, agent) =>
  manages(scope, agent) ||
  [...agent.queues, ...Object.keys(agent.moved?.queues ?? {})].some(queue => hasQueue(scope, queue))

/** @param {Scope} scope @param {string} queue @param {Member} [agent] The contact's agent. */
export const hasContact = (scope, queue, agent) => hasQueue(scope, queue) || (!!agent && manages(scope, agent))

/** @param {User} user */
export const isSupervisor = ({roles}) => roles.includes('supervisor')

/** @param {User} user @param {Member} agent */
export const canManageAgent = (user, agent) => isSupervisor(user) && hasAgent(user.supervises, agent)

/** Supervisors and operators close queues and move agents, within the scope `closes`. @param {User} user */
const isSupervisorOrOperator = user => isSupervisor(user) || user.roles.includes('operator')

/** @param {User} user @param {string} queue */
export const canCloseQueue = (user, queue) => isSupervisorOrOperator(user) && hasQueue(user.closes, queue)

/** @param {User} user @param {Member} agent */
export const canMoveAgent = (user, agent) => isSupervisorOrOperator(user) && hasAgent(user.closes, agent)

/** @param {User} user @param {{agents: string[]}} option A rebalancing option. */
export const canApplyOption = (user, {agents}) =>
  canRebalance(user) || (agents.length > 0 && isSupervisorOrOperator(user) && !user.closes)

/** @param {User} user */
export const canRebalance = user => isSupervisor(user) && !user.supervises

/** Alarms and incident notes concern the whole centre. @param {User} user */
export const isOnDuty = user => canRebalance(user) || user.roles.some(role => role === 'operator' || role === 'admin')
