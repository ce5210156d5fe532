import assert from 'node:assert/strict'
import {test} from 'node:test'
import './browser.js'

globalThis.navigator ??= {languages: ['en']}
globalThis.document = {documentElement: {}, querySelectorAll: () => []}
const {news} = await import('../news.js')

const kyiv = {site: 'kyiv', name: 'Kyiv', state: 'active', lost_since: null}
const billing = {
  queue: 'billing',
  name: 'Billing',
  unserved: 0,
  longest_wait_ms: 90_000,
  target: null,
  agents: {not_ready: 1},
}
const alarm = (id, acknowledged_by = null, note = null) => ({
  id,
  text: `${id} stands`,
  texts: {},
  meaning: `What ${id} means.`,
  meanings: {},
  command: `explain ${id}`,
  critical: true,
  acknowledged_by,
  acknowledged_since_ms: null,
  note,
})

const advice = id => `What ${id} means. · quorumcall explain ${id}`

test('what is wrong is told once, with who has it, what it means and with which command to begin', () => {
  const queues = [{...billing, unserved: 2}, {...billing, queue: 'sales', name: 'Sales', longest_wait_ms: 125_000}]
  const sites = [kyiv, {...kyiv, site: 'lviv', name: 'Lviv', state: 'lost'}]
  const alarms = [
    alarm('queue-unserved:billing'),
    alarm('site-lost:lviv', 'petro', 'the carrier looks for the break'),
    alarm('disk-full:3', 'petro', 'a new disk is on its way'),
    // It has no tile on this wallboard.
    alarm('queue-behind:loans'),
  ]
  const told = news(queues, sites, alarms)
  assert.deepEqual(told.map(({text, advice}) => [text, advice]), [
    ['Lviv does not answer. Work goes on in: Kyiv. · petro · the carrier looks for the break', advice('site-lost:lviv')],
    ['Billing: customers wait, and nobody is there for them.', advice('queue-unserved:billing')],
    ['Sales: somebody has been waiting for 2:05.', ''],
    ['disk-full:3 stands · petro · a new disk is on its way', advice('disk-full:3')],
  ])
  assert.equal(new Set(told.map(({key}) => key)).size, told.length)
  assert.deepEqual(news([billing], [kyiv], []), [])
})

test('a city that was switched off as planned is no loss', () => {
  const planned = {...alarm('site-lost:lviv'), critical: false, text: 'lviv is drained, and its nodes are off'}
  const [told, ...others] = news([], [kyiv, {...kyiv, site: 'lviv', name: 'Lviv', state: 'lost'}], [planned])
  assert.deepEqual([told.text, told.critical, others], [planned.text, false, []])
})
