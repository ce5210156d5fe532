/** Creates, edits and deletes a score card. */
import {openDialog} from '../../components/dialog.js'
import {field, validate} from '../../components/field.js'
import {toast} from '../../components/toast.js'
import {banner, button, card} from '../../components/widgets.js'
import {change} from '../../core/api.js'
import {h, patch, uniqueId} from '../../core/dom.js'
import {t} from '../../core/i18n.js'
import {navigate} from '../../core/router.js'
import {canEditCards, NEW_CARD, readCards} from './cards.js'
import {byteLength, choicesOf, findChoicesError, NAME_BYTES_MAX, unusedId} from './model.js'
import {notFoundState} from './views.js'
import {bindTo, requestButton} from './widgets.js'

/**
 * @typedef {import('./model.js').ScoreCard} ScoreCard
 * @typedef {import('./model.js').ScoreItem} ScoreItem
 */

const ITEMS_MAX = 50
const CHOICES_MAX = 11
const POINTS = {type: 'number', required: true, min: 0, max: 100}

/** @type {WeakMap<object, string>} */
const keys = new WeakMap()

/** Returns a key that follows an item or a choice when it is moved or renamed. It names the first control. @param {object} object */
function keyOf(object) {
  const key = keys.get(object) ?? uniqueId()
  keys.set(object, key)
  return key
}

/** @returns {ScoreItem} */
const newItem = () => ({id: '', name: '', weight: 1, critical: false, optional: false, choices: []})

/** @param {string} label @param {string} icon @param {() => unknown} onclick */
const iconButton = (label, icon, onclick, disabled = false) =>
  button(label, {icon, kind: 'ghost', iconOnly: true, disabled, onclick})

/** Returns the errors that the controls' own constraints do not cover, by control name. @param {ScoreCard} draft */
function findErrors(draft) {
  const {items} = draft
  const errors = new Map()
  for (const named of [draft, ...items, ...items.flatMap(({choices}) => choices)]) {
    if (byteLength(named.name) > NAME_BYTES_MAX) errors.set(keyOf(named), t('field-too-long'))
  }
  if (!items.some(({weight, optional}) => weight && !optional))
    errors.set(keyOf(items[0]), t('quality-needs-required-item'))
  for (const item of items) {
    if (!item.weight && !item.critical) errors.set(`${keyOf(item)}-weight`, t('field-too-small', {limit: 1}))
    const error = findChoicesError(item.choices)
    if (error) errors.set(keyOf(item.choices[0]), error)
  }
  return errors
}

/** Returns the card to store. Existing items keep their ids, and so their statistics. @param {ScoreCard} draft @param {ScoreCard[]} cards */
function toStored(draft, cards) {
  const itemIds = draft.items.map(({id}) => id)
  const items = draft.items.map((item, index) => {
    itemIds[index] ||= unusedId(item.name, itemIds)
    const choices = item.choices.map(({name, points}) => ({name: name.trim(), points}))
    choices.sort((one, other) => one.points - other.points)
    return {...item, id: itemIds[index], name: item.name.trim(), choices}
  })
  const cardIds = cards.map(({id}) => id)
  return {...draft, id: draft.id || unusedId(draft.name, cardIds), name: draft.name.trim(), items}
}

/** @param {ScoreItem} item @param {(focused?: object) => void} render */
function choicesEditor(item, render) {
  const {choices} = item
  const set = (/** @type {ScoreItem['choices']} */ next) => {
    item.choices = next
    render(next.at(-1) ?? item)
  }
  if (!choices.length) {
    const customise = button(t('quality-customise-choices'), {small: true, onclick: () => set(choicesOf(item))})
    return h('div', {class: 'row row--wrap'}, h('small', null, t('quality-default-choices')), customise)
  }
  const rows = choices.map(choice =>
    h(
      'div',
      {class: 'card-editor__row card-editor__choice', key: keyOf(choice)},
      field({label: t('quality-answer'), name: keyOf(choice), required: true, ...bindTo(choice, 'name')}),
      field({label: t('quality-points'), name: `${keyOf(choice)}-points`, ...POINTS, ...bindTo(choice, 'points')}),
      iconButton(
        t('quality-remove-choice'),
        'close',
        () => set(choices.filter(other => other !== choice)),
        choices.length <= 2,
      ),
    ),
  )
  const add = () => set([...choices, {name: '', points: Math.max(...choices.map(({points}) => points)) + 1}])
  return [
    h('div', {class: 'card-editor__choices'}, rows),
    h(
      'div',
      {class: 'row row--wrap'},
      button(t('quality-add-choice'), {
        small: true,
        icon: 'plus',
        disabled: choices.length >= CHOICES_MAX,
        onclick: add,
      }),
      button(t('quality-reset-choices'), {small: true, kind: 'ghost', onclick: () => set([])}),
    ),
  ]
}

/** @param {ScoreItem[]} items @param {number} index @param {(focused?: object) => void} render */
function itemEditor(items, index, render) {
  const item = items[index]
  const key = keyOf(item)
  const label = t('quality-item-number', {number: index + 1})
  const move = (/** @type {number} */ step) => {
    items.splice(index + step, 0, ...items.splice(index, 1))
    render()
  }
  const remove = () => {
    items.splice(index, 1)
    render(items[index] ?? items.at(-1))
  }
  return h(
    'fieldset',
    {class: 'card-editor__item stack', key, 'aria-label': label},
    h(
      'div',
      {class: 'card-editor__row'},
      field({label, name: key, required: true, ...bindTo(item, 'name')}),
      field({label: t('quality-weight'), name: `${key}-weight`, ...POINTS, ...bindTo(item, 'weight')}),
      h(
        'div',
        {class: 'row'},
        iconButton(t('quality-move-up'), 'arrow-up', () => move(-1), index === 0),
        iconButton(t('quality-move-down'), 'arrow-down', () => move(1), index === items.length - 1),
        iconButton(t('quality-remove-item'), 'close', remove, items.length === 1),
      ),
    ),
    h(
      'div',
      {class: 'row row--wrap card-editor__flags'},
      field({label: t('quality-is-critical'), ...bindTo(item, 'critical')}),
      field({label: t('quality-is-optional'), ...bindTo(item, 'optional')}),
    ),
    choicesEditor(item, render),
  )
}

/** @param {import('./views.js').ViewContext} context @param {string} id */
export async function showCardEditor({body, controls, signal}, id) {
  const cards = await readCards()
  const saved = cards.find(card => card.id === id)
  if (!saved && id !== NEW_CARD) return patch(body, notFoundState())
  const draft = structuredClone(saved) ?? {id: '', name: '', revision: 0, items: [newItem()]}
  const {items} = draft
  const form = h('fieldset', {disabled: !canEditCards()})

  /** @param {object} [focused] The item or choice that gets the focus. */
  function render(focused) {
    const add = () => {
      items.push(newItem())
      render(items.at(-1))
    }
    patch(
      form,
      h(
        'div',
        {class: 'card__body'},
        field({label: t('quality-name'), name: keyOf(draft), required: true, ...bindTo(draft, 'name')}),
      ),
      items.map((_, index) => itemEditor(items, index, render)),
      h(
        'div',
        {class: 'card__foot'},
        button(t('quality-add-item'), {icon: 'plus', disabled: items.length >= ITEMS_MAX, onclick: add}),
      ),
    )
    if (focused) document.getElementsByName(keyOf(focused))[0]?.focus()
  }

  /** @param {string} message */
  function finish(message) {
    toast(message)
    if (!signal.aborted) navigate('/quality/cards')
  }
  async function save() {
    if (!validate(form, findErrors(draft))) return
    await change('POST', '/v1/score-cards', toStored(draft, cards))
    finish(t('quality-card-saved'))
  }
  const confirmDeletion = () =>
    openDialog({
      title: t('quality-delete-card'),
      subtitle: saved?.name,
      body: h('p', null, t('quality-delete-card-detail')),
      submitLabel: t('quality-delete-card'),
      danger: true,
      signal,
      onSubmit: () => change('POST', `/seat/score-cards/${id}/delete`).then(() => finish(t('quality-card-deleted'))),
    })

  const title = saved?.name ?? t('quality-new-card')
  body.replaceChildren(card({title, subtitle: saved && t('quality-card-revision-note'), class: 'card-editor'}, form))
  render(saved ? undefined : draft)
  if (!canEditCards()) return body.prepend(banner({tone: 'neutral', title: t('quality-card-read-only')}))
  patch(
    controls,
    saved && button(t('quality-delete'), {onclick: confirmDeletion}),
    requestButton(t('quality-save'), save, {kind: 'primary'}),
  )
}
