import assert from 'node:assert/strict'
import {test} from 'node:test'
import {kept} from './browser.js'

kept.set('quorumcall.language', 'en')
Object.defineProperty(globalThis, 'navigator', {value: {languages: []}})
globalThis.document = {documentElement: {}, querySelectorAll: () => []}
const {agentName, everyAgent, grouped, knowAgents} = await import('../roster.js')

test('agents have their names in lists of contacts, also after somebody has looked for one of them', async () => {
  const all = [{agent: 'anna', name: 'Anna'}, {agent: 'ihor', name: 'Ihor'}]
  globalThis.fetch = async url => {
    const text = new URL(url).searchParams.get('text') ?? ''
    return {ok: true, json: async () => ({agents: all.filter(({name}) => name.includes(text))})}
  }
  await everyAgent({text: 'Anna'})
  await knowAgents()
  assert.deepEqual(['anna', 'ihor', 'noc'].map(agentName), ['Anna', 'Ihor', 'noc'])
})

test('agents stand by what they do, the longest first, and last those who are not at work', () => {
  const agent = (name, state, minute) => ({name, state, since: `2026-12-21T18:${minute}:00Z`})
  const all = [
    agent('Anna', 'offline', 10),
    agent('Borys', 'ready', 20),
    agent('Daria', 'talking', 30),
    agent('Ihor', 'ready', 15),
    agent('Lev', 'writing', 25),
    agent('Marko', 'offline', 40),
  ]
  const groups = grouped(all).map(({title, members}) => [title, ...members.map(({name}) => name)])
  assert.deepEqual(groups, [
    ['2 in conversation', 'Lev', 'Daria'],
    ['2 ready', 'Ihor', 'Borys'],
    ['2 not at work', 'Marko', 'Anna'],
  ])
})

test('whoever is ready in a city out of service is not ready for customers', () => {
  const agent = (name, site) => ({name, site, state: 'ready', since: '2026-12-21T18:10:00Z'})
  const sites = [{site: 'kyiv', state: 'active'}, {site: 'lviv', state: 'drained'}]
  const groups = grouped([agent('Anna', 'kyiv'), agent('Borys', 'lviv')], sites)
  assert.deepEqual(groups.map(({title}) => title), ['1 ready', '1 out of service'])
})
