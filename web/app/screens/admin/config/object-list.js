// A section that lists configuration objects and edits one in a drawer: `?KIND=ID` or `?new=KIND`.

import {openDrawer} from '../../../components/dialog.js'
import {DataTable, dataTable} from '../../../components/table.js'
import {button, card, emptyState, searchBox} from '../../../components/widgets.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {setQuery} from '../../../core/router.js'
import {searchKey} from '../../../core/search.js'
import {createEditor} from './editor.js'
import {canEdit, findObject, loadConfig, readOnlyNotice} from './model.js'

/** @typedef {import('./model.js').Config} Config */
/** @typedef {import('./model.js').Entry} Entry */

/**
 * @typedef {object} Column
 * @property {string} id
 * @property {string} label
 * @property {(entry: Entry) => Node | string} cell
 * @property {(entry: Entry) => string | number} [sortBy]
 * @property {boolean} [numeric]
 * @property {string} [class]
 */

/**
 * @typedef {object} KindView
 * @property {'queue' | 'flow' | 'script' | 'skill' | 'calendar' | 'break' | 'disposition'} kind
 * @property {string} icon
 * @property {(config: Config) => Column[]} columns The columns after the name.
 * @property {import('./editor.js').EditorOptions['buildForm']} buildForm
 */

/** The number of objects from which a list gets a filter. */
const FILTER_FROM = 10

/**
 * @param {Omit<KindView, 'buildForm'>} view
 * @param {Config} config
 * @param {import('./model.js').User} user
 * @param {(query: Record<string, string>) => void} select
 */
export function objectCard({kind, icon, columns}, config, user, select) {
  const entries = config[`${kind}s`].map(({entry}) => entry)
  const title = t(`config-title-${kind}`)
  /** @type {Column} */
  const name = {
    id: 'name',
    label: t('config-field-name'),
    sortBy: entry => entry.name,
    cell: entry =>
      h(
        'a',
        {class: 'lines admin-name config-name', href: `?${kind}=${entry.id}`},
        h('bdi', null, entry.name),
        h('small', null, entry.id),
      ),
  }
  const table = dataTable({
    label: title,
    columns: [{...name, header: true}, ...columns(config)],
    keyOf: (/** @type {Entry} */ entry) => entry.id,
    sort: {id: 'name', descending: false},
    onActivate: (/** @type {Entry} */ entry) => select({[kind]: entry.id}),
    rowAttributes: entry => ({'aria-current': new URLSearchParams(location.search).get(kind) === entry.id}),
    empty: t('config-no-matches'),
  })
  table.rows = entries
  const filter = (/** @type {Event} */ event) => {
    const text = searchKey(/** @type {HTMLInputElement} */ (event.target).value.trim())
    table.rows = entries.filter(({id, name}) => searchKey(`${id} ${name}`).includes(text))
  }
  const add = () => select({new: kind})
  const actions = [
    entries.length >= FILTER_FROM && searchBox({label: t('config-filter'), oninput: filter}),
    canEdit(config, user, kind) && button(t(`config-add-${kind}`), {icon: 'plus', onclick: add}),
  ].filter(action => action !== false)
  const subtitle = t(`config-about-${kind}`)
  const content = entries.length ? table : emptyState({icon, title: t(`config-empty-${kind}`)})
  return card({title, subtitle, actions, class: 'admin-card config-card'}, content)
}

/**
 * @param {import('../section.js').SectionContext} context
 * @param {KindView[]} views
 * @param {() => Promise<Config>} [load] Runs at the start, and after each change.
 */
export async function mountObjectLists({page, signal, user, onLocation}, views, load = loadConfig) {
  let config = await load()
  let query = new URLSearchParams()
  let drawer = new AbortController()
  signal.addEventListener('abort', () => drawer.abort())
  /** @type {Map<string, ReturnType<typeof createEditor>>} */
  const editors = new Map()
  const lists = h('div', {class: 'admin-contents'})
  page.append(lists)

  /** @param {Record<string, string>} selection */
  function select(selection) {
    const names = ['new', ...views.map(view => view.kind)]
    setQuery({...Object.fromEntries(names.map(name => [name, null])), ...selection})
  }

  function showLists() {
    const notice = readOnlyNotice(config, user, ...views.map(view => view.kind))
    const cards = views.map(view => objectCard(view, config, user, select))
    lists.replaceChildren(...(notice ? [notice] : []), ...cards)
  }

  function showDrawer() {
    drawer.abort()
    const closed = new AbortController()
    drawer = closed
    const view = views.find(({kind}) => query.has(kind) || query.get('new') === kind)
    const entry = view && findObject(config, view.kind, query.get(view.kind) ?? '')?.entry
    const isOpen = !!view && (!!entry || (query.has('new') && canEdit(config, user, view.kind)))
    page.classList.toggle('page--with-drawer', isOpen)
    if (!isOpen) return
    const {kind, buildForm} = view
    const key = `${kind} ${entry?.id ?? ''}`
    const onDiscard = () => {
      editors.delete(key)
      showDrawer()
    }
    const onSaved = async () => {
      config = await load()
      editors.delete(key)
      if (signal.aborted) return
      select({})
      showLists()
      // The control that opened the drawer has been replaced.
      const link = entry && lists.querySelector(`a[href="?${kind}=${entry.id}"]`)
      const target = link ?? lists.querySelectorAll('.config-card')[views.indexOf(view)].querySelector('button')
      if (target instanceof HTMLElement) target.focus()
    }
    let editor = editors.get(key)
    if (!editor?.isDirty()) {
      editor = createEditor({kind, entry, buildForm, config, user, signal, onDiscard, onSaved})
      editors.set(key, editor)
    }
    openDrawer({
      title: entry?.name ?? t(`config-add-${kind}`),
      subtitle: entry && `${t(`config-kind-${kind}`)} · ${entry.id}`,
      body: editor.form,
      footer: editor.footer,
      onClose: () => closed.signal.aborted || select({}),
      signal: closed.signal,
    })
  }

  showLists()
  onLocation(location => {
    query = location.query
    // Rendering the rows again moves the mark of the open object.
    for (const table of lists.querySelectorAll('qc-table')) if (table instanceof DataTable) table.rows = [...table.rows]
    showDrawer()
  })
}
