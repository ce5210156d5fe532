/** The form in which a reviewer scores a contact. */
import {openDialog} from '../../../components/dialog.js'
import {clearFieldErrors, validate} from '../../../components/field.js'
import {button, card} from '../../../components/widgets.js'
import {h, patch} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {choicesOf, previewScore} from '../model.js'
import {formatScore, itemTitle, scoreLabel} from '../widgets.js'
import {commentEditor} from './comments.js'

/**
 * @param {import('../model.js').ScoreItem} item
 * @param {number | null | undefined} current Undefined while the item is unanswered.
 * @param {(points: number | null) => void} onAnswer
 */
function itemChoices(item, current, onAnswer) {
  const choices = [...choicesOf(item), ...(item.optional ? [{name: t('quality-not-applicable'), points: null}] : [])]
  const labels = choices.map(({name, points}) =>
    h(
      'label',
      {class: 'choice'},
      h('input', {
        type: 'radio',
        name: `item-${item.id}`,
        required: true,
        checked: points === current,
        onchange: () => onAnswer(points),
      }),
      h('span', {class: 'lines', dir: 'auto'}, name),
    ),
  )
  const group = h(
    'fieldset',
    {class: 'review__item', 'aria-label': item.name},
    itemTitle(item),
    h('div', {class: 'row row--wrap'}, labels),
  )
  group.onchange = () => clearFieldErrors(group)
  return group
}

/** @param {import('./index.js').ReviewContext} context @param {import('./draft.js').ReviewDraft} draft */
export function scoringCards(context, draft) {
  const {details, submit, signal} = context
  const {items, name} = details.card
  const isCalibration = details.review.kind === 'calibration'
  // The cluster stores no comments on an erased or expired contact.
  const editor = details.contact_removed ? null : commentEditor(context, draft)
  const summary = h('div', {class: 'row row--wrap grow review__total', role: 'status'})
  const preview = () => previewScore(details.card, draft.answers)
  const renderSummary = () =>
    patch(
      summary,
      draft.answers.size > 0 && scoreLabel(preview()),
      h('small', null, t('quality-answered', {count: draft.answers.size, total: items.length})),
    )
  const groups = items.map(item =>
    itemChoices(item, draft.answers.get(item.id), points => {
      draft.answers.set(item.id, points)
      draft.save()
      renderSummary()
    }),
  )

  /** @param {SubmitEvent} event */
  function onsubmit(event) {
    event.preventDefault()
    if (!validate(form) || editor?.addTyped() === false) return
    const answers = items.map(({id}) => ({item: id, points: draft.answers.get(id)}))
    openDialog({
      title: t('quality-submit-title', {score: formatScore(preview().score)}),
      body: h('p', null, t(isCalibration ? 'quality-submit-calibration-detail' : 'quality-submit-detail')),
      submitLabel: t('quality-confirm'),
      signal,
      onSubmit: () => submit('score', {answers, comments: editor ? draft.comments : []}),
    })
  }
  const footer = h(
    'div',
    {class: 'card__foot'},
    summary,
    button(t('quality-submit'), {type: 'submit', kind: 'primary'}),
  )
  const form = h('form', {novalidate: true, onsubmit}, groups, footer)
  renderSummary()
  const subtitle = isCalibration && t('quality-blind', {count: details.reviewers.length})
  return {scores: card({title: name, subtitle}, form), comments: editor?.element ?? ''}
}
