// A form section that edits a set of ids, such as an agent's queues, optionally with a level each.

import {FieldError, openDialog} from '../../components/dialog.js'
import {field, select} from '../../components/field.js'
import {button} from '../../components/widgets.js'
import {h, patch} from '../../core/dom.js'
import {t} from '../../core/i18n.js'
import {editBadge, inputValue} from './section.js'

/** @typedef {{value: string, label: string}} Option */

/**
 * @typedef {object} ListOptions
 * @property {'queue' | 'skill' | 'team' | 'site'} kind
 * @property {Option[]} options
 * @property {Record<string, number>} values Each id's level. Edited in place.
 * @property {Record<string, number>} saved The values before editing.
 * @property {() => void} [onChange]
 * @property {string} [hint]
 * @property {{initial: number, label: (level: number) => string}} [levels]
 * @property {(name: string) => string} [create] Returns the id for a name that is not an option.
 */

export const LEVELS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]

/**
 * Finds an option by its id or its name, ignoring case.
 * @param {Option[]} options
 * @param {string} text
 */
export function findOption(options, text) {
  const wanted = text.toLowerCase()
  return (
    options.find(option => option.value === wanted) ?? options.find(option => option.label.toLowerCase() === wanted)
  )
}

/** Converts ids to the `values` of a list without levels. @param {string[]} ids */
export const toValues = (ids = []) => Object.fromEntries(ids.map(id => [id, 1]))

/**
 * Builds a text field that suggests `options`.
 * @param {{label: string, name: string, options: Option[], hint?: string}} attributes
 */
export function suggestingField({options, ...attributes}) {
  const list = `admin-suggestions-${attributes.name}`
  const input = field({...attributes, list, required: true, autocomplete: 'off'})
  const suggestions = options.map(option => h('option', {value: option.label}))
  return h('div', null, input, h('datalist', {id: list}, ...suggestions))
}

/** @param {ListOptions} list */
export function listEditor(list) {
  const {kind, options, values, saved, levels, create} = list
  const rows = h('div', {class: ['assign', !levels && 'assign--plain']})
  const labelOf = (/** @type {string} */ id) => options.find(option => option.value === id)?.label ?? id
  const addButton = h('button', {type: 'button', class: 'link push', onclick: add}, t(`admin-add-${kind}`))

  function changed() {
    render()
    list.onChange?.()
  }

  /** @param {string} id */
  function row(id) {
    const label = labelOf(id)
    const mark = values[id] !== saved[id] && editBadge(!Object.hasOwn(saved, id))
    const level =
      levels &&
      select(
        LEVELS.map(level => ({value: String(level), label: levels.label(level)})),
        {
          value: String(values[id]),
          'aria-label': t(`admin-level-of-${kind}`, {name: label}),
          onchange: (/** @type {Event} */ event) => {
            values[id] = Number(/** @type {HTMLSelectElement} */ (event.target).value)
            changed()
          },
        },
      )
    const remove = button(t('admin-remove-named', {name: label}), {
      icon: 'close',
      kind: 'ghost',
      iconOnly: true,
      onclick: () => {
        delete values[id]
        changed()
        addButton.focus()
      },
    })
    const title = h('span', {class: 'row'}, h('bdi', {class: 'truncate'}, label), mark)
    return h('div', {key: id, class: 'assign__row'}, title, level, remove)
  }

  function render() {
    const ids = Object.keys(values)
    patch(rows, ...(ids.length ? ids.map(row) : [h('small', {key: ' '}, t('admin-none'))]))
  }

  async function add() {
    const unused = options.filter(option => !Object.hasOwn(values, option.value))
    const common = {label: t(`admin-${kind}`), name: 'item', options: unused}
    await openDialog({
      title: t(`admin-add-${kind}`),
      body: create
        ? suggestingField({...common, hint: t('admin-choose-or-create')})
        : field({...common, type: 'select', required: true}),
      submitLabel: t('admin-add'),
      onSubmit(form) {
        const text = inputValue(form, 'item')
        const id = findOption(options, text)?.value ?? create?.(text)
        if (!id) throw new FieldError('item', t('admin-name-unusable'))
        if (Object.hasOwn(values, id)) throw new FieldError('item', t('admin-already-listed'))
        if (!findOption(options, id)) options.push({value: id, label: text})
        values[id] = levels?.initial ?? 1
        changed()
      },
    })
  }

  render()
  const head = h(
    'div',
    {class: 'row row--baseline'},
    h('h3', null, t(`admin-${kind}s`)),
    list.hint && h('small', null, list.hint),
    addButton,
  )
  return h('section', {class: 'form-section'}, head, rows)
}
