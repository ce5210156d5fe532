/** One review: the contact's recording or messages beside its score card. */
import {openDialog} from '../../../components/dialog.js'
import {toast} from '../../../components/toast.js'
import {avatar, badge, button, card, emptyState} from '../../../components/widgets.js'
import {change, get} from '../../../core/api.js'
import {h, patch} from '../../../core/dom.js'
import {formatDateTime, joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {navigate} from '../../../core/router.js'
import {hasRole} from '../../../core/store.js'
import {channelName} from '../../contacts/contact.js'
import {urlOf} from '../../reports/filters.js'
import {loadNames} from '../views.js'
import {requestButton, statusBadge} from '../widgets.js'
import {calibrationCard} from './calibration.js'
import {commentList} from './comments.js'
import {ContactPane} from './contact-pane.js'
import {ReviewDraft} from './draft.js'
import {resultCard} from './result.js'
import {scoringCards} from './scoring.js'

/**
 * @typedef {import('../views.js').ViewContext & {
 *   details: import('../model.js').ReviewDetails,
 *   pane: ContactPane,
 *   submit: (action: 'score' | 'dispute' | 'resolve' | 'close', body: object) => Promise<void>,
 * }} ReviewContext `submit` changes the review, and shows its new state.
 */

/** @param {ReviewContext} context */
function closeButton({details: {review}, submit, signal}) {
  const isCalibration = review.kind === 'calibration'
  const label = t(isCalibration ? 'quality-end-calibration' : 'quality-skip')
  const onclick = () =>
    openDialog({
      title: label,
      body: h('p', null, t(isCalibration ? 'quality-end-calibration-detail' : 'quality-skip-detail')),
      submitLabel: t('quality-confirm'),
      danger: !isCalibration,
      signal,
      onSubmit: () => submit('close', {}),
    })
  return button(label, {onclick})
}

/** Opens the next review in the list that the user can score, wrapping around at its end. @param {ReviewContext} context */
async function openNext({details: {review}, user, signal}) {
  /** @type {{reviews: import('../model.js').Review[]}} */
  const {reviews} = await get('/v1/reviews', {status: 'pending', limit: 500})
  const candidates = reviews.filter(
    ({id, agent, evaluations}) => id !== review.id && agent !== user.person && !evaluations.length,
  )
  const next = candidates.find(({id}) => id < review.id) ?? candidates[0]
  if (!next) toast(t('quality-none-pending'))
  else if (!signal.aborted) navigate(`/quality/reviews/${next.id}`)
}

/** @param {ReviewContext} context */
function header(context) {
  const {details, directory, isOwn} = context
  const {review} = details
  const name = directory.name('agent', review.agent)
  return [
    avatar(name, {large: true}),
    h(
      'div',
      {class: 'lines'},
      h('h2', {dir: 'auto', tabindex: -1}, name),
      h(
        'small',
        null,
        joinParts([
          channelName(review.channel),
          directory.name('queue', review.queue),
          formatDateTime(review.contact_at),
        ]),
      ),
    ),
    statusBadge(review),
    badge(joinParts([t(`quality-kind-${review.kind}`), review.phrase_list]), 'neutral'),
    !isOwn &&
      h(
        'div',
        {class: 'row row--wrap push'},
        !details.contact_removed &&
          button(t('quality-open-record'), {icon: 'contacts', href: urlOf('/contacts', {contact: review.contact})}),
        details.can_close && closeButton(context),
        hasRole('supervisor') && requestButton(t('quality-next'), () => openNext(context), {icon: 'arrow-right'}),
      ),
  ]
}

/** Builds the cards of a review that the user cannot score now. @param {ReviewContext} context */
function outcomeCards(context) {
  const {review, card: scoreCard, comments} = context.details
  const isCalibration = review.kind === 'calibration'
  // The result shows an item's comments beside its answer.
  const listed = comments.filter(({item}) => isCalibration || !item)
  context.pane.markComments(comments)
  const unscored = () =>
    card(
      {title: scoreCard.name},
      emptyState({
        icon: 'clock',
        title: t('quality-unscored'),
        detail: review.status === 'pending' && t('quality-unscored-detail'),
      }),
    )
  return {
    scores: !review.evaluations.length ? unscored() : isCalibration ? calibrationCard(context) : resultCard(context),
    comments: listed.length
      ? card(
          {title: t('quality-comments')},
          h('div', {class: 'card__body'}, commentList(context, listed, {namesItems: true})),
        )
      : '',
  }
}

/** @param {import('../views.js').ViewContext} view @param {string} id */
export async function showReview(view, id) {
  const path = `/v1/reviews/${encodeURIComponent(id)}`
  /** @type {ReviewContext['details']} */
  const initial = await get(path)
  await loadNames(view, [initial.review])
  const pane = new ContactPane(view, initial)
  await pane.load()
  const [head, comments, scores] = [h('div', {class: 'row row--wrap review__head'}), h('div'), h('div')]

  /** @type {ReviewContext['submit']} */
  async function submit(action, body) {
    await change('POST', `${path}/${action}`, body)
    // The change was applied, so a failed read must not appear as its failure.
    await get(path).then(render, view.reload)
  }

  /** @param {ReviewContext['details']} details */
  function render(details) {
    const context = {...view, details, pane, submit}
    const draft = new ReviewDraft(view.user.person, details.review)
    if (!details.can_score) draft.remove()
    const cards = details.can_score ? scoringCards(context, draft) : outcomeCards(context)
    patch(head, header(context))
    scores.replaceChildren(cards.scores)
    comments.replaceChildren(cards.comments)
  }
  render(initial)
  view.body.replaceChildren(
    head,
    h('div', {class: 'quality__columns review'}, h('div', {class: 'stack'}, pane.element, comments), scores),
  )
  head.querySelector('h2')?.focus()
}
