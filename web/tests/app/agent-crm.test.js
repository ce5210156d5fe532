import './environment.js'
import assert from 'node:assert/strict'
import {beforeEach, test} from 'node:test'
import {CrmPop} from '../../app/screens/agent/crm.js'
import {openEmptyWindow, setAutomatic} from '../../app/screens/agent/crm-window.js'

let popup
/** The addresses shown in the shared window, and in tabs. */
let shown
let tabs

function open(url) {
  if (!popup || popup.closed) popup = {document: {body: {append() {}}}, location: {replace: url => shown.push(url)}}
  if (url) shown.push(url)
  return popup
}

const stored = new Map()
Object.defineProperty(globalThis, 'localStorage', {
  value: {getItem: key => stored.get(key) ?? null, setItem: (key, value) => stored.set(key, value)},
})
globalThis.screen = {availWidth: 1920, availHeight: 1080}
globalThis.window = {open: url => tabs.push(url)}
globalThis.document = {body: {appendChild: frame => frame}, createElement: () => ({contentWindow: {open}})}

function offer(url, page = {}) {
  const pop = new CrmPop({isActive: true})
  pop.page = {url, framed: false, by_hand: false, ...page}
  pop.update(null, true)
  return pop
}

beforeEach(() => {
  if (popup) popup.closed = true
  shown = []
  tabs = []
  stored.clear()
})

test('successive customers share one window from the offer on', () => {
  openEmptyWindow()
  for (const url of ['a', 'b']) {
    const pop = offer(url)
    pop.update(null, false)
    pop.onAnswer()
    pop.owner.isActive = false
  }
  assert.deepEqual([shown, tabs], [['a', 'b'], []])
})

test('a second interaction does not take the window of the first', () => {
  openEmptyWindow()
  offer('a')
  offer('b').onAnswer()
  assert.deepEqual([shown, tabs], [['a'], ['b']])
})

test('without a window, the page opens on answer unless the agent opted out', () => {
  setAutomatic(false)
  openEmptyWindow()
  offer('a').onAnswer()
  setAutomatic(true)
  const pop = offer('b')
  assert.deepEqual(shown, [])
  pop.onAnswer()
  assert.deepEqual([shown, tabs], [['b'], []])
})

test('a manual page opens only through its link', () => {
  openEmptyWindow()
  const pop = offer('a', {by_hand: true})
  pop.onAnswer()
  assert.deepEqual(shown, [])
  pop.open()
  assert.deepEqual(shown, ['a'])
})

test('a framed or missing page opens no window', () => {
  openEmptyWindow()
  for (const page of [null, {url: 'https://crm.example/', framed: true, by_hand: false}]) {
    const pop = Object.assign(new CrmPop({isActive: true}), {page, frame: {}})
    pop.update(null, true)
    pop.onAnswer()
  }
  assert.deepEqual([shown, tabs], [[], []])
})
