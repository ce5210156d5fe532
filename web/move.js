/** How a supervisor moves an agent to other queues, for a while or for good. */
import {showField} from './dialogs.js'
import {span, write} from './figures.js'
import {get} from './fresh.js'
import {inCentre, lasts, offerEnd} from './lasting.js'
import {centresZone, getQueues, getSites} from './lists.js'
import {make} from './page.js'
import {hasQueue, hasSite, leads, leadsForGood} from './part.js'
import {done, forecaster, propose, whyRefused} from './propose.js'
import {t} from './text.js'
import {sentences, when} from './words.js'

const HOUR_MS = 3_600_000
const HOURS = [1, 2, 4, 8, 24]
const GRADES = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]
/** Stands before the id of a queue in the name of its field. */
const QUEUE = 'queue:'
/** Are chosen instead of a length of time. A field in which nothing is chosen is empty, and means neither. */
const [BACK, FOR_GOOD] = ['back', 'for-good']

/**
 * @typedef {Record<string, number>} Grades by queue
 * @typedef {import('./queue.js').Queue} Queue
 * @typedef {import('./part.js').Agent & {
 *   name: string, state: string, revision: number, usual_queues: Grades,
 *   moved: {queues: Grades, home_site: string, until: string} | null,
 * }} Agent
 * @typedef {{site: string, name: string}} Site
 * @typedef {{queues: Grades, home_site: string}} Place
 * @typedef {Place & {for_ms: number | null}} Move for good without a time
 * @typedef {{hasQueue: (queue: string) => boolean, hasSite: (site: string) => boolean}} Choices
 */

/**
 * Reads what a move is planned from, and gives what opens the form.
 * @param {{agent: string}} whom
 * @param {import('./sign-in.js').Person} me
 */
export async function move({agent: id}, me) {
  const path = `/v1/agents/${encodeURIComponent(id)}`
  const [{queues}, sites, found] = await Promise.all([getQueues(), getSites(), get(path)])
  /** @type {Agent} */
  let agent = found
  /** What the supervisor has seen in the form, and changed. @type {Place | undefined} */
  let from
  let opened = 0
  return () =>
    propose(
      'move',
      form => {
        prepare(form, me.supervises, agent, queues, sites)
        const foretell = forecaster()
        opened = Date.now()
        return async () => {
          offerEnd(form, true)
          const filled = new FormData(form)
          const to = start(agent, filled)
          if (from) refill(form, from, to)
          from = to
          narrow(form, choices(me.supervises, agent, isForGood(filled)), to)
          const chosen = new FormData(form)
          if (!isBack(chosen) && isAsNow(agent, wanted(agent, chosen))) return t('Nothing would change.')
          return plan(agent, queues, chosen, await foretell(considered(id, agent, chosen)), opened)
        }
      },
      async (filled, change) => {
        const more = {revision: agent.revision, reason: filled.get('reason')}
        const to = wanted(agent, filled, opened)
        try {
          if (isBack(filled)) await change(`${path}/move-back`, more)
          else if (isAsNow(agent, to)) return t('Nothing would change.')
          else if (to.for_ms !== null && to.for_ms <= 0) return t('That time has passed.')
          else await change(`${path}/move`, {...to, ...more})
          done(agent)
        } catch (error) {
          // Somebody else may have moved the agent.
          agent = await get(path).catch(() => agent)
          if (isBack(filled) && !agent.moved) return t('{name} serves the usual queues again.', {name: agent.name})
          throw error
        }
      },
    )
}

/**
 * To which queues and cities a supervisor may move an agent. Whoever leads the agent also takes them out of other queues.
 * @param {import('./part.js').Part} part
 * @param {Agent} agent
 * @param {boolean} isForGood
 * @returns {Choices}
 */
export function choices(part, agent, isForGood) {
  const isTheirs = isForGood ? leadsForGood(part, agent) : leads(part, agent)
  const places = isTheirs ? [usual(agent), place(agent)] : [isForGood ? usual(agent) : place(agent)]
  const isThere = (/** @type {string} */ queue) => places.some(({queues}) => Object.hasOwn(queues, queue))
  return {
    hasQueue: queue => hasQueue(part, queue) || (isTheirs && isThere(queue)),
    hasSite: site => (isTheirs && hasSite(part, site)) || places.some(({home_site: home}) => home === site),
  }
}

/**
 * @param {HTMLFormElement} form
 * @param {import('./part.js').Part} part
 * @param {Agent} agent
 * @param {Queue[]} queues
 * @param {Site[]} sites
 */
function prepare(form, part, agent, queues, sites) {
  const find = (/** @type {string} */ what) => /** @type {HTMLElement} */ (form.querySelector(what))
  const now = place(agent)
  write(find('h2'), t('{name}: other queues', {name: agent.name}))
  const rows = queues.map(({queue, name}) => {
    const grades = GRADES.map(grade => new Option(String(grade), String(grade), false, grade === now.queues[queue]))
    const grade = make('select', {name: QUEUE + queue}, new Option('–', ''), ...grades)
    return make('label', {className: 'check'}, grade, make('span', {}, name))
  })
  find('.choices').replaceChildren(...rows)
  const cities = sites.map(({site, name}) => new Option(name, site, false, site === now.home_site))
  find('[name=home_site]').replaceChildren(...cities)
  const spans = HOURS.map(hours => new Option(span(hours * HOUR_MS), String(hours * HOUR_MS)))
  // Whoever has only borrowed an agent has nothing to change for good.
  const hasSay = leadsForGood(part, agent) || queues.some(({queue}) => hasQueue(part, queue))
  const keep = hasSay ? [new Option(t('for good'), FOR_GOOD)] : []
  const back = agent.moved ? [new Option(t('no longer: back to the usual queues'), BACK)] : []
  find('[name=for_ms]').replaceChildren(...spans, ...keep, ...back)
}

/** The fields of the queues. @param {HTMLFormElement} form @returns {NodeListOf<HTMLInputElement>} */
const gradesIn = form => form.querySelectorAll('.choices select')

/** The queue of a field. @param {HTMLInputElement} field */
const queueOf = ({name}) => name.slice(QUEUE.length)

/**
 * Shows only what the supervisor may choose. The agent stays in the other queues.
 * @param {HTMLFormElement} form
 * @param {Choices} may
 * @param {Place} from where the agent is
 */
function narrow(form, may, {home_site: home}) {
  for (const field of gradesIn(form)) showField(field, may.hasQueue(queueOf(field)))
  const cities = /** @type {HTMLSelectElement} */ (form.elements.namedItem('home_site'))
  for (const city of cities.options) city.hidden = city.disabled = !may.hasSite(city.value)
  if (!may.hasSite(cities.value)) cities.value = home
}

/** Where an agent is without a move. @param {Agent} agent @returns {Place} */
const usual = ({usual_queues: queues, home_site}) => ({queues, home_site})

/** Where an agent is now. @param {Agent} agent @returns {Place} */
const place = agent => agent.moved ?? usual(agent)

/** What a move changes: one for good does not keep what was for a while. @param {Agent} agent @param {FormData} filled */
const start = (agent, filled) => (isForGood(filled) ? usual(agent) : place(agent))

/**
 * Shows another place, except where the supervisor has chosen something.
 * @param {HTMLFormElement} form
 * @param {Place} from what was shown before
 * @param {Place} to
 */
function refill(form, from, to) {
  /** @param {HTMLInputElement | HTMLSelectElement} field @param {string | number} [before] @param {string | number} [now] */
  const replace = (field, before = '', now = '') => {
    if (field.value === String(before)) field.value = String(now)
  }
  replace(/** @type {HTMLSelectElement} */ (form.elements.namedItem('home_site')), from.home_site, to.home_site)
  for (const field of gradesIn(form)) replace(field, from.queues[queueOf(field)], to.queues[queueOf(field)])
}

/** Whether a move is to end now. @param {FormData} filled */
const isBack = filled => filled.get('for_ms') === BACK

/** Whether it has no end. @param {FormData} filled */
const isForGood = filled => filled.get('for_ms') === FOR_GOOD

/**
 * What was filled in. The agent stays in queues that the supervisor does not see.
 * @param {Agent} agent
 * @param {FormData} filled
 * @param {number} [opened] when the form was opened
 * @returns {Move}
 */
export function wanted(agent, filled, opened) {
  const {queues} = start(agent, filled)
  const unseen = Object.entries(queues).filter(([queue]) => !filled.has(QUEUE + queue))
  const grades = [...filled].filter(([name, grade]) => name.startsWith(QUEUE) && grade)
  const chosen = grades.map(([name, grade]) => [name.slice(QUEUE.length), Number(grade)])
  return {
    queues: Object.fromEntries([...unseen, ...chosen]),
    home_site: String(filled.get('home_site')),
    for_ms: isForGood(filled) ? null : lasts(filled, centresZone(), Date.now(), opened),
  }
}

/** Whether a move would change nothing. @param {Agent} agent @param {Move} move */
function isAsNow(agent, {queues, home_site}) {
  const text = (/** @type {Grades} */ grades) => Object.entries(grades).sort().join()
  const now = place(agent)
  return !agent.moved && text(queues) === text(now.queues) && home_site === now.home_site
}

/** What a node is asked to foretell. @param {string} id @param {Agent} agent @param {FormData} filled */
function considered(id, agent, filled) {
  if (isBack(filled)) return {'end-move': {agent: id}}
  const {for_ms: time, ...where} = wanted(agent, filled)
  // Nothing of what follows at once depends on the time, which may not be chosen yet.
  return {'move-agent': {agent: id, ...where, for_ms: time === null ? null : HOUR_MS}}
}

/**
 * What it means for the agent and the queues.
 * @param {Agent} agent
 * @param {Queue[]} queues
 * @param {FormData} filled
 * @param {import('./propose.js').Forecast} forecast
 * @param {number} [opened] when the form was opened
 */
export function plan(agent, queues, filled, {refusal, queues: changed = []}, opened) {
  const refused = whyRefused({refusal})
  if (refused) return refused
  const move = isBack(filled) ? {queues: agent.usual_queues, for_ms: null} : wanted(agent, filled, opened)
  const names = queues.filter(({queue}) => Object.hasOwn(move.queues, queue)).map(({name}) => name)
  const changes = changed.map(({queue: id, agents_now: count, agents_then: then}) => {
    const {name, waiting} = queues.find(({queue}) => queue === id) ?? {name: id, waiting: 0}
    return t('{name}: agents {count} → {then}, waiting {waiting}.', {name, count, then, waiting})
  })
  const all = [
    names.length ? t('Then serves: {queues}.', {queues: names.join(', ')}) : t('Then serves no queue.'),
    ...changes,
    ...(refusal ? [sentences([t('no city can tell now what follows')])] : []),
  ]
  if (move.for_ms) all.push(t('Goes back to the usual queues: {time}.', {time: when(Date.now() + move.for_ms)}))
  const there = move.for_ms && inCentre(Date.now() + move.for_ms, centresZone())
  if (there) all.push(t('That is {time} in the centre.', {time: there}))
  else if (isForGood(filled)) all.push(t('This is for good.'))
  if (agent.moved) all.push(t('The move until {time} is over then.', {time: when(agent.moved.until)}))
  return all.join(' ')
}
