/**
 * The wallboard: a page for a screen that nobody touches for weeks. One loop reads, one timer shows, and nothing grows
 * with time. `/wall#queues=billing,sales` shows these queues only, and `/wall#key=qc_…` signs the screen in.
 */
import {clock, copy, keep, moment, percent, write} from './figures.js'
import {answered, failed, isOld, time} from './fresh.js'
import {useKeys} from './keys.js'
import {getCities, getQueues} from './lists.js'
import {news} from './news.js'
import {make} from './page.js'
import {aim, draw, isBelow, lacksCurves, levelOf, standing} from './queue.js'
import {everyAgent, grouped} from './roster.js'
import {person} from './sign-in.js'
import {endsSoon} from './signed-in.js'
import {showSite} from './site.js'
import {language, setLanguage, t} from './text.js'
import {isReplaced} from './version.js'
import {warn} from './warning.js'
import {isolated} from './words.js'

const READ_EVERY_MS = 2_000
/** Reads between two looks at the version of the page. */
const SELDOM = 15
/** A list of a thousand agents has a third of a megabyte, and is read every second time only. */
const AGENTS_PER_READ = 500
/** Queues at one time. More take turns. */
const QUEUES_MAX = 12
const TURN_MS = 12_000
const LONGEST_SHOWN = 3

/**
 * @typedef {import('./queue.js').Queue} Queue
 * @typedef {import('./site.js').Site} Site
 */

const $ = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id))

/** @type {import('./sign-in.js').Person | undefined} */
let me
/**
 * @type {{
 *   queues: Queue[], sites: Site[], alarms: import('./alarms.js').Alarm[], agents: import('./roster.js').Agent[],
 * }}
 */
let seen = {queues: [], sites: [], alarms: [], agents: []}

async function follow() {
  // At once: the page of a slow gateway came from the browser, which keeps newer files as soon as they are there.
  renew()
  for (let turn = 1; ; turn++) {
    try {
      me ??= await person()
      if (turn % SELDOM === 0) renew()
      await read(turn)
    } catch (error) {
      if (failed(error)) location.reload()
    }
    await new Promise(done => setTimeout(done, READ_EVERY_MS))
  }
}

/** @param {number} turn */
async function read(turn) {
  const wantsAgents = turn % Math.ceil((seen.agents.length + 1) / AGENTS_PER_READ) === 0
  const [{queues, as_of}, {sites, alarms}, agents] = await Promise.all([
    getQueues(),
    getCities(),
    wantsAgents ? everyAgent() : seen.agents,
  ])
  seen = {queues, sites, alarms, agents}
  answered(as_of)
}

async function renew() {
  if (await isReplaced()) location.reload()
}

function show() {
  const now = time() || Date.now()
  write($('day'), moment(now, {weekday: 'long', day: 'numeric', month: 'long'}))
  write($('time'), time() ? moment(now, {timeStyle: 'medium'}) : '')
  $('wall').classList.toggle('old', isOld())
  warn()

  const wanted = new URLSearchParams(location.hash.slice(1)).get('queues')?.split(',')
  const queues = seen.queues.filter(({queue}) => wanted?.includes(queue) ?? true)
  showQueues(queues)
  const atWork = seen.agents.filter(({state}) => state !== 'offline')
  keep($('agents'), grouped(atWork, seen.sites), ({name}) => name, () => copy('group'), showGroup)
  keep($('sites'), seen.sites, ({site}) => site, () => make('li'), showSite)
  showNews(queues)
}

/** @param {Queue[]} queues */
function showQueues(queues) {
  const turns = Math.ceil(queues.length / QUEUES_MAX) || 1
  const turn = Math.floor(performance.now() / TURN_MS) % turns
  const each = Math.ceil(queues.length / turns)
  const area = $('queues')
  const columns = bestColumns(each, area.clientWidth, area.clientHeight)
  area.style.setProperty('--columns', String(columns))
  area.style.setProperty('--rows', String(Math.ceil(each / columns)))
  keep(area, queues.slice(turn * each, (turn + 1) * each), ({queue}) => queue, () => copy('queue'), showQueue)
  write($('page'), turns > 1 ? `${turn + 1}/${turns}` : '')
}

/**
 * The number of columns that gives tiles the most room.
 * @param {number} count
 * @param {number} width
 * @param {number} height
 */
function bestColumns(count, width, height) {
  let [best, most] = [1, 0]
  for (let columns = 1; columns <= count; columns++) {
    // What stands in a tile is wider than high.
    const room = Math.min(width / columns / 1.5, height / Math.ceil(count / columns))
    if (room > most) [best, most] = [columns, room]
  }
  return best
}

/** @param {HTMLElement} tile @param {Queue} queue */
function showQueue(tile, queue) {
  const {waiting, longest_wait_ms: longest} = queue
  const [name, number, svg, goal, waits] = tile.children
  tile.dataset.level = standing(queue)
  write(name, queue.name)
  write(number, percent(levelOf(queue)))
  draw(svg, queue, time())
  write(goal, queue.unserved ? t('nobody is there for them') : aim(queue))
  write(waits.children[0], waiting ? t('{count} waits', '{count} wait', {count: waiting}) : t('nobody waits'))
  write(waits.children[1], waiting && longest !== null ? t('longest {time}', {time: clock(longest)}) : '')
}

/** @param {HTMLElement} element @param {ReturnType<typeof grouped>[0]} group */
function showGroup(element, {name, members, title}) {
  const [heading, list] = element.children
  element.className = name
  element.style.flexGrow = String(members.length)
  write(heading, title)
  const longest = members.slice(0, LONGEST_SHOWN)
  keep(list, longest, ({agent}) => agent, () => copy('agent'), (row, {name, since}) => {
    write(row.children[0], name)
    write(row.children[1], clock(time() - Date.parse(since)))
  })
}

/** Shows what is wrong, the worst first, and below it what to do about it. @param {Queue[]} queues */
function showNews(queues) {
  // Some of them have their turn later.
  const below = queues.length > QUEUES_MAX ? queues.filter(isBelow) : []
  // The clock of this computer may be wrong.
  const ends = endsSoon(me, time())
  const others = [
    below.map(queue => `▼ ${isolated(queue.name)} ${percent(levelOf(queue))}`).join('  '),
    ends ? t('Somebody has to sign in here again by {time}.', {time: moment(ends, {timeStyle: 'short'})}) : '',
    lacksCurves() ? t('The curves of the last hours are missing.') : '',
  ]
  const all = [...news(queues, seen.sites, seen.alarms), ...others.filter(Boolean).map(text => ({text, advice: ''}))]
  const {text, advice} = all[Math.floor(performance.now() / TURN_MS) % all.length] ?? {text: '', advice: ''}
  write($('news'), text)
  write($('advice'), advice)
  // Its room stays while something else has its turn, so that nothing moves.
  $('advice').hidden = all.every(({advice}) => !advice)
}

/** Keeps the screen on. Browsers let it go when the page is hidden, and may refuse. */
function stayAwake() {
  if (document.visibilityState === 'visible') navigator.wakeLock?.request('screen').catch(() => {})
}

$('full').onclick = () =>
  document.fullscreenElement ? document.exitFullscreen() : document.documentElement.requestFullscreen()
$('language').onclick = () => {
  const all = ['uk', 'ru', 'en']
  setLanguage(all[(all.indexOf(language()) + 1) % all.length])
}
useKeys(make('input', {type: 'checkbox'}))
document.addEventListener('visibilitychange', stayAwake)
stayAwake()
setInterval(show, 1_000)
follow()
