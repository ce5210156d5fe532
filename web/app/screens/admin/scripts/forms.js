// The controls for a script's settings and for one step. They write to the draft as the user types.

import {field} from '../../../components/field.js'
import {button} from '../../../components/widgets.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {fieldPair, formSection, sectionAction} from '../config/form.js'
import {nameIn, suggestId} from '../config/model.js'
import {ANSWER_TYPES, ENDING_PREFIX, exitsOf} from './model.js'

/**
 * @typedef {object} FormContext
 * @property {import('./model.js').Draft} draft
 * @property {import('../config/model.js').Config} config
 * @property {(focus?: string) => void} rebuild Builds the controls again, and focuses the one with this name.
 * @typedef {Event & {target: HTMLInputElement}} ControlEvent
 */

/** The ending that is offered if the centre has no disposition codes. */
const DEFAULT_ENDING = 'completed'

/** Returns the attributes of a control for `object[key]`. @param {Record<string, any>} object @param {string} key */
const bound = (object, key, prefix = '') => ({
  name: prefix + key,
  value: object[key],
  oninput: (/** @type {ControlEvent} */ {target}) => Object.assign(object, {[key]: target.value}),
})

const slugRules = () => ({required: true, pattern: '[a-z0-9][a-z0-9._\\-]{0,62}', title: t('flows-id-invalid')})

/** Builds a name and an id. An empty id follows the name. @param {{id: string, name: string}} object @param {string} label */
function nameAndId(object, label, prefix = '') {
  const id = field({label: t('config-field-id'), ...slugRules(), ...bound(object, 'id', prefix)})
  const isNew = !object.id
  const oninput = (/** @type {ControlEvent} */ {target}) => {
    if (isNew && object.id === suggestId(object.name)) {
      const input = /** @type {HTMLInputElement} */ (id.querySelector('input'))
      input.value = suggestId(target.value)
      input.dispatchEvent(new Event('input'))
    }
    object.name = target.value
  }
  return [field({label, required: true, ...bound(object, 'name', prefix), oninput}), id]
}

/**
 * Builds a section with one removable row per item.
 * @template Item
 * @param {FormContext} context
 * @param {'choices' | 'links' | 'objections'} list
 * @param {Item[]} items
 * @param {Item} blank
 * @param {(item: Item, prefix: string) => Node[]} fieldsOf
 */
function listSection({rebuild}, list, items, blank, fieldsOf) {
  const add = () => rebuild(`${list}.${items.push(blank) - 1}.name`)
  const rows = items.map((item, index) => {
    const onclick = () => {
      items.splice(index, 1)
      rebuild(`${list}.${Math.max(index - 1, 0)}.name`)
    }
    const remove = button(t('scripts-remove-row', {number: index + 1}), {
      icon: 'close',
      kind: 'ghost',
      iconOnly: true,
      onclick,
    })
    return h('div', {class: 'script-row'}, h('div', null, fieldsOf(item, `${list}.${index}.`)), remove)
  })
  return formSection(t(`scripts-key-${list}`), {action: sectionAction(t(`scripts-add-${list}`), add)}, ...rows)
}

/** @param {FormContext} context @param {boolean} isNew */
export function settingsFields(context, isNew) {
  const {draft, config} = context
  const [name, id] = nameAndId(draft, t('config-field-name'))
  const queues = config.queues.map(({entry}) => {
    const oninput = (/** @type {ControlEvent} */ {target}) => {
      draft.queues = target.checked ? [...draft.queues, entry.id] : draft.queues.filter(it => it !== entry.id)
    }
    return field({label: entry.name, type: 'checkbox', checked: draft.queues.includes(entry.id), oninput})
  })
  return [
    isNew ? fieldPair(name, id) : name,
    formSection(
      t('config-field-queues'),
      {},
      h('div', {class: 'script-queues', role: 'group', 'aria-label': t('config-field-queues'), tabindex: 0}, queues),
    ),
    field({label: t('scripts-key-campaigns'), hint: t('scripts-campaigns-hint'), ...bound(draft, 'campaigns')}),
    listSection(context, 'objections', draft.objections, {name: '', say: ''}, (item, prefix) => [
      field({label: t('scripts-objection'), required: true, ...bound(item, 'name', prefix)}),
      field({label: t('scripts-reply'), type: 'textarea', required: true, ...bound(item, 'say', prefix)}),
    ]),
  ]
}

/** Lists the other steps and the endings. @param {FormContext} context @param {import('./model.js').DraftStep} step */
function targetOptions({draft, config}, step) {
  const codes = config.dispositions.map(({entry}) => entry.id)
  const used = draft.steps
    .flatMap(exitsOf)
    .flatMap(({target}) => (target.startsWith(ENDING_PREFIX) ? target.slice(ENDING_PREFIX.length) : []))
  const endings = new Set([...(codes.length ? codes : [DEFAULT_ENDING]), ...used])
  return [
    {value: '', label: t('flows-choose')},
    ...draft.steps.filter(other => other !== step).map(({key, id}) => ({value: key, label: t('scripts-go-to', {id})})),
    ...[...endings].map(id => ({
      value: ENDING_PREFIX + id,
      label: t('scripts-end-with', {name: nameIn(config, 'disposition', id)}),
    })),
  ]
}

/** @param {FormContext} context @param {import('./model.js').DraftStep} step */
export function stepFields(context, step) {
  const options = targetOptions(context, step)
  const target = (/** @type {{target: string}} */ exit, prefix = '') =>
    field({label: t('scripts-then'), options, ...bound(exit, 'target', prefix)})
  const types = ANSWER_TYPES.map(value => ({value, label: t(`scripts-type-${value}`)}))
  const setOptional = (/** @type {ControlEvent} */ {target}) => Object.assign(step, {optional: target.checked})
  return [
    field({
      label: t('scripts-key-say'),
      type: 'textarea',
      required: true,
      hint: t('scripts-say-hint'),
      ...bound(step, 'say'),
    }),
    fieldPair(
      field({
        label: t('scripts-key-field'),
        options: types,
        ...bound(step, 'type'),
        onchange: () => context.rebuild('type'),
      }),
      field({label: t('scripts-step-id'), hint: t('scripts-step-id-hint'), ...slugRules(), ...bound(step, 'id')}),
    ),
    !['none', 'choices'].includes(step.type) && [
      field({label: t('scripts-key-prefill'), ...bound(step, 'prefill')}),
      field({label: t('scripts-key-optional'), type: 'checkbox', checked: step.optional, oninput: setOptional}),
    ],
    step.type === 'choices'
      ? listSection(context, 'choices', step.choices, {id: '', name: '', target: ''}, (choice, prefix) => [
          ...nameAndId(choice, t('scripts-choice'), prefix),
          target(choice, prefix),
        ])
      : target(step),
    listSection(context, 'links', step.links, {name: '', url: ''}, (link, prefix) => [
      field({label: t('scripts-link-name'), required: true, ...bound(link, 'name', prefix)}),
      field({
        label: t('scripts-link-url'),
        type: 'url',
        required: true,
        placeholder: 'https://',
        ...bound(link, 'url', prefix),
      }),
    ]),
  ]
}
