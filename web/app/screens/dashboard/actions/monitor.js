/** Monitor, whisper and barge: the supervisor's phone rings and joins an agent's call. */

import {FieldError} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {isComputerChosen, phoneChoice} from '../../../components/phone-choice.js'
import {confirmPlan} from '../../../components/plan-dialog.js'
import {toast} from '../../../components/toast.js'
import {change} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {queueName, siteOptions} from '../centre.js'
import {hasContact, isSupervisor} from '../scope.js'
import {apiPath, formValue} from '../shared.js'
import {radioGroup} from './choices.js'
import {planList} from './preview.js'

export const MONITOR_MODES = ['listen', 'whisper', 'barge']
/** Followed by the user's id. Holds the phone that the user last monitored from. */
const PHONE_STORAGE_KEY = 'quorumcall.ear.'
const UNREACHABLE_PHONE_CODES = ['agent-busy', 'phone-silent']

/** Returns the agent's established contacts in the user's scope, if the agent is on a call. @param {import('../scope.js').User} user @param {import('../centre.js').Agent} agent */
export function monitorableContacts(user, agent) {
  if (!isSupervisor(user) || !['talking', 'on-hold'].includes(agent.state)) return []
  return agent.contacts.filter(
    ({state, queue}) => ['connected', 'held'].includes(state) && hasContact(user.supervises, queue, agent),
  )
}

/** @param {import('../index.js').ActionContext} context @param {import('../centre.js').Agent} agent @param {string} mode */
export function monitorAgent({live, user, signal}, agent, mode) {
  const last = JSON.parse(localStorage.getItem(PHONE_STORAGE_KEY + user.person) ?? '{}')
  // The request names the contact, so that the supervisor never joins the agent's next call.
  const contacts = monitorableContacts(user, agent).map(({contact, queue}) => ({
    value: contact,
    label: joinParts([queueName(live.current, queue), contact]),
  }))
  const modes = MONITOR_MODES.map(value => ({
    value,
    label: t(`dashboard-mode-${value}`),
    hint: t(`dashboard-heard-${value}`),
  }))
  // No site is preselected, because the same extension is another person's phone at another site.
  const sites = [{value: '', label: '–'}, ...siteOptions(live.current)]
  const deskFields = h(
    'div',
    {class: 'field-pair'},
    field({label: t('dashboard-your-phone'), name: 'phone', value: last.phone ?? '', required: true}),
    field({
      label: t('dashboard-phone-site'),
      name: 'site',
      type: 'select',
      options: sites,
      value: last.site ?? '',
      required: true,
    }),
  )
  return confirmPlan({
    title: t('dashboard-supervise-named', {name: agent.name}),
    fields: [
      field({label: t('dashboard-call'), name: 'contact', type: 'select', options: contacts}),
      radioGroup(t('dashboard-mode'), 'how', modes, mode),
      user.softphone ? phoneChoice(last.isComputer ?? !last.phone, deskFields) : deskFields,
    ],
    submitLabel: t('dashboard-call-my-phone'),
    reasonRequired: true,
    signal,
    plan: form => planList([t(isComputerChosen(form) ? 'dashboard-plan-monitor-here' : 'dashboard-plan-monitor')]),
    async apply({form, reason}) {
      const [how, isComputer] = [formValue(form, 'how'), isComputerChosen(form)]
      const desk = {phone: formValue(form, 'phone'), site: formValue(form, 'site')}
      /** @param {typeof desk} phone */
      const request = phone =>
        change('POST', `${apiPath('contacts', formValue(form, 'contact'))}/listen`, {...phone, how, reason})
      try {
        if (isComputer) await (await import('../../../softphone/monitoring.js')).monitorHere(agent.name, how, request)
        else await request(desk)
      } catch (error) {
        const {code = ''} = /** @type {{code?: string}} */ (error)
        if (!UNREACHABLE_PHONE_CODES.includes(code)) throw error
        throw new FieldError(isComputer ? 'device' : 'phone', t('dashboard-phone-unreachable'))
      }
      localStorage.setItem(PHONE_STORAGE_KEY + user.person, JSON.stringify({...desk, isComputer}))
      if (!isComputer) toast(t('dashboard-phone-ringing'))
    },
  })
}
