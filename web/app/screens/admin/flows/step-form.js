// The controls of one step. They write to the step as the user types.

import {field} from '../../../components/field.js'
import {button} from '../../../components/widgets.js'
import {h, uniqueId} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {fieldPair, formSection, sectionAction, toOptions} from '../config/form.js'
import {durationMs} from '../config/values.js'
import {languageField} from '../prompts/language.js'
import {ACTION_GLYPHS, actionLabel, exitLabel, keyLabel} from './labels.js'
import {ACTIONS, addCase, addStep, casesOf, LIMITS, MENU_KEYS, SPEECH_KINDS, setAction, waitsForKeys} from './model.js'
import {RANGES} from './problems.js'

/** @typedef {import('./model.js').Step} Step */
/** @typedef {import('./model.js').Action} Action */
/** @typedef {{value: string, label: string}} Option */

/**
 * @typedef {object} FormContext
 * @property {import('./model.js').Draft} draft
 * @property {Step} step
 * @property {import('../config/model.js').Config} config
 * @property {import('../prompts/api.js').Prompt[]} prompts
 * @property {(focus: string) => void} rebuild Builds the form again, and focuses the control of this name.
 */

const NEW_STEP = 'new'
/** The attributes that every call has. */
const CALL_ATTRIBUTES = ['from', 'to']

/** Returns the attributes of a control that passes its trimmed value to `set`. @param {string} name @param {string | undefined} value @param {(value: string) => void} set */
export const bound = (name, value, set) => ({
  name,
  value: value ?? '',
  autocomplete: 'off',
  oninput: (/** @type {Event} */ {target}) => set(/** @type {HTMLInputElement} */ (target).value.trim()),
})

/** Adds an empty choice to `options`, and `value` if its object no longer exists. @param {Option[]} options @param {string | undefined} value */
function withCurrent(options, value) {
  const isUnlisted = value && !options.some(option => option.value === value)
  const empty = {value: '', label: t(options.length ? 'flows-choose' : 'flows-none-available')}
  return [empty, ...options, ...(isUnlisted ? [{value, label: value}] : [])]
}

/** @param {string} label @param {boolean} isOn @param {(isOn: boolean) => void} set @param {string} hint */
function toggle(label, isOn, set, hint) {
  const oninput = (/** @type {Event} */ {target}) => set(/** @type {HTMLInputElement} */ (target).checked)
  const id = uniqueId()
  const input = h('input', {
    class: 'switch',
    type: 'checkbox',
    role: 'switch',
    checked: isOn,
    'aria-describedby': id,
    oninput,
  })
  return h('div', {class: 'field'}, h('label', {class: 'row'}, input, label), h('small', {id}, hint))
}

/** @param {string} label @param {string} name @param {() => void} onclick */
const removeButton = (label, name, onclick) =>
  button(t('config-remove-named', {name: label}), {icon: 'close', kind: 'ghost', iconOnly: true, name, onclick})

/**
 * Builds the list of the steps at which an exit can continue. Its last option adds a step.
 * @param {FormContext} context
 * @param {{label: string, name: string, target?: number, empty?: string}} exit
 * @param {(target: number | undefined) => void} set
 */
function targetField({draft, rebuild}, {label, name, target, empty = t('flows-choose')}, set) {
  const options = [
    {value: '', label: empty},
    ...draft.steps.map(({key, id}) => ({value: key, label: id})),
    {value: NEW_STEP, label: t('flows-new-step'), disabled: draft.steps.length >= LIMITS.steps},
  ]
  const choose = (/** @type {string} */ value) => {
    set(value === NEW_STEP ? addStep(draft, 'queue').key : Number(value) || undefined)
    if (value === NEW_STEP) rebuild(name)
  }
  return field({label, options, ...bound(name, String(target ?? ''), choose)})
}

/** Builds a field that suggests the attributes of the flow's inputs. @param {FormContext} context @param {{label: string} & Record<string, any>} options */
function attributeField({draft}, options) {
  const inputs = draft.steps.filter(step => step.action === 'input' && !step.isSensitive).map(step => step.values.input)
  const names = [...new Set([...inputs, ...CALL_ATTRIBUTES])].filter(Boolean)
  const list = h(
    'datalist',
    {id: uniqueId()},
    names.map(value => h('option', {value})),
  )
  const element = field({...options, list: list.id, spellcheck: 'false'})
  element.append(list)
  return element
}

/** @param {FormContext} context @param {'play' | 'invalid'} list @param {number} index */
function speechRow(context, list, index) {
  const parts = context.step[list]
  const part = parts[index]
  const name = `${list}.${index}`
  const label = t('flows-part', {list: keyLabel(list), number: index + 1})
  const prompts = context.prompts.map(({id}) => ({value: id, label: id}))
  const control = (/** @type {'value' | 'unit' | 'subunit'} */ key) =>
    bound(`${name}.${key}`, part[key], value => Object.assign(part, {[key]: value}))
  const promptField = (/** @type {'value' | 'unit' | 'subunit'} */ key, /** @type {string} */ label) =>
    field({label, options: withCurrent(prompts, part[key]), ...control(key)})
  const setKind = (/** @type {string} */ kind) => {
    // The kinds that read an attribute share their value.
    if ([kind, part.kind].some(it => it === 'prompt' || it === 'sound')) part.value = ''
    part.kind = kind
    context.rebuild(`${name}.kind`)
  }
  const kinds = SPEECH_KINDS.map(value => ({value, label: t(`flows-speech-${value}`)}))
  const moveUp = () => {
    parts.splice(index - 1, 2, part, parts[index - 1])
    context.rebuild(`${list}.${index - 1}.kind`)
  }
  const remove = () => {
    parts.splice(index, 1)
    context.rebuild(`${list}.add`)
  }
  const value =
    part.kind === 'prompt'
      ? promptField('value', label)
      : part.kind === 'sound'
        ? field({label, placeholder: 'vm-goodbye', spellcheck: 'false', ...control('value')})
        : attributeField(context, {label, placeholder: t('flows-key-branch'), ...control('value')})
  const row = h(
    'div',
    {class: 'flow-row flow-row--speech'},
    field({label: t('flows-part-kind', {part: label}), options: kinds, ...bound(`${name}.kind`, part.kind, setKind)}),
    value,
    index > 0 &&
      button(t('flows-move-up', {name: label}), {icon: 'arrow-up', kind: 'ghost', iconOnly: true, onclick: moveUp}),
    removeButton(label, `${name}.remove`, remove),
  )
  const units = () => fieldPair(promptField('unit', t('flows-unit')), promptField('subunit', t('flows-subunit')))
  return part.kind === 'amount' ? [row, units()] : [row]
}

/** Builds a section's button that adds a row, unless the list is full. @param {string} label @param {string} name @param {boolean} isFull @param {() => void} add */
const addAction = (label, name, isFull, add) => (isFull ? undefined : Object.assign(sectionAction(label, add), {name}))

/** @param {FormContext} context @param {'play' | 'invalid'} list */
function speechSection(context, list) {
  const parts = context.step[list]
  const action = addAction(t('flows-add-speech'), `${list}.add`, parts.length >= LIMITS.speech, () => {
    parts.push({kind: 'prompt', value: ''})
    context.rebuild(`${list}.${parts.length - 1}.value`)
  })
  const hint = parts.length ? undefined : t('config-none')
  return formSection(keyLabel(list), {hint, action}, ...parts.flatMap((_, index) => speechRow(context, list, index)))
}

/** @param {FormContext} context */
function caseRows(context) {
  const {step, rebuild} = context
  const cases = casesOf(step)
  const isMenu = step.action === 'menu'
  return cases.map((item, index) => {
    const label = t(isMenu ? 'flows-case-key' : 'flows-case-value', {number: index + 1})
    const options = isMenu ? MENU_KEYS.map(value => ({value, label: value})) : undefined
    const exit = {label: t('flows-case-target', {number: index + 1}), name: `case.${index}.target`, target: item.target}
    const remove = () => {
      cases.splice(index, 1)
      rebuild('case.add')
    }
    return h(
      'div',
      {class: ['flow-row', isMenu && 'flow-row--key']},
      field({label, options, ...bound(`case.${index}.value`, item.value, value => Object.assign(item, {value}))}),
      targetField(context, exit, target => Object.assign(item, {target})),
      cases.length > 1 && removeButton(t('flows-case', {number: index + 1}), `case.${index}.remove`, remove),
    )
  })
}

/** @param {FormContext} context */
function exitsSection(context) {
  const {step, rebuild} = context
  const {action} = step
  const exits = ACTIONS[action].map(name => {
    const empty = name === 'on_error' ? t('flows-as-not-found') : undefined
    const exit = {label: exitLabel(action, name), name, target: step.targets[name], empty}
    return targetField(context, exit, target => Object.assign(step.targets, {[name]: target}))
  })
  const {length} = casesOf(step)
  const isFull = length === 0 || length >= (action === 'menu' ? MENU_KEYS.length : LIMITS.cases)
  const add = addAction(t(action === 'menu' ? 'flows-add-key' : 'flows-add-value'), 'case.add', isFull, () => {
    addCase(step)
    rebuild(`case.${length}.value`)
  })
  const fields = exits.length > 1 ? [fieldPair(...exits)] : exits
  return exits.length > 0 && formSection(t('flows-exits'), {action: add}, ...caseRows(context), ...fields)
}

/** @param {Step} step @param {string} name */
const boundValue = ({values}, name) => bound(name, values[name], value => Object.assign(values, {[name]: value}))

/** @param {Step} step @param {string} name @param {Record<string, unknown>} [attributes] */
function numberField(step, name, attributes) {
  const [min, max] = RANGES[name]
  return field({label: keyLabel(name), type: 'number', min, max, ...boundValue(step, name), ...attributes})
}

/** @param {Step} step */
function retrySection(step) {
  const {values} = step
  const seconds = values.timeout && String(durationMs(values.timeout) / 1000)
  const set = (/** @type {string} */ text) => {
    const ms = Math.max(0, Math.round(Number(text) * 1000))
    values.timeout = text && (ms % 1000 ? `${ms}ms` : `${ms / 1000}s`)
  }
  const label = t('config-in-seconds', {label: keyLabel('timeout')})
  const timeout = numberField(step, 'timeout', {
    label,
    placeholder: '5',
    step: 'any',
    ...bound('timeout', seconds, set),
  })
  return formSection(t('flows-retry'), {}, fieldPair(numberField(step, 'attempts', {placeholder: '3'}), timeout))
}

/** Builds the fields that say what the action applies to. Lists offer only suitable queues. @param {FormContext} context */
function actionFields(context) {
  const {step, config, prompts} = context
  const {action} = step
  const operand = () => ({label: keyLabel(action), ...boundValue(step, action)})
  const choice = (/** @type {typeof config.queues} */ objects, /** @type {string} */ hint = '') =>
    field({...operand(), options: withCurrent(toOptions(objects), step.values[action]), hint})
  const queuesWith = (/** @type {string} */ channel) =>
    config.queues.filter(({entry}) => entry.channels.includes(channel))
  switch (action) {
    case 'calendar':
      return [choice(config.calendars)]
    case 'queue':
      return [fieldPair(choice(queuesWith('voice')), numberField(step, 'priority', {placeholder: '0'}))]
    case 'callback':
      return [choice(queuesWith('callback'), t('flows-callback-hint'))]
    case 'voicemail':
      return [choice(queuesWith('message'), t('flows-voicemail-hint'))]
    case 'lookup':
      return [
        choice(
          config.queues.filter(({entry}) => entry.lookup_url),
          t('flows-lookup-hint'),
        ),
      ]
    case 'language':
      return [languageField(prompts, operand())]
    case 'transfer':
      return [field({...operand(), inputmode: 'tel', hint: t('flows-transfer-hint')})]
    case 'dial':
      return [
        fieldPair(
          attributeField(context, operand()),
          field({label: keyLabel('range'), placeholder: '200-299', ...boundValue(step, 'range')}),
        ),
      ]
    case 'branch':
      return [attributeField(context, operand())]
    case 'input':
      return [
        field({...operand(), spellcheck: 'false'}),
        fieldPair(numberField(step, 'digits'), numberField(step, 'min_digits')),
        toggle(
          keyLabel('sensitive'),
          step.isSensitive,
          isSensitive => Object.assign(step, {isSensitive}),
          t('flows-sensitive-hint'),
        ),
      ]
    default:
      return []
  }
}

/** The actions, for lists and menus. */
export const actionOptions = () =>
  /** @type {Action[]} */ (Object.keys(ACTION_GLYPHS)).map(value => ({value, label: actionLabel(value)}))

/** @param {FormContext} context */
export function stepFields(context) {
  const {step, rebuild} = context
  const changeAction = (/** @type {string} */ action) => {
    setAction(step, /** @type {Action} */ (action))
    rebuild('action')
  }
  const setSelfService = (/** @type {boolean} */ isSelfService) => Object.assign(step, {isSelfService})
  return [
    fieldPair(
      field({label: t('flows-step-id'), spellcheck: 'false', ...bound('id', step.id, id => Object.assign(step, {id}))}),
      field({label: t('flows-step-action'), options: actionOptions(), ...bound('action', step.action, changeAction)}),
    ),
    ...actionFields(context),
    speechSection(context, 'play'),
    exitsSection(context),
    ...(waitsForKeys(step.action) ? [retrySection(step), speechSection(context, 'invalid')] : []),
    h(
      'div',
      {class: 'form-section'},
      toggle(keyLabel('self_service'), step.isSelfService, setSelfService, t('flows-self-service-hint')),
    ),
  ]
}
