/** What a supervisor does with an agent: first the page says what will happen, then it is done. */
import {write} from './figures.js'
import {get} from './fresh.js'
import {calls, listen} from './listen.js'
import {move} from './move.js'
import {hasAgent} from './part.js'
import {done, forecaster, propose, whyRefused} from './propose.js'
import {t} from './text.js'
import {sentences} from './words.js'

/** What has a form of its own. */
const OTHERS = {move, listen}

/** @typedef {import('./roster.js').Agent} Agent */

/**
 * Lets supervisors press the names of their agents.
 * @param {HTMLButtonElement} button
 * @param {Agent} agent
 * @param {import('./sign-in.js').Person} me
 */
export function offerSteering(button, agent, me) {
  button.disabled = !me.roles.includes('supervisor') || !hasAgent(me.supervises, agent)
  button.onclick = () => steer(agent, me)
}

/**
 * Asks for the new state and the reason until it is done, or left.
 * @param {Agent} agent
 * @param {import('./sign-in.js').Person} me
 */
async function steer(agent, me) {
  const path = `/v1/agents/${encodeURIComponent(agent.agent)}`
  /** @type {(() => Promise<void>) | undefined} */
  let open
  /** What the supervisor reads. @type {Promise<string>} */
  let told
  await propose(
    'steer',
    form => {
      const {state} = /** @type {Record<string, HTMLInputElement>} */ (/** @type {unknown} */ (form.elements))
      const find = (/** @type {string} */ what) => /** @type {HTMLElement} */ (form.querySelector(what))
      write(find('h2'), agent.name)
      const today = /** @type {HTMLAnchorElement} */ (find('a'))
      today.href = `#states?${new URLSearchParams({agent: agent.agent})}`
      today.onclick = () => form.closest('dialog')?.close()
      find('[value=listen]').hidden = true
      calls(agent, me.supervises).then(
        found => (find('[value=listen]').hidden = !found.length),
        () => {},
      )
      const foretell = forecaster()
      return () => (told = tell(agent, state.value, foretell))
    },
    async (filled, change) => {
      const other = OTHERS[String(filled.get('then'))]
      if (other) {
        open = await other(agent, me)
        return
      }
      const wanted = Object.fromEntries(filled)
      agent = await get(path)
      if ((await tell(agent, String(wanted.state), forecaster())) !== (await told)) {
        return t('{name} does something else by now.', {name: agent.name})
      }
      await change(`${path}/state`, wanted)
      done(agent)
    },
  )
  await open?.()
}

/** @param {Agent} agent @param {string} state @param {ReturnType<typeof forecaster>} foretell */
async function tell(agent, state, foretell) {
  if (!state) return ''
  const forecast = await foretell({'steer-agent': {agent: agent.agent, state}})
  return whyRefused(forecast, 'stale-session') || sentences(plan(agent, state, forecast))
}

/**
 * What a new state means for an agent, as the console says it, too.
 * @param {Pick<Agent, 'agent' | 'state'>} whom
 * @param {string} wanted
 * @param {import('./propose.js').Forecast} forecast
 */
export function plan({agent, state}, wanted, {refusal, agents = []}) {
  if (refusal?.code === 'stale-session') {
    if (state !== 'offline') return [t('has lost the session, and is as before when it is back')]
    return [wanted === 'log-out' ? t('offline') : t('is not logged in')]
  }
  if (refusal) return [t('no city can tell now what follows')]
  /** Nothing becomes of somebody who is so already. @type {import('./propose.js').AgentFate} */
  const fate = agents.find(fate => fate.agent === agent) ?? {agent, presence: wanted}
  if (fate.left) {
    return [
      t(
        'offline; {count} conversation goes on WITHOUT THE AGENT',
        'offline; {count} conversations go on WITHOUT THE AGENT',
        {count: fate.left},
      ),
    ]
  }
  if (fate.once_free) return [t('not ready once free')]
  if (fate.presence === 'ready') return [t('ready')]
  return [fate.presence === 'not-ready' ? t('not ready') : t('offline')]
}
