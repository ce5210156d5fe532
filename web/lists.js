/** Lists of the whole centre. Whatever shares its name with another one of its kind has its id beside it. */
import {get} from './fresh.js'

let zone = ''

/** The time zone of the centre, once the cities were read. Empty: it has none. */
export const centresZone = () => zone

/** All queues, and the time of the answer. */
export async function getQueues() {
  const {queues, as_of} = await get('/v1/queues')
  return {queues: distinct(queues, 'queue'), as_of}
}

/**
 * All cities, and the alarms that stand.
 * @returns {Promise<{sites: import('./site.js').Site[], alarms: import('./alarms.js').Alarm[]}>}
 */
export async function getCities() {
  const {sites, alarms = [], time_zone} = await get('/v1/sites')
  zone = time_zone ?? ''
  return {sites: distinct(sites, 'site'), alarms}
}

/** All cities. */
export const getSites = async () => (await getCities()).sites

/**
 * The same things, each with a name of its own.
 * @template {{name: string}} T
 * @param {T[]} all
 * @param {keyof T} id
 */
export function distinct(all, id) {
  /** @type {Map<string, number>} */
  const owners = new Map()
  for (const {name} of all) owners.set(name, (owners.get(name) ?? 0) + 1)
  return all.map(one => (owners.get(one.name) === 1 ? one : {...one, name: `${one.name} (${one[id]})`}))
}
