import assert from 'node:assert/strict'
import {test} from 'node:test'
import './browser.js'
import {distinct} from '../lists.js'

test('only what shares its name with another one has its id beside it', () => {
  const queues = [
    {queue: 'help-kyiv', name: 'Help'},
    {queue: 'sales', name: 'Sales'},
    {queue: 'help-lviv', name: 'Help'},
  ]
  const names = distinct(queues, 'queue').map(({name}) => name)
  assert.deepEqual(names, ['Help (help-kyiv)', 'Sales', 'Help (help-lviv)'])
})
