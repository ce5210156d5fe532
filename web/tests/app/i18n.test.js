import assert from 'node:assert/strict'
import {test} from 'node:test'
import {kept} from '../browser.js'

kept.set('quorumcall.language', 'uk')
const {addMessages, t} = await import('../../app/core/i18n.js')

test('plurals and numbers follow the language', () => {
  addMessages('days = { $n ->\n  [one] { $n } день\n  [few] { $n } дні\n *[other] { $n } днів\n}')
  assert.deepEqual(
    [1, 2, 5, 21, 12_000].map(n => t('days', {n})),
    ['1 день', '2 дні', '5 днів', '21 день', '12\u00a0000 днів'],
  )
})

test('placeholders in a value stay text', () => {
  addMessages('greeting = { $name }!')
  assert.equal(t('greeting', {name: '{ $name } $&'}), '{ $name } $&!')
})
