import assert from 'node:assert/strict'
import {test} from 'node:test'
import {queueOptions} from '../../app/screens/agent/dialogs/queue-options.js'

const ALL = Array.from({length: 150}, (_, index) => ({id: `q${index}`, name: `Queue ${index}`}))
const list = async filter => ALL.filter(({id}) => id.includes(filter)).slice(0, 100)

test('a link selects its queue beyond the first hundred', async () => {
  const {queues, selected} = await queueOptions(list, 'q140')
  assert.deepEqual([selected, queues[0].id, queues.length], ['q140', 'q140', 101])
})

test('a deleted queue is not replaced by another', async () => {
  assert.equal((await queueOptions(list, 'gone')).selected, '')
  assert.equal((await queueOptions(list, undefined)).selected, 'q0')
})
