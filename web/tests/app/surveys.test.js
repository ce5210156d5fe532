import assert from 'node:assert/strict'
import {test} from 'node:test'
import {combine} from '../../app/screens/reports/survey-results.js'

/** @type {(promoters: number, passives: number, detractors: number) => import('../../app/api-types.js').SurveyRow} */
const row = (promoters, passives, detractors) => ({
  from_ms: 0,
  id: 'sales',
  handled: 100,
  csat: {responses: 1, sum: 100, sum_of_squares: 10_000},
  nps: {responses: promoters + passives + detractors, promoters, passives, detractors},
})

test('rows are weighted by their responses, with the same margins as in the API', () => {
  const {handled, csat, nps} = combine([row(10, 0, 0), row(10, 30, 50)])
  assert.deepEqual([handled, nps.score, nps.margin?.toFixed(1)], [200, -30, '15.9'])
  assert.deepEqual([csat.score, csat.margin?.toFixed(1)], [100, '62.2'])
})

test('a question without answers has no score', () => {
  assert.deepEqual(combine([row(0, 0, 0)]).nps, {responses: 0, score: null, margin: null})
})
