/** The supervisor's page. What it shows stands in the address, so that a link opens the same again. */
import {contacts, live} from './contacts.js'
import {moment, write} from './figures.js'
import {save} from './export.js'
import {answered, begin, failed, getSeldom, time} from './fresh.js'
import {useKeys} from './keys.js'
import {Refusal} from './link.js'
import {now} from './now.js'
import {offerOrder, showOrder} from './order.js'
import {plea} from './queue.js'
import {report} from './report.js'
import {makeWallboard} from './screen.js'
import {person, signOut} from './sign-in.js'
import {end, leave, watch} from './signed-in.js'
import {isAboutTimes, states} from './states.js'
import {team} from './team.js'
import {inEachLanguage, offerLanguages} from './text.js'
import {warn} from './warning.js'
import {whyNot} from './words.js'

const READ_EVERY_MS = 2_000
const TROUBLE_MS = 8_000

/**
 * @typedef {import('./sign-in.js').Person} Person
 * @typedef {{
 *   place: string, isLive: boolean, read: (query: URLSearchParams) => Promise<any>,
 *   show: (answer: any, query: URLSearchParams, me: Person) => void, goOn?: (answer: any) => Promise<boolean>,
 *   startExport?: (answer: any) => Promise<void>,
 * }} View the element it stands in, and whether it is read again and again. `goOn` adds to a long list what files and paper have
 *   besides, a page at a time, and tells whether there was one
 */

/** @type {Record<string, View>} */
const VIEWS = {now, team, report, contacts, live, states}

const $ = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id))

/** @type {Person | undefined} */
let me
/** The address that is being read, and the one whose answer is here. @type {string | undefined} */
let reading
/** @type {{hash?: string, answer?: any}} */
let last = {}
/** The answer that is being read to its end: no newer one takes its place. @type {any} */
let growing
/** @type {View | undefined} */
let shown

/** The view and its values that the address names: `#contacts?queue=billing`. */
function here() {
  const [, name = '', text] = /^#?(\w*)\??(.*)$/.exec(location.hash) ?? []
  const query = new URLSearchParams(text)
  return {view: isAboutTimes(query) ? states : VIEWS[name] ?? now, query}
}

async function read() {
  const {hash} = location
  const {view, query} = here()
  if (document.hidden || reading === hash || (last.hash === hash && !view.isLive)) return
  reading = hash
  try {
    if (!me) {
      me = await person()
      watch(me.person)
    }
    const answer = await view.read(query)
    if (hash !== location.hash) return
    if (view.isLive) answered(answer.as_of)
    if (!last.answer) $('trouble').hidden = true
    if (!growing || growing !== last.answer || hash !== last.hash) last = {hash, answer}
    show()
  } catch (error) {
    if (failed(error)) end()
    else if (error instanceof Refusal && error.status < 500) refuse(hash, error)
  } finally {
    if (reading === hash) reading = undefined
  }
}

/** Says why there is no answer, and does not ask again. @param {string} hash @param {Refusal} error */
function refuse(hash, error) {
  last = {hash}
  complain(error)
}

/** @type {ReturnType<typeof setTimeout> | undefined} */
let quiet

/** @param {unknown} error */
function complain(error) {
  clearTimeout(quiet)
  write($('trouble'), whyNot(error))
  $('trouble').hidden = false
}

/** Does what a button of the menu says, or tells why not: whoever still has a contact stays. @param {() => unknown} deed */
async function attempt(deed) {
  try {
    await deed()
  } catch (error) {
    complain(error)
    quiet = setTimeout(() => ($('trouble').hidden = true), TROUBLE_MS)
  }
}

function show() {
  const {view, query} = here()
  for (const {place} of Object.values(VIEWS)) $(place).hidden = place !== view.place
  $(view.place).setAttribute('aria-busy', String(Boolean(growing) || last.hash !== location.hash))
  for (const link of /** @type {NodeListOf<HTMLAnchorElement>} */ (document.querySelectorAll('nav a'))) {
    const isHere = link.hash === '#now' ? view === now : link.hash === location.hash
    link.ariaCurrent = isHere ? 'page' : null
  }
  if (me && last.answer && last.hash === location.hash) {
    view.show(last.answer, query, me)
    tables().forEach(showOrder)
    const title = /** @type {HTMLElement} */ ($(view.place).querySelector('h1'))
    document.title = title.textContent ?? ''
    // Whoever has gone somewhere else reads from its beginning.
    if (shown && shown !== view) title.focus()
    shown = view
  }
  showTime()
}

/** @returns {HTMLTableElement[]} */
const tables = () => [...document.querySelectorAll('table')]

/** Reads the list that is shown to its end. False: somebody has gone somewhere else meanwhile. */
async function readOn() {
  const {view} = here()
  const {hash, answer} = last
  const isHere = () => hash === location.hash && answer === last.answer
  if (!view.goOn || !answer || !isHere()) return true
  growing = answer
  show()
  try {
    await view.startExport?.(answer)
    while ((await view.goOn(answer)) && isHere());
  } finally {
    growing = undefined
    show()
  }
  return isHere()
}

async function saveList() {
  if (!(await readOn())) return
  const list = tables().find(table => table.checkVisibility())
  if (list) save(list, document.title)
}

async function printList() {
  if (await readOn()) print()
}

function showTime() {
  const {view} = here()
  write($('time'), view.isLive && time() ? moment(time(), {timeStyle: 'medium'}) : '')
  warn(view.isLive || last.hash !== location.hash)
  // The queues of this moment stand beside their own pleas.
  const queues = view === now ? [] : getSeldom('/v1/queues')?.queues ?? []
  write($('plea'), queues.map(plea).filter(Boolean).join(' '))
}

function enter() {
  show()
  read()
}

addEventListener('hashchange', () => {
  // The age of what another view has shown says nothing about this one.
  begin()
  enter()
})
document.addEventListener('submit', ({target}) => {
  // Whoever asks for the same again wants what is new.
  if (!(/** @type {Element} */ (target).closest('main'))) return
  last = {}
  enter()
})
document.addEventListener('visibilitychange', () => document.hidden || enter())
offerLanguages(/** @type {HTMLSelectElement} */ ($('language')))
useKeys(/** @type {HTMLInputElement} */ ($('keys')))
$('sign-out').onclick = () => attempt(() => leave(signOut))
$('hang').onclick = () => attempt(() => me && makeWallboard(me))
$('save').onclick = () => attempt(saveList)
$('print').onclick = () => attempt(printList)
for (const table of tables()) offerOrder(table, show)
inEachLanguage(show)
setInterval(() => {
  showTime()
  read()
}, READ_EVERY_MS)
read()
