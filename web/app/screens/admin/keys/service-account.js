// The list of service accounts, and the form that adds or changes one.

import {FieldError, openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {dataTable} from '../../../components/table.js'
import {badge, button, emptyState} from '../../../components/widgets.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {reviewChanges} from '../config/review.js'
import {optionsOf} from '../people/options.js'
import {inputValue} from '../section.js'

/** @typedef {import('./model.js').ServiceAccount} ServiceAccount */

const ROLES = ['ingress', 'viewer', 'supervisor']

/**
 * Adds a service account, or changes `old`. Resolves to its id, or undefined if cancelled.
 * @param {import('../config/model.js').Config} config
 * @param {AbortSignal} signal
 * @param {import('./model.js').ServiceEntry} [old]
 */
export async function editServiceAccount(config, signal, old) {
  const held = old ? (old.roles ?? []) : ['ingress']
  const sites = [...(old && !old.site ? [{value: '', label: t('admin-none')}] : []), ...optionsOf(config.sites)]
  const roles = [...new Set([...ROLES, ...held])].map(role =>
    h(
      'label',
      {class: 'choice admin-role'},
      h('input', {type: 'checkbox', name: 'roles', value: role, checked: held.includes(role)}),
      h('span', {class: 'lines'}, t(`admin-role-${role}`), h('small', null, t(`admin-role-${role}-hint`))),
    ),
  )
  const body = h(
    'div',
    {class: 'stack'},
    h(
      'div',
      {class: 'field-pair'},
      field({
        label: t('admin-id'),
        name: 'id',
        value: old?.id,
        readonly: Boolean(old),
        required: true,
        hint: t('admin-login-hint'),
      }),
      field({label: t('admin-site'), name: 'site', type: 'select', value: old?.site, options: sites}),
    ),
    h(
      'fieldset',
      {class: 'field'},
      h('legend', {class: 'label'}, t('admin-roles')),
      h('div', {class: 'choices'}, ...roles),
    ),
  )
  let id = ''
  const isSaved = await openDialog({
    title: t(old ? 'admin-edit-service-account' : 'admin-add-service-account'),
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
      const entry = {...old, id, roles, site: inputValue(form, 'site') || undefined}
      return reviewChanges({config, edits: [{kind: 'principal', id, entry, isNew: !old}], subtitle: id, form, signal})
    },
  })
  return isSaved ? id : undefined
}

/**
 * Builds the table of service accounts. Assign its `rows`.
 * @param {{onEdit: (row: ServiceAccount) => void, onRemove: (row: ServiceAccount) => void} | undefined} actions
 *   Undefined if the user cannot edit principals.
 */
export function serviceAccountTable(actions) {
  /** @type {import('../../../components/table.js').Column<ServiceAccount>[]} */
  const columns = [
    {
      id: 'id',
      label: t('admin-account'),
      header: true,
      sortBy: ({entry}) => entry.id,
      cell: ({entry, account}) =>
        h('span', {class: 'row'}, entry.id, account?.deactivated && badge(t('admin-status-deactivated'), 'bad')),
    },
    {
      id: 'roles',
      label: t('admin-roles'),
      class: 'hide-sm',
      cell: ({entry}) => (entry.roles ?? []).map(role => t(`admin-role-${role}`)).join(', '),
    },
    {
      id: 'keys',
      label: t('admin-api-keys'),
      class: 'hide-sm',
      numeric: true,
      cell: ({account}) => String(account?.api_keys.length ?? 0),
    },
  ]
  if (actions) {
    const cell = (/** @type {ServiceAccount} */ row) => {
      const name = row.entry.id
      const edit = {small: true, 'aria-label': t('admin-edit-named', {name}), onclick: () => actions.onEdit(row)}
      const remove = {small: true, 'aria-label': t('admin-remove-named', {name}), onclick: () => actions.onRemove(row)}
      return h('span', null, button(t('admin-edit'), edit), ' ', button(t('admin-remove'), remove))
    }
    columns.push({id: 'actions', label: t('admin-actions'), numeric: true, cell})
  }
  return dataTable({
    label: t('admin-service-accounts'),
    class: 'table--roomy',
    keyOf: (/** @type {ServiceAccount} */ {entry}) => entry.id,
    sort: {id: 'id', descending: false},
    empty: emptyState({icon: 'lock', title: t('admin-no-service-accounts')}),
    columns,
  })
}
