import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {findChoicesError, findCommentError, previewScore, unusedId} from '../../app/screens/quality/model.js'
import {ReviewDraft} from '../../app/screens/quality/review/draft.js'

const choices = (...points) => points.map((points, index) => ({name: `Answer ${index}`, points}))
const items = [
  {id: 'greeting', weight: 0, critical: true, choices: []},
  {id: 'solved', weight: 3, choices: choices(0, 1, 2)},
  {id: 'hold', weight: 1, optional: true, choices: []},
]
const preview = answers => previewScore({items}, new Map(Object.entries(answers)))

test('the preview weights the applicable items, and rounds a half up', () => {
  assert.equal(preview({greeting: 1, solved: 1, hold: 1}).score, 63)
  assert.equal(preview({greeting: 1, solved: 1, hold: null}).score, 50)
  assert.equal(preview({greeting: 1}).score, null)
})

test('a critical failure makes the score 0', () => {
  assert.deepEqual(preview({greeting: 0, solved: 2, hold: 1}), {score: 0, critical_failure: true})
})

test('answers are distinct and include 0 points', () => {
  assert.equal(findChoicesError(choices(5, 0, 2)), null)
  assert.match(findChoicesError(choices(0, 1, 1)), /different points/)
  assert.match(findChoicesError(choices(1, 2)), /0 points/)
})

test('comments are limited in bytes and in number', () => {
  const longest = 'я'.repeat(1000)
  assert.equal(findCommentError(Array(7).fill({text: longest}), longest), null)
  assert.match(findCommentError([], `${longest}!`), /too long/)
  assert.match(findCommentError(Array(8).fill({text: longest}), '!'), /limit/)
  assert.match(findCommentError(Array(50).fill({text: '!'}), '!'), /limit/)
})

test('any name gives an unused, valid id', () => {
  assert.equal(unusedId('Тон', ['ton', 'ton-2']), 'ton-3')
  for (const name of ['???', 'abc '.repeat(50)]) assert.match(unusedId(name, []), /^[a-z][a-z-]{0,50}[a-z]$/)
})

test('a draft keeps "not applicable", and belongs to one reviewer', () => {
  const review = {id: 1, opened_at: '2027-01-04T10:00:00Z'}
  const draft = new ReviewDraft('olena', review)
  draft.answers.set('hold', null)
  draft.save()
  assert.deepEqual([...new ReviewDraft('olena', review).answers], [['hold', null]])
  assert.equal(new ReviewDraft('maria', review).answers.size, 0)
})
