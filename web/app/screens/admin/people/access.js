// Invitations, password resets, SSO bindings, deactivation and reactivation, for one person or several.

import {openDialog} from '../../../components/dialog.js'
import {confirmPlan} from '../../../components/plan-dialog.js'
import {toast} from '../../../components/toast.js'
import {badge, button} from '../../../components/widgets.js'
import {change, describeError} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {isolate} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {accountPath, loadAccount, loadAccounts} from '../accounts.js'
import {toCsv} from '../csv.js'
import {shareableUrl, showSecret} from '../secret.js'
import {callout, facts, planOf, saveFile, setupReason} from '../section.js'
import {statusOf} from './model.js'

/** @typedef {import('./model.js').Person} Person */
/** @typedef {import('../accounts.js').Account} Account */
/** @typedef {'invite' | 'reset' | 'unbind' | 'deactivate' | 'reactivate'} AccessAction */
/** @typedef {{person: Person, link: string}} Invitation */

const TONES = /** @type {const} */ ({
  active: 'good',
  invited: 'accent',
  'no-password': 'neutral',
  deactivated: 'bad',
})
const NAMES_SHOWN = 12
/** The gateway allows 100 requests a second, which two requests in flight do not reach. */
const IN_FLIGHT = 2

/** @param {Account} [account] */
export function statusBadge(account) {
  const status = statusOf(account)
  return badge(t(`admin-status-${status}`), TONES[status], {dot: true})
}

/**
 * Returns whether `action` makes sense for a person. Users cannot lock themselves out.
 * @param {AccessAction} action
 * @param {Person} person
 * @param {string} self The signed-in user's id.
 */
export function appliesTo(action, {id, account, agent, principal}, self) {
  if (account?.deactivated) return action === 'reactivate'
  if (action === 'unbind') return id !== self && Boolean(account?.sso)
  // Roles from SSO groups are no basis for a password.
  if (action === 'invite') return Boolean(agent || principal?.roles?.length) && !account?.password_set_at
  if (action === 'reset') return id !== self && Boolean(account?.password_set_at)
  return action === 'deactivate' && id !== self
}

/** Returns `people` with their current accounts. @param {Person[]} people */
async function refresh(people) {
  /** @type {Account[]} */
  const accounts = people.length === 1 ? [await loadAccount(people[0].id)] : await loadAccounts()
  const byId = new Map(accounts.map(account => [account.principal, account]))
  return people.map(person => ({...person, account: byId.get(person.id)}))
}

/** @param {Person[]} people */
function nameList(people) {
  const names = people.slice(0, NAMES_SHOWN).map(person => isolate(person.name))
  const more = people.length - names.length
  return more ? t('admin-and-more', {names: names.join(', '), count: more}) : names.join(', ')
}

/**
 * Applies an action to one person. Returns the link if it creates an invitation.
 * @param {AccessAction} action
 * @param {Person} person
 * @param {string} reason
 */
async function send(action, {id, account}, reason) {
  const {revision} = account ?? (await loadAccount(id))
  if (action !== 'invite' && action !== 'reset') {
    await change('POST', `${accountPath(id)}/${action}`, {revision, reason})
    return undefined
  }
  const invite = (/** @type {{revision: string}} */ {revision}) =>
    change('POST', `${accountPath(id)}/invite`, {reset: action === 'reset', revision, reason})
  // If a failover lost the response with the link, another invitation replaces it.
  const link = (await invite({revision})).link ?? (await invite(await loadAccount(id))).link
  if (!link) throw new Error(t('admin-secret-lost'))
  return shareableUrl(link)
}

/** @param {Invitation[]} invitations */
function showInvitations(invitations) {
  const [{person, link}] = invitations
  const title = t('admin-invitations-created', {count: invitations.length})
  const warning = /^http:\/\/(localhost|127[.\d]+|\[::1\])[:/]/.test(link) && t('admin-link-local')
  if (invitations.length === 1) {
    const usage = t('admin-invitation-usage', {name: isolate(person.name)})
    return showSecret({title, label: t('admin-invitation-link'), secret: link, usage, warning})
  }
  const rows = invitations.map(({person, link}) => [person.id, person.name, link]).sort()
  const head = [t('admin-login'), t('admin-name'), t('admin-invitation-link')]
  const download = button(t('admin-download-links'), {
    icon: 'download',
    kind: 'primary',
    autofocus: true,
    onclick: () => saveFile('invitations.csv', toCsv([head, ...rows]), 'text/csv'),
  })
  const usage = h('p', null, t('admin-invitations-usage'))
  const once = callout(t('admin-shown-once'), 'warn')
  return openDialog({
    title,
    body: h('div', {class: 'stack'}, usage, h('div', null, download), once, warning && callout(warning, 'warn')),
  })
}

/**
 * Plans, confirms and applies an action. If it fails for some people, the dialog stays open with
 * a plan for the rest. Resolves when the dialogs are closed.
 * @param {AccessAction} action
 * @param {Person[]} people
 * @param {string} self The signed-in user's id.
 */
export async function changeAccess(action, people, self) {
  /** @type {Person[]} */
  let targets = []
  const done = new Set()
  /** @type {Invitation[]} */
  const invitations = []

  async function plan() {
    const current = (await refresh(people)).filter(person => !done.has(person.id))
    targets = current.filter(person => appliesTo(action, person, self))
    const skipped = current.filter(person => !appliesTo(action, person, self))
    const sessions = targets.reduce((sum, {account}) => sum + (account?.sessions ?? 0), 0)
    const endsSessions = action !== 'invite' && action !== 'reactivate'
    const summary = facts([
      [t('admin-people-count', {count: targets.length}), nameList(targets) || '–'],
      [t('admin-account'), current.length === 1 ? statusBadge(current[0].account) : null],
      [t('admin-skipped'), nameList(skipped)],
      [t('admin-open-sessions'), endsSessions ? String(sessions) : null],
    ])
    const effect = callout(t(`admin-${action}-effect`), endsSessions ? 'warn' : 'accent')
    return planOf(summary, effect)
  }

  /** @param {{reason: string}} input */
  async function apply({reason}) {
    if (!targets.length) throw new Error(t('admin-nobody-affected'))
    const queue = [...targets]
    /** @type {string | undefined} */
    let failure
    const work = async () => {
      for (let person = queue.shift(); person && !failure; person = queue.shift()) {
        try {
          const link = await send(action, person, reason)
          if (link) invitations.push({person, link})
          done.add(person.id)
        } catch (error) {
          failure = `${isolate(person.name)}: ${describeError(error)}`
        }
      }
    }
    await Promise.all(Array.from({length: IN_FLIGHT}, work))
    if (failure) throw new Error(failure)
  }

  const title = t(`admin-${action}`)
  const danger = action === 'deactivate'
  await confirmPlan({
    title,
    plan,
    apply,
    submitLabel: title,
    danger,
    reasonRequired: true,
    defaultReason: setupReason(),
  })
  if (invitations.length) await showInvitations(invitations)
  else if (done.size) toast(t(`admin-${action}-done`, {count: done.size}), {tone: 'good'})
}
