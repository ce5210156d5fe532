/** The contact centre at this moment: queues against their targets, and agents by what they do. */
import {closeOrOpen} from './closing.js'
import {offerAll} from './dialogs.js'
import {clock, copy, keep, percent, write} from './figures.js'
import {getSeldom, time} from './fresh.js'
import {getCities, getQueues} from './lists.js'
import {news} from './news.js'
import {inOrder} from './order.js'
import {make} from './page.js'
import {hasQueue} from './part.js'
import {aim, draw, levelOf, standing} from './queue.js'
import {everyAgent, grouped, whyAway} from './roster.js'
import {showSite} from './site.js'
import {offerSteering} from './steer.js'
import {t} from './text.js'

/** Agents of a group that are shown. A filter finds the others. */
const SHOWN_MAX = 50
const QUARTER_MS = 900_000

const $ = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id))
const filter = /** @type {HTMLFormElement} */ ($('filter'))

/** @type {import('./floor.js').View} */
export const now = {
  place: 'now',
  isLive: true,
  async read(query) {
    const [{queues, as_of}, {sites, alarms}, agents] = await Promise.all([
      getQueues(),
      getCities(),
      everyAgent(Object.fromEntries(query)),
    ])
    return {queues, sites, alarms, agents, as_of}
  },
  show({queues, sites, alarms, agents}, query, me) {
    const names = new Map(queues.map(({queue, name}) => [queue, name]))
    const table = /** @type {Element} */ ($('queues').closest('table'))
    keep($('queues'), inOrder(table, queues, values), ({queue}) => queue, () => copy('queue'), (row, queue) => {
      const button = /** @type {HTMLButtonElement} */ (row.querySelector('button'))
      const closes = me.roles.some(role => ['supervisor', 'operator'].includes(role))
      button.disabled = !closes || !hasQueue(me.closes, queue.queue)
      button.onclick = () => closeOrOpen(queue, names)
      showQueue(row, queue)
    })
    keep($('sites'), sites, ({site}) => site, () => make('li'), showSite)
    const line = () => make('li', {}, make('span'), make('small'))
    keep($('news'), news(queues, sites, alarms), ({key}) => key, line, (row, {text, advice, critical}) => {
      row.children[0].classList.toggle('bad', critical)
      write(row.children[0], `▲ ${text}`)
      write(row.children[1], advice)
    })
    if (document.activeElement !== field('text')) field('text').value = query.get('text') ?? ''
    offerAll(field('queue'), [...names], query.get('queue'))
    offerAll(field('site'), sites.map(({site, name}) => [site, name]), query.get('site'))
    link($('team-link'), t('Agents'), 'team', Object.fromEntries(query))
    const groups = grouped(agents, sites)
    $('nobody').hidden = groups.length > 0
    keep($('agents'), groups, ({name}) => name, () => copy('group'), (element, {members, title}) => {
      const [heading, list, more] = element.children
      const shown = members.slice(0, SHOWN_MAX)
      const count = members.length - shown.length
      write(heading, title)
      keep(list, shown, ({agent}) => agent, () => copy('agent'), (row, agent) => showAgent(row, agent, names, me))
      write(more, count ? t('{count} more: look for them by name, queue or city.', {count}) : '')
    })
  },
}

/** @param {HTMLElement} row @param {import('./queue.js').Queue} queue */
function showQueue(row, queue) {
  const {queue: id, judged_by: judged, waiting, longest_wait_ms: longest, agents} = queue
  const [name, level, curve, waits, wait, busy, free, answered, lost] = row.children
  row.dataset.level = standing(queue)
  write(name.children[0], queue.open ? queue.name : t('{name} (closed)', {name: queue.name}))
  // A gateway of an earlier release does not say it, and takes the quarter of an hour that runs and the one before.
  const from = new Date(judged?.from_ms ?? Math.floor(time() / QUARTER_MS - 1) * QUARTER_MS).toISOString()
  link(level.children[0], percent(levelOf(queue)), 'contacts', {queue: id, counted_as: 'offered', from})
  write(level.children[1], queue.unserved ? t('nobody is there for them') : aim(queue))
  const levels = draw(curve.children[0], queue, time())
  const [least, most] = [Math.min(...levels), Math.max(...levels)].map(percent)
  const heard = levels.length ? t('from {least} to {most}', {least, most}) : t('nothing yet')
  curve.children[0].setAttribute('aria-label', heard)
  link(waits.children[0], waiting, 'live', {queue: id, state: 'queued'})
  write(wait, longest === null ? '' : clock(longest))
  link(busy.children[0], queue.with_agents, 'live', {queue: id, state: 'connected,held,wrap-up'})
  link(free.children[0], agents.free, 'now', {queue: id})
  const today = todayOf(id)
  link(answered.children[0], today.answered ?? '–', 'contacts', {queue: id, counted_as: 'answered'})
  link(lost.children[0], today.abandoned ?? '–', 'contacts', {queue: id, counted_as: 'abandoned'})
}

/** What a queue had today. Without a report, nobody knows it. @param {string} id @returns {{answered?: number, abandoned?: number}} */
function todayOf(id) {
  const report = getSeldom('/v1/reports/queues')
  // A queue without a row had no contacts.
  const none = report ? {answered: 0, abandoned: 0} : {}
  return report?.rows.find(row => row.id === id)?.contacts ?? none
}

/** What the columns of a queue are ordered by. @param {import('./queue.js').Queue} queue @returns {import('./order.js').Value[]} */
function values(queue) {
  const {queue: id, name, waiting, longest_wait_ms: longest, with_agents: busy, agents} = queue
  const {answered, abandoned} = todayOf(id)
  return [name, levelOf(queue), null, waiting, longest, busy, agents.free, answered, abandoned]
}

/**
 * A number that leads to what is behind it.
 * @param {Element} element
 * @param {string | number} text
 * @param {string} view
 * @param {Record<string, string>} query
 */
function link(element, text, view, query) {
  write(element, text)
  const address = `#${view}?${new URLSearchParams(query)}`
  if (element.getAttribute('href') !== address) element.setAttribute('href', address)
}

/**
 * @param {HTMLElement} row
 * @param {import('./roster.js').Agent} agent
 * @param {Map<string, string>} names of queues
 * @param {import('./sign-in.js').Person} me
 */
function showAgent(row, agent, names, me) {
  const button = /** @type {HTMLButtonElement} */ (row.children[0])
  const [name, work, since] = button.children
  offerSteering(button, agent, me)
  write(name, agent.name)
  const queues = [...new Set(agent.contacts.map(({queue}) => names.get(queue)))]
  write(work, queues.join(', ') || whyAway(agent, getSeldom('/seat/choices')?.reasons ?? []))
  write(since, clock(time() - Date.parse(agent.since)))
}

/** A field of the filter. @param {string} name */
const field = name => /** @type {HTMLInputElement} */ (filter.elements.namedItem(name))

$('find').onclick = () => field('text').focus()
filter.oninput = () => {
  const filled = /** @type {[string, string][]} */ ([...new FormData(filter)].filter(([, value]) => value !== ''))
  // The history has no step for each letter.
  location.replace(`#now?${new URLSearchParams(filled)}`)
}
filter.onsubmit = event => {
  event.preventDefault()
  // Enter takes the first one that was found.
  $('agents').querySelector('button')?.focus()
}
