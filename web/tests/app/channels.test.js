import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {healthOf, toEntryValue} from '../../app/screens/admin/channels/model.js'

test('input is accepted as providers and address bars show it', () => {
  assert.equal(toEntryValue('imap', 'imap.shop.example'), 'imaps://imap.shop.example')
  assert.equal(toEntryValue('smtp', 'smtp.shop.example:587'), 'smtp://smtp.shop.example:587')
  assert.equal(toEntryValue('smtp', 'smtps://smtp.shop.example:587'), 'smtps://smtp.shop.example:587')
  assert.equal(toEntryValue('number', '+380 (44) 111-22-33'), '+380441112233')
  assert.deepEqual(toEntryValue('origins', 'Shop.example, http://localhost:3000/cart\n'), [
    'https://shop.example',
    'http://localhost:3000',
  ])
})

test('a channel is working only if a gateway reports that', () => {
  const stateOf = services => healthOf({id: 'mail', mailbox: {}}, services).state
  const receiving = {kind: 'inbox-receive', name: 'mail', state: 'healthy'}
  assert.equal(stateOf(undefined), 'unknown')
  assert.equal(stateOf([{...receiving, name: 'other'}]), 'unknown')
  assert.equal(stateOf([receiving]), 'healthy')
  assert.equal(stateOf([receiving, {kind: 'inbox-send', name: 'mail', state: 'failing'}]), 'failing')
})
