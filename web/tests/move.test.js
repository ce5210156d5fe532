import assert from 'node:assert/strict'
import {test} from 'node:test'
import {kept} from './browser.js'

kept.set('quorumcall.language', 'en')
Object.defineProperty(globalThis, 'navigator', {value: {languages: []}})
globalThis.document = {documentElement: {}, querySelectorAll: () => []}
const {Refusal} = await import('../link.js')
const {choices, plan, wanted} = await import('../move.js')
const {hasAgent} = await import('../part.js')

test('an agent stays in the queues that the supervisor does not see', () => {
  const moved = {queues: {billing: 1, support: 2}, home_site: 'kyiv', until: ''}
  const agent = {usual_queues: {billing: 1, loans: 3}, home_site: 'kyiv', moved}
  const filled = new FormData()
  for (const [name, value] of Object.entries({'queue:billing': '', 'queue:sales': '4', for_ms: '3600000'}))
    filled.set(name, value)
  assert.deepEqual(wanted(agent, filled).queues, {support: 2, sales: 4})
  filled.set('for_ms', 'for-good')
  assert.deepEqual(wanted(agent, filled).queues, {loans: 3, sales: 4})
})

test('a move is told with the numbers of a node, or with why there are none', () => {
  const queues = [{queue: 'billing', name: 'Bills', waiting: 5}, {queue: 'sales', name: 'Sales', waiting: 0}]
  const agent = {usual_queues: {billing: 1}, home_site: 'kyiv', moved: null}
  const filled = new FormData()
  for (const [name, value] of Object.entries({'queue:billing': '', 'queue:sales': '2', for_ms: 'for-good'}))
    filled.set(name, value)
  const changed = [{queue: 'billing', agents_now: 3, agents_then: 2}, {queue: 'sales', agents_now: 1, agents_then: 2}]
  assert.equal(
    plan(agent, queues, filled, {queues: changed}),
    'Then serves: Sales. Bills: agents 3 → 2, waiting 5. Sales: agents 1 → 2, waiting 0. This is for good.',
  )
  const refused = new Refusal({status: 403, code: 'not-permitted', detail: ''})
  assert.equal(plan(agent, queues, filled, {refusal: refused}), 'You may not do this.')
  const told = plan(agent, queues, filled, {refusal: new TypeError('no line')})
  assert.equal(told, 'Then serves: Sales. No city can tell now what follows. This is for good.')
})

/** An agent who serves billing and loans in Kyiv. */
const anna = {
  home_site: 'kyiv', teams: ['evening'], queues: ['billing', 'loans'], usual_queues: {billing: 1, loans: 3}, moved: null,
}
const none = {teams: [], queues: [], sites: []}
/** Limits of supervisors, and what each may do with her. */
const parts = [
  ['no limit', null, ['billing', 'loans', 'sales'], ['kyiv', 'lviv']],
  ['her team', {...none, teams: ['evening'], queues: ['sales']}, ['billing', 'loans', 'sales'], ['kyiv']],
  ['her city and another one', {...none, sites: ['kyiv', 'lviv']}, ['billing', 'loans'], ['kyiv', 'lviv']],
  // Others lead her: they lend her to nobody, and take her from none of their queues.
  ['a queue of hers', {...none, queues: ['billing', 'sales'], sites: ['lviv']}, ['billing', 'sales'], ['kyiv']],
]

/** The queues and cities to which a supervisor may move an agent. */
function offered(part, agent, isForGood) {
  const may = choices(part, agent, isForGood)
  return [['billing', 'loans', 'sales'].filter(may.hasQueue), ['kyiv', 'lviv'].filter(may.hasSite)]
}

test('a supervisor with a limit is offered moves within it only', () => {
  for (const [what, part, mayServe, mayBelong] of parts) {
    assert.ok(hasAgent(part, anna), what)
    for (const isForGood of [false, true]) {
      assert.deepEqual(offered(part, anna, isForGood), [mayServe, mayBelong], what)
    }
  }
  assert.equal(hasAgent({...none, queues: ['sales']}, anna), false)
  // She is lent to that queue for a while.
  const moved = {queues: {sales: 1}, home_site: 'kyiv', until: ''}
  assert.ok(hasAgent({...none, queues: ['sales']}, {...anna, moved}))
})

test('whoever has borrowed an agent sends them back, and does not keep them', () => {
  const lent = {...anna, moved: {queues: {billing: 1, sales: 1}, home_site: 'lviv', until: ''}}
  const borrower = {...none, queues: ['sales'], sites: ['lviv']}
  assert.deepEqual(offered(borrower, lent, false), [['billing', 'loans', 'sales'], ['kyiv', 'lviv']])
  assert.deepEqual(offered(borrower, lent, true), [['sales'], ['kyiv']])
  // Who sees her only in a queue does not change her city, be it for a while or for good.
  const seller = {...none, queues: ['sales']}
  assert.deepEqual(offered(seller, lent, false), [['sales'], ['lviv']])
  assert.deepEqual(offered(seller, lent, true), [['sales'], ['kyiv']])
})
