/** Which moves a supervisor may choose, and the placement that results. */
import {hasQueue, hasSite, manages, managesPermanently} from '../scope.js'

/**
 * @typedef {import('../scope.js').Placement} Placement
 * @typedef {import('../scope.js').Member & {usual_queues: Record<string, number>}} MovableAgent
 */

/** @param {MovableAgent} agent @returns {Placement} */
const usualPlacement = ({usual_queues: queues, home_site}) => ({queues, home_site})

/** Returns the placement that a move edits. A permanent move discards a temporary one. @param {MovableAgent} agent @param {boolean} isPermanent */
export const startingPlacement = (agent, isPermanent) => (isPermanent ? null : agent.moved) ?? usualPlacement(agent)

/**
 * Returns the queues and sites that the user may change. An agent's manager may also remove the
 * agent from queues outside the scope.
 * @param {import('../scope.js').Scope} scope
 * @param {MovableAgent} agent
 * @param {boolean} isPermanent
 */
export function moveChoices(scope, agent, isPermanent) {
  const isManager = isPermanent ? managesPermanently(scope, agent) : manages(scope, agent)
  const known = isManager
    ? [usualPlacement(agent), startingPlacement(agent, false)]
    : [startingPlacement(agent, isPermanent)]
  return {
    hasQueue: (/** @type {string} */ queue) =>
      hasQueue(scope, queue) || (isManager && known.some(({queues}) => Object.hasOwn(queues, queue))),
    hasSite: (/** @type {string} */ site) =>
      (isManager && hasSite(scope, site)) || known.some(it => it.home_site === site),
  }
}

/**
 * Applies the chosen grades. The agent stays in the queues that were not offered.
 * @param {Record<string, number>} before
 * @param {Record<string, number>} chosen 0 removes the agent from the queue.
 */
export const applyGrades = (before, chosen) =>
  Object.fromEntries(Object.entries({...before, ...chosen}).filter(([, grade]) => grade > 0))

/** @param {Placement} one @param {Placement} other */
export function isSamePlacement(one, other) {
  const text = (/** @type {Placement} */ {queues}) => Object.entries(queues).sort().join()
  return one.home_site === other.home_site && text(one) === text(other)
}
