// The drawer in which one queue, calendar or code is added or edited.

import {field, validate} from '../../../components/field.js'
import {toastError} from '../../../components/toast.js'
import {button} from '../../../components/widgets.js'
import {h, patch} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {inputValue} from '../section.js'
import {fieldPair} from './form.js'
import {isEqual} from './merge.js'
import {canEdit, findObject, suggestId} from './model.js'
import {markRemainingErrors, reviewChanges} from './review.js'

/** @typedef {import('./model.js').Config} Config */
/** @typedef {import('./model.js').Entry} Entry */

/**
 * The part of a form that is specific to a kind of object.
 * @typedef {object} KindForm
 * @property {(Node | false)[]} content
 * @property {(form: HTMLFormElement, errors: Map<string, string>) => Record<string, unknown>} read Returns the
 *   fields that the form edits, with `undefined` for defaults. Adds invalid controls to `errors`.
 * @property {(field: string) => string} [controlOf] Names the control for a field of the entry.
 * @property {string[]} [omits] The fields of the entry that saving the form removes.
 * @property {(form: HTMLFormElement) => boolean} [hasOtherInput] Whether there is unsaved input beyond the entry.
 */

/**
 * @typedef {object} EditorOptions
 * @property {import('./model.js').Kind} kind
 * @property {Entry | undefined} entry Undefined for a new object.
 * @property {(entry: Record<string, any>, config: Config) => KindForm} buildForm
 * @property {Config} config
 * @property {import('./model.js').User} user
 * @property {AbortSignal} signal
 * @property {() => void} onDiscard
 * @property {() => Promise<void>} onSaved
 */

/** Builds the name and id fields. A new object's id follows its name. @param {Entry} [entry] */
function identityFields(entry) {
  const common = {required: true, autocomplete: 'off'}
  const name = field({label: t('config-field-name'), name: 'name', value: entry?.name, ...common})
  if (entry) return name
  const id = field({label: t('config-field-id'), name: 'id', hint: t('config-id-hint'), ...common})
  const [nameInput, idInput] = [name, id].map(it => /** @type {HTMLInputElement} */ (it.querySelector('input')))
  let suggestion = ''
  nameInput.addEventListener('input', () => {
    if (idInput.value !== suggestion) return
    suggestion = suggestId(nameInput.value)
    idInput.value = suggestion
  })
  return fieldPair(name, id)
}

/**
 * Builds a drawer's form and footer. They keep their input while the drawer is closed.
 * @param {EditorOptions} options
 */
export function createEditor({kind, entry, buildForm, config, user, signal, onDiscard, onSaved}) {
  const isEditable = canEdit(config, user, kind)
  const {content, read, controlOf, omits = [], hasOtherInput} = buildForm(entry ?? {}, config)
  const remove = entry && isEditable && button(t(`config-delete-${kind}`), {onclick: deleteObject})
  const fields = h(
    'fieldset',
    {class: 'admin-panel config-fields', disabled: !isEditable},
    identityFields(entry),
    ...content,
    remove ? h('div', {class: 'form-section admin-end'}, remove) : null,
  )
  const attributes = {id: 'config-form', novalidate: true}
  const form = /** @type {HTMLFormElement} */ (h('form', attributes, fields))
  const footer = h('div', {class: 'row grow'})
  if (!isEditable) {
    footer.append(h('small', null, t('config-read-only', {kinds: t(`config-kinds-${kind}`)})))
    return {form, footer, isDirty: () => false}
  }

  const readAll = (errors = new Map()) => ({name: inputValue(form, 'name'), ...read(form, errors)})
  const initialErrors = new Map()
  const initial = readAll(initialErrors)
  const fieldName = (/** @type {{field: string | null}} */ error) => controlOf?.(error.field ?? '')
  let isBusy = false

  function isDirty() {
    const errors = new Map()
    return !isEqual(initial, readAll(errors)) || errors.size > initialErrors.size || Boolean(hasOtherInput?.(form))
  }

  function showFooter() {
    const disabled = !isDirty()
    const status = disabled ? [] : [h('i', {class: 'dot is-warn'}), t('config-unsaved')]
    patch(
      footer,
      h('span', {class: 'row grow'}, ...status),
      button(t('config-discard'), {disabled, onclick: onDiscard}),
      button(t('config-review'), {kind: 'primary', type: 'submit', form: 'config-form', disabled}),
    )
  }

  /** @param {import('./model.js').Edit} edit */
  async function review(edit) {
    if (isBusy) return
    isBusy = true
    const subtitle = edit.entry?.name ?? entry?.name
    try {
      const isEntryUnchanged = entry && edit.entry && isEqual(initial, readAll())
      if (isEntryUnchanged || (await reviewChanges({config, edits: [edit], subtitle, form, fieldName, signal}))) {
        await onSaved()
      }
    } catch (error) {
      toastError(error)
    } finally {
      isBusy = false
    }
  }

  function deleteObject() {
    if (entry) review({kind, id: entry.id, entry: null})
  }

  form.addEventListener('input', showFooter)
  form.addEventListener('submit', event => {
    event.preventDefault()
    const [id, errors] = [entry?.id ?? inputValue(form, 'id'), new Map()]
    if (!entry && findObject(config, kind, id)) errors.set('id', t('admin-login-taken'))
    // Untouched fields keep their exact form, so that they never count as edits in a merge.
    const edited = Object.entries(readAll(errors)).filter(
      ([name, value]) => !entry?.[name] || !isEqual(value, Reflect.get(initial, name)),
    )
    const kept = Object.entries(entry ?? {}).filter(([name]) => !omits.includes(name))
    const edit = {kind, id, entry: {...Object.fromEntries([...kept, ...edited]), id}, isNew: !entry}
    if (validate(form, errors)) review(edit)
    else markRemainingErrors({config, edits: [edit], form, fieldName})
  })
  showFooter()
  return {form, footer, isDirty}
}
