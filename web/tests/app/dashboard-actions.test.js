import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {setTimeZone} from '../../app/core/format.js'
import {nextOccurrence} from '../../app/screens/dashboard/actions/duration.js'
import {monitorableContacts} from '../../app/screens/dashboard/actions/monitor.js'
import {applyGrades, startingPlacement} from '../../app/screens/dashboard/actions/move-rules.js'
import {cached} from '../../app/screens/dashboard/actions/preview.js'
import {eligibleQueues} from '../../app/screens/dashboard/actions/waiting-contact.js'
import {postMortem} from '../../app/screens/dashboard/incidents/post-mortem.js'
import {describeCaller} from '../../app/screens/dashboard/rescue.js'
import {toChange} from '../../app/screens/dashboard/workforce/scenario.js'

const centre = {queues: [{queue: 'billing', name: 'Billing'}], sites: [{site: 'lviv', name: 'Lviv'}], agents: []}

test('the rescue dialog names a caller’s number and queue', () => {
  const caller = {contact: 'c-1', queue: 'billing', attributes: {to: '+380446000001'}}
  assert.match(describeCaller(centre, caller), /\+380\s44\s600\s00\s01.*Billing/)
})

test('an end time is on the centre’s clock, tomorrow if it has passed, also across a clock change', () => {
  setTimeZone('Europe/Kyiv')
  const next = (time, after) => new Date(nextOccurrence(time, Date.parse(after))).toISOString()
  assert.equal(next('18:00', '2027-03-02T12:00:00Z'), '2027-03-02T16:00:00.000Z')
  assert.equal(next('08:00', '2027-03-27T12:00:00Z'), '2027-03-28T05:00:00.000Z')
})

test('a move keeps unlisted queues, and a permanent one starts from the usual queues', () => {
  const agent = {usual_queues: {billing: 2}, home_site: 'kyiv', moved: {queues: {sales: 1}, home_site: 'lviv'}}
  assert.deepEqual(startingPlacement(agent, true), {queues: {billing: 2}, home_site: 'kyiv'})
  assert.deepEqual(applyGrades({hidden: 3, sales: 1}, {sales: 0, loans: 2}), {hidden: 3, loans: 2})
})

test('an answered callback may wait in a queue that takes only calls', () => {
  const queues = [{queue: 'sales', channels: ['voice']}]
  const contact = {queue: 'billing', channel: 'callback', waits_as: null}
  assert.deepEqual(eligibleQueues(contact, queues), [])
  assert.deepEqual(eligibleQueues({...contact, waits_as: 'voice'}, queues), queues)
})

test('only established calls within the scope can be monitored', () => {
  const user = {roles: ['supervisor'], supervises: {teams: [], queues: ['billing'], sites: []}}
  const contacts = [
    {contact: 'own', queue: 'billing', state: 'connected'},
    {contact: 'other', queue: 'sales', state: 'connected'},
    {contact: 'over', queue: 'billing', state: 'wrap-up'},
  ]
  const agent = {state: 'talking', home_site: 'kyiv', teams: [], moved: null, contacts}
  assert.deepEqual(monitorableContacts(user, agent), [contacts[0]])
  assert.deepEqual(monitorableContacts(user, {...agent, state: 'writing'}), [])
})

test('a preview is requested once per choice, and again after a failure', async () => {
  let requests = 0
  const predict = cached(async choice => {
    requests += 1
    if (choice === 'fail') throw new Error('unavailable')
  })
  for (const choice of ['a', 'a', 'fail', 'fail']) await predict(choice).catch(() => {})
  assert.equal(requests, 3)
})

test('what-if fields become changes', () => {
  const values = {count: '6', site: 'lviv', queue: '', from: '09:30', to: '00:00'}
  const period = {from_minute: 570, to_minute: 1_440}
  assert.deepEqual(toChange('remove', values), {kind: 'agents', agents: -6, site: 'lviv', queues: [], ...period})
  assert.equal(toChange('volume', {percent: '-50'}).factor, 0.5)
  assert.throws(() => toChange('add', {...values, to: '09:00'}), /after the start/)
})

test('a note stays text in the post-mortem', () => {
  const at = '2027-03-02T12:00:00Z'
  const notes = [{at, author: 'olena', text: '<img src=x>\n# [link](x)'}]
  const incident = {
    id: 7,
    kind: 'site-loss',
    state: 'open',
    sites: ['lviv'],
    queues: [],
    started_at: at,
    duration_ms: 1,
  }
  const text = postMortem(centre, {...incident, analysis: null, timeline: [], changes: [], notes})
  assert.ok(text.startsWith('# Incident 7: Lviv down\n'), text)
  assert.ok(text.includes(String.raw`\<img src=x\> \# \[link\](x)`), text)
})
