/** The dashboard's first view: alarms, key figures, intervals, queues, agent states and sites. */
import {definitionList} from '../../../charts/definitions.js'
import {intervalChart, intervalLegend} from '../../../charts/interval-chart.js'
import {banner, button, card, emptyState, errorState, loadingState, statTile} from '../../../components/widgets.js'
import {h, patch} from '../../../core/dom.js'
import {joinParts, timeZone} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {readScope} from '../../../core/store.js'
import {alarmBanners} from '../alarm-banners.js'
import {siteName} from '../centre.js'
import {routeDrawer} from '../drawer-route.js'
import {exportQueues} from '../exports.js'
import {sum} from '../shared.js'
import {contactSearch} from './contact-search.js'
import {commonTarget, intervalPoints, keyFigures, withEarlierContacts} from './figures.js'
import {watchHistory} from './history.js'
import {kpiTiles} from './kpis.js'
import {ownAgentsCard, ownAgentTiles} from './own-agents.js'
import {openQueueDrawer} from './queue-drawer.js'
import {queueTable} from './queue-table.js'
import {filterControls, filterOf, selectBy, statisticsSource} from './selection.js'
import {agentStatesCard, sitesCard} from './side-cards.js'

/** The number of updates in the trend of waiting contacts. */
const BACKLOG_SAMPLES = 60

/**
 * @param {import('./history.js').History} history
 * @param {ReturnType<typeof intervalPoints>} points
 * @param {number | null} target
 * @param {string | undefined} scope What the chart covers, unless that is the selected queue or all.
 */
function chartCard({intervals, error}, points, target, scope) {
  const legend = points.length > 0 && intervalLegend({forecast: points.some(it => it.forecast), target})
  let body = points.length
    ? intervalChart({points, target})
    : emptyState({icon: 'reports', title: t('dashboard-no-contacts-today')})
  if (!intervals) body = error ? errorState(error) : loadingState()
  const subtitle = intervals && error ? t('dashboard-chart-outdated') : t('dashboard-chart-intervals')
  return card(
    {title: t('dashboard-chart'), subtitle: joinParts([scope, subtitle]), actions: legend, class: 'grow'},
    body,
  )
}

/** @param {import('../index.js').ViewContext} context */
export function mount(context) {
  const {root, controls, live, signal, onLocation} = context
  const tiles = h('section', {class: 'stats stats--live', 'aria-label': t('dashboard-key-figures')})
  const [chart, side] = [h('div', {class: 'stack grow chart-slot'}), h('div', {class: 'stack'})]
  // A phone's top bar has no room for the filters.
  const [topFilters, phoneFilters] = [h('div', {class: 'row hide-sm'}), h('div', {class: 'filters phone-filters'})]
  controls.append(topFilters, contactSearch(signal))
  const table = queueTable()
  const reportLink = h('a', {class: 'link push', href: '/reports?time=today'}, t('dashboard-queue-report'))
  const exportButton = button(t('dashboard-export-queues'), {
    icon: 'download',
    iconOnly: true,
    small: true,
    kind: 'ghost',
    class: 'hide-sm',
    onclick: () => exportQueues(table.element.sortedRows, live.current.time),
  })
  const queuesCard = card(
    {
      title: t('dashboard-queues'),
      subtitle: t('dashboard-urgent-first'),
      actions: [exportButton, reportLink],
      class: 'card--first-sm',
    },
    table.element,
  )
  const ownAgents = ownAgentsCard()
  const hiddenQueues = banner({title: t('scope-no-queues'), detail: t('scope-outside-detail')})
  const definitions = h('details', {class: 'definitions'})
  const board = h(
    'div',
    {class: 'board'},
    h('div', {class: 'stack'}, hiddenQueues, chart, queuesCard, ownAgents.element),
    side,
  )
  root.append(h('div', {class: 'page'}, alarmBanners(context), phoneFilters, tiles, definitions, board))

  const queueHistory = watchHistory('queues', signal)
  /** Read only once the tiles show sites. @type {typeof queueHistory | undefined} */
  let siteHistory
  /** @type {import('./selection.js').Filter} */
  let filter = {}
  /** @type {ReturnType<typeof statisticsSource>} */
  let source = 'queues'
  /** @type {ReturnType<typeof intervalPoints>} */
  let points = []
  /** @type {number[]} */
  let backlogs = []
  let report = queueHistory.state.intervals
  let completed = withEarlierContacts([], live.current)

  /** Returns the history of the selected sites, or else of `queues`. @param {{queue: string}[]} queues */
  function selectedHistory(queues) {
    const {state} = (source === 'sites' && siteHistory) || queueHistory
    const ids = new Set(filter.site ? [filter.site] : queues.map(({queue}) => queue))
    // Without a filter, queues that were deleted today count too.
    const isSelected = (/** @type {string} */ id) => ids.has(id) || !Object.keys(filter).length
    return {
      error: state.error,
      intervals: state.intervals?.filter(({id}) => isSelected(id)) ?? null,
      totals: state.totals.filter(({id}) => isSelected(id)),
      forecast: state.forecast.filter(({queue}) => isSelected(queue)),
    }
  }

  function renderLive() {
    const centre = live.current
    const {agents, queues: selected} = selectBy(centre, filter)
    const queues = selected.map(queue => completed(queue, centre.time))
    const {intervals, totals} = selectedHistory(queues)
    const earlier = totals.flatMap(row => (row.earlier ? [row.earlier.contacts] : []))
    const lastWeek = earlier.length ? keyFigures(earlier) : null
    // Sites have no live counters.
    const counters = source === 'sites' ? (intervals ?? []).map(row => row.contacts) : queues.map(it => it.today)
    // The live counters may be incomplete until today's report has been read.
    const hasTotals = report !== null || queueHistory.state.error !== null
    const today = hasTotals && counters.length ? keyFigures(counters) : {}
    const waitingAt = filter.site ? centre.sites.filter(({site}) => site === filter.site) : queues
    backlogs = [
      ...backlogs.slice(1 - BACKLOG_SAMPLES),
      sum(/** @type {{waiting: number}[]} */ (waitingAt), ({waiting}) => waiting),
    ]
    patch(topFilters, ...filterControls(centre, filter))
    patch(phoneFilters, ...filterControls(centre, filter))
    const figures =
      source === 'agents'
        ? ownAgentTiles(centre, agents)
        : kpiTiles({centre, agents, queues, filter, today, intervals: points, lastWeek, backlogs})
    patch(tiles, figures.map(statTile))
    patch(definitions, definitionList(figures, t('dashboard-figures-period', {zone: timeZone()})))
    const isScoped = readScope() !== null
    queuesCard.hidden = isScoped && !queues.length
    hiddenQueues.hidden = !queuesCard.hidden
    ownAgents.update(centre, isScoped ? agents : [])
    patch(side, agentStatesCard(context, agents, filter), sitesCard(centre))
    table.update(queues, hasTotals)
  }

  function renderAll() {
    const centre = live.current
    if (report !== queueHistory.state.intervals) {
      report = queueHistory.state.intervals
      completed = withEarlierContacts(report ?? [], centre)
    }
    const {queues} = selectBy(centre, filter)
    source = statisticsSource(filter, queues)
    chart.hidden = source === 'agents'
    if (source === 'sites' && !siteHistory) {
      siteHistory = watchHistory('sites', signal)
      siteHistory.watch(renderAll, signal)
    }
    const history = selectedHistory(queues)
    points = intervalPoints(history.intervals ?? [], history.forecast, centre.time)
    const sites = filter.site ? [filter.site] : (readScope()?.sites ?? [])
    const queuesNote = readScope() ? t('dashboard-own-queues') : filter.team && t('dashboard-chart-team-queues')
    const scope = source === 'sites' ? sites.map(site => siteName(centre, site)).join(', ') : queuesNote
    patch(chart, chartCard(history, points, commonTarget(queues), scope))
    renderLive()
  }

  onLocation(({query}) => {
    const before = JSON.stringify(filter)
    filter = filterOf(query)
    if (JSON.stringify(filter) !== before) backlogs = []
    renderAll()
  })
  queueHistory.watch(renderAll, signal)
  live.watch(renderLive, signal)
  routeDrawer(context, '/floor', ([kind, id]) => (kind === 'queues' ? id : undefined), openQueueDrawer)
}
