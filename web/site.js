/** A city, and what is wrong with it. */
import {write} from './figures.js'
import {called} from './names.js'
import {t} from './text.js'
import {isolated, when} from './words.js'

/**
 * @typedef {{
 *   site: string, name: string, state: string, lost_since: string | null,
 *   agents: {free: number, busy: number, not_ready: number, out_of_service: number},
 * }} Site
 */

/**
 * Says to an agent that their own city is down, and by which one they work meanwhile; or that the city where they are serves its
 * callers alone. Empty: it is in service.
 * @param {import('./seat.js').State} state
 * @param {string} home
 */
export function newsOfHome({through, outages, island}, home) {
  const outage = outages?.[home]
  // Names are asked for when they are needed first.
  const city = (island || outage) && called('sites', island || home)
  if (!city) return ''
  if (island)
    return t('Only {city}: there is no line to the other cities. Calls go on, and can be passed on within the city.', {city})
  if (outage === 'returning') return t('{city} is back, and will soon get work again.', {city})
  // A session that is still there ends in a moment.
  const other = through && through !== home && called('sites', through)
  return other ? t('{city} is down. You are connected through {other}.', {city, other}) : ''
}

/** Shows it with the agents who are there. @param {HTMLElement} element @param {Site} site */
export function showSite(element, {name, state, agents}) {
  const {free, busy, not_ready: away, out_of_service: idle} = agents
  element.classList.toggle('bad', state !== 'active')
  write(element, `${state === 'active' ? '●' : '▲'} ${isolated(name)} ${free + busy + away + idle}`)
}

/** A sentence if it is not in service. @param {Site} site @param {Site[]} all */
export function newsOf({name: city, state, lost_since: since}, all) {
  const others = all
    .filter(({state}) => state === 'active')
    .map(({name}) => name)
    .join(', ')
  if (state === 'lost' && since)
    return t('{city} has not answered since {time}. Work goes on in: {others}.', {city, time: when(since), others})
  if (state === 'lost' || state === 'suspect')
    return t('{city} does not answer. Work goes on in: {others}.', {city, others})
  if (state === 'returning') return t('{city} is back, and will soon get work again.', {city})
  if (state === 'draining' || state === 'drained') return t('{city} gets no new work: it is being serviced.', {city})
  return ''
}
