import assert from 'node:assert/strict'
import {beforeEach, mock, test} from 'node:test'
import './browser.js'

/** The listeners of the window, in their order: those that look first, and then the others. */
const listeners = {keydown: [], pointerdown: []}
globalThis.addEventListener = (name, take, isFirst) =>
  isFirst ? listeners[name].unshift(take) : listeners[name].push(take)
let focused
const notes = {checkVisibility: () => true, focus: () => (focused = notes), closest: () => notes}
const button = {checkVisibility: () => true, closest: () => null}
let fields
globalThis.document = {querySelector: () => null, querySelectorAll: () => fields}
const {guardTyping} = await import('../typing.js')
guardTyping()

/** Presses a key, and tells whether it does what it does by itself. */
function press(key, more = {}) {
  const {held = '', ...event} = more
  let isDone = true
  const isHeld = name => held.includes(name)
  const all = {
    key,
    target: focused,
    ctrlKey: isHeld('Control'),
    altKey: isHeld('Alt'),
    metaKey: false,
    defaultPrevented: false,
    getModifierState: isHeld,
    preventDefault: () => (isDone = false),
    stopPropagation() {
      this.isStopped = true
    },
    ...event,
  }
  for (const take of listeners.keydown) if (!all.isStopped) take(all)
  return isDone
}

let now = 10_000
mock.method(performance, 'now', () => now)
beforeEach(() => {
  now += 10_000
  focused = button
  fields = [notes]
})

test('a letter goes into the notes, in whatever script, and with it the rest of the text', () => {
  for (const [key, held] of [['h', ''], ['у', ''], ['€', 'Control Alt AltGraph'], ['Process', '']]) {
    focused = button
    assert.ok(press(key, {held}), key)
    assert.equal(focused, notes, key)
  }
  focused = button
  assert.ok(press(' '), 'it is written')
  assert.equal(focused, notes)
})

test('keys that write nothing, and those that have done something, leave the focus where it is', () => {
  for (const [key, more] of [['e', {held: 'Alt'}], ['c', {held: 'Control'}], ['F5', {}], ['1', {defaultPrevented: true}]]) {
    press(key, more)
    assert.equal(focused, button, key)
  }
  assert.ok(press('Enter') && press(' '), 'nobody types')
})

test('a space or Enter within a text presses no button, until somebody goes to one', () => {
  fields = []
  press('o')
  assert.deepEqual([press(' '), press('Enter')], [false, false])
  now += 1_900
  assert.equal(press(' '), false)
  press('Tab')
  assert.ok(press(' '))
  press('o')
  listeners.pointerdown[0]()
  assert.ok(press('Enter'))
  press('o')
  now += 2_100
  assert.ok(press('Enter'))
})

test('whoever presses Enter again and again, or with Alt, means a button', () => {
  fields = []
  press('o')
  assert.ok(press('Enter', {held: 'Alt'}))
  now += 1_500
  assert.equal(press('Enter'), false)
  now += 600
  assert.ok(press('Enter'))
})

test('a password that the browser fills in is no key', () => {
  assert.ok(press(undefined))
})
