/** The cards beside the queues: agent states with a watch list, and the sites. */
import {stateBar, stateLegend} from '../../../charts/bars.js'
import {avatar, badge, card} from '../../../components/widgets.js'
import {h, icon} from '../../../core/dom.js'
import {formatDuration, formatNumber, joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {readScope} from '../../../core/store.js'
import {agentButtons} from '../actions/agent-buttons.js'
import {agentStatus, MAIN_GROUPS} from '../agent-status.js'
import {countByGroup, isLong, watchList} from '../agents/roster.js'
import {quorumOf, timeInState} from '../centre.js'
import {siteTone} from '../notices.js'
import {hasSite} from '../scope.js'
import {urlOf} from '../shared.js'

/** @typedef {import('../centre.js').Centre} Centre @typedef {import('../centre.js').Agent} Agent */

const WATCHED_MAX = 5

/** @param {import('../index.js').ActionContext} context @param {Agent} agent */
function watchedAgent(context, agent) {
  const centre = context.live.current
  const state = joinParts([agentStatus(agent, centre).label, formatDuration(timeInState(centre, agent))])
  return h(
    'li',
    {key: agent.agent},
    avatar(agent.name),
    h(
      'a',
      {class: 'lines grow', href: `/floor/agents/${encodeURIComponent(agent.agent)}`},
      h('b', {class: 'truncate'}, agent.name),
      h('small', {class: ['num truncate', isLong(centre, agent) && 'toned is-warn']}, state),
    ),
    agentButtons(context, agent),
  )
}

/** @param {import('../index.js').ActionContext} context @param {Agent[]} agents @param {import('./selection.js').Filter} filter */
export function agentStatesCard(context, agents, filter) {
  const centre = context.live.current
  const signedIn = agents.filter(({state}) => state !== 'offline')
  const categories = countByGroup(centre, signedIn)
    .filter(({group, value}) => value > 0 || MAIN_GROUPS.includes(group))
    .map(category => ({...category, href: urlOf('/floor/agents', {...filter, state: category.group})}))
  const {needsAttention, watched} = watchList(centre, signedIn, WATCHED_MAX)
  return card(
    {
      title: t('dashboard-agent-states'),
      subtitle: t('dashboard-signed-in', {count: formatNumber(signedIn.length)}),
      actions: h('a', {class: 'link push', href: urlOf('/floor/agents', filter)}, t('dashboard-all-agents')),
      class: 'grow agent-states',
    },
    h(
      'div',
      {class: 'card__body card__body--list'},
      stateBar(categories),
      stateLegend(categories),
      watched.length > 0 &&
        h(
          'div',
          {class: 'watchlist'},
          h('h3', {class: 'label'}, needsAttention ? t('dashboard-needs-attention') : t('dashboard-longest-contacts')),
          h('ul', {class: 'list'}, ...watched.map(agent => watchedAgent(context, agent))),
        ),
    ),
  )
}

/** @param {Centre} centre @param {Centre['sites'][number]} site */
function siteItem({nodes}, {site, name, state: recorded, agents}) {
  const own = nodes.filter(node => node.site === site)
  const up = own.filter(node => node.up).length
  // Without a quorum, the cluster cannot record that a site has failed.
  const state = recorded === 'active' && own.length && !up ? 'suspect' : recorded
  const health =
    up === own.length ? t('dashboard-nodes', {count: up}) : t('dashboard-nodes-up', {up, total: own.length})
  const count = agents.free + agents.busy + agents.not_ready + agents.out_of_service
  return h(
    'li',
    {key: site, 'data-site': site},
    h('span', {class: 'glyph is-neutral'}, icon('site')),
    h(
      'span',
      {class: 'lines grow'},
      h('b', {class: 'truncate'}, name),
      h('small', null, joinParts([own.some(node => node.leader && node.up) && t('dashboard-leader'), health])),
    ),
    hasSite(readScope(), site) &&
      h('a', {class: 'num muted', href: urlOf('/floor/agents', {site})}, t('dashboard-agent-count', {count})),
    badge(t(`status-site-${state}`), siteTone({state}), {dot: true}),
  )
}

/** @param {Centre} centre */
export function sitesCard(centre) {
  const quorum = quorumOf(centre)
  return card(
    {
      title: t('dashboard-sites'),
      subtitle: quorum.isLost ? t('dashboard-no-quorum', quorum) : t('dashboard-quorum', quorum),
      actions: h('a', {class: 'link push', href: '/floor/incidents'}, t('dashboard-view-incidents')),
    },
    h(
      'div',
      {class: 'card__body card__body--list'},
      h('ul', {class: 'list'}, ...centre.sites.map(site => siteItem(centre, site))),
    ),
  )
}
