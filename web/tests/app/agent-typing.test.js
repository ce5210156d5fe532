import assert from 'node:assert/strict'
import {beforeEach, mock, test} from 'node:test'
import {redirectTyping} from '../../app/screens/agent/typing.js'

const listeners = {close: [], keydown: [], pointerdown: []}
globalThis.addEventListener = (type, listener) => listeners[type].push(listener)
let focused
let fields
let now = 0
mock.method(performance, 'now', () => now)

const element = tag => {
  const self = {checkVisibility: () => true, closest: selector => (selector.includes(tag) ? self : null)}
  self.focus = () => {
    focused = self
  }
  return self
}
const [notes, button, heading] = ['textarea', 'button', 'h2'].map(element)
globalThis.document = {querySelector: () => null, querySelectorAll: () => fields}
redirectTyping()

/** Presses a key, and returns whether it keeps its default action. */
function press(key, held = '', defaultPrevented = false) {
  const event = {
    key,
    target: focused,
    ctrlKey: held.includes('Control'),
    altKey: held.includes('Alt'),
    defaultPrevented,
  }
  event.getModifierState = name => held.includes(name)
  event.preventDefault = () => Object.assign(event, {isCancelled: true})
  event.stopPropagation = () => Object.assign(event, {isStopped: true})
  for (const listener of listeners.keydown) if (!event.isStopped) listener(event)
  return !event.isCancelled
}

beforeEach(() => {
  focused = button
  fields = [notes]
  press('Tab')
})

test('a character of any script goes into the notes', () => {
  for (const [key, held] of [['h'], ['у'], ['€', 'Control Alt AltGraph'], ['Process']]) {
    focused = button
    assert.ok(press(key, held), key)
    assert.equal(focused, notes, key)
  }
})

test('shortcuts and keys that type nothing leave the focus alone', () => {
  for (const event of [['e', 'Alt'], ['c', 'Control'], ['F5'], ['1', '', true], [undefined], ['Enter'], [' ']]) {
    assert.ok(press(...event))
    assert.equal(focused, button, event[0])
  }
})

test('a leading space is text, unless the keyboard chose the focused control', () => {
  listeners.pointerdown[0]()
  press(' ')
  assert.equal(focused, notes)
  press('Tab')
  focused = heading
  press(' ')
  assert.equal(focused, notes)
})

test('Space and Enter within a text activate no button', () => {
  fields = []
  press('o')
  assert.deepEqual([press(' '), press('Enter'), press('Enter', 'Alt')], [false, false, true])
  now += 1_900
  assert.equal(press('Enter'), false)
  now += 200
  assert.ok(press('Enter'), 'Enter does not extend the text')
  press('o')
  press('Tab')
  assert.ok(press(' '))
})
