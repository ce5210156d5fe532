/** Lists what the dashboard lets supervisors change. `supervisors.rs` compares it with what nodes allow. */
import {text} from 'node:stream/consumers'
import {applyGrades, moveChoices, startingPlacement} from '../app/screens/dashboard/actions/move-rules.js'
import {hasAgent, hasContact, hasQueue, hasSite, manages} from '../app/screens/dashboard/scope.js'

const {parts: scopes, agents, queues, sites} = JSON.parse(await text(process.stdin))

const subsets = all => all.reduce((some, one) => some.concat(some.map(others => [...others, one])), [[]])

/** Lists the placements that a supervisor can choose in the move dialog. */
function moves(scope, agent, isPermanent) {
  if (!hasAgent(scope, agent)) return []
  const allowed = moveChoices(scope, agent, isPermanent)
  const shown = queues.filter(allowed.hasQueue)
  const all = subsets(shown).flatMap(chosen => {
    const grades = Object.fromEntries(shown.map(queue => [queue, Number(chosen.includes(queue))]))
    const served = Object.keys(applyGrades(startingPlacement(agent, isPermanent).queues, grades)).sort()
    return sites.filter(allowed.hasSite).map(site => `${served} in ${site}`)
  })
  return all.sort()
}

const answers = scopes.map(scope => ({
  queues: queues.filter(queue => hasQueue(scope, queue)),
  sites: sites.filter(site => hasSite(scope, site)),
  led: agents.filter(agent => manages(scope, agent)).map(({agent}) => agent),
  agents: agents.filter(agent => hasAgent(scope, agent)).map(({agent}) => agent),
  contacts: agents.map(agent => queues.filter(queue => hasContact(scope, queue, agent))),
  moves: agents.map(agent => [false, true].map(isPermanent => moves(scope, agent, isPermanent))),
}))
console.log(JSON.stringify(answers))
