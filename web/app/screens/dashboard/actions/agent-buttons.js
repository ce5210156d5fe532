import {button} from '../../../components/widgets.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {canManageAgent} from '../scope.js'
import {changeAgentState} from './agent-state.js'
import {MONITOR_MODES, monitorAgent, monitorableContacts} from './monitor.js'

/** @typedef {import('../index.js').ActionContext} ActionContext @typedef {import('../centre.js').Agent} Agent */

/** Builds Monitor, Whisper and Barge, if the agent is on a call in the user's scope. @param {ActionContext} context @param {Agent} agent */
export function monitorButtons(context, agent) {
  if (agent.agent === context.user.person || !monitorableContacts(context.user, agent).length) return null
  const buttons = MONITOR_MODES.map(mode =>
    button(t(`dashboard-mode-${mode}`), {small: true, onclick: () => monitorAgent(context, agent, mode)}),
  )
  const label = t('dashboard-supervise-named', {name: agent.name})
  return h('span', {key: 'monitor', class: 'btn-group', role: 'group', 'aria-label': label}, ...buttons)
}

/** Builds the most useful action for an agent in a list. @param {ActionContext} context @param {Agent} agent */
export function agentButtons(context, agent) {
  if (!canManageAgent(context.user, agent) || agent.state === 'offline') return null
  return (
    monitorButtons(context, agent) ??
    button(t('dashboard-change-status'), {key: 'status', small: true, onclick: () => changeAgentState(context, agent)})
  )
}
