/** Shows and writes a review's comments. */
import {field, select, setFieldError} from '../../../components/field.js'
import {button, card} from '../../../components/widgets.js'
import {h, patch} from '../../../core/dom.js'
import {formatDateTime, formatDuration, joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {addShortcut} from '../../../core/shortcuts.js'
import {findCommentError} from '../model.js'
import {positionOf} from './contact-pane.js'

/**
 * @typedef {import('../model.js').Comment} Comment
 * @typedef {import('./index.js').ReviewContext} ReviewContext
 */

/** @param {ReviewContext} context @param {Comment} comment */
function positionButton({pane: {player}}, comment) {
  const position = positionOf(comment)
  if (!position) return null
  const time = formatDuration(position.offset_ms)
  return button(time, {
    small: true,
    icon: 'play',
    'aria-label': t('quality-play-from', {time}),
    disabled: !player,
    onclick: () => player?.playFrom(position),
  })
}

/**
 * @param {ReviewContext} context
 * @param {Comment[]} comments
 * @param {{namesItems?: boolean, onRemove?: (index: number) => void}} [options]
 */
export function commentList(context, comments, {namesItems, onRemove} = {}) {
  const items = comments.map((comment, index) => {
    const {text, item, author, at} = comment
    const itemName = namesItems && context.details.card.items.find(({id}) => id === item)?.name
    const origin = joinParts([context.directory.name('agent', author), at && formatDateTime(at), itemName])
    return h(
      'li',
      {class: 'comment'},
      h('div', {class: 'lines grow'}, origin && h('small', null, origin), h('p', {dir: 'auto'}, text)),
      positionButton(context, comment),
      onRemove &&
        button(t('quality-remove-comment'), {
          icon: 'close',
          kind: 'ghost',
          small: true,
          iconOnly: true,
          onclick: () => onRemove(index),
        }),
    )
  })
  return items.length > 0 && h('ul', {class: 'comments'}, items)
}

/** Builds the reviewer's comments and their input. @param {ReviewContext} context @param {import('./draft.js').ReviewDraft} draft */
export function commentEditor(context, draft) {
  const {pane, details, signal} = context
  const [list, tools] = [h('div'), h('div', {class: 'row row--wrap review__tools'})]
  const hint = pane.player && t('quality-comment-hint')
  const textField = field({
    label: t('quality-comment'),
    name: 'comment',
    type: 'textarea',
    rows: 2,
    value: draft.typed.text,
    hint,
  })
  const input = /** @type {HTMLTextAreaElement} */ (textField.querySelector('textarea'))
  const subjects = [
    {value: '', label: t('quality-whole-contact')},
    ...details.card.items.map(({id, name}) => ({value: id, label: name})),
  ]

  /** @param {Partial<Comment>} changes */
  function update(changes) {
    Object.assign(draft.typed, changes)
    draft.save()
    render()
  }

  /** Adds the typed comment, if there is one. Returns false if it exceeds a limit. */
  function addTyped() {
    const text = input.value.trim()
    if (!text) return true
    const error = findCommentError(draft.comments, text)
    if (error) {
      setFieldError(textField, 'comment', error)
      return false
    }
    draft.comments.push({...draft.typed, text})
    input.value = ''
    update({text: '', item: null, part: null, offset_ms: null})
    return true
  }

  /** @param {number} index */
  function onRemove(index) {
    draft.comments.splice(index, 1)
    update({})
    input.focus()
  }

  function render() {
    const {item, offset_ms} = draft.typed
    const time = formatDuration(offset_ms)
    const onchange = (/** @type {Event} */ {target}) =>
      update({item: /** @type {HTMLSelectElement} */ (target).value || null})
    pane.markComments(draft.comments)
    patch(list, commentList(context, draft.comments, {namesItems: true, onRemove}))
    patch(
      tools,
      select(subjects, {'aria-label': t('quality-comment-subject'), value: item ?? '', onchange}),
      offset_ms != null &&
        button(time, {
          key: 'time',
          icon: 'close',
          'aria-label': t('quality-remove-time', {time}),
          onclick: () => update({part: null, offset_ms: null}),
        }),
      button(t('quality-add-comment'), {icon: 'plus', onclick: addTyped}),
    )
  }

  input.oninput = () => {
    // The recording plays on while the reviewer types, so the first character sets the time.
    const position = draft.typed.text ? undefined : pane.player?.position
    update({text: input.value, ...(position?.offset_ms ? position : {})})
  }
  addShortcut({keys: 'C', label: t('quality-write-comment'), run: () => input.focus(), signal})
  addShortcut({
    keys: 'Ctrl+Enter',
    label: t('quality-add-comment'),
    when: () => document.activeElement === input,
    run: () => addTyped() && input.blur(),
    signal,
  })
  render()
  return {
    element: card({title: t('quality-comments')}, h('div', {class: 'card__body'}, textField, tools, list)),
    addTyped,
  }
}
