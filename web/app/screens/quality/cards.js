/** The list of score cards. */
import {button, card, emptyState} from '../../components/widgets.js'
import {get} from '../../core/api.js'
import {h, patch} from '../../core/dom.js'
import {formatNumber} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {hasRole, store} from '../../core/store.js'
import {plainTable} from '../dashboard/shared.js'

/** The URL segment of a new card. It is not a valid id. */
export const NEW_CARD = '+'

/** @returns {Promise<import('./model.js').ScoreCard[]>} */
export const readCards = async () => (await get('/v1/score-cards')).cards

/** All queues share the cards, so a supervisor with a limited scope cannot edit them. */
export const canEditCards = () => hasRole('admin') || (hasRole('supervisor') && !store.state.user?.supervises)

/** @param {import('./views.js').ViewContext} context */
export async function showCards({body, controls, directory}) {
  /** @type {[import('./model.js').ScoreCard[], {policies: import('./model.js').Policy[]}]} */
  const [cards, {policies}] = await Promise.all([readCards(), get('/v1/quality-policies')])
  patch(
    controls,
    canEditCards() &&
      button(t('quality-new-card'), {kind: 'primary', icon: 'plus', href: `/quality/cards/${NEW_CARD}`}),
  )
  const rows = cards.map(({id, name, items}) => {
    const queues = policies.filter(policy => policy.card === id).map(({queue}) => directory.name('queue', queue))
    return [
      h('a', {class: 'quality__link', href: `/quality/cards/${id}`}, name),
      h('span', {class: 'lines quality__name'}, queues.join(', ') || '–'),
      formatNumber(items.length),
      formatNumber(items.filter(({critical}) => critical).length),
    ]
  })
  const headings = [t('reports-filter-card'), t('quality-queues'), t('quality-items'), t('quality-critical-items')]
  const content = rows.length
    ? plainTable(t('quality-tab-cards'), headings, rows, 2)
    : emptyState({icon: 'file', title: t('quality-no-cards'), detail: t('quality-no-cards-detail')})
  patch(body, card({class: 'card--table'}, content))
}
