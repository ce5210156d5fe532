import assert from 'node:assert/strict'
import {beforeEach, test} from 'node:test'
import {kept, settle} from './browser.js'

kept.set('quorumcall.language', 'en')
Object.defineProperty(globalThis, 'navigator', {value: {languages: []}})
globalThis.BroadcastChannel = class {}
globalThis.Option = class {
  constructor(text, value) {
    Object.assign(this, {text, value})
  }
}
globalThis.history = {replaceState: () => (location.hash = '')}
/** The list of queues in the form. Browsers choose none if a list does not have the value. */
const queue = {
  replaceChildren(...options) {
    this.options = options
    this.chosen = options[0]
  },
  get value() {
    return this.chosen?.value ?? ''
  },
  set value(value) {
    this.chosen = this.options.find(option => option.value === value)
  },
}
const number = {}
const close = {}
const form = {elements: {number, queue}, reset: () => {}, querySelector: what => (what === '[data-close]' ? close : null)}
const dialog = {querySelector: () => form, showModal: () => (dialog.open = true), close: () => dialog.onclose()}
globalThis.document = {documentElement: {}, querySelectorAll: () => [], getElementById: () => dialog}

/** More queues than are listed at once. */
const queues = Array.from({length: 150}, (_, at) => ({id: `q${1_000 + at}`, name: `Queue ${at}`}))
let isThere
globalThis.fetch = async url => {
  if (!isThere) throw new TypeError('no line')
  const filter = new URL(url).searchParams.get('filter')
  const found = queues.filter(({id}) => id.includes(filter)).slice(0, 100)
  return {ok: true, json: async () => ({queues: found, colleagues: []})}
}
const {callSomebody, isToCall} = await import('../calling.js')
const {numberIn} = await import('../targets.js')

/** Opens the form, and closes it again. */
async function look() {
  const done = callSomebody('anna')
  // Some answers come one after the other. If the form cannot open, this fails.
  while (!dialog.open) await Promise.race([settle(), done])
  close.onclick()
  await done
  return [number.value, queue.value]
}

beforeEach(() => {
  Object.assign(location, {pathname: '/', hash: '#call=%2B380670009900&queue=q1149'})
  Object.assign(dialog, {open: false})
  isThere = true
})

test('a customer is called for their queue, however many there are', async () => {
  assert.deepEqual(await look(), ['+380 67 000 99 00', 'q1149'])
  assert.equal(queue.options.length, 101)
  assert.equal(queue.chosen.text, 'Queue 149')
})

test('nobody is called for another queue because theirs is gone', async () => {
  location.hash = '#call=%2B380670009900&queue=loans'
  assert.deepEqual(await look(), ['+380 67 000 99 00', ''])
})

test('the number of a customer stays until the form has it', async () => {
  isThere = false
  await assert.rejects(callSomebody('anna'))
  isThere = true
  assert.ok(isToCall())
  assert.deepEqual(await look(), ['+380 67 000 99 00', 'q1149'])
  dialog.open = false
  assert.deepEqual(await look(), ['', 'q1000'], 'the next call begins with an empty form')
})

test('a number is taken as cards show it, with a 0 that is dialled within the country only', () => {
  assert.equal(numberIn('+380 (0)44 123 45 67'), '+380441234567')
  assert.equal(numberIn('+44 (0)20 7946 0958'), '+442079460958')
  assert.equal(numberIn('0044 (0)20 7946 0958'), '00442079460958')
  assert.equal(numberIn('+39 (0)6 1234 5678'), '+390612345678', 'in Italy it belongs to the number')
  assert.equal(numberIn('(0)44 123 45 67'), '0441234567')
})
