import assert from 'node:assert/strict'
import {test} from 'node:test'
import {timeOfBreaks} from '../breaks.js'

test('only breaks that agents chose count as breaks', () => {
  const reasons = [{id: 'lunch', name: 'Lunch'}, {id: 'training', name: 'Training', is_work: true}]
  const others = {'logged-in': 1, rona: 2, 'phone-off': 4, 'other-call': 8, training: 16}
  assert.equal(timeOfBreaks({lunch: 1_800_000, tea: 300_000, ...others}, reasons), 2_100_000)
})
