import assert from 'node:assert/strict'
import {test} from 'node:test'
import {homeSiteOptions} from '../../app/core/sites.js'

test('a witness is offered only as the present home site', () => {
  const sites = ['cloud', 'kyiv'].map(value => ({value, label: value}))
  const offered = present => homeSiteOptions(sites, {witness_sites: ['cloud']}, present).map(({value}) => value)
  assert.deepEqual([offered(), offered('kyiv'), offered('cloud')], [['kyiv'], ['kyiv'], ['cloud', 'kyiv']])
})
