// Service accounts, their API keys, wallboard keys and SSH keys.

import {FieldError} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {confirmPlan} from '../../../components/plan-dialog.js'
import {dataTable} from '../../../components/table.js'
import {toastError} from '../../../components/toast.js'
import {button, card, emptyState, loadingState} from '../../../components/widgets.js'
import {change} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {formatDate} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {accountPath, loadAccount, loadAccounts} from '../accounts.js'
import {canEdit, loadConfig} from '../config/model.js'
import {reviewChanges} from '../config/review.js'
import {shareableUrl, showSecret} from '../secret.js'
import {callout, facts, inputValue, planOf} from '../section.js'
import {keyOwners, serviceAccounts, sshKeyOwners} from './model.js'
import {editServiceAccount, serviceAccountTable} from './service-account.js'
import {addSshKey, revokeSshKey, sshKeyTable} from './ssh.js'
import {expiry, validityField} from './validity.js'

/** @typedef {import('../accounts.js').Account} Account */
/** @typedef {import('../../../api-types.js').ApiKey & {account: Account}} Key */

const NAME_BYTES_MAX = 200

const rolesText = (/** @type {string[]} */ roles) => roles.map(role => t(`admin-role-${role}`)).join(', ')
const isWallboard = (/** @type {Account} */ {roles}) => roles.join() === 'wallboard'

/**
 * Creates a key and shows it once.
 * @param {Account[] | null} accounts The possible owners, or null for a wallboard key.
 * @param {string} [owner] The account to preselect.
 */
async function createKey(accounts, owner) {
  const options = (accounts ?? []).map(({principal}) => ({value: principal, label: principal}))
  const account = {label: t('admin-account'), name: 'principal', options, value: owner}
  const hint = t(accounts ? 'admin-key-name-hint' : 'admin-wallboard-name-hint')
  const fields = h(
    'div',
    {class: 'stack'},
    field({label: t('admin-key-name'), name: 'name', required: true, autocomplete: 'off', hint}),
    h(
      'div',
      {class: 'field-pair'},
      accounts && field({...account, type: 'select', required: true}),
      validityField(accounts ? '365' : ''),
    ),
  )
  /** @type {{key: string | null} | undefined} */
  let created
  /** The chosen account, as the plan shows it. @type {Account | undefined} */
  let planned
  const title = t(accounts ? 'admin-create-key' : 'admin-create-wallboard-key')
  await confirmPlan({
    title,
    fields,
    submitLabel: title,
    reasonRequired: true,
    async plan(form) {
      if (!accounts) return planOf(callout(t('admin-wallboard-key-effect')))
      planned = await loadAccount(inputValue(form, 'principal'))
      const tone = planned.roles.includes('admin') ? 'warn' : 'accent'
      return planOf(callout(t('admin-key-effect', {roles: rolesText(planned.roles)}), tone))
    },
    async apply({form, reason}) {
      const name = inputValue(form, 'name')
      if (!name || new Blob([name]).size > NAME_BYTES_MAX) {
        throw new FieldError('name', t('admin-key-name-invalid'))
      }
      const path = accounts ? `${accountPath(inputValue(form, 'principal'))}/keys` : '/v1/admin/wallboard-keys'
      created = await change('POST', path, {
        name,
        days: Number(inputValue(form, 'days')) || null,
        revision: planned?.revision,
        reason,
      })
    },
  })
  if (!created) return
  const {key} = created
  await showSecret({
    title: t('admin-key-created'),
    label: t(accounts ? 'admin-api-key' : 'admin-wallboard-link'),
    secret: accounts ? key : key && shareableUrl(`/wall#key=${key}`),
    usage: t(accounts ? 'admin-key-usage' : 'admin-wallboard-usage'),
  })
}

/** @param {Key} key */
function revokeKey({id, name, account}) {
  let {revision} = account
  const summary = () =>
    facts([
      [t('admin-key-name'), name],
      [t('admin-account'), account.principal],
      [t('admin-id'), id],
    ])
  return confirmPlan({
    title: t('admin-revoke-key'),
    submitLabel: t('admin-revoke-key'),
    danger: true,
    reasonRequired: true,
    done: t('admin-key-revoked'),
    async plan() {
      revision = (await loadAccount(account.principal)).revision
      return planOf(summary(), callout(t('admin-revoke-effect'), 'warn'))
    },
    apply: ({reason}) => change('POST', `${accountPath(account.principal)}/revoke-key`, {id, revision, reason}),
  })
}

/**
 * @param {'api' | 'wallboard'} kind
 * @param {(key: Key) => void} onRevoke
 */
function keyTable(kind, onRevoke) {
  /** @type {import('../../../components/table.js').Column<Key>[]} */
  const owner = [
    {id: 'account', label: t('admin-account'), cell: key => key.account.principal},
    {id: 'roles', label: t('admin-roles'), class: 'hide-sm', cell: key => rolesText(key.account.roles)},
  ]
  const revoke = (/** @type {Key} */ key) =>
    button(t('admin-revoke'), {
      small: true,
      'aria-label': t('admin-revoke-named', {name: key.name}),
      onclick: () => onRevoke(key),
    })
  return dataTable({
    label: t(`admin-${kind}-keys`),
    class: 'table--roomy',
    keyOf: (/** @type {Key} */ key) => key.id,
    sort: {id: 'name', descending: false},
    empty: emptyState({icon: kind === 'api' ? 'lock' : 'screen', title: t(`admin-no-${kind}-keys`)}),
    columns: [
      {
        id: 'name',
        label: t('admin-key-name'),
        header: true,
        sortBy: key => key.name,
        cell: key => h('span', {class: 'lines admin-name'}, h('bdi', null, key.name), h('small', null, key.id)),
      },
      ...(kind === 'api' ? owner : []),
      {id: 'added', label: t('admin-created'), class: 'hide-sm', cell: key => formatDate(key.added_at)},
      {id: 'expires', label: t('admin-expires'), class: 'hide-sm', cell: expiry},
      {id: 'revoke', label: t('admin-actions'), numeric: true, cell: revoke},
    ],
  })
}

/** @param {import('../section.js').SectionContext} context */
export async function mount({page, signal, user}) {
  page.append(loadingState())
  let [config, accounts] = await Promise.all([loadConfig(), loadAccounts()])
  const isEditable = canEdit(config, user, 'principal')
  const after = (/** @type {Promise<unknown>} */ change) => change.then(reload).catch(toastError)
  const api = keyTable('api', key => after(revokeKey(key)))
  const wallboard = keyTable('wallboard', key => after(revokeKey(key)))
  const ssh = sshKeyTable(key => after(revokeSshKey(key)))
  const services = serviceAccountTable(
    isEditable
      ? {
          onEdit: ({entry}) => after(editServiceAccount(config, signal, entry)),
          onRemove({entry: {id}}) {
            const edits = [{kind: /** @type {const} */ ('principal'), id, entry: null}]
            after(reviewChanges({config, edits, subtitle: id, note: t('admin-remove-service-account-effect'), signal}))
          },
        }
      : undefined,
  )

  function show() {
    const keys = accounts.flatMap(account => account.api_keys.map(key => ({...key, account})))
    api.rows = keys.filter(key => !isWallboard(key.account))
    wallboard.rows = keys.filter(key => isWallboard(key.account))
    // A gateway of release 0.1.6 lists no SSH keys.
    ssh.rows = accounts.flatMap(account => account.ssh_public_keys?.map(key => ({...key, account})) ?? [])
    services.rows = serviceAccounts(config, accounts)
  }

  async function reload() {
    ;[config, accounts] = await Promise.all([loadConfig(), loadAccounts()])
    show()
  }

  async function addAccount() {
    const id = await editServiceAccount(config, signal)
    if (!id) return
    await reload()
    await createKey(keyOwners(config, accounts), id)
  }

  show()
  const addAction =
    isEditable && button(t('admin-add-service-account'), {icon: 'plus', onclick: () => after(addAccount())})
  const apiAction = button(t('admin-create-key'), {
    icon: 'plus',
    onclick: () => after(createKey(keyOwners(config, accounts))),
  })
  const wallboardAction = button(t('admin-create-wallboard-key'), {
    icon: 'plus',
    onclick: () => after(createKey(null)),
  })
  const sshAction = button(t('admin-add-ssh-key'), {
    icon: 'plus',
    onclick: () => after(addSshKey(sshKeyOwners(config, accounts), accounts)),
  })
  const head = (/** @type {string} */ kind) => ({
    title: t(`admin-${kind}-keys`),
    subtitle: t(`admin-${kind}-keys-hint`),
    class: 'admin-card',
  })
  page.replaceChildren(
    card(
      {
        title: t('admin-service-accounts'),
        subtitle: t('admin-service-accounts-hint'),
        class: 'admin-card',
        actions: addAction,
      },
      services,
    ),
    card({...head('api'), actions: apiAction}, api),
    card({...head('wallboard'), actions: wallboardAction}, wallboard),
    card({...head('ssh'), actions: sshAction}, ssh),
  )
}
