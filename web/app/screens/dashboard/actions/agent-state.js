/** Sets an agent to available or not ready, or signs the agent out. */

import {confirmPlan} from '../../../components/plan-dialog.js'
import {toast} from '../../../components/toast.js'
import {change} from '../../../core/api.js'
import {t} from '../../../core/i18n.js'
import {apiPath, formValue} from '../shared.js'
import {radioGroup} from './choices.js'
import {planList, preview} from './preview.js'

const STATES = ['ready', 'not-ready', 'log-out']

/** @param {string} agent @param {string} wanted @param {import('./preview.js').Preview} predicted */
export function describeStateChange(agent, wanted, {agents = [], isUnknown}) {
  if (isUnknown) return []
  // An agent who is already in the wanted state has no entry.
  const effect = agents.find(it => it.agent === agent)
  if (effect?.left) return [t('dashboard-plan-log-out'), t('dashboard-plan-contacts-left', {count: effect.left})]
  if (effect?.once_free) return [t('dashboard-plan-not-ready-later')]
  const presence = effect?.presence ?? wanted
  return [t(`dashboard-plan-${STATES.includes(presence) ? presence : 'log-out'}`)]
}

/** @param {import('../index.js').ActionContext} context @param {import('../centre.js').Agent} agent */
export function changeAgentState({signal}, {agent, name, state: current}) {
  const options = STATES.map(value => ({value, label: t(`dashboard-set-${value}`)}))
  return confirmPlan({
    title: t('dashboard-change-status-of', {name}),
    fields: [radioGroup(t('dashboard-new-status'), 'state', options, current === 'not-ready' ? 'ready' : 'not-ready')],
    submitLabel: t('dashboard-change-status'),
    reasonRequired: true,
    signal,
    // Never cached: the agent may have taken a call while the dialog was open.
    async plan(form) {
      const state = formValue(form, 'state')
      try {
        const predicted = await preview({'steer-agent': {agent, state}})
        return planList(describeStateChange(agent, state, predicted), predicted)
      } catch (error) {
        if (/** @type {{code?: string}} */ (error).code !== 'stale-session') throw error
        return planList([t('dashboard-plan-no-session')])
      }
    },
    async apply({form, reason}) {
      await change('POST', `${apiPath('agents', agent)}/state`, {state: formValue(form, 'state'), reason})
      toast(t('dashboard-status-changed', {name}))
    },
  })
}
