/** The list of reviews. The URL holds its filters. */
import {dataTable} from '../../components/table.js'
import {card, emptyState, segmented} from '../../components/widgets.js'
import {get} from '../../core/api.js'
import {h, icon, patch} from '../../core/dom.js'
import {formatDateTime, joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {navigate, setQuery} from '../../core/router.js'
import {channelIcon, channelName} from '../contacts/contact.js'
import {filter} from '../reports/filters.js'
import {loadNames} from './views.js'
import {directoryFilters, incompleteBanner, moreFooter, pickQuery, scoreLabel, statusBadge} from './widgets.js'

/**
 * @typedef {import('./model.js').Review} Review
 * @typedef {import('./views.js').ViewContext} ViewContext
 */

/** The statuses of each value of the `show` parameter. @type {Record<string, string | null>} */
const STATUSES = {pending: 'pending', disputed: 'disputed', scored: 'scored,disputed,final', all: null}
const AGENT_KINDS = ['sampled', 'manual', 'low-csat', 'phrase']

/** @param {ViewContext} context @param {string} shown */
function reviewTable({base, directory, isOwn}, shown) {
  const pathOf = (/** @type {Review} */ {id}) => `${base}/reviews/${id}`
  const subject = (/** @type {Review} */ review) =>
    h(
      'span',
      {class: 'row'},
      h(
        'span',
        {class: 'contacts__channel', role: 'img', 'aria-label': channelName(review.channel)},
        icon(channelIcon(review.channel)),
      ),
      h(
        'span',
        {class: 'lines contacts__customer'},
        h(
          'a',
          {class: 'truncate', href: pathOf(review)},
          isOwn ? directory.name('queue', review.queue) : directory.name('agent', review.agent),
        ),
        h('small', null, formatDateTime(review.contact_at)),
      ),
    )
  /** @type {import('../../components/table.js').Column<Review>[]} */
  const columns = [
    {id: 'subject', label: t('quality-contact'), header: true, cell: subject},
    {
      id: 'queue',
      label: t('reports-filter-queue'),
      class: 'hide-sm',
      cell: ({queue}) => directory.name('queue', queue),
    },
    {
      id: 'kind',
      label: t('reports-filter-kind'),
      class: 'hide-sm',
      cell: ({kind, phrase_list}) => joinParts([t(`quality-kind-${kind}`), phrase_list]),
    },
    {
      id: 'reviewer',
      label: t('quality-reviewer'),
      class: 'hide-sm',
      cell: ({evaluations}) => evaluations.map(({reviewer}) => directory.name('agent', reviewer)).join(', ') || '–',
    },
    {id: 'status', label: t('quality-status'), cell: statusBadge},
    {id: 'score', label: t('quality-score'), numeric: true, cell: scoreLabel},
  ]
  const omitted = isOwn ? ['queue'] : shown === 'pending' ? ['reviewer', 'score'] : []
  return dataTable({
    label: t('quality-tab-reviews'),
    class: 'table--roomy',
    columns: columns.filter(({id}) => !omitted.includes(id)),
    keyOf: ({id}) => id,
    onActivate: review => navigate(pathOf(review)),
    empty: emptyState({
      icon: 'check-circle',
      title: t('quality-no-reviews'),
      detail: t(isOwn ? 'quality-no-own-reviews-detail' : 'quality-no-reviews-detail'),
    }),
  })
}

/** @param {ViewContext} context */
export async function showReviews(context) {
  const {query, isOwn, user, body} = context
  const shown = Object.keys(STATUSES).find(name => name === query.get('show')) ?? 'pending'
  const filters = isOwn
    ? {agent: user.person, status: STATUSES.scored, kind: AGENT_KINDS.join()}
    : {...pickQuery(query, ['queue', 'team', 'agent', 'kind']), status: STATUSES[shown]}
  if (!isOwn) {
    const groups = Object.keys(STATUSES).map(value => ({value, label: t(`quality-show-${value}`)}))
    const kinds = [...AGENT_KINDS, 'calibration'].map(value => ({value, label: t(`quality-kind-${value}`)}))
    context.setFilters(
      segmented(t('quality-status'), groups, shown, show => setQuery({show})),
      directoryFilters(context, ['queue', 'team', 'agent']),
      filter('kind', query.get('kind'), kinds),
    )
  }
  const table = reviewTable(context, shown)
  const [notice, footer] = [h('div'), h('div')]
  /** @param {string} [cursor] */
  async function readPage(cursor) {
    const {reviews, incomplete, next_cursor} = await get('/v1/reviews', {...filters, cursor}, {slow: true})
    await loadNames(context, reviews)
    table.rows = [...table.rows, ...reviews]
    if (incomplete) patch(notice, incompleteBanner())
    patch(footer, next_cursor && moreFooter(() => readPage(next_cursor)))
  }
  await readPage()
  body.replaceChildren(notice, card({class: 'card--table'}, table, footer))
}
