import assert from 'node:assert/strict'
import {test} from 'node:test'
import './browser.js'

globalThis.navigator ??= {languages: ['en']}
globalThis.document = {documentElement: {}, querySelectorAll: () => []}
const {adviceOn, lineOf} = await import('../alarms.js')

const lost = {
  id: 'site-lost:lviv',
  text: 'lviv is lost: nobody is offered anything there',
  texts: {uk: 'lviv втрачено'},
  meaning: 'No node there answers.',
  meanings: {uk: 'Там не відповідає жоден вузол.'},
  command: 'site show lviv',
  critical: true,
  acknowledged_by: null,
  acknowledged_since_ms: null,
  note: null,
}

test('an alarm says who has it and what they noted', () => {
  assert.equal(lineOf(lost), lost.text)
  const since = new Date().setHours(14, 5)
  const taken = {...lost, acknowledged_by: 'petro', acknowledged_since_ms: since, note: 'the carrier looks for the break'}
  assert.equal(lineOf(taken), `${lost.text} · petro has it since 14:05 · the carrier looks for the break`)
})

test('an alarm says what it means and with which command to begin', () => {
  assert.equal(adviceOn(lost), 'No node there answers. · quorumcall site show lviv')
  assert.equal(adviceOn({...lost, meaning: '', meanings: {}, command: ''}), '', 'a kind of a later release')
  const [command, command_without_breaks] = ['agent ready …', 'agent move …']
  const behind = {...lost, id: 'queue-behind:billing', meaning: '', meanings: {}, command, command_without_breaks}
  const advice = not_ready => adviceOn(behind, [{queue: 'billing', agents: {not_ready}}])
  assert.deepEqual([advice(2), advice(0)], ['quorumcall agent ready …', 'quorumcall agent move …'])
})
