/** All agents in a list, which can be ordered, saved and printed. Beside the queues stand those who are of interest now. */
import {clock, keep, write} from './figures.js'
import {getSeldom, time} from './fresh.js'
import {getQueues, getSites} from './lists.js'
import {inOrder} from './order.js'
import {make} from './page.js'
import {everyAgent, whyAway} from './roster.js'
import {offerSteering} from './steer.js'
import {t} from './text.js'
import {beside} from './words.js'

const place = /** @type {HTMLElement} */ (document.getElementById('team'))
const find = (/** @type {string} */ what) => /** @type {HTMLElement} */ (place.querySelector(what))

/** What somebody does. @param {string} state */
const doing = state =>
  ({
    talking: t('Talking'),
    writing: t('Writing'),
    connecting: t('Connecting'),
    ringing: t('Ringing'),
    'on-hold': t('On hold'),
    'wrap-up': t('Wrap-up'),
    ready: t('Ready'),
    'not-ready': t('Not ready'),
    unreachable: t('Cut off'),
    offline: t('Not at work'),
  })[state] ?? state

/** @type {import('./floor.js').View} */
export const team = {
  place: 'team',
  isLive: true,
  async read(query) {
    const [{queues, as_of}, sites, agents] = await Promise.all([
      getQueues(),
      getSites(),
      everyAgent(Object.fromEntries(query)),
    ])
    return {queues, sites, agents, as_of}
  },
  show({queues, sites, agents}, query, me) {
    const names = new Map(queues.map(({queue, name}) => [queue, name]))
    const cities = new Map(sites.map(({site, name}) => [site, name]))
    const [queue, site, text] = ['queue', 'site', 'text'].map(name => query.get(name))
    write(find('h1'), beside([t('Agents'), names.get(queue) ?? queue, cities.get(site) ?? site, text]))
    write(find('.note'), agents.length ? '' : t('No agent found.'))
    const reasons = getSeldom('/seat/choices')?.reasons ?? []
    const lines = agents.map(agent => {
      const ms = time() - Date.parse(agent.since)
      const cells = [
        agent.name,
        beside([doing(agent.state), whyAway(agent, reasons)]),
        [...new Set(agent.contacts.map(({queue}) => names.get(queue) ?? queue))].join(', '),
        cities.get(agent.site ?? agent.home_site) ?? '',
      ]
      return {agent, cells: [...cells, clock(ms)], by: [...cells, ms]}
    })
    const row = () => make('tr', {}, make('th', {scope: 'row'}, make('button')), ...[1, 2, 3, 4].map(() => make('td')))
    const ordered = inOrder(find('table'), lines, ({by}) => by)
    keep(find('tbody'), ordered, ({agent}) => agent.agent, row, (element, {agent, cells}) => {
      offerSteering(element.querySelector('button'), agent, me)
      cells.forEach((text, at) => write(element.children[at].firstElementChild ?? element.children[at], text))
    })
  },
}
