/** Agents by team, with filters and each agent's state timeline. */

import {stateBar} from '../../../charts/bars.js'
import {setupStep} from '../../../components/next-step.js'
import {dataTable} from '../../../components/table.js'
import {button, emptyState, searchBox} from '../../../components/widgets.js'
import {h, patch} from '../../../core/dom.js'
import {formatNumber} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {setQuery} from '../../../core/router.js'
import {addShortcut} from '../../../core/shortcuts.js'
import {AGENT_GROUPS, groupStatus} from '../agent-status.js'
import {alarmBanners} from '../alarm-banners.js'
import {queueOptions, siteOptions, teamOptions} from '../centre.js'
import {routeDrawer} from '../drawer-route.js'
import {exportAgents} from '../exports.js'
import {queryFilter} from '../shared.js'
import {agentColumns, TIMELINE_MS, timelineLegend} from './columns.js'
import {openAgentDrawer} from './drawer.js'
import {countByGroup, filterAgents, teamsWithTiles} from './roster.js'
import {StateHistories} from './state-history.js'

/** @typedef {import('../centre.js').Centre} Centre @typedef {import('../centre.js').Agent} Agent */

/** @param {Centre} centre @param {string | null} team Null for all agents. @param {Agent[]} members @param {boolean} isSelected */
function teamTile(centre, team, members, isSelected) {
  const signedIn = members.filter(({state}) => state !== 'offline')
  return h(
    'button',
    {
      key: `team:${team ?? ''}`,
      type: 'button',
      class: 'stat team-tile',
      'aria-pressed': String(isSelected),
      onclick: () => setQuery({team}, {replace: true}),
    },
    h('b', {class: 'truncate'}, team ?? t('dashboard-all-agents')),
    h(
      'small',
      {class: 'num'},
      t('dashboard-signed-in-of', {count: formatNumber(signedIn.length), total: formatNumber(members.length)}),
    ),
    stateBar(countByGroup(centre, signedIn)),
  )
}

/** @param {Centre} centre @param {URLSearchParams} query */
function teamTiles(centre, query) {
  const selected = query.get('team')
  const {teams, omitted} = teamsWithTiles(centre.agents, selected)
  return [
    teamTile(centre, null, centre.agents, !selected),
    ...teams.map(([team, members]) => teamTile(centre, team, members, team === selected)),
    omitted > 0 &&
      h(
        'div',
        {key: 'rest', class: 'stat team-tile'},
        h('b', null, t('dashboard-more-teams', {count: omitted})),
        h('small', null, t('dashboard-more-teams-hint')),
      ),
  ]
}

/** @param {Centre} centre @param {URLSearchParams} query @param {number} count */
const filterControls = (centre, query, count) => [
  queryFilter('team', teamOptions(centre), query),
  queryFilter('site', siteOptions(centre), query),
  queryFilter('queue', queueOptions(centre), query),
  queryFilter(
    'state',
    AGENT_GROUPS.map(group => ({value: group, label: groupStatus(group).label})),
    query,
  ),
  h('small', {class: 'num push'}, t('dashboard-agent-count', {count})),
]

/** Returns the agents whose rows are in the viewport. @param {Element} table @param {Agent[]} agents */
function visibleAgents(table, agents) {
  const rows = [...table.querySelectorAll('tr[data-agent]')].filter(row => {
    const {top, bottom} = row.getBoundingClientRect()
    return bottom > 0 && top < innerHeight
  })
  const ids = new Set(rows.map(row => row.getAttribute('data-agent')))
  return agents.filter(({agent}) => ids.has(agent))
}

/** @param {import('../index.js').ViewContext} context */
export function mount(context) {
  const {root, controls, live, signal, onLocation} = context
  const histories = new StateHistories(render, signal, () => live.current.time - TIMELINE_MS)
  const table = dataTable({
    label: t('dashboard-view-agents'),
    class: 'agent-table',
    columns: agentColumns(context, histories),
    keyOf: ({agent}) => agent,
    sort: {id: 'team', descending: false},
    rowAttributes: ({agent, state}) => ({'data-agent': agent, 'data-state': state}),
    empty: () =>
      live.current.agents.length
        ? emptyState({icon: 'search', title: t('dashboard-no-agents'), detail: t('dashboard-change-filters')})
        : emptyState({icon: 'agents', title: t('dashboard-no-agents-yet'), action: setupStep()}),
  })
  const search = searchBox({
    label: t('dashboard-search-agents'),
    oninput: (/** @type {Event} */ event) =>
      setQuery({text: /** @type {HTMLInputElement} */ (event.target).value || null}, {replace: true}),
    onkeydown: (/** @type {KeyboardEvent} */ event) => {
      if (event.key !== 'Enter') return
      event.preventDefault()
      table.querySelector('a')?.focus()
    },
  })
  const input = /** @type {HTMLInputElement} */ (search.querySelector('input'))
  const teams = h('section', {class: 'stats team-tiles', 'aria-label': t('dashboard-teams')})
  const filters = h('div', {class: 'filters grow'})
  root.append(
    h(
      'div',
      {class: 'page'},
      alarmBanners(context),
      teams,
      h('div', {class: 'filters agent-filters'}, search, filters),
      h('div', {class: 'card card--table agent-card'}, table, timelineLegend()),
    ),
  )
  controls.append(
    button(t('dashboard-export'), {icon: 'download', onclick: () => exportAgents(live.current, table.sortedRows)}),
  )
  addShortcut({keys: '/', label: t('dashboard-search-agents'), run: () => input.focus(), signal})
  let query = new URLSearchParams()

  function render() {
    const centre = live.current
    const agents = filterAgents(centre, query)
    patch(teams, ...teamTiles(centre, query))
    patch(filters, ...filterControls(centre, query, agents.length))
    table.rows = agents
    // Reading row positions before the next frame would force an extra layout.
    requestAnimationFrame(() => signal.aborted || histories.want(visibleAgents(table, agents)))
  }

  onLocation(place => {
    query = place.query
    if (document.activeElement !== input) input.value = query.get('text') ?? ''
    render()
  })
  live.watch(render, signal)
  routeDrawer(context, '/floor/agents', ([id]) => id, openAgentDrawer)
}
