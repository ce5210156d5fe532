// The table of people.

import {dataTable} from '../../../components/table.js'
import {avatar, emptyState} from '../../../components/widgets.js'
import {h} from '../../../core/dom.js'
import {isolate} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {navigate} from '../../../core/router.js'
import {hasRole} from '../../../core/store.js'
import {statusBadge} from './access.js'
import {statusOf} from './model.js'

/** @typedef {import('./model.js').Person} Person */

/**
 * @typedef {object} TableState
 * @property {Set<string>} selected
 * @property {(id: string) => boolean} isOpen
 * @property {(kind: 'queue' | 'skill' | 'site', id: string) => string} nameOf
 * @property {() => void} onSelect
 * @property {() => Person[]} shown The people who match the filters.
 */

const ITEMS_SHOWN = 2

/** Formats a list as "Billing, Sales +1". @param {string[]} names */
function summary(names) {
  const more = names.length > ITEMS_SHOWN ? ` +${names.length - ITEMS_SHOWN}` : ''
  return names.slice(0, ITEMS_SHOWN).map(isolate).join(', ') + more || '–'
}

/** @param {TableState} state */
export function peopleTable({selected, isOpen, nameOf, onSelect, shown}) {
  const selection = {
    id: 'select',
    class: 'table__check',
    // A getter, because the checkbox must follow the selection.
    get label() {
      const checked = selected.size > 0 && shown().every(({id}) => selected.has(id))
      const onchange = () => {
        selected.clear()
        for (const {id} of checked ? [] : shown()) selected.add(id)
        onSelect()
      }
      return h('input', {type: 'checkbox', 'aria-label': t('admin-select-all'), checked, onchange})
    },
    cell: (/** @type {Person} */ person) => checkbox(person),
  }
  /** @param {Person} person */
  const checkbox = ({id, name}) =>
    h('input', {
      type: 'checkbox',
      'aria-label': t('admin-select-named', {name}),
      checked: selected.has(id),
      onchange: () => {
        if (!selected.delete(id)) selected.add(id)
        onSelect()
      },
    })
  /** @param {Person} person */
  const link = ({id, name}) =>
    h(
      'a',
      {class: 'row', href: `/admin/people/${id}`},
      avatar(name),
      h('span', {class: 'lines admin-name'}, h('bdi', null, name), h('small', null, id)),
    )
  /** @type {[string, string, (person: Person) => string][]} */
  const texts = [
    ['role', 'hide-sm', ({roles}) => summary(roles.map(role => t(`admin-role-${role}`)))],
    ['site', 'hide-sm', ({agent}) => (agent ? nameOf('site', agent.home_site) : '–')],
    ['teams', 'hide-sm admin-secondary', ({agent}) => summary(agent?.teams ?? [])],
    ['queues', 'hide-sm', ({agent}) => summary(queuesOf(agent).map(id => nameOf('queue', id)))],
    [
      'skills',
      'hide-sm hide-md admin-secondary',
      ({agent}) => summary(Object.keys(agent?.skills ?? {}).map(id => nameOf('skill', id))),
    ],
  ]
  const account = {
    id: 'account',
    label: t('admin-account'),
    cell: (/** @type {Person} */ person) => statusBadge(person.account),
    sortBy: (/** @type {Person} */ person) => statusOf(person.account),
  }
  return dataTable({
    label: t('admin-section-people'),
    class: 'table--roomy',
    keyOf: (/** @type {Person} */ person) => person.id,
    sort: {id: 'name', descending: false},
    onActivate: person => navigate(`/admin/people/${person.id}`),
    rowAttributes: person => ({'aria-current': isOpen(person.id) ? 'true' : null}),
    empty: emptyState({icon: 'agents', title: t('admin-no-people'), detail: t('admin-change-filters')}),
    columns: [
      selection,
      {id: 'name', label: t('admin-name'), header: true, cell: link, sortBy: person => person.name},
      ...texts.map(([id, classes, text]) => ({
        id,
        label: t(`admin-${id}`),
        class: classes,
        cell: text,
        sortBy: text,
      })),
      ...(hasRole('admin', 'operator') ? [account] : []),
    ],
  })
}

/** Returns an agent's queues by priority. @param {Person['agent']} agent */
function queuesOf(agent) {
  const grades = Object.entries(agent?.queues ?? {})
  return grades.sort((a, b) => a[1] - b[1]).map(([id]) => id)
}
