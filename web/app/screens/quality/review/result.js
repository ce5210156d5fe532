/** A scored review: each answer with its comments and its dispute. */
import {FieldError, openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {badge, button, card} from '../../../components/widgets.js'
import {h, icon} from '../../../core/dom.js'
import {formatDateTime, joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {formValue} from '../../dashboard/shared.js'
import {choicesOf, findCommentError, maxPoints, pointsOf} from '../model.js'
import {answerBadge, formatScore, itemTitle, scoreLabel} from '../widgets.js'
import {commentList} from './comments.js'

/**
 * @typedef {import('./index.js').ReviewContext} ReviewContext
 * @typedef {import('../model.js').ScoreItem} ScoreItem
 */

/** @param {string} hint */
const explanationField = hint =>
  field({label: t('quality-explanation'), name: 'comment', type: 'textarea', required: true, hint})

/** @param {HTMLFormElement} form */
function readExplanation(form) {
  const text = formValue(form, 'comment')
  const error = findCommentError([], text)
  if (error) throw new FieldError('comment', error)
  return text
}

/** @param {ReviewContext} context @param {ScoreItem} item */
const openDispute = ({submit, signal}, item) =>
  openDialog({
    title: t('quality-dispute-title'),
    subtitle: item.name,
    body: explanationField(t('quality-dispute-hint')),
    submitLabel: t('quality-dispute-submit'),
    signal,
    onSubmit: form => submit('dispute', {item: item.id, comment: readExplanation(form)}),
  })

/** @param {ReviewContext} context @param {ScoreItem} item @param {number} original */
function openDecision({submit, signal}, item, original) {
  const options = choicesOf(item)
    .filter(({points}) => points >= original)
    .map(({name, points}) => ({
      value: points,
      label: t(points === original ? 'quality-keep-answer' : 'quality-raise-answer', {name}),
    }))
  return openDialog({
    title: t('quality-decide-title'),
    subtitle: item.name,
    body: [field({label: t('quality-decision'), name: 'points', options}), explanationField(t('quality-decide-hint'))],
    submitLabel: t('quality-decide-submit'),
    signal,
    onSubmit(form) {
      const points = Number(formValue(form, 'points'))
      return submit('resolve', {
        item: item.id,
        points: points > original ? points : null,
        comment: readExplanation(form),
      })
    },
  })
}

/** @param {ReviewContext} context @param {import('../model.js').Review['disputes'][number]} dispute */
function disputeBadge({details, directory}, {resolved_by, points}) {
  const name = directory.name('agent', resolved_by)
  if (points !== null) return badge(t('quality-dispute-upheld', {name}), 'good')
  if (resolved_by) return badge(t('quality-dispute-rejected', {name}), 'neutral')
  return details.review.status === 'disputed'
    ? badge(t('quality-dispute-open'), 'warn')
    : badge(t('quality-dispute-lapsed'), 'neutral')
}

/** @param {ReviewContext} context @param {ScoreItem} item */
function itemResult(context, item) {
  const {review, comments, can_dispute, can_resolve} = context.details
  const points = pointsOf(review.evaluations[0], item)
  const dispute = review.disputes.find(dispute => dispute.item === item.id)
  const isDisputable = can_dispute && !dispute && points !== null && points < maxPoints(item)
  const action = (/** @type {string} */ label, /** @type {() => unknown} */ onclick) =>
    button(label, {small: true, 'aria-label': `${label}: ${item.name}`, onclick})
  return h(
    'li',
    {class: 'review__item'},
    h(
      'div',
      {class: 'row row--wrap'},
      itemTitle(item),
      h(
        'div',
        {class: 'row row--wrap push'},
        isDisputable && action(t('quality-dispute'), () => openDispute(context, item)),
        dispute?.points != null && [h('del', null, answerBadge(item, points)), icon('arrow-right', 'icon--sm')],
        answerBadge(item, dispute?.points ?? points),
      ),
    ),
    commentList(
      context,
      comments.filter(comment => comment.item === item.id),
    ),
    dispute &&
      h(
        'div',
        {class: 'row row--wrap'},
        disputeBadge(context, dispute),
        can_resolve &&
          !dispute.resolved_by &&
          action(t('quality-decide'), () => openDecision(context, item, points ?? 0)),
      ),
  )
}

/** @param {ReviewContext} context */
export function resultCard(context) {
  const {review, card: scoreCard, can_dispute} = context.details
  const [{reviewer, at, score}] = review.evaluations
  const notes = joinParts([
    score !== review.score && t('quality-original-score', {score: formatScore(score)}),
    review.kind !== 'sampled' && t('quality-not-in-means'),
    (can_dispute || review.status === 'scored') &&
      t('quality-dispute-until', {time: formatDateTime(review.dispute_until)}),
  ])
  return card(
    {
      title: scoreCard.name,
      subtitle: joinParts([
        t('quality-scored-by', {name: context.directory.name('agent', reviewer)}),
        formatDateTime(at),
      ]),
    },
    h(
      'ol',
      null,
      scoreCard.items.map(item => itemResult(context, item)),
    ),
    h('div', {class: 'card__foot review__total'}, scoreLabel(review), h('small', null, notes)),
  )
}
