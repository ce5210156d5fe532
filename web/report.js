/** Reports: what happened in some time, by queue, agent or city. Each number leads to the contacts behind it. */
import {OF_AGENTS, OF_CALLS, OF_CONTACTS, OF_REPEATS, rowOf, sum} from './columns.js'
import {mail} from './export.js'
import {count, moment, write} from './figures.js'
import {get, getReport} from './fresh.js'
import {getQueues, getSites} from './lists.js'
import {amount, inOrder} from './order.js'
import {make} from './page.js'
import {dayOf, daysNamed, earlier, later, presentDay} from './period.js'
import {everyAgent} from './roster.js'
import {t} from './text.js'

const DAY_MS = 86_400_000
/** What an address may ask for besides, by the names of the gateway. */
const BESIDES = ['by', 'compare_days', 'repeat_days']
/** @type {Record<string, number>} */
const INTERVALS = {'15m': 900_000, '1h': 3_600_000, day: DAY_MS}

const place = /** @type {HTMLElement} */ (document.getElementById('report'))
const form = /** @type {HTMLFormElement} */ (document.getElementById('period'))
const link = /** @type {HTMLAnchorElement} */ (document.getElementById('link'))

/**
 * @typedef {import('./columns.js').Column} Column
 * @typedef {import('./columns.js').Row} Row
 * @typedef {import('./columns.js').Sums} Sums
 */

/**
 * What reports are about. `key` is the parameter by which its contacts are found.
 * @typedef {{title: () => string, key: string, columns: Column[], names: () => Promise<[string, string][]>}} Subject
 */

/** @type {Record<string, Subject>} */
const SUBJECTS = {
  queues: {
    title: () => t('Queues'),
    key: 'queue',
    columns: OF_CONTACTS,
    names: async () => (await getQueues()).queues.map(({queue, name}) => [queue, name]),
  },
  agents: {
    title: () => t('Agents'),
    key: 'agent',
    columns: OF_AGENTS,
    names: async () => (await everyAgent()).map(({agent, name}) => [agent, name]),
  },
  sites: {
    title: () => t('Cities'),
    key: 'site',
    columns: OF_CONTACTS,
    names: async () => (await getSites()).map(({site, name}) => [site, name]),
  },
}

/** @type {import('./floor.js').View} */
export const report = {
  place: 'report',
  isLive: false,
  async read(query) {
    const sites = await get('/v1/sites')
    const {time_zone: zone} = sites
    const {subject, period} = asked(query, presentDay(sites))
    const [{rows, incomplete, as_of}, names, {reasons}] = await Promise.all([
      getReport(subject, period),
      SUBJECTS[subject]?.names(),
      get('/seat/choices'),
    ])
    const now = new Date(as_of ?? Date.now())
    return {subject, period, rows: rows.map(row => rowOf(row, reasons)), incomplete, now, zone, names: new Map(names)}
  },
  show({subject, period, rows, incomplete, now, zone, names}) {
    const {from, to, by = '', compare_days: before} = period
    const last = later(to, -1)
    const title = `${SUBJECTS[subject].title()}, ${days(from, last)}`
    write(/** @type {Element} */ (place.querySelector('h1')), title)
    for (const [name, value] of Object.entries({subject, from, last, by})) field(name).value = value
    for (const name of ['compare_days', 'repeat_days']) {
      field(name).checked = name in period
      // The markup has a week.
      if (name in period) field(name).value = period[name]
    }
    offerRepeats()
    link.href = mail(title, [new URL(address(subject, period), location.href).href])
    const notes = [
      rows.length ? '' : t('Nothing happened in that time.'),
      incomplete ? t('This city does not have all records yet: numbers may be too small.') : '',
      before
        ? t('In brackets: the same time {days} day before.', 'In brackets: the same time {days} days before.', {
            days: Number(before),
          })
        : '',
    ]
    write(/** @type {Element} */ (place.querySelector('.note')), notes.filter(Boolean).join(' '))
    showTable(SUBJECTS[subject], rows, names, period, now, zone)
  },
}

/** @param {string} name */
const field = name => /** @type {HTMLInputElement} */ (form.elements.namedItem(name))

/** Customers come again to queues alone. */
function offerRepeats() {
  field('repeat_days').disabled = field('subject').value !== 'queues'
}

/** What an address asks for. @param {URLSearchParams} query @param {string} today */
function asked(query, today) {
  const [from, to] = daysNamed(query.get('time'), today)
  const besides = BESIDES.map(name => [name, query.get(name)]).filter(([, value]) => value)
  const period = {from: query.get('from') ?? from, to: query.get('to') ?? to, ...Object.fromEntries(besides)}
  return {subject: query.get('subject') ?? 'queues', period}
}

/** The address of a report that stays the same one. @param {string} subject @param {Record<string, string>} period */
const address = (subject, period) => `#report?${new URLSearchParams({subject, ...period})}`

/** @param {string} from @param {string} last */
function days(from, last) {
  // Noon is on the same day everywhere.
  const [first, second] = [from, last].map(day => moment(`${day}T12:00`, {dateStyle: 'long'}))
  return first === second ? first : `${first} – ${second}`
}

/**
 * @param {Subject} subject
 * @param {Row[]} rows
 * @param {Map<string, string>} names
 * @param {{from: string, to: string, by?: string, compare_days?: string, repeat_days?: string}} period
 * @param {Date} now
 * @param {string} zone of the centre
 */
function showTable({title, key, columns: usual}, rows, names, period, now, zone) {
  const {from, to, by = '', compare_days, repeat_days} = period
  const step = INTERVALS[by]
  const all = {sums: sum(rows.map(({sums}) => sums)), earlier: sum(rows.map(({earlier}) => earlier))}
  const hasCalls = all.sums.calls || (compare_days && all.earlier.calls)
  const columns = [...usual, ...(repeat_days ? OF_REPEATS : []), ...(hasCalls ? OF_CALLS : [])]
  const head = (/** @type {string} */ text, className = '') =>
    make('th', {scope: 'col', className}, make('button', {}, text))
  /** With several intervals, a line begins with its own. @type {(time: string, name: string, cells: Node[]) => Node} */
  const line = (time, name, cells) =>
    make('tr', {}, ...(step ? [make('td', {}, time)] : []), make('th', {scope: 'row'}, name), ...cells)
  /**
   * `whose` and the time find the contacts behind the numbers.
   * @type {(row: {sums: Sums, earlier: Sums}, time: {from: string, to: string}, whose?: Record<string, string>) => Node[]}
   */
  const cells = ({sums, earlier: before}, time, whose = {}) =>
    columns.map(column => {
      const {figure, counted} = column
      const within = repeat_days && OF_REPEATS.includes(column) ? {repeat_days} : {}
      const query = counted ? {...whose, ...time, counted_as: counted, ...within} : undefined
      const numbers = [number(figure(sums), query)]
      if (compare_days) {
        const then = query && {...query, ...earlier(time, Number(compare_days), now, dayOf(now.getTime(), zone))}
        const brackets = make('small', {className: 'soft'}, '(', number(figure(before), then), ')')
        // Screen readers read texts one by one.
        brackets.normalize()
        numbers.push(brackets)
      }
      return make('td', {}, ...numbers)
    })
  const table = /** @type {Element} */ (place.querySelector('table'))
  const values = (/** @type {Row} */ {from: start, id, sums}) => {
    return [...(step ? [start] : []), names.get(id) ?? id, ...columns.map(({figure}) => amount(figure(sums)))]
  }
  const lines = inOrder(table, rows, values).map(row => {
    const {from: start, id} = row
    const time = step ? between(start, step, zone) : {from, to}
    return line(step ? interval(start, step, zone) : '', names.get(id) ?? id, cells(row, time, {[key]: id}))
  })
  const together = line('', t('Together'), cells(all, {from, to}))
  const heads = [...(step ? [head(t('Time'))] : []), head(title(), 'name'), ...columns.map(({title}) => head(title()))]
  table.replaceChildren(
    make('thead', {}, make('tr', {}, ...heads)),
    make('tbody', {}, ...lines),
    make('tfoot', {}, ...(rows.length > 1 ? [together] : [])),
  )
}

/** A time on the same day, also if days of the centre begin earlier or later than here. @param {number} start */
const noon = start => start + DAY_MS / 2

/** @param {number} start @param {number} step @param {string} zone */
function interval(start, step, zone) {
  if (step === DAY_MS) return moment(`${dayOf(noon(start), zone)}T12:00`, {dateStyle: 'medium'})
  return moment(start, {dateStyle: 'short', timeStyle: 'short'})
}

/** The times of an interval, as the gateway takes them. @param {number} start @param {number} step @param {string} zone */
function between(start, step, zone) {
  // A day may have 23 or 25 hours.
  const day = dayOf(noon(start), zone)
  if (step === DAY_MS) return {from: day, to: later(day, 1)}
  return {from: new Date(start).toISOString(), to: new Date(start + step).toISOString()}
}

/**
 * A number, as a link if there is something behind it.
 * @param {string | number} figure
 * @param {Record<string, string>} [query] finds it
 * @returns {Node | string}
 */
function number(figure, query) {
  const text = typeof figure === 'number' ? count(figure) : figure
  const hasContacts = query && !['0', '0:00', '–'].includes(text)
  return hasContacts ? make('a', {href: `#contacts?${new URLSearchParams(query)}`}, text) : text
}

form.oninput = offerRepeats
form.onsubmit = event => {
  event.preventDefault()
  const {subject, from, last, ...besides} = /** @type {Record<string, string>} */ (
    Object.fromEntries(new FormData(form))
  )
  const chosen = Object.entries(besides).filter(([, value]) => value)
  location.hash = address(subject, {from, to: later(last, 1), ...Object.fromEntries(chosen)})
}
