/** What pages let supervisors change. `supervisors.rs` compares it with what nodes do. */
import {text} from 'node:stream/consumers'
import {kept} from './browser.js'

kept.set('quorumcall.language', 'en')
Object.defineProperty(globalThis, 'navigator', {value: {languages: []}})
globalThis.document = {documentElement: {}, querySelectorAll: () => []}
const {choices, wanted} = await import('../move.js')
const {hasAgent, hasContact, hasQueue, hasSite, leads} = await import('../part.js')

const {parts, agents, queues, sites} = JSON.parse(await text(process.stdin))

/** Every choice of some of them, also none and all. */
const subsets = all => all.reduce((some, one) => [...some, ...some.map(others => [...others, one])], [[]])

/** The moves of an agent that a supervisor can choose in the form: the queues, and the city. */
function moves(part, agent, forMs) {
  if (!hasAgent(part, agent)) return []
  const may = choices(part, agent, forMs === 'for-good')
  const shown = queues.filter(may.hasQueue)
  const all = subsets(shown).flatMap(chosen =>
    sites.filter(may.hasSite).map(site => {
      const filled = new FormData()
      for (const queue of shown) filled.set(`queue:${queue}`, chosen.includes(queue) ? '1' : '')
      filled.set('home_site', site)
      filled.set('for_ms', forMs)
      const {queues, home_site: home} = wanted(agent, filled)
      return `${Object.keys(queues).sort()} in ${home}`
    }),
  )
  return all.sort()
}

const answers = parts.map(part => ({
  queues: queues.filter(queue => hasQueue(part, queue)),
  sites: sites.filter(site => hasSite(part, site)),
  led: agents.filter(agent => leads(part, agent)).map(({agent}) => agent),
  agents: agents.filter(agent => hasAgent(part, agent)).map(({agent}) => agent),
  contacts: agents.map(agent => queues.filter(queue => hasContact(part, queue, agent))),
  moves: agents.map(agent => ['3600000', 'for-good'].map(forMs => moves(part, agent, forMs))),
}))
console.log(JSON.stringify(answers))
