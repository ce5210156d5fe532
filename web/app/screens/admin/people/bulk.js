// One change to the queues, skills, teams, site or roles of several people.

import {FieldError, openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {homeSiteOptions} from '../../../core/sites.js'
import {canEdit, suggestId} from '../config/model.js'
import {reviewChanges} from '../config/review.js'
import {findOption, LEVELS, suggestingField} from '../list-editor.js'
import {inputValue} from '../section.js'
import {bulkEdits} from './model.js'
import {choicesOf, GRADES} from './options.js'

/** @typedef {'queue' | 'skill' | 'team' | 'site' | 'role'} Kind */

/** @type {{kind: Kind, remove: boolean}[]} */
const OPERATIONS = [
  {kind: 'queue', remove: false},
  {kind: 'queue', remove: true},
  {kind: 'skill', remove: false},
  {kind: 'skill', remove: true},
  {kind: 'team', remove: false},
  {kind: 'team', remove: true},
  {kind: 'site', remove: false},
  {kind: 'role', remove: false},
  {kind: 'role', remove: true},
]

/**
 * Asks for an operation, then reviews and applies it. Resolves to whether it was applied.
 * @param {import('./model.js').Person[]} people
 * @param {import('../config/model.js').Config} config
 * @param {import('../section.js').SectionContext} context
 */
export function editSeveral(people, config, {user, signal}) {
  const choices = choicesOf(config)
  choices.site = homeSiteOptions(choices.site, config)
  const operations = OPERATIONS.filter(({kind}) => canEdit(config, user, kind === 'role' ? 'principal' : 'agent'))
  let operation = operations[0]
  const details = h('div', {class: 'field-pair'})

  function showDetails() {
    const {kind, remove} = operation
    const item = {label: t(`admin-${kind}`), name: 'item', options: choices[kind]}
    const canCreate = kind === 'team' || (kind === 'skill' && canEdit(config, user, 'skill'))
    details.replaceChildren(
      canCreate && !remove
        ? suggestingField({...item, hint: t('admin-choose-or-create')})
        : field({...item, type: 'select', required: true}),
    )
    if (remove || (kind !== 'queue' && kind !== 'skill')) return
    const {initial, label} = GRADES[kind]
    const options = LEVELS.map(level => ({value: String(level), label: label(level)}))
    const level = {label: t(`admin-${kind}-grade`), name: 'level', value: String(initial)}
    details.append(field({...level, type: 'select', options}))
  }

  const picker = field({
    label: t('admin-operation'),
    name: 'operation',
    type: 'select',
    options: operations.map(({kind, remove}, index) => ({
      value: String(index),
      label: t(`admin-${remove ? 'remove' : 'assign'}-${kind}`),
    })),
    onchange: (/** @type {Event} */ event) => {
      operation = operations[/** @type {HTMLSelectElement} */ (event.target).selectedIndex]
      showDetails()
    },
  })
  showDetails()

  const subtitle = t('admin-people-count', {count: people.length})
  return openDialog({
    title: t('admin-edit-several'),
    subtitle,
    body: h('div', {class: 'stack'}, picker, details),
    submitLabel: t('admin-review'),
    signal,
    onSubmit(form) {
      const name = inputValue(form, 'item')
      const known = findOption(choices[operation.kind], name)
      const id = known?.value ?? suggestId(name)
      if (!id) throw new FieldError('item', t('admin-name-unusable'))
      const edits = bulkEdits(people, {...operation, id, level: Number(inputValue(form, 'level')) || 1})
      if (!edits.length) throw new FieldError('item', t('admin-nobody-affected'))
      if (operation.kind === 'skill' && !findOption(choices.skill, id)) {
        edits.unshift({kind: 'skill', id, entry: {id, name}, isNew: true})
      }
      return reviewChanges({config, edits, subtitle, signal})
    },
  })
}
