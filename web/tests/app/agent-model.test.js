import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {matchTarget} from '../../app/screens/agent/dialogs/target-match.js'
import {DtmfSender} from '../../app/screens/agent/dtmf.js'
import * as model from '../../app/screens/agent/model.js'

const digitsOf = codes => model.withDigits(codes).map(({id, digit}) => `${id}:${digit ?? ''}`)

test('a code keeps the key that it has on the phone', () => {
  const codes = [{id: 'complaint'}, {id: 'long', key: '12'}, {id: 'other', key: '0'}, {id: 'solved', key: '1'}]
  assert.deepEqual(digitsOf(codes), ['solved:1', 'complaint:2', 'other:0', 'long:'])
})

test('a disposition of another queue is listed only while chosen', () => {
  const codes = [{id: 'sold', queues: ['sales']}, {id: 'solved'}]
  const list = chosen => model.dispositionsFor(codes, 'support', chosen).map(({id, digit = ''}) => id + digit)
  assert.deepEqual(list('solved'), ['solved1'])
  assert.deepEqual(list('sold'), ['solved1', 'sold'])
})

test('codes beyond the ninth have no shortcut', () => {
  const codes = Array.from({length: 11}, (_, id) => ({id}))
  assert.deepEqual(digitsOf(codes).slice(8), ['8:9', '9:', '10:'])
})

test('numbers are parsed as people write and paste them', () => {
  for (const text of ['+380 (0)44 123-45-67', ' +380 44 123 45 67 ', '\u202a+380.44.123\u201145\u201167\u202c']) {
    assert.equal(model.parseNumber(text), '+380441234567', text)
  }
  assert.equal(model.parseNumber('+39 (0)6 1234'), '+39061234')
  for (const text of ['', '1', '--', 'anonymous', 'a@example.com', '12+3', '1'.repeat(33)]) {
    assert.equal(model.parseNumber(text), '', text)
  }
})

test('a customer is named by name, then by number', () => {
  const name = (channel, attributes) => model.customerName({channel, attributes})
  assert.equal(name('voice', {name: 'Max', from: '+380441234567'}), 'Max')
  assert.equal(name('voice', {from: '+380441234567'}), '+380 44 123 45 67')
  assert.equal(name('outgoing', {from: '100', to: '200'}), '200')
  assert.equal(name('callback', {from: '100', callback: '300'}), '300')
  assert.equal(name('chat', {}), 'Unknown customer')
})

test('a redial is flagged instead of listed', () => {
  const contact = {attributes: {from: '1', redial: 'unverified', 'crm.id': '7', order: '12'}}
  assert.ok(model.isUnverified(contact))
  assert.deepEqual(model.listedAttributes(contact), [['order', '12']])
})

test('only unusual routing is explained', () => {
  assert.equal(model.routingReason('next', 'voice'), '')
  assert.equal(model.routingReason('preferred', 'outgoing'), '')
  assert.equal(model.routingReason('passed-on', 'outgoing'), 'Transferred to you by a colleague.')
})

test('a break is named by its code, and other causes are not breaks', () => {
  const label = (reason, reason_kind) =>
    model.presenceStatus({state: 'not-ready', reason, reason_kind}, [{id: 'lunch', name: 'Lunch'}]).label
  assert.deepEqual(
    [label('lunch', 'said'), label('break', 'said'), label('dentist', 'supervisor'), label(null, 'rona')],
    ['Lunch', 'Break', 'dentist', 'Not ready'],
  )
})

test('Enter selects a target only if the text is unambiguous', () => {
  const [anna, joanna] = ['Anna', 'Joanna Example'].map(name => ({name, to: {agent: name}}))
  assert.equal(matchTarget([joanna, anna], 'anna', false), anna)
  assert.equal(matchTarget([joanna, anna], 'ann', true), 'several')
  assert.equal(matchTarget([joanna], 'anna', false), 'changed')
  assert.equal(matchTarget([joanna], 'anna', true), joanna)
  assert.equal(matchTarget([joanna], 'joanna', false), joanna)
  assert.equal(matchTarget([anna], '', true), 'empty')
  assert.equal(matchTarget([], 'x', true), 'none')
})

test('tones are sent in order, one batch at a time', async () => {
  const [batches, ids] = [[], new Set()]
  const sender = new DtmfSender(async (digits, id) => {
    batches.push(digits)
    ids.add(id)
  })
  await Promise.all(['1', '1', 'x', '#', '2 '.repeat(32)].map(text => sender.press(text)))
  assert.deepEqual(batches, ['1', `1#${'2'.repeat(30)}`, '22'])
  assert.equal(ids.size, 3)
})

test('tones after a failed batch are dropped', async () => {
  const sent = []
  const sender = new DtmfSender(async digits => {
    if (digits === '2') throw new Error('too late')
    sent.push(digits)
  })
  await sender.press('1')
  await assert.rejects(Promise.all([sender.press('2'), sender.press('3')]))
  await sender.press('4')
  assert.deepEqual([sent, sender.entered], [['1', '4'], '14'])
})
