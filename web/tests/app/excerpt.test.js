import assert from 'node:assert/strict'
import {test} from 'node:test'
import {excerpt} from '../../app/screens/messages/excerpt.js'

test('an excerpt marks the first search word, literally and in any case', () => {
  assert.deepEqual(excerpt('Де\nПОСИЛКА?', 'моя посилка'), {before: 'Де ', match: 'ПОСИЛКА', after: '?'})
  assert.equal(excerpt('call +380 (44', '(44 +380').match, '+380')
  assert.deepEqual(excerpt('Hello', '.*'), {before: '', match: '', after: 'Hello'})
})

test('an excerpt of a long text splits no character', () => {
  const {before, after} = excerpt(`${'📦'.repeat(500)} lost ${'📦'.repeat(500)}`, 'lost')
  assert.deepEqual([before, after], [`…${'📦'.repeat(39)} `, ` ${'📦'.repeat(119)}…`])
})
