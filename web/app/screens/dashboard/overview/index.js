/** The dashboard's first view: alarms, key figures, intervals, queues, agent states and sites. */
import {intervalChart, intervalLegend} from '../../../charts/interval-chart.js'
import {button, card, emptyState, errorState, loadingState} from '../../../components/widgets.js'
import {h, patch} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {alarmBanners} from '../alarm-banners.js'
import {queueOptions, servedQueues} from '../centre.js'
import {routeDrawer} from '../drawer-route.js'
import {exportQueues} from '../exports.js'
import {queryFilter, sum} from '../shared.js'
import {contactSearch} from './contact-search.js'
import {commonTarget, intervalPoints, keyFigures} from './figures.js'
import {watchHistory} from './history.js'
import {kpiTiles} from './kpis.js'
import {openQueueDrawer} from './queue-drawer.js'
import {queueTable} from './queue-table.js'
import {agentStatesCard, sitesCard} from './side-cards.js'

/** The number of updates in the trend of waiting contacts. */
const BACKLOG_SAMPLES = 60

/**
 * @param {import('./history.js').History} history
 * @param {ReturnType<typeof intervalPoints>} points
 * @param {number | null} target
 */
function chartCard({intervals, error}, points, target) {
  const legend = points.length > 0 && intervalLegend({forecast: points.some(it => it.forecast), target})
  let body = points.length
    ? intervalChart({points, target})
    : emptyState({icon: 'reports', title: t('dashboard-no-contacts-today')})
  if (!intervals) body = error ? errorState(error) : loadingState()
  const subtitle = intervals && error ? t('dashboard-chart-outdated') : t('dashboard-chart-intervals')
  return card({title: t('dashboard-chart'), subtitle, actions: legend, class: 'grow'}, body)
}

/** @param {import('../index.js').ViewContext} context */
export function mount(context) {
  const {root, controls, live, signal, onLocation} = context
  const tiles = h('section', {class: 'stats stats--live', 'aria-label': t('dashboard-key-figures')})
  const [chart, side] = [h('div', {class: 'stack grow chart-slot'}), h('div', {class: 'stack'})]
  const search = controls.appendChild(contactSearch(signal))
  const table = queueTable()
  const reportLink = h('a', {class: 'link push', href: '/reports?time=today'}, t('dashboard-queue-report'))
  const exportButton = button(t('dashboard-export-queues'), {
    icon: 'download',
    iconOnly: true,
    small: true,
    kind: 'ghost',
    class: 'hide-sm',
    onclick: () => exportQueues(table.element.sortedRows),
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
  const board = h('div', {class: 'board'}, h('div', {class: 'stack'}, chart, queuesCard), side)
  root.append(h('div', {class: 'page'}, alarmBanners(context), tiles, board))

  const history = watchHistory(signal)
  let query = new URLSearchParams()
  /** @type {ReturnType<typeof intervalPoints>} */
  let points = []
  /** @type {number[]} */
  let backlogs = []
  const isSelected = (/** @type {string} */ id) => id === (query.get('queue') ?? id)
  const selectedQueues = () => live.current.queues.filter(({queue}) => isSelected(queue))

  function renderLive() {
    const [centre, queue, queues] = [live.current, query.get('queue'), selectedQueues()]
    const earlier = history.state.totals.flatMap(row =>
      row.earlier && isSelected(row.id) ? [row.earlier.contacts] : [],
    )
    const lastWeek = earlier.length ? keyFigures(earlier) : null
    const agents = queue ? centre.agents.filter(agent => servedQueues(agent).includes(queue)) : centre.agents
    backlogs = [...backlogs.slice(1 - BACKLOG_SAMPLES), sum(queues, ({waiting}) => waiting)]
    patch(controls, queryFilter('queue', queueOptions(centre), query), search)
    patch(tiles, ...kpiTiles({centre, queues, queue, intervals: points, lastWeek, backlogs}))
    patch(side, agentStatesCard(context, agents, queue), sitesCard(centre))
    table.update(queues)
  }

  function renderAll() {
    const {intervals, forecast} = history.state
    const rows = intervals?.filter(({id}) => isSelected(id)) ?? []
    points = intervalPoints(
      rows,
      forecast.filter(({queue}) => isSelected(queue)),
      live.current.time,
    )
    patch(chart, chartCard(history.state, points, commonTarget(selectedQueues())))
    renderLive()
  }

  onLocation(place => {
    if (place.query.get('queue') !== query.get('queue')) backlogs = []
    query = place.query
    renderAll()
  })
  history.watch(renderAll, signal)
  live.watch(renderLive, signal)
  routeDrawer(context, '/floor', ([kind, id]) => (kind === 'queues' ? id : undefined), openQueueDrawer)
}
