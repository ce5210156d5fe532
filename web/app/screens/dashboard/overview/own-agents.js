/** Today's figures of the agents in a user's teams and sites, which are visible even if their queues are not. */
import {definitionOf} from '../../../charts/definitions.js'
import {dataTable} from '../../../components/table.js'
import {card} from '../../../components/widgets.js'
import {h} from '../../../core/dom.js'
import {formatMeanDuration, formatNumber, formatPercent} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {drawerUrl, sum} from '../shared.js'
import {keyFigures} from './figures.js'
import {hiddenBacklogTile} from './kpis.js'

/**
 * @typedef {import('../centre.js').Agent} Agent
 * @typedef {import('../centre.js').Centre} Centre
 * @typedef {Agent & {figures: ReturnType<typeof figuresOf>}} Row
 */

const FIGURES = /** @type {const} */ ([
  {id: 'answered', label: 'dashboard-figure-answered', format: formatNumber},
  {id: 'aht', label: 'dashboard-aht', format: formatMeanDuration},
  {id: 'transferred', label: 'dashboard-figure-transferred', format: formatNumber},
  {id: 'missed', label: 'dashboard-figure-missed', format: formatNumber},
  {id: 'dialled', label: 'dashboard-figure-dialled', format: formatNumber},
  {id: 'occupancy', label: 'dashboard-occupancy', format: formatPercent},
])

/** The node hides the counters of agents who are in scope only through a queue. @param {Agent} agent */
const hasFigures = ({handled}) => handled !== null

/** Returns the agents' joint figures, or null if they are unknown. @param {Centre} centre @param {Agent[]} agents */
function figuresOf({totals}, agents) {
  if (!totals || !agents.some(hasFigures)) return null
  const rows = agents.flatMap(({agent}) => totals.rows.get(agent) ?? [])
  return {
    ...keyFigures(rows.map(row => row.contacts)),
    transferred: sum(rows, row => row.contacts.transferred),
    missed: sum(rows, row => row.contacts.rona),
    dialled: sum(rows, row => row.outgoing.calls),
    occupancy: totals.occupancy(agents),
  }
}

/** @param {Centre} centre @param {Agent[]} agents @returns {import('./kpis.js').Tile[]} */
export function ownAgentTiles(centre, agents) {
  const figures = figuresOf(centre, agents)
  const note = t(agents.some(hasFigures) ? 'dashboard-today' : 'scope-outside')
  const tiles = FIGURES.map(({id, label, format}) => ({
    label: t(label),
    title: definitionOf(id),
    value: format(figures?.[id]),
    note,
  }))
  return [...tiles, hiddenBacklogTile()]
}

export function ownAgentsCard() {
  const title = t('dashboard-own-agents')
  /** @type {import('../../../components/table.js').Column<Row>[]} */
  const columns = FIGURES.map(({id, label, format}, index) => ({
    id,
    label: t(label),
    numeric: true,
    class: index > 1 ? 'hide-sm' : undefined,
    sortBy: ({figures}) => figures?.[id],
    cell: ({figures}) => format(figures?.[id]),
  }))
  columns.unshift({
    id: 'name',
    label: t('dashboard-agent'),
    header: true,
    sortBy: ({name}) => name,
    cell: ({agent, name}) => h('a', {href: drawerUrl('agents', agent)}, h('bdi', {class: 'truncate cell-text'}, name)),
  })
  const table = dataTable({label: title, columns, keyOf: ({agent}) => agent, sort: {id: 'name'}})
  const element = card({title, subtitle: t('dashboard-own-agents-detail'), class: 'own-agents'}, table)
  /** @param {Centre} centre @param {Agent[]} agents */
  const update = (centre, agents) => {
    table.rows = agents.filter(hasFigures).map(agent => ({...agent, figures: figuresOf(centre, [agent])}))
    element.hidden = !agents.some(hasFigures)
  }
  return {element, update}
}
