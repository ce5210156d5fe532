import assert from 'node:assert/strict'
import {test} from 'node:test'
import './browser.js'
import {name, useKeys} from '../keys.js'

test('a key is the same in each layout', () => {
  assert.equal(name({key: 'h', code: 'KeyH'}), 'H')
  assert.equal(name({key: 'р', code: 'KeyH'}), 'H')
  // Where a French keyboard has its A.
  assert.equal(name({key: 'a', code: 'KeyQ'}), 'A')
  assert.equal(name({key: '1', code: 'Digit1'}), '1')
  assert.equal(name({key: 'Enter', code: 'NumpadEnter'}), 'Enter')
  // With Alt, the keypad types characters by their codes.
  assert.equal(name({key: '1', code: 'Numpad1'}, true), 'Numpad1')
  assert.equal(name({key: '&', code: 'Digit1'}, true), '1')
})

test('a key is for the page as soon as the form is closed in which somebody typed', () => {
  const listeners = {}
  let clicks = 0
  const button = {checkVisibility: () => true, click: () => (clicks += 1)}
  globalThis.CSS = {escape: text => text}
  globalThis.document = {
    body: {classList: {add: () => {}, toggle: () => {}}},
    addEventListener: (what, listen) => (listeners[what] = listen),
    querySelector: () => null,
    querySelectorAll: () => [button],
  }
  useKeys({})
  for (const [isOpen, expected] of [[true, 0], [false, 1]]) {
    const field = {checkVisibility: () => isOpen, closest: () => field}
    listeners.keydown({key: 'r', code: 'KeyR', target: field, preventDefault: () => {}})
    assert.equal(clicks, expected)
  }
})

test('where people write, only Alt and a letter press something, also in a field', () => {
  const listeners = {}
  let clicks = 0
  let dialog = null
  const button = {checkVisibility: () => true, click: () => (clicks += 1)}
  const list = {querySelectorAll: () => [button]}
  const addEventListener = (what, listen) => (listeners[what] = listen)
  Object.assign(document, {...list, addEventListener, querySelector: () => dialog})
  useKeys({}, true)
  const field = {checkVisibility: () => true, closest: () => field}
  const page = {closest: () => null}
  const press = (target, event) => {
    const before = clicks
    listeners.keydown({key: 'e', code: 'KeyE', target, preventDefault: () => {}, ctrlKey: false, ...event})
    return clicks > before
  }
  for (const target of [field, page]) {
    assert.ok(!press(target, {}) && !press(target, {key: 'у'}))
    assert.ok(press(target, {altKey: true}) && press(target, {altKey: true, key: 'у'}))
    assert.ok(!press(target, {altKey: true, ctrlKey: true}), 'AltGr writes')
    // Alt and Shift change the layout, and the next letter comes before Alt is up.
    for (const [first, then] of [['Alt', 'Shift'], ['Shift', 'Alt']]) {
      press(target, {key: first, code: '', altKey: first === 'Alt', shiftKey: first === 'Shift'})
      press(target, {key: then, code: '', altKey: true, shiftKey: true})
      assert.ok(!press(target, {altKey: true, key: 'у'}), `${first}, ${then}`)
    }
    press(target, {key: 'Alt', code: '', altKey: true})
    assert.ok(press(target, {altKey: true}), 'Alt was pressed anew')
  }
  dialog = list
  assert.ok(press(page, {key: '1', code: 'Digit1'}), 'a list is there to choose from')
  assert.ok(!press(field, {key: '1', code: 'Digit1'}))
})
