/**
 * What is behind the times in reports: the states of an agent. If the address names no agent, it is all of them, each with
 * their time. The longest comes first.
 */
import {isBreak, timeOfBreaks} from './breaks.js'
import {clock, moment, write} from './figures.js'
import {get, getReport} from './fresh.js'
import {inOrder} from './order.js'
import {make} from './page.js'
import {everyAgent, whyAway} from './roster.js'
import {t} from './text.js'
import {beside} from './words.js'

/** The most states that a gateway sends at once. */
const PAGE = '1000'

const place = /** @type {HTMLElement} */ (document.getElementById('states'))

/**
 * @typedef {import('./menu.js').Reason} Reason
 * @typedef {{
 *   state: string, reason: string | null, reason_kind: string | null, set_by: string | null, began_at: string,
 *   counted_ms: number,
 * }} State
 */

/**
 * `cells` and what they are ordered `by` are in the order of the columns. The last column has the time, which is no cell.
 * @typedef {{cells: (Node | string)[], by: import('./order.js').Value[], ms: number}} Line
 */

/**
 * The times, by the names that addresses have for them: the states that they are made of, and their sum in a report.
 * @typedef {{
 *   title: () => string,
 *   has: (state: State, reasons: Reason[]) => boolean,
 *   sum: (row: any, reasons: Reason[]) => number,
 * }} Time
 * @type {Record<string, Time>}
 */
const TIMES = {
  'at-work': {
    title: () => t('At work'),
    has: ({state}) => state === 'ready',
    sum: ({ready_ms}) => ready_ms,
  },
  breaks: {
    title: () => t('Breaks'),
    has: ({state, reason, reason_kind: kind}, reasons) =>
      state === 'not-ready' && isBreak(reason ?? kind ?? '', reasons),
    sum: ({not_ready_ms}, reasons) => timeOfBreaks(not_ready_ms, reasons),
  },
}

/** Whether an address asks for what is behind a time. Others are about contacts. @param {URLSearchParams} query */
export const isAboutTimes = query => Object.hasOwn(TIMES, query.get('counted_as') ?? '')

/** @type {import('./floor.js').View} */
export const states = {
  place: 'states',
  isLive: false,
  async read(query) {
    const {agent, counted_as: _, ...period} = Object.fromEntries(query)
    const [{reasons}, agents, found] = await Promise.all([
      get('/seat/choices'),
      // Who has left the roster has no name.
      agent ? get(pathOf(agent)).then(one => [one], () => []) : everyAgent(),
      agent ? statesOf(agent, period) : getReport('agents', period),
    ])
    return {...found, reasons, names: new Map(agents.map(({agent, name}) => [agent, name]))}
  },
  show({states: all, rows, incomplete, reasons, names}, query) {
    const agent = query.get('agent')
    const counted = query.get('counted_as') ?? ''
    const lines = all ? linesOf(all, counted, reasons) : sums(rows, TIMES[counted], reasons, names, query)
    const find = (/** @type {string} */ what) => /** @type {Element} */ (place.querySelector(what))
    write(find('h1'), beside([TIMES[counted]?.title() ?? t('States'), names.get(agent) ?? agent]))
    const notes = [
      lines.length ? '' : t('There are none.'),
      incomplete ? t('This city does not have all records yet: numbers may be too small.') : '',
    ]
    write(find('.note'), notes.filter(Boolean).join(' '))
    const heads = all ? [t('Began'), t('State')] : [t('Agent')]
    const head = (/** @type {string} */ text, className = '') =>
      make('th', {scope: 'col', className}, make('button', {}, text))
    const row = (/** @type {Line} */ {cells, ms}) =>
      make('tr', {}, ...cells.map(cell => make('td', {className: 'name'}, cell)), make('td', {}, clock(ms)))
    const table = find('table')
    table.replaceChildren(
      make('thead', {}, make('tr', {}, ...heads.map(text => head(text, 'name')), head(t('Lasted')))),
      make('tbody', {}, ...inOrder(table, lines, ({by}) => by).map(row)),
    )
  },
}

/** @param {string} agent */
const pathOf = agent => `/v1/agents/${encodeURIComponent(agent)}`

/** All states of an agent in a time. @param {string} agent @param {Record<string, string>} period */
async function statesOf(agent, period) {
  /** @type {State[]} */
  const states = []
  let incomplete = false
  for (let after = {}; ; ) {
    const answer = await get(`${pathOf(agent)}/states?${new URLSearchParams({...period, ...after, limit: PAGE})}`)
    states.push(...answer.states)
    incomplete ||= answer.incomplete
    if (!answer.next) return {states, incomplete}
    after = {after: answer.next}
  }
}

/** @param {Line[]} lines */
const longestFirst = lines => lines.sort((a, b) => b.ms - a.ms)

/**
 * A line for each state.
 * @param {State[]} states
 * @param {string} counted the time that they make. Empty: all of them
 * @param {Reason[]} reasons
 */
export function linesOf(states, counted, reasons) {
  const words = {ready: t('ready'), 'not-ready': t('not ready'), unreachable: t('cut off')}
  const shown = states.filter(state => TIMES[counted]?.has(state, reasons) ?? true)
  const lines = shown.map(state => {
    const what = beside([words[state.state] ?? state.state, whyAway(state, reasons)])
    const {began_at: began, counted_ms: ms} = state
    return {cells: [moment(began, {dateStyle: 'short', timeStyle: 'medium'}), what], by: [Date.parse(began), what, ms], ms}
  })
  return longestFirst(lines)
}

/**
 * A line for each agent, which leads to the single states.
 * @param {any[]} rows of a report
 * @param {Time | undefined} time
 * @param {Reason[]} reasons
 * @param {Map<string, string>} names
 * @param {URLSearchParams} query
 */
function sums(rows, time, reasons, names, query) {
  const all = rows.map(row => {
    const address = `#states?${new URLSearchParams({...Object.fromEntries(query), agent: row.id})}`
    const [name, ms] = [names.get(row.id) ?? row.id, time?.sum(row, reasons) ?? 0]
    return {cells: [make('a', {href: address}, name)], by: [name, ms], ms}
  })
  return longestFirst(all.filter(({ms}) => ms > 0))
}
