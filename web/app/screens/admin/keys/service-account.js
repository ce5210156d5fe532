// The form that adds an account for an integration.

import {FieldError, openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {reviewChanges} from '../config/review.js'
import {optionsOf} from '../people/options.js'
import {inputValue} from '../section.js'

const ROLES = ['ingress', 'viewer', 'supervisor']

/**
 * Asks for a service account and adds it. Resolves to its id, or undefined if cancelled.
 * @param {import('../config/model.js').Config} config
 * @param {AbortSignal} signal
 */
export async function addServiceAccount(config, signal) {
  const roles = ROLES.map(role =>
    h(
      'label',
      {class: 'choice admin-role'},
      h('input', {type: 'checkbox', name: 'roles', value: role, checked: role === 'ingress'}),
      h('span', {class: 'lines'}, t(`admin-role-${role}`), h('small', null, t(`admin-role-${role}-hint`))),
    ),
  )
  const body = h(
    'div',
    {class: 'stack'},
    h(
      'div',
      {class: 'field-pair'},
      field({label: t('admin-id'), name: 'id', required: true, hint: t('admin-login-hint')}),
      field({label: t('admin-site'), name: 'site', type: 'select', options: optionsOf(config.sites)}),
    ),
    h(
      'fieldset',
      {class: 'field'},
      h('legend', {class: 'label'}, t('admin-roles')),
      h('div', {class: 'choices'}, ...roles),
    ),
  )
  let id = ''
  const isAdded = await openDialog({
    title: t('admin-add-service-account'),
    body,
    submitLabel: t('admin-review'),
    signal,
    onSubmit(form) {
      id = inputValue(form, 'id')
      const roles = new FormData(form).getAll('roles')
      if (!roles.length) throw new FieldError('roles', t('admin-choose-role'))
      // The principal of that name would be the agent.
      if (config.agents.some(({entry}) => entry.id === id)) {
        throw new FieldError('id', t('admin-login-taken'))
      }
      const entry = {id, roles, site: inputValue(form, 'site')}
      return reviewChanges({config, edits: [{kind: 'principal', id, entry, isNew: true}], form, signal})
    },
  })
  return isAdded ? id : undefined
}
