import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {needsListenerRole} from '../../app/components/voicemail.js'
import {ApiError} from '../../app/core/api.js'
import {setTimeZone} from '../../app/core/format.js'
import {store} from '../../app/core/store.js'
import {amend, describeOutcome} from '../../app/screens/contacts/contact.js'
import {contactsCsv} from '../../app/screens/contacts/csv.js'
import {Search} from '../../app/screens/contacts/search.js'
import {dialUrl, readInterruptedSites, writeUrl} from '../../app/screens/contacts/unserved.js'
import {Directory} from '../../app/screens/reports/directory.js'
import {Refusal} from '../../link.js'

process.env.TZ = 'Pacific/Kiritimati'
setTimeZone('Europe/Kyiv')

const ARRIVED = Date.parse('2026-12-26T14:00:00Z')
const directory = new Directory({
  queues: [{queue: 'billing', name: 'Billing', channels: ['voice']}],
  agents: [{agent: 'olha', name: 'Olha', teams: ['day']}],
  sites: [],
  reasons: [],
  dispositions: [{id: 'complaint', name: 'Complaint'}],
})
const CONTACT = {
  contact: 'c1',
  channel: 'voice',
  queue: 'billing',
  agent: 'olha',
  outcome: 'handled',
  disposition: 'complaint',
  attributes: {name: 'Marta', from: '+380441234567', order: 'A-7'},
  arrived_ms: ARRIVED,
  entered_queue_ms: ARRIVED,
  answered_ms: ARRIVED + 4500,
  closed_ms: ARRIVED + 60_000,
  notes: 'Charged twice.\n'.repeat(50),
  amendments: [],
}
const searchFor = query => new Search(new URLSearchParams(query), directory, ARRIVED)
const isWanted = () => true

/** Serves `count` pages of contacts, and returns the queries received. */
function servePages(count, contactsOf, {knowsExport = true} = {}) {
  const queries = []
  globalThis.fetch = async url => {
    const query = Object.fromEntries(new URL(url).searchParams)
    if (query.export && !knowsExport) return Response.json({code: 'bad-request', status: 400}, {status: 400})
    queries.push(query)
    const page = Number(query.after ?? 0) + 1
    return Response.json({contacts: contactsOf(page), next: page < count ? String(page) : null})
  }
  return queries
}

test('the list to call back offers a rescue only for sites that await one', async () => {
  const alarms = [{id: 'site-lost:lviv'}, {id: 'callers-interrupted:lviv'}]
  globalThis.fetch = async () => Response.json({alarms})
  assert.deepEqual(await readInterruptedSites(), ['lviv'])
})

test('an export has one field per column, whole notes and the time of the centre', () => {
  const [headings, cells] = contactsCsv([CONTACT], directory)
  const expected = {
    'Arrived (Europe/Kyiv)': '2026-12-26 16:00:00',
    Channel: 'Inbound call',
    Customer: 'Marta',
    'Number or address': '+380441234567',
    'Wait (s)': 4.5,
    Disposition: 'Complaint',
    Notes: CONTACT.notes,
    order: 'A-7',
  }
  for (const [heading, value] of Object.entries(expected))
    assert.equal(cells[headings.indexOf(heading)], value, heading)
})

test('an export describes IVR choices, and keeps an integration’s own attribute', () => {
  const contacts = [{flow: 'main', ivr: 'hours=closed; menu=2'}, {ivr: 'legacy'}].map(attributes => ({
    ...CONTACT,
    attributes,
  }))
  assert.deepEqual(
    contactsCsv(contacts, directory).map(row => row.slice(-3)),
    [
      ['IVR flow', 'IVR choices', 'ivr'],
      ['main', 'hours: Closed → menu: 2', null],
      [undefined, '', 'legacy'],
    ],
  )
})

test('an export requests each page once, marked for the audit log', async () => {
  const queries = servePages(3, () => [CONTACT])
  await searchFor('queue=billing').readForExport(isWanted)
  const requests = queries.map(query => `${query.queue} ${query.after} ${query.export}`)
  assert.deepEqual(requests, ['billing undefined true', 'billing 1 true', 'billing 2 true'])
})

test('an export works through a gateway of the previous release', async () => {
  servePages(2, () => [CONTACT], {knowsExport: false})
  const search = searchFor('')
  await search.readForExport(isWanted)
  assert.equal(search.contacts.length, 2)
})

test('a search continues past pages without a match', async () => {
  servePages(3, page => [{...CONTACT, agent: page === 3 ? 'olha' : 'ivan'}])
  const search = searchFor('team=day')
  await search.readMore(isWanted)
  assert.deepEqual(search.contacts, [CONTACT])
})

test('notes and dispositions include changes made after closing', () => {
  const contact = {disposition: null, notes: 'Olha: angry\nIvan: refund promised'}
  const {notes, disposition, csat} = amend(contact, [
    {notes: 'Olha: angry, charged twice'},
    {disposition: 'complaint'},
    {csat: 0},
  ])
  assert.deepEqual([notes, disposition, csat], ['Olha: angry, charged twice\nIvan: refund promised', 'complaint', 0])
})

test('only a phone number can be called back', () => {
  assert.equal(dialUrl(CONTACT, directory), '/#call=%2B380441234567&queue=billing')
  assert.equal(dialUrl({...CONTACT, attributes: {from: 'anonymous'}}, directory), null)
  const voicemail = {...CONTACT, queue: 'inbox', attributes: {from: '+380441234567', voicemail: '8'}}
  assert.equal(dialUrl(voicemail, directory), '/#call=%2B380441234567')
})

test('an unserved customer with an address gets a link to a new e-mail', () => {
  assert.equal(writeUrl({...CONTACT, attributes: {from: 'a@example.com'}}), '/#write=a%40example.com')
  assert.equal(writeUrl({...CONTACT, attributes: {claimed_email: 'b@example.com'}}), '/#write=b%40example.com')
  assert.equal(writeUrl(CONTACT), null)
})

test('a messenger customer is written to in their thread, and never dialled', () => {
  const thread = {...CONTACT, contact: 'tg.c7', channel: 'message', attributes: {from: '123456789', inbox: 'tg'}}
  assert.equal(dialUrl(thread, directory), null)
  assert.equal(writeUrl(thread), '/#reopen=tg.c7')
})

test('the list to call back covers all days', () => {
  const {period} = new Search(new URLSearchParams('call_back=true&time=today'), directory, ARRIVED)
  assert.equal(Date.parse(period.from), 0)
  assert.ok(Date.parse(period.to) > ARRIVED)
})

test('a completed voicemail is not described as handled', () => {
  assert.equal(describeOutcome(CONTACT), 'Handled')
  assert.equal(describeOutcome({...CONTACT, channel: 'message', attributes: {voicemail: '3'}}), 'Voicemail')
})

test('a denied voicemail is explained by the missing role', () => {
  const failure = status => new ApiError(new Refusal({status, code: 'denied'}))
  store.set({user: {roles: ['admin', 'supervisor']}})
  assert.deepEqual([failure(403), failure(503)].map(needsListenerRole), [true, false])
  store.set({user: {roles: ['listener']}})
  assert.equal(needsListenerRole(failure(403)), false)
})
