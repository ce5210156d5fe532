import assert from 'node:assert/strict'
import {test} from 'node:test'
import {toCsv} from '../../app/screens/admin/csv.js'
import {
  bulkEdits,
  countChanges,
  draftOf,
  editsOf,
  filterPeople,
  joinPeople,
  removalEdits,
  statusOf,
} from '../../app/screens/admin/people/model.js'
import {deliveryStatus, findErrors} from '../../app/screens/admin/webhooks/model.js'

const wrap = entries => entries.map(entry => ({revision: 1, entry}))
const config = {
  agents: wrap([
    {
      id: 'anna',
      name: 'Анна Коваль',
      home_site: 'kyiv',
      queues: {sales: 1},
      teams: ['day'],
      phone: {name: '201', site: 'lviv'},
      capacity: {email: 9},
      wrap_up: '30s',
    },
    {id: 'ihor', name: 'Ihor', home_site: 'lviv'},
  ]),
  principals: wrap([
    {id: 'crm', roles: ['ingress', 'viewer']},
    {id: 'ihor', roles: ['viewer', 'supervisor'], only: {teams: ['day']}},
    {id: 'root', roles: ['admin']},
  ]),
}
const people = joinPeople(config, [{principal: 'anna', invited_until: '2027-01-01T00:00:00Z'}])
const [anna, ihor, root] = people
const ids = list => list.map(item => item.id)

function edit(person, change) {
  const draft = draftOf(person, 'kyiv')
  change(draft)
  return editsOf(draft, person)
}

test('an agent and a principal with one id are one person, and services are omitted', () => {
  assert.deepEqual(ids(people), ['anna', 'ihor', 'root'])
  assert.deepEqual(ihor.roles, ['supervisor', 'viewer', 'agent'])
})

test('filters combine, and names match in any case and order', () => {
  assert.deepEqual(ids(filterPeople(people, {text: 'коваль АН'})), ['anna'])
  assert.deepEqual(ids(filterPeople(people, {role: 'agent', site: 'lviv'})), ['ihor'])
  assert.deepEqual(ids(filterPeople(people, {team: 'day', status: 'invited'})), ['anna'])
})

test('deactivation outranks a password, and a password outranks an invitation', () => {
  const account = {password_set_at: 'x', invited_until: 'y'}
  assert.equal(statusOf({...account, deactivated: true}), 'deactivated')
  assert.equal(statusOf(account), 'active')
  assert.equal(statusOf(undefined), 'no-password')
})

test('an untouched form has no edits', () => {
  for (const person of people) assert.deepEqual(editsOf(draftOf(person, 'kyiv'), person), [])
})

test('an edit keeps the fields that the form lacks', () => {
  const [{entry}] = edit(anna, draft => Object.assign(draft, {phone: '202', chats: 1}))
  assert.deepEqual(entry.phone, {name: '202', site: 'lviv'})
  assert.deepEqual(entry.capacity, {email: 9, chat: 1})
  assert.equal(entry.wrap_up, '30s')
})

test('a softphone replaces the desk phone', () => {
  const [{entry}] = edit(anna, draft => Object.assign(draft, {softphone: true}))
  assert.deepEqual([entry.softphone, entry.phone], [true, undefined])
  const [{entry: back}] = edit({...anna, agent: entry}, draft => Object.assign(draft, {softphone: false, phone: '7'}))
  assert.deepEqual([back.softphone, back.phone], [undefined, '7'])
})

test('a new skill is created only if it is still assigned', () => {
  const saved = draftOf(anna, 'kyiv')
  const draft = {...saved, newSkills: {welsh: 'Welsh', dutch: 'Dutch'}, skills: {welsh: 5}}
  assert.equal(countChanges(saved, draft), 1)
  assert.deepEqual(ids(editsOf(draft, anna)), ['welsh', 'anna'])
})

test('a role change leaves the agent alone, and admins have no scope', () => {
  const edits = edit(ihor, draft => Object.assign(draft.roles, {admin: 1}))
  const entry = {id: 'ihor', roles: ['admin', 'supervisor', 'viewer']}
  assert.deepEqual(edits, [{kind: 'principal', id: 'ihor', entry, isNew: false}])
})

test('removing the last role removes the principal', () => {
  const edits = edit(ihor, draft => Object.assign(draft, {roles: {}}))
  assert.deepEqual(edits, [{kind: 'principal', id: 'ihor', entry: null}])
  assert.deepEqual(ids(removalEdits([ihor, root])), ['ihor', 'ihor', 'root'])
})

test('a bulk edit skips people for whom it changes nothing', () => {
  assert.deepEqual(ids(bulkEdits(people, {kind: 'queue', id: 'sales', level: 1})), ['ihor'])
  assert.deepEqual(ids(bulkEdits(people, {kind: 'team', id: 'day', remove: true})), ['anna'])
  assert.deepEqual(ids(bulkEdits(people, {kind: 'site', id: 'lviv'})), ['anna'])
  assert.deepEqual(ids(bulkEdits(people, {kind: 'role', id: 'viewer'})), ['anna', 'root'])
  assert.deepEqual(anna.agent.teams, ['day'])
})

test('CSV cells are quoted and cannot become formulas', () => {
  const csv = toCsv([['=1+1', ' @x', 'a "b",\nc', '2027-01-01']])
  assert.equal(csv, `\ufeff"'=1+1","' @x","a ""b"",\nc","2027-01-01"\r\n`)
})

test('webhook errors name their field', () => {
  const field = (id, url, addresses = []) => [...findErrors(id, {url, addresses}).keys()].join() || undefined
  assert.equal(field('crm', 'https://crm.example/hook'), undefined)
  assert.equal(field('crm', 'http://crm.internal', ['10.0.0.5', 'fd00::1']), undefined)
  assert.equal(field('My CRM', 'https://crm.example'), 'id')
  assert.equal(field('crm', 'crm.example'), 'url')
  assert.equal(field('crm', 'http://crm.example'), 'url')
  assert.equal(field('crm', 'https://crm.example', ['10.0.0.256']), 'addresses')
  assert.equal(field('My CRM', 'crm.example', ['x']), 'id,url,addresses')
})

test('a failing delivery outranks a successful test', () => {
  const webhook = {sent_by: 'web', tested: true}
  assert.equal(deliveryStatus(webhook).id, 'delivering')
  assert.equal(deliveryStatus({...webhook, failure: 'status 500'}).detail, 'status 500')
  assert.equal(deliveryStatus({...webhook, sent_by: null}).id, 'no-gateway')
})
