import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {presenceStatus} from '../../app/screens/agent/model.js'
import {describeBlock} from '../../app/screens/agent/offer-block.js'
import {agentStatus} from '../../app/screens/dashboard/agent-status.js'

const NODE_CAUSES =
  'off-duty maintenance site-down site-returning no-queues no-capacity missed-offers phone-drained no-softphone'.split(
    ' ',
  )

test('a blocked agent is not shown as available, and sees the reason', () => {
  for (const cause of [...NODE_CAUSES, 'no-quorum']) {
    for (const total of [true, false]) {
      const block = {cause, site: 'kyiv', total}
      assert.doesNotMatch(presenceStatus({state: 'ready'}, [], block).label, /Available/)
      assert.ok(describeBlock({session: {state: {availability: {block}}}, name: () => 'Kyiv'}), cause)
    }
  }
})

test('supervisors see the reason, and count agents who work through other sites as available', () => {
  const sites = [{site: 'lviv', state: 'drained'}]
  const anna = {state: 'ready', site: 'lviv', host: 'kyiv'}
  assert.equal(agentStatus(anna, {sites}).label, 'Available')
  const statuses = NODE_CAUSES.map(cause => agentStatus({...anna, offer_block: {cause, total: true}}, {sites}))
  assert.ok(statuses.every(({group}) => group === 'out-of-service'))
  assert.equal(new Set(statuses.map(({label}) => label)).size, NODE_CAUSES.length)
})
