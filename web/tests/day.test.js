import assert from 'node:assert/strict'
import {test} from 'node:test'
import {kept, settle} from './browser.js'

kept.set('quorumcall.language', 'en')
Object.defineProperty(globalThis, 'navigator', {value: {languages: []}})
globalThis.HTMLElement = class {}

/** An element that is shown once. */
const element = () => {
  const children = []
  return {
    children,
    dataset: {},
    textContent: '',
    firstElementChild: null,
    append: (...inside) => children.push(...inside),
    insertBefore: inside => children.push(inside),
  }
}
globalThis.document = {documentElement: {}, querySelectorAll: () => [], createElement: element}
const {followDay, showDay} = await import('../day.js')

test('an agent sees that the numbers of the day may be too small', async () => {
  globalThis.setInterval = () => {}
  const own = {handled: 7, average_ms: null, breaks_ms: 0, csat: null}
  const answers = {day: {own, team: null, incomplete: true}, targets: {queues: []}}
  globalThis.fetch = async url => ({ok: true, json: async () => answers[/seat\/(\w+)/.exec(url)[1]]})
  followDay()
  await settle()
  const [table, note, list] = [element(), element(), element()]
  showDay(table, note, list)
  assert.equal(table.children[0].children[1].textContent, '7')
  assert.match(note.textContent, /numbers may be too small/)
})
