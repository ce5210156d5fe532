/** One agent's state history: a timeline per day, and the states behind the times in reports. */
import {stateTimeline} from '../../charts/state-timeline.js'
import {dataTable} from '../../components/table.js'
import {badge, card} from '../../components/widgets.js'
import {get} from '../../core/api.js'
import {h} from '../../core/dom.js'
import {formatDuration, formatInstant, formatTime, joinParts, timeZone} from '../../core/format.js'
import {hasMessage, nameOf, t} from '../../core/i18n.js'
import {secondsCell, secondsHeading, timeCell, timeHeading} from './export.js'
import {isBreak} from './metrics.js'
import {instantAt, slotsOf} from './period.js'

/**
 * @typedef {import('./report.js').Report} Report
 * @typedef {{state: string, reason: string | null, reason_kind: string | null, set_by: string | null, began_at: string, ended_at: string | null, counted_ms: number}} State
 */

const STATES_PER_PAGE = 1000
/** The timeline shows at most the period's last days with activity. */
const TIMELINE_DAYS_MAX = 31
/** @type {Record<string, import('../../charts/scale.js').Tone>} */
export const STATE_TONES = {
  'at-work': 'accent',
  available: 'good',
  handling: 'accent',
  breaks: 'warn',
  'not-ready': 'neutral',
  unreachable: 'bad',
}

/** Returns the id of the figure that a state counts towards. @param {State} state @param {import('./metrics.js').Reason[]} reasons */
export function figureOf({state, reason, reason_kind}, reasons) {
  if (state === 'ready') return 'at-work'
  if (state === 'unreachable') return state
  return isBreak(reason ?? reason_kind ?? '', reasons) ? 'breaks' : 'not-ready'
}

/** @param {State} state @param {import('./directory.js').Code[]} reasons */
function reasonOf({reason, reason_kind: kind}, reasons) {
  const code = reasons.find(({id}) => id === reason)
  if (reason) return code ? nameOf(code) : reason
  if (kind === 'rona') return t('status-agent-missed')
  return hasMessage(`status-reason-${kind}`) ? t(`status-reason-${kind}`) : ''
}

/** @param {Report} report @param {string} agent */
async function readStates(report, agent) {
  /** @type {State[]} */
  const states = []
  const {from, to} = report.period
  let after
  do {
    const page = await get(`/v1/agents/${encodeURIComponent(agent)}/states`, {from, to, after, limit: STATES_PER_PAGE})
    states.push(...page.states)
    report.isIncomplete ||= page.incomplete
    after = page.next
  } while (after)
  return states.filter(state => state.counted_ms > 0)
}

/** @param {Report} report @param {import('../../charts/state-timeline.js').Span[]} spans */
function timelines({period, now}, spans) {
  const days = slotsOf(period, 'day', now).flatMap(slot => {
    const [from, to] = [slot.start, instantAt(slot.to)]
    const own = spans.filter(span => span.from < to && span.to > from)
    return own.length
      ? h('li', null, h('span', null, slot.tick), stateTimeline({from, to, spans: own, formatTime}))
      : []
  })
  const hours = ['00:00', '06:00', '12:00', '18:00', '24:00'].map(hour => h('span', null, hour))
  const axis = h('li', {'aria-hidden': 'true'}, h('span'), h('span', {class: 'state-timeline__axis num'}, hours))
  return h('ul', {class: 'report__days'}, days.slice(-TIMELINE_DAYS_MAX), axis)
}

/** @param {Report} report @param {string} agent @returns {Promise<import('./index.js').View | null>} */
export async function agentStatesView(report, agent) {
  const {directory, stateFigure} = report
  const states = await readStates(report, agent)
  if (!states.length) return null
  const figure = (/** @type {State} */ state) => figureOf(state, directory.reasons)
  const label = (/** @type {State} */ state) => t(`reports-state-${figure(state)}`)
  const reason = (/** @type {State} */ state) => reasonOf(state, directory.reasons)
  const setBy = (/** @type {State} */ state) => directory.name('agent', state.set_by)
  const start = (/** @type {State} */ state) => Date.parse(state.began_at)
  /** @type {import('../../components/table.js').Column<State>[]} */
  const columns = [
    {
      id: 'start',
      label: t('reports-start'),
      header: true,
      cell: state => formatInstant(state.began_at, {dateStyle: 'medium', timeStyle: 'medium'}),
      sortBy: start,
    },
    {
      id: 'state',
      label: t('reports-filter-counted_as'),
      cell: state => badge(label(state), STATE_TONES[figure(state)], {dot: true}),
      sortBy: label,
    },
    {id: 'reason', label: t('reports-reason'), cell: reason, sortBy: reason},
    {id: 'set-by', label: t('reports-set-by'), class: 'hide-sm', cell: setBy, sortBy: setBy},
    {
      id: 'duration',
      label: t('reports-duration'),
      numeric: true,
      cell: state => formatDuration(state.counted_ms),
      sortBy: state => state.counted_ms,
    },
  ]
  const name = directory.name('agent', agent)
  const title = joinParts([stateFigure ? t(`reports-metric-${stateFigure}`) : t('reports-subject-states'), name])
  const sort = stateFigure ? {id: 'duration', descending: true} : {id: 'start'}
  const table = dataTable({label: title, columns, keyOf: state => `${state.began_at} ${state.state}`, sort})
  table.rows = states.filter(state => !stateFigure || figure(state) === stateFigure)
  const spans = states.map(state => ({
    from: start(state),
    to: state.ended_at ? Date.parse(state.ended_at) : report.now,
    label: reason(state) || label(state),
    tone: STATE_TONES[figure(state)],
  }))
  return {
    content: [
      card(
        {title: t('reports-timeline'), subtitle: timeZone()},
        h('div', {class: 'card__body'}, timelines(report, spans)),
      ),
      card({title, class: 'card--table'}, table),
    ],
    csv: () => [
      [
        t('reports-filter-agent'),
        timeHeading(t('reports-start')),
        timeHeading(t('reports-end')),
        t('reports-filter-counted_as'),
        t('reports-reason'),
        t('reports-set-by'),
        secondsHeading(t('reports-duration')),
      ],
      ...table.sortedRows.map(state => [
        name,
        timeCell(state.began_at),
        timeCell(state.ended_at),
        label(state),
        reason(state),
        setBy(state),
        secondsCell(state.counted_ms),
      ]),
    ],
  }
}
