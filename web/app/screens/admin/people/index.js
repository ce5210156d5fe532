// People: the roster and the users with roles, with their accounts.

import {menu} from '../../../components/menu.js'
import {toastError} from '../../../components/toast.js'
import {button, loadingState, searchBox} from '../../../components/widgets.js'
import {h, icon, patch} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {navigate} from '../../../core/router.js'
import {homeSiteOptions} from '../../../core/sites.js'
import {hasRole} from '../../../core/store.js'
import {loadAccounts} from '../accounts.js'
import {importPeople} from '../config/import.js'
import {canEdit, loadConfig, readOnlyNotice} from '../config/model.js'
import {reviewChanges} from '../config/review.js'
import {filterSelect} from '../section.js'
import {changeAccess} from './access.js'
import {editSeveral} from './bulk.js'
import {ACCESS_ACTIONS, openEditor, startEdition} from './editor.js'
import {countChanges, filterPeople, joinPeople, removalEdits} from './model.js'
import {choicesOf} from './options.js'
import {peopleTable} from './table.js'

/** @typedef {import('./model.js').Person} Person */

const LIST = '/admin/people'
/** The path segment of the form for a new person. No id begins with an underscore. */
const NEW = '_new'
const STATUSES = ['active', 'invited', 'no-password', 'deactivated']

async function load() {
  const accounts = hasRole('admin', 'operator') ? loadAccounts() : []
  const [config, loaded] = await Promise.all([loadConfig(), accounts])
  const people = new Map(joinPeople(config, loaded).map(person => [person.id, person]))
  return {config, people, choices: choicesOf(config)}
}

/** @param {import('../section.js').SectionContext} context */
export async function mount(context) {
  const {page, signal, user, onLocation} = context
  page.append(loadingState())
  let data = await load()
  const filter = {text: '', role: '', site: '', team: '', status: ''}
  /** @type {Set<string>} */
  const selected = new Set()
  /** Unsaved input survives a look at another person. */
  const editions = /** @type {Map<string, import('./editor.js').Edition>} */ (new Map())
  let openId = ''
  let drawer = new AbortController()
  signal.addEventListener('abort', () => drawer.abort())

  const table = peopleTable({
    selected,
    isOpen: id => id === openId,
    nameOf: (kind, id) => data.choices[kind].find(option => option.value === id)?.label ?? id,
    onSelect: showList,
    shown: () => filterPeople([...data.people.values()], filter),
  })
  const selects = h('div', {class: 'admin-contents'})
  const count = h('div', {class: 'row row--wrap grow'})
  const selectedPeople = () => [...selected].flatMap(id => data.people.get(id) ?? [])
  const canEditAny = canEdit(data.config, user, 'agent') || canEdit(data.config, user, 'principal')

  /** Runs a change, then shows its result. @param {Promise<unknown>} change */
  const after = change => change.then(reload).catch(toastError)

  const accessItems = () =>
    (hasRole('admin') ? ACCESS_ACTIONS : []).map(action => ({
      label: t(`admin-${action}`),
      run: () => after(changeAccess(action, selectedPeople(), user.person)),
    }))
  const editItems = () => {
    const edits = removalEdits(selectedPeople().filter(person => person.id !== user.person))
    const edit = () => after(editSeveral(selectedPeople(), data.config, context))
    const remove = () => after(reviewChanges({config: data.config, edits, signal}))
    return [
      {label: t('admin-edit-several'), run: edit},
      {label: t('admin-remove-people'), run: remove},
    ]
  }
  const bulkMenu = menu({
    label: t('admin-bulk-actions'),
    items: () => {
      const [edit, remove] = canEditAny ? editItems() : []
      return [edit, ...accessItems(), remove].filter(Boolean)
    },
  })

  function showList() {
    const shown = filterPeople([...data.people.values()], filter)
    table.rows = shown
    const text = selected.size
      ? t('admin-selected', {count: selected.size})
      : t('admin-people-shown', {shown: shown.length, count: data.people.size})
    const onclick = () => {
      selected.clear()
      showList()
    }
    const clear = h('button', {type: 'button', class: 'link', onclick}, t('admin-select-none'))
    patch(count, h('small', {role: 'status'}, text), selected.size > 0 && clear)
    bulkMenu.hidden = !selected.size || !(canEditAny || hasRole('admin'))
  }

  function showFilters() {
    const {role, team} = data.choices
    const homes = new Set([...data.people.values()].map(({agent}) => agent?.home_site))
    const usable = homeSiteOptions(data.choices.site, data.config)
    const site = data.choices.site.filter(option => usable.includes(option) || homes.has(option.value))
    const status = STATUSES.map(value => ({value, label: t(`admin-status-${value}`)}))
    /** @type {['role' | 'site' | 'team' | 'status', {value: string, label: string}[]][]} */
    const lists = [
      ['role', [{value: 'agent', label: t('admin-role-agent')}, ...role]],
      ['site', site],
      ['team', team],
      ['status', hasRole('admin', 'operator') ? status : []],
    ]
    const controls = lists.flatMap(([name, options]) => {
      if (!options.some(option => option.value === filter[name])) filter[name] = ''
      const onChange = (/** @type {string} */ value) => {
        filter[name] = value
        showList()
      }
      const all = [{value: '', label: t('admin-all')}, ...options]
      if (!options.length) return []
      const control = filterSelect(t(`admin-${name}`), all, onChange, filter[name])
      control.classList.toggle('admin-secondary', name === 'team' || name === 'status')
      return [control]
    })
    selects.replaceChildren(...controls)
  }

  function showDrawer() {
    drawer.abort()
    drawer = new AbortController()
    const id = openId
    const person = data.people.get(id)
    const isOpen = Boolean(person) || (id === NEW && canEditAny)
    page.classList.toggle('page--with-drawer', isOpen)
    if (!isOpen) return
    let edition = editions.get(id)
    if (!edition || !countChanges(edition.saved, edition.draft)) {
      edition = {...startEdition(person, data.config, user), ...(edition && {tab: edition.tab})}
      editions.set(id, edition)
    }
    openEditor(edition, {
      user,
      signal: drawer.signal,
      people: data.people,
      account: person?.account,
      onClose: () => navigate(LIST),
      onDiscard() {
        editions.delete(id)
        showDrawer()
      },
      onAccessChanged: () => after(Promise.resolve()),
      async onSaved(savedId) {
        editions.delete(id)
        await reload()
        const saved = data.people.get(savedId)
        if (savedId !== id || !saved) navigate(saved ? `${LIST}/${savedId}${location.search}` : LIST, {replace: true})
        if (id === NEW && saved && hasRole('admin')) {
          await after(changeAccess('invite', [saved], user.person))
        }
      },
    })
  }

  async function reload() {
    data = await load()
    if (signal.aborted) return
    for (const id of selected) if (!data.people.has(id)) selected.delete(id)
    showFilters()
    showList()
    showDrawer()
  }

  const search = searchBox({
    label: t('admin-filter-by-name'),
    oninput: (/** @type {Event} */ event) => {
      filter.text = /** @type {HTMLInputElement} */ (event.target).value
      showList()
    },
  })
  const importButton = button(t('admin-import'), {
    icon: 'file',
    class: 'admin-secondary',
    onclick: () => after(importPeople({config: data.config, signal})),
  })
  const add = h('a', {class: 'btn btn--primary', href: `${LIST}/${NEW}`}, icon('plus'), t('admin-add-person'))
  const actions = h('div', {class: 'row push'}, canEdit(data.config, user, 'agent') && importButton, canEditAny && add)
  const foot = h('div', {class: 'card__foot admin-foot'}, count, bulkMenu)
  page.replaceChildren(
    readOnlyNotice(data.config, user, 'agent', 'principal') ?? '',
    h('div', {class: 'filters'}, search, selects, actions),
    h('div', {class: 'card card--table'}, table, foot),
  )
  showFilters()
  onLocation(({segments: [id = '']}) => {
    openId = id
    showList()
    showDrawer()
  })
}
