// The drawer in which a person is added or edited.

import {openDrawer} from '../../../components/dialog.js'
import {validate} from '../../../components/field.js'
import {toastError} from '../../../components/toast.js'
import {avatar, button, tabs} from '../../../components/widgets.js'
import {h, patch} from '../../../core/dom.js'
import {formatDateTime, formatRecent, isolate, joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {changePin} from '../../../core/phone-pin.js'
import {homeSiteOptions} from '../../../core/sites.js'
import {hasRole} from '../../../core/store.js'
import {historyOf} from '../audit/history.js'
import {toOptions} from '../config/form.js'
import {canEdit} from '../config/model.js'
import {markRemainingErrors, reviewChanges} from '../config/review.js'
import {facts, setupReason} from '../section.js'
import {appliesTo, changeAccess, statusBadge} from './access.js'
import {countChanges, draftOf, editsOf, removalEdits} from './model.js'
import {profilePanel, rolesPanel} from './panels.js'

/** @typedef {import('./model.js').Person} Person */
/** @typedef {import('../config/model.js').Config} Config */
/** @typedef {'profile' | 'access' | 'history'} Tab */

/**
 * Unsaved input, with the configuration that it is based on.
 * @typedef {object} Edition
 * @property {Person} [person] Undefined for a new person.
 * @property {Config} config
 * @property {import('./model.js').Draft} draft
 * @property {import('./model.js').Draft} saved
 * @property {Tab} tab
 */

/**
 * @typedef {object} EditorOptions
 * @property {import('../section.js').SectionContext['user']} user
 * @property {AbortSignal} signal Closes the drawer.
 * @property {Map<string, Person>} people
 * @property {import('../accounts.js').Account} [account]
 * @property {() => void} onClose
 * @property {() => void} onDiscard
 * @property {(id: string) => Promise<void>} onSaved
 * @property {() => Promise<void>} onAccessChanged
 */

const ID_PATTERN = /^[a-z0-9][a-z0-9._-]*$/
export const ACCESS_ACTIONS = /** @type {const} */ (['invite', 'reset', 'unbind', 'deactivate', 'reactivate'])

/**
 * @param {Person | undefined} person
 * @param {Config} config
 * @param {EditorOptions['user']} user
 * @returns {Edition}
 */
export function startEdition(person, config, user) {
  const sites = homeSiteOptions(toOptions(config.sites), config).map(({value}) => value)
  const draft = draftOf(person, sites.find(site => site === user.site) ?? sites[0] ?? '')
  if (!person) draft.isAgent = canEdit(config, user, 'agent')
  if (!person && setupReason() && config.queues.length === 1) draft.queues = {[config.queues[0].entry.id]: 1}
  const tab = person && !person.agent ? 'access' : 'profile'
  return {person, config, draft, saved: structuredClone(draft), tab}
}

/**
 * Builds the state of a person's account, and the buttons that change it.
 * @param {Person} person
 * @param {EditorOptions} options
 */
function signInPanel(person, {user, onAccessChanged}) {
  const {account} = person
  const when = (/** @type {string | null | undefined} */ at) => at && formatDateTime(at)
  const actions = ACCESS_ACTIONS.filter(action => appliesTo(action, person, user.person))
  const buttons = actions.map(action =>
    button(t(`admin-${action}`), {
      onclick: () => changeAccess(action, [person], user.person).then(onAccessChanged),
    }),
  )
  if (person.agent && !account?.deactivated) {
    buttons.push(button(t('account-pin'), {onclick: () => changePin(person.id, person.name).catch(toastError)}))
  }
  return h(
    'section',
    {class: 'stack'},
    facts([
      [t('admin-account'), statusBadge(account)],
      [t('admin-password-set'), when(account?.password_set_at)],
      [t('admin-invited-until'), when(account?.invited_until)],
      [t('admin-sso-identity'), account?.sso && joinParts([isolate(account.sso.subject), account.sso.issuer])],
      [t('admin-sso-bound'), when(account?.sso?.bound_at)],
      [t('admin-open-sessions'), String(account?.sessions ?? 0)],
    ]),
    hasRole('admin') && h('div', {class: 'row row--wrap'}, ...buttons),
  )
}

/**
 * @param {Edition} edition
 * @param {EditorOptions} options
 */
export function openEditor(edition, options) {
  const {person, config, draft, saved} = edition
  const {user, signal, account} = options
  const context = {draft, saved, isNew: !person, config, user, onChange: showFooter}
  const panels = {
    profile: profilePanel(context),
    access: h('div', {class: 'admin-panel'}, rolesPanel(context)),
    history: h('div', null),
  }
  if (person && hasRole('admin', 'operator')) {
    panels.access.prepend(signInPanel({...person, account}, options))
  }
  const kinds = /** @type {const} */ (['agent', 'principal'])
  if ((person?.agent || person?.principal) && person.id !== user.person) {
    const isRemovable = kinds.every(kind => !person[kind] || canEdit(config, user, kind))
    const remove = button(t('admin-remove-person'), {onclick: () => save(removalEdits([person]))})
    if (isRemovable) panels.access.append(h('div', {class: 'form-section admin-end'}, remove))
  }
  const form = /** @type {HTMLFormElement} */ (
    h('form', {id: 'admin-person', class: 'admin-panel', novalidate: true}, ...Object.values(panels))
  )
  const tabBar = h('div', {class: 'admin-drawer-tabs', hidden: !person})
  const footer = h('div', {class: 'row grow'})

  /** A new person's form is one page. @param {Tab} tab */
  function showTab(tab) {
    edition.tab = tab
    if (!person) return
    const ids = /** @type {Tab[]} */ (Object.keys(panels))
    for (const id of ids) panels[id].hidden = id !== tab
    if (tab === 'history' && !panels.history.firstChild) panels.history.append(historyOf(person.id))
    const items = ids.map(id => ({
      label: t(`admin-tab-${id}`),
      current: id === tab,
      onclick: () => showTab(id),
    }))
    patch(tabBar, tabs(t('admin-person'), items))
  }

  function showFooter() {
    const count = countChanges(saved, draft)
    const dot = count > 0 && h('i', {class: 'dot is-warn'})
    patch(
      footer,
      h('span', {class: 'row grow'}, dot, t('admin-unsaved', {count})),
      button(t('admin-discard'), {disabled: !count, onclick: options.onDiscard}),
      button(t('admin-review'), {kind: 'primary', type: 'submit', form: 'admin-person', disabled: !count}),
    )
  }

  /** Returns the errors that the server cannot know, by control name. */
  function findErrors() {
    const errors = new Map()
    if (!person && !ID_PATTERN.test(draft.id)) errors.set('id', t('admin-login-invalid'))
    if (!person && options.people.has(draft.id)) errors.set('id', t('admin-login-taken'))
    const hasRoles = Object.keys(draft.roles).length > 0
    // Single sign-on may grant the roles of a principal that has only a scope.
    const hadOnlyScope = person?.roles.length === 0
    if (!draft.isAgent && !hasRoles && !hadOnlyScope) errors.set('roles', t('admin-role-needed'))
    return errors
  }

  /** Names an error's control, and opens its tab if it is the first error. @param {{kind?: string | null, field: string | null}} error */
  function fieldName({kind, field}) {
    const [name] = kind === 'skill' ? ['skills'] : (field ?? '').split('.')
    if (!form.querySelector('[aria-invalid]')) showTab(name === 'roles' || name === 'only' ? 'access' : 'profile')
    return name
  }

  /** @param {import('./model.js').Edit[]} edits */
  async function save(edits) {
    const subtitle = draft.name || draft.id
    const note = person?.agent ? t('admin-applies-from-next-contact') : undefined
    try {
      const isApplied = await reviewChanges({config, edits, subtitle, form, fieldName, note, signal})
      if (isApplied) await options.onSaved(draft.id)
    } catch (error) {
      toastError(error)
    }
  }

  form.addEventListener('input', showFooter)
  form.addEventListener('submit', event => {
    event.preventDefault()
    const [errors, edits] = [findErrors(), editsOf(draft, person)]
    if (form.querySelector('input:invalid')) showTab('profile')
    else if (errors.has('roles')) showTab('access')
    if (validate(form, errors)) save(edits)
    else markRemainingErrors({config, edits, form, fieldName})
  })
  showTab(edition.tab)
  showFooter()

  const signedIn = account?.signed_in_at
  const activity = signedIn ? [t('admin-signed-in', {time: formatRecent(signedIn)})] : []
  const drawer = openDrawer({
    title: person?.name ?? t('admin-add-person'),
    subtitle: person && joinParts([person.id, ...activity]),
    lead: person && avatar(person.name, {large: true}),
    body: form,
    footer,
    onClose: options.onClose,
    signal,
  })
  drawer.element.querySelector('.drawer__head')?.after(tabBar)
}
