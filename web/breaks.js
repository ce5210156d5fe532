/** Breaks, as reports count them. */

/** Why agents are not ready who did not choose a break. */
const NO_BREAKS = ['logged-in', 'rona', 'phone-off', 'other-call']

/**
 * Whether this is a break. Those that count as work are none.
 * @param {string} reason why an agent is not ready
 * @param {import('./menu.js').Reason[]} reasons
 */
export const isBreak = (reason, reasons) =>
  !NO_BREAKS.includes(reason) && !reasons.some(({id, is_work}) => is_work && id === reason)

/**
 * The time of breaks.
 * @param {Record<string, number>} notReady time in ms by reason
 * @param {import('./menu.js').Reason[]} reasons
 */
export function timeOfBreaks(notReady, reasons) {
  const breaks = Object.entries(notReady).filter(([reason]) => isBreak(reason, reasons))
  return breaks.reduce((all, [, ms]) => all + ms, 0)
}
