/** Agent scripts: paths, typed answers, and the editor's draft. */
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {fillText, follow, parseAnswer} from '../../app/components/script/path.js'
import {addStep, removeStep, toDraft, toEntry} from '../../app/screens/admin/scripts/model.js'

const choices = [
  {id: 'yes', name: 'Yes', next: 'amount'},
  {id: 'no', name: 'No', end: 'refused'},
]
const script = {
  id: 'late',
  name: 'Late payment',
  campaigns: ['debts', 'loans'],
  step: [
    {id: 'pays', say: 'Can you pay?', choices},
    {id: 'amount', say: 'How much?', field: 'number', prefill: 'balance', end: 'promised'},
  ],
}

test('a path ignores other branches and stops at an invalid answer', () => {
  const refused = follow(script, {pays: 'no', amount: '5'})
  assert.deepEqual([refused.answered.length, refused.ending], [1, 'refused'])
  assert.equal(follow(script, {pays: 'yes', amount: 'five'}).step.id, 'amount')
})

test('a loop in a draft ends the path', () => {
  const {step, ending} = follow({step: [{id: 'a', next: 'a'}]}, {a: ''})
  assert.deepEqual([step, ending], [undefined, undefined])
})

test('answers are converted to their stored form', () => {
  for (const [field, text, stored] of [
    ['number', '1 200,50', '1200.50'],
    ['number', '1,200', undefined],
    ['phone', '+380 (44) 123-45-67', '+380441234567'],
    ['text', ' a\tb ', 'a b'],
    ['text', ' ', undefined],
  ])
    assert.equal(parseAnswer({field}, text), stored, text)
  assert.equal(parseAnswer({field: 'date', optional: true}, ''), '')
})

test('placeholders prefer answers to attributes, and are filled once', () => {
  const {answered} = follow(script, {pays: 'yes'})
  assert.equal(
    fillText('{name} {pays} {constructor}', answered, {name: '{pays}', pays: 'x'}),
    '{pays} Yes {constructor}',
  )
})

test('transitions follow a renamed step and skip a removed one', () => {
  const draft = toDraft(script)
  assert.deepEqual(toEntry(draft), script)
  draft.steps[1].id = 'sum'
  assert.equal(toEntry(draft).step[0].choices[0].next, 'sum')
  removeStep(draft, draft.steps[1])
  assert.equal(toEntry(draft).step[0].choices[0].end, 'promised')
})

test('a new step follows the selected dead end', () => {
  const draft = toDraft()
  addStep(draft, draft.steps[0])
  assert.equal(toEntry(draft).step[0].next, 'step-2')
})
