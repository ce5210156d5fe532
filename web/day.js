/** The agent's day beside the team's, and the queues in which somebody waits. */
import {clock, count, keep, percent, write} from './figures.js'
import {ask} from './link.js'
import {make} from './page.js'
import {t} from './text.js'

/** @typedef {{handled: number, average_ms: number | null, breaks_ms: number, csat: number | null}} Numbers */

const DAY_EVERY_MS = 60_000
const QUEUES_EVERY_MS = 20_000
const QUEUES_SHOWN = 5
const MINUTE_MS = 60_000

/** @type {{own: Numbers, team: Numbers | null, incomplete: boolean} | undefined} */
let day
/** @type {{id: string, name: string, waiting: number, longest_wait_ms: number | null, needs_you: boolean}[]} */
let queues = []

/** Reads both again and again while somebody looks at the page. */
export function followDay() {
  repeat(async () => (day = await ask('GET', '/seat/day')), DAY_EVERY_MS)
  repeat(async () => ({queues} = await ask('GET', '/seat/targets?filter=')), QUEUES_EVERY_MS)
}

/** Says where customers wait for nobody, and this agent could take them. Empty: nowhere. */
export function neededIn() {
  const queue = queues.find(({needs_you}) => needs_you)?.name
  return queue ? t('Customers wait in {queue}, and nobody is there for them. Can you take contacts?', {queue}) : ''
}

/** @param {() => Promise<unknown>} read @param {number} every */
function repeat(read, every) {
  // What does not come now comes the next time.
  const again = () => !document.hidden && read().catch(() => {})
  again()
  setInterval(again, every)
}

/** @param {Element} table its body @param {Element} note below it @param {Element} list of queues */
export function showDay(table, note, list) {
  if (day) showNumbers(table, day)
  write(note, day?.incomplete ? t('This city does not have all records yet: numbers may be too small.') : '')
  const waiting = queues.filter(({waiting}) => waiting > 0).sort((a, b) => b.waiting - a.waiting)
  const item = () => make('li', {}, make('span'), ' ', make('b'))
  keep(list, waiting.slice(0, QUEUES_SHOWN), ({id}) => id, item, ({children: [name, waits]}, queue) => {
    const {waiting: count, longest_wait_ms: longest} = queue
    const time = longest == null ? '' : t('longest {time}', {time: clock(longest)})
    write(name, queue.name)
    write(waits, [t('{count} waits', '{count} wait', {count}), time].filter(Boolean).join(', '))
  })
}

/** @param {Element} table @param {{own: Numbers, team: Numbers | null}} day */
function showNumbers(table, {own, team}) {
  /** @type {[string, (numbers: Numbers) => string][]} */
  const rows = [
    [t('Conversations'), ({handled}) => count(handled)],
    [t('Average'), ({average_ms: ms}) => (ms == null ? '–' : clock(ms))],
    // The unit behind each number would take more room than the column has.
    [t('Breaks, min'), ({breaks_ms: ms}) => count(Math.round(ms / MINUTE_MS))],
    [t('Satisfaction'), ({csat}) => percent(csat == null ? null : csat / 100)],
  ]
  const line = () => make('tr', {}, make('th', {scope: 'row'}), make('td'), make('td', {className: 'soft'}))
  keep(table, rows, row => String(rows.indexOf(row)), line, ({children: [name, mine, others]}, [title, figure]) => {
    write(name, title)
    write(mine, figure(own))
    write(others, team ? figure(team) : '–')
  })
}
