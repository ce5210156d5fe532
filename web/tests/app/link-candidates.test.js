import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {linkCandidates} from '../../app/screens/agent/dialogs/link-candidates.js'

const ids = (text, contacts = [], own = []) => linkCandidates(text, contacts, own).map(({id}) => id)

test('namesakes are separate candidates, and their name is none', () => {
  const contacts = ['web-1', 'web-2', 'web-1', null, 'web-3'].map(customer => ({customer, name: 'Olena'}))
  assert.deepEqual(ids('Olena', contacts, ['web-3']), ['web-1', 'web-2'])
  for (const text of ['Olena', 'crm-7', '4567', 'olena@', 'olena@mail']) assert.deepEqual(ids(text), [])
})

test('a full address or number is offered once', () => {
  assert.deepEqual(ids('Olena@Example.com'), ['olena@example.com'])
  assert.deepEqual(ids('olena@example.com', [{customer: 'a.olena@example.com'}]), [
    'a.olena@example.com',
    'olena@example.com',
  ])
  assert.deepEqual(ids('+380 67 123 45 67'), ['+380671234567'])
  assert.deepEqual(ids('067 123 45 67', [{customer: '+380671234567'}]), ['+380671234567'])
})
