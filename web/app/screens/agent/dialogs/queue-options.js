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

/**
 * Returns the queues that accept an answered contact of `channel`. A connected callback or outbound call also
 * counts as voice. Releases before 0.1.6 report no channels, so their queues all stay.
 * @template {Queue & {channels?: string[]}} Target
 * @param {Target[]} queues
 * @param {string} channel
 */
export function queuesAccepting(queues, channel) {
  const accepted = ['callback', 'outgoing'].includes(channel) ? [channel, 'voice'] : [channel]
  return queues.filter(({channels}) => !channels?.length || channels.some(it => accepted.includes(it)))
}
