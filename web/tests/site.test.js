import assert from 'node:assert/strict'
import {test} from 'node:test'
import './browser.js'

globalThis.navigator ??= {languages: ['en']}
globalThis.document = {documentElement: {}, querySelectorAll: () => []}
const sites = {kyiv: 'Kyiv', lviv: 'Lviv'}
globalThis.fetch = async () => ({ok: true, json: async () => ({agents: {}, queues: {}, sites})})
const {namesOf} = await import('../names.js')
const {newsOfHome, showSite} = await import('../site.js')

test('agents are told when their city serves its callers alone, and when it is down', async () => {
  await namesOf('sites', ['kyiv', 'lviv'])
  const state = {through: 'kyiv', outages: {}, island: null}
  assert.equal(newsOfHome(state, 'kyiv'), '')
  const alone = {...state, island: 'kyiv'}
  assert.match(newsOfHome(alone, 'kyiv'), /^Only Kyiv: there is no line to the other cities/)
  assert.match(newsOfHome(alone, 'lviv'), /^Only Kyiv: /, 'they work there today')
  const down = {...state, through: 'lviv', outages: {kyiv: 'lost'}}
  assert.equal(newsOfHome(down, 'kyiv'), 'Kyiv is down. You are connected through Lviv.')
})

test('agents in a city that is drained are there, though they can be offered nothing', () => {
  const element = {classList: {toggle() {}}, textContent: ''}
  const agents = {free: 0, busy: 1, not_ready: 2, out_of_service: 19}
  showSite(element, {site: 'lviv', name: 'Lviv', state: 'drained', lost_since: null, agents})
  assert.equal(element.textContent, '▲ Lviv 22')
})
