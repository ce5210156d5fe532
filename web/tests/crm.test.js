import assert from 'node:assert/strict'
import {beforeEach, test} from 'node:test'
import {kept} from './browser.js'

kept.set('quorumcall.language', 'en')
Object.defineProperty(globalThis, 'navigator', {value: {languages: []}})
globalThis.screen = {availWidth: 1920, availHeight: 1080}

/** The agent's window, and what was shown in it. */
let there
let shown
/** What has opened in tabs of its own. */
let tabs

/** Opens a window, or finds it again by its name, as browsers do. */
function open(url) {
  if (!there || there.closed) {
    there = {closed: false, document: {body: {append: () => {}}}, location: {replace: url => shown.push(url)}}
  }
  if (url) shown.push(url)
  return there
}

globalThis.document = {
  documentElement: {},
  body: {appendChild: frame => frame},
  querySelectorAll: () => [],
  addEventListener: () => {},
  createElement: () => ({dataset: {}, append: () => {}, contentWindow: {open}}),
}
const {expectCustomers, openCustomer, showCustomer} = await import('../crm.js')

/** The place of a contact on the page, with the link to its customer and the box beside that. */
function arrive() {
  const box = {}
  const link = {
    getAttribute: () => link.href,
    click() {
      let isDone = false
      link.onclick({preventDefault: () => (isDone = true)})
      if (!isDone) tabs.push(link.href)
    },
  }
  const row = {children: [link, {firstElementChild: box}]}
  const querySelector = what => (what === '.crm' ? row : null)
  return {box, link, isConnected: true, dataset: {}, querySelector, append: () => {}}
}

const page = (id, more = {}) => ({url: `https://crm.example/?id=${id}`, framed: false, by_hand: false, ...more})
const urls = ids => ids.map(id => page(id).url)

beforeEach(() => {
  kept.delete('quorumcall.cards-by-hand')
  if (there) there.closed = true
  shown = []
  tabs = []
})

test('each customer is in the same window as soon as the contact comes', () => {
  expectCustomers()
  for (const id of ['a', 'b']) {
    const place = arrive()
    showCustomer(place, page(id), true)
    showCustomer(place, page(id), false)
    openCustomer(place)
    place.isConnected = false
  }
  assert.deepEqual([shown, tabs], [urls(['a', 'b']), []])
})

test('nobody loses the customer they write about to the next one', () => {
  expectCustomers()
  const [first, second, third] = [arrive(), arrive(), arrive()]
  showCustomer(first, page('a'), false)
  showCustomer(second, page('b'), true)
  openCustomer(second)
  assert.deepEqual([shown, tabs], [urls(['a']), urls(['b'])])
  showCustomer(third, page('c'), true)
  first.isConnected = false
  showCustomer(second, page('b'), false)
  showCustomer(third, page('c'), true)
  assert.deepEqual([shown, tabs], [urls(['a', 'c']), urls(['b'])])
})

test('without a window, the customer opens with the answer, unless the agent does not want it', () => {
  const place = arrive()
  showCustomer(place, page('a'), true)
  assert.deepEqual(shown, [], 'browsers open none by themselves')
  openCustomer(place)
  assert.deepEqual(shown, urls(['a']))

  place.box.checked = false
  place.box.onchange()
  there.closed = true
  expectCustomers()
  const next = arrive()
  showCustomer(next, page('b'), true)
  assert.equal(next.box.checked, false, 'it is kept')
  openCustomer(next)
  assert.deepEqual([there.closed, shown], [true, urls(['a'])])
})

test('where the queue leaves it to the agent, the customer opens by the link alone', () => {
  expectCustomers()
  const place = arrive()
  showCustomer(place, page('a', {by_hand: true}), true)
  openCustomer(place)
  assert.deepEqual(shown, [])
  place.link.click()
  assert.deepEqual([shown, tabs], [urls(['a']), []])

  place.box.checked = true
  place.box.onchange()
  place.isConnected = false
  showCustomer(arrive(), page('b', {by_hand: true}), true)
  assert.deepEqual(shown, urls(['a', 'b']), 'the agent wants it otherwise')
})

test('what is in a frame, or has no page, opens no window', () => {
  expectCustomers()
  for (const one of [undefined, null, page('a', {framed: true})]) {
    const place = arrive()
    showCustomer(place, one, true)
    openCustomer(place)
  }
  assert.deepEqual([shown, tabs], [[], []])
})
