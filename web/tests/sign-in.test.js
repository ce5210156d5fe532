import assert from 'node:assert/strict'
import {test} from 'node:test'
import {kept} from './browser.js'

kept.set('quorumcall.language', 'en')
Object.defineProperty(globalThis, 'navigator', {value: {languages: []}})
const element = () => ({
  inside: [],
  append(...inside) {
    this.inside.push(...inside)
  },
})
const body = {...element(), classList: {add: () => {}}}
globalThis.document = {body, documentElement: {}, querySelectorAll: () => [], createElement: element}
let asked = 0
globalThis.fetch = async () => (asked += 1)
const {person} = await import('../sign-in.js')

test('a browser that is too old is told so, and no city is blamed', () => {
  AbortSignal.any = undefined
  person()
  const [{inside: [text]}] = body.inside
  assert.match(text.textContent, /^This browser is too old/)
  assert.equal(asked, 0)
})

test('a wallboard that has its key goes on in such a browser', async () => {
  AbortSignal.any = undefined
  Object.assign(location, {pathname: '/wall', hash: ''})
  const screen = {person: 'lobby', gateways: [location.origin]}
  globalThis.fetch = async () => ({ok: true, json: async () => screen})
  assert.equal(await person(), screen)
})
