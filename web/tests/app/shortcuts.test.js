import assert from 'node:assert/strict'
import {test} from 'node:test'
import {happens} from '../browser.js'

Object.defineProperty(globalThis, 'navigator', {value: {platform: 'Linux'}})
globalThis.document = {body: {classList: {toggle() {}}}, querySelector: () => null}
const {addShortcut, keysOf, startShortcuts} = await import('../../app/core/shortcuts.js')

const ALT = {altKey: true, ctrlKey: false}
const field = isVisible => ({closest: () => ({getClientRects: () => (isVisible ? [{}] : [])})})
let lastRun
const register = (keys, label, options) => addShortcut({keys, label, run: () => (lastRun = label), ...options})
startShortcuts()
register('E', 'plain')
register('Alt+E', 'with Alt')

/** Returns the label of the shortcut that the key event runs. */
function press(event) {
  lastRun = undefined
  happens.keydown({key: 'e', code: 'KeyE', target: {closest: () => null}, preventDefault() {}, ...event})
  return lastRun
}

test('keys have the same name in Latin, Cyrillic and French layouts', () => {
  for (const [key, code] of [
    ['a', 'KeyA'],
    ['ф', 'KeyA'],
    ['a', 'KeyQ'],
  ])
    assert.equal(keysOf({key, code}), 'A')
  assert.equal(keysOf({...ALT, key: '&', code: 'Digit1'}), 'Alt+1')
})

test('combinations that type a character are not shortcuts', () => {
  assert.equal(keysOf({...ALT, key: '1', code: 'Numpad1'}), undefined)
  assert.equal(press({...ALT, ctrlKey: true}), undefined, 'AltGr')
  assert.equal(keysOf({...ALT, key: '´', code: 'KeyE'}, true), undefined, 'Option on macOS')
  assert.equal(keysOf({...ALT, ctrlKey: true, key: '´', code: 'KeyE'}, true), 'Alt+E')
})

test('a field takes plain keys until it is hidden', () => {
  assert.equal(press({target: field(true)}), undefined)
  assert.equal(press({...ALT, target: field(true)}), 'with Alt')
  assert.equal(press({target: field(false)}), 'plain')
})

test('a letter straight after Alt+Shift is not a shortcut', () => {
  for (const key of ['Shift', 'Alt']) {
    press({...ALT, key, code: '', shiftKey: true})
    assert.equal(press(ALT), undefined)
    press({...ALT, key: 'Alt', code: ''})
    assert.equal(press(ALT), 'with Alt')
  }
})

test('the newest shortcut in scope wins', () => {
  const screen = new AbortController()
  register('E', 'newer', {signal: screen.signal})
  register('E', 'out of scope', {when: () => false})
  assert.equal(press({}), 'newer')
  screen.abort()
  assert.equal(press({}), 'plain')
})
