// Users' SSH keys, with which they log in to the console.

import {FieldError} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {confirmPlan} from '../../../components/plan-dialog.js'
import {dataTable} from '../../../components/table.js'
import {button, emptyState} from '../../../components/widgets.js'
import {ApiError, change} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {formatDate} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {accountPath, loadAccount} from '../accounts.js'
import {callout, facts, inputValue, planOf} from '../section.js'
import {holderOf, isPrivateKey} from './model.js'
import {expiry, validityField} from './validity.js'

/** @typedef {import('../accounts.js').Account} Account */
/** @typedef {import('../../../api-types.js').SshKey & {account: Account}} SshKey */

/**
 * Registers a public key.
 * @param {Account[]} owners The accounts to choose from.
 * @param {Account[]} accounts All accounts, one of which may already have the key.
 */
export function addSshKey(owners, accounts) {
  // Nothing is preselected, because the first account is often an administrator's.
  const options = [{value: '', label: '–'}, ...owners.map(({principal}) => ({value: principal, label: principal}))]
  const fields = h(
    'div',
    {class: 'stack'},
    h(
      'div',
      {class: 'field-pair'},
      field({label: t('admin-account'), name: 'principal', options, required: true}),
      validityField('365'),
    ),
    field({
      label: t('admin-ssh-public-key'),
      name: 'key',
      type: 'textarea',
      required: true,
      autocomplete: 'off',
      // Some browsers send the text to a spelling service.
      spellcheck: 'false',
      hint: t('admin-ssh-public-key-hint'),
    }),
  )
  let revision = ''
  return confirmPlan({
    title: t('admin-add-ssh-key'),
    submitLabel: t('admin-add-ssh-key'),
    fields,
    reasonRequired: true,
    done: t('admin-ssh-key-added'),
    async plan(form) {
      const [principal, key] = [inputValue(form, 'principal'), inputValue(form, 'key')]
      if (isPrivateKey(key)) throw new FieldError('key', t('admin-ssh-key-private'))
      if (!principal) return planOf(callout(t('admin-ssh-choose-account')))
      const account = await loadAccount(principal)
      revision = account.revision
      const roles = account.roles.map(role => t(`admin-role-${role}`)).join(', ')
      const holder = holderOf(key, accounts)?.principal
      return planOf(
        callout(t('admin-ssh-key-effect', {principal, roles}), account.roles.includes('admin') ? 'warn' : 'accent'),
        ...(holder ? [callout(t('admin-ssh-key-taken', {principal: holder}), 'warn')] : []),
      )
    },
    async apply({form, reason}) {
      const body = {key: inputValue(form, 'key'), days: Number(inputValue(form, 'days')) || null, revision, reason}
      await change('POST', `${accountPath(inputValue(form, 'principal'))}/ssh-keys`, body).catch(error => {
        throw error instanceof ApiError && error.code === 'invalid-ssh-key'
          ? new FieldError('key', error.message)
          : error
      })
    },
  })
}

/** @param {SshKey} key */
export function revokeSshKey({fingerprint, name, account}) {
  let {revision} = account
  return confirmPlan({
    title: t('admin-revoke-key'),
    submitLabel: t('admin-revoke-key'),
    danger: true,
    reasonRequired: true,
    done: t('admin-key-revoked'),
    async plan() {
      revision = (await loadAccount(account.principal)).revision
      const summary = facts([
        [t('admin-key-name'), name],
        [t('admin-account'), account.principal],
        [t('admin-ssh-fingerprint'), fingerprint],
      ])
      return planOf(summary, callout(t('admin-ssh-revoke-effect'), 'warn'))
    },
    apply: ({reason}) =>
      change('POST', `${accountPath(account.principal)}/revoke-ssh-key`, {fingerprint, revision, reason}),
  })
}

/** @param {(key: SshKey) => void} onRevoke */
export function sshKeyTable(onRevoke) {
  const revoke = (/** @type {SshKey} */ key) =>
    button(t('admin-revoke'), {
      small: true,
      'aria-label': t('admin-revoke-named', {name: key.name}),
      onclick: () => onRevoke(key),
    })
  return dataTable({
    label: t('admin-ssh-keys'),
    class: 'table--roomy',
    keyOf: (/** @type {SshKey} */ key) => key.fingerprint,
    sort: {id: 'account', descending: false},
    empty: emptyState({icon: 'lock', title: t('admin-no-ssh-keys')}),
    columns: [
      {
        id: 'name',
        label: t('admin-key-name'),
        header: true,
        sortBy: key => key.name,
        cell: key =>
          h(
            'span',
            {class: 'lines admin-name'},
            h('bdi', null, key.name),
            h('small', {class: 'hide-sm'}, key.fingerprint),
          ),
      },
      {
        id: 'account',
        label: t('admin-account'),
        sortBy: key => key.account.principal,
        cell: key => key.account.principal,
      },
      {id: 'added', label: t('admin-created'), class: 'hide-sm', cell: key => formatDate(key.added_at)},
      {id: 'expires', label: t('admin-expires'), class: 'hide-sm', cell: expiry},
      {id: 'revoke', label: t('admin-actions'), numeric: true, cell: revoke},
    ],
  })
}
