/** Checks that the dashboard's plans state the same facts as the CLI's, whose test reads the same cases. */
import './environment.js'
import assert from 'node:assert/strict'
import {readFileSync} from 'node:fs'
import {test} from 'node:test'
import {describeStateChange} from '../../app/screens/dashboard/actions/agent-state.js'
import {describeClosure, describeReopening} from '../../app/screens/dashboard/actions/close-queue.js'
import {describeContactMove} from '../../app/screens/dashboard/actions/waiting-contact.js'

const plans = JSON.parse(readFileSync(new URL('../../../crates/test-support/plans.json', import.meta.url), 'utf8'))

/** The phrases that the dashboard words differently. The dialog itself adds a closure's end. */
const WEB_WORDING = [
  ['closed until {time}', ''],
  [', for now', ''],
  ['are called back in order of arrival', 'get a callback'],
  ['is called back', 'gets a callback'],
  [/(contacts? (is|are) REJECTED)(?<=^\d.*)/, 'waiting $1'],
  ['this replaces the current closure until {before}', 'replaces the closure that lasts until 21 Dec 2030'],
  ['accepts contacts again during its opening hours', 'follows its opening hours again'],
  ['accepts contacts again', 'new contacts are accepted'],
  [/^the requested queue is CLOSED.*/, 'the chosen queue is closed, and overflows'],
  [/^ready$/, 'the agent is available for contacts'],
  [/^not ready$/, 'the agent gets no new contacts, and sees your reason'],
  ['not ready after current contacts', 'the agent finishes the current contacts first, and sees your reason'],
  [/^offline/, 'the agent goes offline'],
]

function assertSameFacts(sentences, says) {
  const reword = text => WEB_WORDING.reduce((result, pair) => result.replace(...pair), plans.cli_wording[text] ?? text)
  const normalise = texts =>
    texts.flatMap(text => (text ? text.toLowerCase().replace(/[.,]/g, '').split('; ') : [])).sort()
  assert.deepEqual(normalise(sentences), normalise(says.map(reword)))
}

/** A rejected action shows the node's error instead of a plan. */
const accepted = cases => cases.filter(({to, then}) => to && !then?.refused)

test('closing and reopening a queue', ({mock}) => {
  mock.method(Date, 'now', () => Date.parse('2027-03-02'))
  // Only a manually closed queue has a Reopen button.
  for (const {to, queue, then = {}, newcomers, says} of plans.queues.filter(
    it => it.to !== 'open' || it.queue.closed_until,
  )) {
    const fates = Object.entries(then).map(([state, contacts]) => ({queue: 'billing', state, contacts}))
    const [centre, predicted] = [{queues: []}, {fates, newcomers}]
    if (to === 'open') assertSameFacts(describeReopening(centre, 'billing', predicted), says)
    else assertSameFacts(describeClosure(centre, {queue: 'billing', ...queue}, predicted), says)
  }
})

test('moving a contact', () => {
  for (const {contact, to, then, says} of accepted(plans.contacts)) {
    const centre = {queues: [{queue: 'general', ...to, agents: {free: to.free}}], agents: []}
    const fates = [{state: then.stage, first: ['c-1'], ...then}]
    assertSameFacts(describeContactMove(centre, {contact: 'c-1', ...contact}, 'general', {fates}), says)
  }
})

test('changing an agent’s status', () => {
  for (const {to, then, says} of accepted(plans.agents)) {
    assertSameFacts(describeStateChange('anna', to, {agents: then ? [{agent: 'anna', ...then}] : []}), says)
  }
})
