/** @typedef {{id: string, name: string}} Queue */

/**
 * Returns the queues to choose from, and the id to preselect. A queue that no longer exists is not replaced by another.
 * @param {(filter: string) => Promise<Queue[]>} list returns at most 100 queues
 * @param {string | undefined} wanted
 */
export async function queueOptions(list, wanted) {
  const isWanted = (/** @type {Queue} */ {id}) => id === wanted
  const first = await list('')
  const queues = !wanted || first.some(isWanted) ? first : [...(await list(wanted)).filter(isWanted), ...first]
  return {queues, selected: (wanted ? queues.find(isWanted) : queues[0])?.id ?? ''}
}
