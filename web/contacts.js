/** The contacts behind a number, those that a lead looks for, and those that are there now. */
import {clock, keep, moment, write} from './figures.js'
import {isSearch, showSearch, sought} from './finding.js'
import {get, time} from './fresh.js'
import {Refusal} from './link.js'
import {getQueues, getSites} from './lists.js'
import {inOrder} from './order.js'
import {make} from './page.js'
import {hasContact} from './part.js'
import {presentDay} from './period.js'
import {openRecord} from './record.js'
import {agentName, agentOf, knowAgents} from './roster.js'
import {stopwatch} from './stopwatch.js'
import {numberIn} from './targets.js'
import {nameOf, t} from './text.js'
import {isUnanswered, redirect} from './waiting.js'
import {beside, customer, doing, ending, kind, missing, whyNot} from './words.js'

const LIVE_MAX = 200
/** Letters of notes in a line. All of them are there when somebody opens it. */
const NOTES_SHOWN = 120
/** So many are enough to begin with, or whatever was found in this time: a gateway looks at some contacts at a time. */
const FOUND = 20
const PATIENCE_MS = 5_000
/** A file and paper get no further page once they have so many contacts, and this is the size of their pages. */
const SAVED_MAX = 10_000
const SAVED_PAGE = '1000'
/** The columns of the customer and of the result. */
const [CUSTOMER, RESULT] = [1, 6]
/** Also of those that are there now: e-mails may have waited for days. @type {Intl.DateTimeFormatOptions} */
const ARRIVED = {dateStyle: 'short', timeStyle: 'medium'}

const place = /** @type {HTMLElement} */ (document.getElementById('contacts'))
const more = /** @type {HTMLButtonElement} */ (document.getElementById('more'))
const find = (/** @type {string} */ what) => /** @type {HTMLElement} */ (place.querySelector(what))

/** What the list is of: what contacts are counted as in reports. @param {URLSearchParams} query */
const title = query =>
  ({
    offered: t('Came'),
    answered: t('Answered'),
    'in-target': t('Answered in time'),
    abandoned: t('Gave up'),
    rejected: t('Turned away'),
    transferred: t('Passed on'),
    declined: t('Declined by an agent'),
    'rang-in-vain': t('Rang, and nobody answered'),
    repeat: t('Came again'),
    resolved: t('Settled at once'),
    called: t('Calls made'),
    reached: t('Calls answered'),
  })[query.get('counted_as') ?? ''] ?? (query.has('call_back') ? t('To call back') : t('Contacts'))

/** The names of queues, and of cities. @type {Map<string | null, string>[]} */
let [names, cities] = [new Map(), new Map()]
/** The results that agents choose from. @type {import('./contact.js').Disposition[]} */
let results = []
/** @type {import('./queue.js').Queue[]} */
let queues = []

/** Reads contacts, and the names of queues, agents and cities. @param {string} path */
async function read(path) {
  const [answer, list, sites] = await Promise.all([get(path), getQueues(), getSites(), knowAgents()])
  queues = list.queues
  names = new Map(queues.map(({queue, name}) => [queue, name]))
  cities = new Map(sites.map(({site, name}) => [site, name]))
  return answer
}

/**
 * `cells` and what they are ordered `by` are in the order of the columns. `open` shows all of the contact, or what can be done
 * with it.
 * @typedef {{key: string, cells: (string | null)[], by: import('./order.js').Value[], open?: () => void}} Line
 */

/**
 * What agents have said of a contact, also after its end. Each of them sends all of their own text, so a line that another one
 * begins with is left out.
 * @param {any} contact
 * @returns {{disposition: string | null, notes: string}}
 */
export function noted(contact) {
  const all = [contact, ...contact.amendments]
  const lines = [...new Set(all.flatMap(({notes}) => notes?.split('\n') ?? []))]
  const whole = lines.map(line => (line && lines.findLast(other => other.startsWith(line))) || line)
  const notes = all.length > 1 ? [...new Set(whole)].join('\n') : (contact.notes ?? '')
  return {disposition: all.findLast(one => one.disposition != null)?.disposition ?? null, notes}
}

/** @param {any} contact @returns {Line} */
function closed(contact) {
  const {outcome, arrived_ms: arrived, entered_queue_ms: entered, answered_ms: answered, closed_ms: end} = contact
  const {name, number} = customer(contact)
  const waited_ms = (answered ?? end) - (entered ?? arrived)
  const {disposition, notes} = noted(contact)
  const result = results.find(({id}) => id === disposition)
  const letters = [...notes]
  const shortened = letters.length > NOTES_SHOWN ? `${letters.slice(0, NOTES_SHOWN).join('')}…` : notes
  const cells = [
    moment(arrived, ARRIVED),
    beside([kind(contact.channel), name, number]),
    names.get(contact.queue) ?? contact.queue,
    clock(waited_ms),
    agentName(contact.agent),
    answered ? clock(contact.talk_ms) : '',
    beside([result ? nameOf(result) : disposition, shortened]) || ending({outcome, waited_ms}),
  ]
  const by = [arrived, name, cells[2], waited_ms, cells[4], answered ? contact.talk_ms : null, cells[6]]
  const open = async () => {
    try {
      // The list has the whole record already. This request puts it into the audit log as opened.
      await get(`/v1/contacts/${encodeURIComponent(contact.contact)}`)
    } catch (error) {
      return write(find('.note'), whyNot(error))
    }
    const headings = [...place.querySelectorAll('thead th')].map(({textContent}) => textContent ?? '')
    const known = /** @type {[string, string][]} */ (headings.map((heading, at) => [heading, cells[at] ?? '']))
    known[RESULT][1] = (result ? nameOf(result) : disposition) ?? ending({outcome, waited_ms})
    return openRecord(contact, known, notes)
  }
  return {key: `${contact.contact} ${end}`, cells, by, open}
}

/** What opens the call to a customer on the agent's page, if there is a number and the queue has calls. @param {any} contact */
function calling({queue, attributes: {callback, from} = {}}) {
  const call = numberIn(callback || from || '')
  const hasCalls = queues.some(one => one.queue === queue && one.channels.includes('voice'))
  return call && hasCalls ? {open: () => location.assign(`/#${new URLSearchParams({call, queue})}`)} : {}
}

/** @param {any} contact @param {import('./sign-in.js').Person} me @returns {Line} */
function open(contact, me) {
  const arrived = Date.parse(contact.arrived_at)
  const isWaiting = ['queued', 'stranded', 'scheduled'].includes(contact.state)
  const {name, number} = customer(contact, contact.contact)
  const cells = [
    moment(arrived, ARRIVED),
    beside([kind(contact.channel), name, number]),
    names.get(contact.queue) ?? contact.queue,
    isWaiting ? clock(time() - arrived) : '',
    agentName(contact.agent),
    '',
    isWaiting ? t('waiting') : doing(contact),
  ]
  const isTheirs = hasContact(me.supervises, contact.queue, agentOf(contact.agent))
  const canSteer = isUnanswered(contact) && me.roles.includes('supervisor') && isTheirs
  const by = [arrived, name, cells[2], isWaiting ? time() - arrived : null, cells[4], null, cells[6]]
  return {key: contact.contact, cells, by, ...(canSteer ? {open: () => redirect(contact, queues, me)} : {})}
}

/**
 * @param {string} title
 * @param {Line[]} lines
 * @param {URLSearchParams} query
 * @param {string} [note]
 * @param {boolean} [isAll] whether there are no more
 */
function showAll(title, lines, query, note = '', isAll = true) {
  const [queue, agent, site] = ['queue', 'agent', 'site'].map(name => query.get(name))
  const whose = [names.get(queue) ?? queue, agentName(agent), cities.get(site) ?? site]
  write(find('h1'), beside([title, ...whose]))
  write(find('.note'), [lines.length || !isAll ? '' : t('There are none.'), note].filter(Boolean).join(' '))
  const row = () => make('tr', {}, ...Array.from({length: 7}, () => make('td')))
  const ordered = inOrder(find('table'), lines, ({by}) => by)
  keep(find('tbody'), ordered, ({key}) => key, row, (element, {cells, open}) => {
    const whom = element.children[CUSTOMER]
    if (Boolean(open) !== Boolean(whom.firstElementChild)) whom.replaceChildren(...(open ? [make('button')] : []))
    if (open) whom.firstElementChild.onclick = open
    cells.forEach((text, at) => write(element.children[at].firstElementChild ?? element.children[at], text ?? ''))
  })
}

/** Adds the next page of a list, once for all who want it meanwhile. @param {any} answer @param {{limit?: string}} [size] */
function goOn(answer, size = {}) {
  answer.coming ??= addPage(answer, size).finally(() => (answer.coming = undefined))
  return answer.coming
}

/** @param {any} answer @param {{limit?: string}} size */
async function addPage(answer, size) {
  const asked = new URLSearchParams({...Object.fromEntries(answer.asked), ...size, after: answer.next})
  const {contacts: rest, next} = await get(`/v1/reports/contacts?${asked}`)
  Object.assign(answer, {contacts: [...answer.contacts, ...rest], next})
}

/**
 * Reads the first page of a list again as an export, and marks the later pages alike, so that the audit log has the export.
 * @param {any} answer
 * @param {(query: URLSearchParams) => Promise<object>} readFirstPage
 */
async function restartAsExport(answer, readFirstPage) {
  await answer.coming
  const asked = new URLSearchParams({...Object.fromEntries(answer.asked), export: 'true'})
  try {
    Object.assign(answer, await readFirstPage(asked), {asked})
  } catch (error) {
    // A gateway of the previous release does not know the parameter.
    if (!(error instanceof Refusal && error.status === 400)) throw error
  }
}

/** Those that are closed. @type {import('./floor.js').View} */
export const contacts = {
  place: 'contacts',
  isLive: false,
  async read(query) {
    const asked = isSearch(query) ? sought(query, presentDay(await get('/v1/sites'))) : query
    const [answer, choices] = await Promise.all([
      read(`/v1/reports/contacts?${asked}`),
      // Without their names, results have their ids.
      get('/seat/choices').catch(() => undefined),
    ])
    results = choices?.dispositions ?? results
    const found = {...answer, asked}
    const passed = stopwatch()
    while (isSearch(query) && found.next && found.contacts.length < FOUND && passed() < PATIENCE_MS) await goOn(found)
    return found
  },
  startExport: answer =>
    restartAsExport(answer, query =>
      get(`/v1/reports/contacts?${new URLSearchParams({...Object.fromEntries(query), limit: SAVED_PAGE})}`),
    ),
  async goOn(answer) {
    if (!answer.next || answer.contacts.length >= SAVED_MAX) return false
    await goOn(answer, {limit: SAVED_PAGE})
    return true
  },
  show(answer, query, me) {
    // Whoever takes contacts calls back from here.
    const isCalled = me.agent && query.has('call_back')
    const lines = answer.contacts.map(contact => ({...closed(contact), ...(isCalled ? calling(contact) : {})}))
    const notAll = answer.next && lines.length ? t('There are more than these {count}.', {count: lines.length}) : ''
    showAll(title(query), lines, query, [notAll, missing(answer)].filter(Boolean).join(' '), !answer.next)
    showSearch(isSearch(query) ? answer.asked : undefined, names, results)
    more.hidden = !answer.next
    more.onclick = async () => {
      more.disabled = true
      try {
        await goOn(answer)
        contacts.show(answer, query, me)
      } catch (error) {
        write(find('.note'), whyNot(error))
      }
      more.disabled = false
    }
  },
}

/**
 * Those that are there now, from this place on. Several states are asked for one by one.
 * @param {URLSearchParams} query
 * @param {number} skip
 * @param {number} limit
 */
async function readLive(query, skip, limit) {
  const states = (query.get('state') ?? '').split(',')
  const page = {skip: String(skip), limit: String(limit)}
  const answers = await Promise.all(
    states.map(state => {
      const one = new URLSearchParams({...Object.fromEntries(query), state, ...page})
      if (!state) one.delete('state')
      return read(`/v1/contacts?${one}`)
    }),
  )
  const all = answers.flatMap(({contacts}) => contacts)
  const contacts = once(all)
  const total = answers.reduce((sum, {total}) => sum + total, 0) - all.length + contacts.length
  return {...answers[0], contacts, total}
}

/** One that changed its state meanwhile is in two answers. @param {any[]} contacts @returns {any[]} */
const once = contacts => [...new Map(contacts.map(one => [one.contact, one])).values()]

/** @type {import('./floor.js').View} */
export const live = {
  place: 'contacts',
  isLive: true,
  read: async query => ({...(await readLive(query, 0, LIVE_MAX)), asked: query, next: 0}),
  startExport: answer =>
    restartAsExport(answer, async query => ({...(await readLive(query, 0, Number(SAVED_PAGE))), next: Number(SAVED_PAGE)})),
  async goOn(answer) {
    if (answer.next >= answer.total || answer.contacts.length >= Math.min(answer.total, SAVED_MAX)) return false
    const from = answer.next
    answer.next += Number(SAVED_PAGE)
    const {contacts, total} = await readLive(answer.asked, from, Number(SAVED_PAGE))
    // It begins anew: places have changed since the first page.
    Object.assign(answer, {contacts: from ? once([...answer.contacts, ...contacts]) : contacts, total})
    return contacts.length > 0
  },
  show({contacts, total}, query, me) {
    const lines = contacts.map(contact => open(contact, me))
    showAll(query.get('state') === 'queued' ? t('Waiting') : t('Contacts now'), lines, query)
    if (total > contacts.length) write(find('.note'), t('{shown} of {total}', {shown: contacts.length, total}))
    showSearch(undefined, names, results)
    more.hidden = true
  },
}
