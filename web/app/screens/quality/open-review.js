/** Opens a hand-picked review or a calibration of a contact. */
import {openDialog} from '../../components/dialog.js'
import {field} from '../../components/field.js'
import {button, emptyState} from '../../components/widgets.js'
import {change, get} from '../../core/api.js'
import {h} from '../../core/dom.js'
import {joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {navigate} from '../../core/router.js'
import {hasRole, store} from '../../core/store.js'
import {formValue} from '../dashboard/shared.js'
import {readCards} from './cards.js'
import {requestButton, scoreLabel, statusBadge} from './widgets.js'

/**
 * @typedef {{contact: string, queue: string, agents: (string | null | undefined)[]}} ReviewSubject
 * @typedef {{directory: import('../reports/directory.js').Directory, signal: AbortSignal}} Options
 */

/** @param {import('./model.js').Review[]} reviews @param {Options['directory']} directory */
function existingReviews(reviews, directory) {
  const items = reviews.map(review => {
    const label = joinParts([directory.name('agent', review.agent), t(`quality-kind-${review.kind}`)])
    const link = h('a', {class: 'quality__link grow', href: `/quality/reviews/${review.id}`}, label)
    return h('li', null, link, statusBadge(review), scoreLabel(review))
  })
  return (
    items.length > 0 &&
    h('section', {class: 'stack'}, h('h3', null, t('quality-existing')), h('ul', {class: 'list'}, items))
  )
}

/** @param {ReviewSubject} subject @param {string[]} agents @param {Options} options */
async function openReviewDialog({contact, queue}, agents, {directory, signal}) {
  const [cards, {policies}, {reviews}] = await Promise.all([
    readCards(),
    get('/v1/quality-policies'),
    get('/v1/reviews', {contact}),
  ])
  const title = t('quality-open-title')
  if (!cards.length) {
    const action = button(t('quality-tab-cards'), {href: '/quality/cards'})
    openDialog({
      title,
      body: emptyState({title: t('quality-no-cards'), detail: t('quality-no-cards-detail'), action}),
      signal,
    })
    return
  }
  const policy = policies.find((/** @type {import('./model.js').Policy} */ policy) => policy.queue === queue)
  openDialog({
    title,
    subtitle: t('quality-open-subtitle'),
    body: [
      h(
        'div',
        {class: 'field-pair'},
        field({
          label: t('reports-filter-agent'),
          name: 'agent',
          value: agents.at(-1),
          options: agents.map(value => ({value, label: directory.name('agent', value)})),
        }),
        field({
          label: t('reports-filter-card'),
          name: 'card',
          value: policy?.card,
          options: cards.map(({id, name}) => ({value: id, label: name})),
        }),
      ),
      field({
        label: t('quality-kind-calibration'),
        name: 'calibration',
        type: 'checkbox',
        hint: t('quality-calibration-hint'),
      }),
      existingReviews(reviews, directory),
    ],
    submitLabel: t('quality-open-submit'),
    signal,
    async onSubmit(form) {
      const [agent, card, calibration] = ['agent', 'card', 'calibration'].map(name => formValue(form, name))
      const {id} = await change('POST', '/v1/reviews', {contact, agent, card, calibration: Boolean(calibration)})
      navigate(`/quality/reviews/${id}`)
    },
  })
}

/** Builds the button, unless the user can review none of the contact's agents. @param {ReviewSubject} subject @param {Options} options */
export function reviewButton(subject, options) {
  const agents = [...new Set(subject.agents)].flatMap(agent =>
    agent && agent !== store.state.user?.person ? agent : [],
  )
  const open = () => openReviewDialog(subject, agents, options)
  return hasRole('supervisor') && agents.length > 0 && requestButton(t('quality-open'), open, {icon: 'check-circle'})
}
