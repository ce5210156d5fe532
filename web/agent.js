/** The agent's page. What it shows follows from what the gateway says, and from the time. */
import {followDay, neededIn, showDay} from './day.js'
import {changeAbove, showContacts} from './desk.js'
import {moment, write} from './figures.js'
import {keepFor} from './kept.js'
import {useKeys} from './keys.js'
import {ask} from './link.js'
import {useMenu} from './menu.js'
import {called, namesOf} from './names.js'
import {showPast} from './past.js'
import {isAwake, wake} from './ring.js'
import {act, begin, sit} from './seat.js'
import {person} from './sign-in.js'
import {endsSoon} from './signed-in.js'
import {newsOfHome} from './site.js'
import {showStanding} from './standing.js'
import {inEachLanguage, offerLanguages, t} from './text.js'
import {guardTyping} from './typing.js'
import {beside, whyNot} from './words.js'

const SHOW_EVERY_MS = 250
const AGAIN_MS = 1_000
/** A change of the city takes less. */
const CUT_OFF_MS = 2_500
const TROUBLE_MS = 8_000
/** Lists of breaks and results change seldom, but also while agents work. */
const CHOICES_EVERY_MS = 600_000

const $ = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id))

/** @type {import('./sign-in.js').Person} */
let me
/** @type {import('./seat.js').Seat} */
let seat = {ahead: 0, lost: Date.now()}
let choices = {reasons: [], dispositions: [], cities: [], has_window: false, home: ''}

function show() {
  const {state, over, lost, city} = seat
  const contacts = state?.contacts ?? []
  const view = showContacts(state?.contacts, choices.dispositions, complain)
  const card = view?.card
  showStanding(seat, choices.reasons, card && Date.parse(view.contact.arrived_at) + card.waited_ms - seat.ahead)
  showPast($('past'), card, choices.dispositions, me?.person)
  showDay($('day'), $('day-note'), $('queues'))
  write($('who'), me ? `${me.name} ·` : '')
  write($('city'), city ? called('sites', city) : '')
  write($('line'), lost ? t('looking for a city that answers') : t('connected'))
  const isCutOff = lost !== undefined && !over && Date.now() - lost > CUT_OFF_MS
  changeAbove(() => {
    write($('outage'), state && !lost ? newsOfHome(state, choices.home) : '')
    write($('ends'), lastHour())
    $('cut-off').hidden = !isCutOff
    if (isCutOff) write($('cut-off'), cutOff(contacts.length > 0))
  })
  $('idle').hidden = contacts.length > 0
  $('begin').hidden = !over
  $('call').hidden = !state
  const [title, hint] = idle()
  write($('idle-title'), title)
  write($('idle-hint'), hint)
  const who = view ? view.find('.name').textContent : me?.name
  document.title = beside([$('state').textContent, who])
}

/** Says in good time that the agent has to sign in again. Empty: not soon. */
function lastHour() {
  const ends = endsSoon(me, Date.now() + seat.ahead)
  const time = ends ? moment(ends, {timeStyle: 'short'}) : ''
  return ends ? t('You have to sign in again at {time}. A conversation goes on until it is over.', {time}) : ''
}

/** What stands there while the agent has no contact. */
function idle() {
  const {state, over, by} = seat
  if (over === 'taken-over') return [t('You work elsewhere now'), t('You have logged in with another browser or by phone.')]
  if (over === 'forced') {
    const who = by && called('agents', by)
    const why = who ? t('{who} has ended your session.', {who}) : t('A supervisor has ended your session.')
    return [t('You were logged out'), why]
  }
  if (over) return [t('You have ended your work'), '']
  if (!state) return ['', '']
  if (state.presence.state !== 'ready') return [t('You get no contacts now'), neededIn()]
  return [t('The next contact comes to you'), isAwake() ? '' : t('Click anywhere, or the browser will not ring.')]
}

/** @param {boolean} hasContacts */
const cutOff = hasContacts =>
  hasContacts
    ? t('No city answers this page. Your conversation goes on, what you type is kept, and the page comes back by itself.')
    : t('No city answers this page. It comes back by itself.')

/** @type {ReturnType<typeof setTimeout> | undefined} */
let quiet

/** @param {unknown} error */
function complain(error) {
  write($('trouble'), whyNot(error))
  $('trouble').hidden = false
  stopComplaining()
}

/** Waits until the agent has read it, and can see what is so now. */
function stopComplaining() {
  clearTimeout(quiet)
  quiet = setTimeout(() => (seat.lost ? stopComplaining() : ($('trouble').hidden = true)), TROUBLE_MS)
}

/** Repeats it until a gateway answers. @template T @param {() => Promise<T>} read @returns {Promise<T>} */
async function insist(read) {
  for (;;) {
    try {
      return await read()
    } catch {
      await new Promise(done => setTimeout(done, AGAIN_MS))
    }
  }
}

async function readChoices() {
  choices = await ask('GET', '/seat/choices')
  // When the page goes to another city, it knows what that is called.
  namesOf('sites', choices.cities)
}

inEachLanguage(show)
setInterval(show, SHOW_EVERY_MS)
offerLanguages(/** @type {HTMLSelectElement} */ ($('language')))
useKeys(/** @type {HTMLInputElement} */ ($('keys')), true)
guardTyping()
$('begin').onclick = begin
$('closed').onclick = ({target}) => {
  const {medium} = /** @type {HTMLElement} */ (target).dataset
  if (medium) act({do: 'open-medium', medium}).catch(complain)
}
for (const touch of ['pointerdown', 'keydown']) addEventListener(touch, wake)

me = await insist(person)
// Supervisors who take no contacts have a page of their own.
if (!me.agent) location.replace('/floor')
else {
  keepFor(me.person)
  $('floor').hidden = !me.roles.some(role => ['viewer', 'supervisor', 'operator', 'admin'].includes(role))
  sit(news => {
    seat = news
    show()
  })
  const read = insist(readChoices)
  useMenu(me.person, () => read.then(() => choices), () => seat.state !== undefined, complain)
  await read
  followDay()
  setInterval(() => document.hidden || readChoices().catch(() => {}), CHOICES_EVERY_MS)
}
