/** Rules for sites that the administration and the dashboard share. */

/**
 * Returns the options for an agent's home site. A witness serves no agents, so it is left out unless it is `present`.
 * @param {{value: string, label: string}[]} options All sites.
 * @param {{witness_sites: string[]}} centre The configuration or a dashboard snapshot.
 * @param {string} [present] The agent's present home site.
 */
export const homeSiteOptions = (options, {witness_sites: witnesses}, present) =>
  // A gateway of an earlier release omits the list.
  options.filter(({value}) => value === present || !witnesses?.includes(value))
