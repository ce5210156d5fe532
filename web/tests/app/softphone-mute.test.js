/** A softphone's mute survives a reload, even if the cluster never received it. */
import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {Interaction} from '../../app/screens/agent/interaction.js'

let token = 0
const newCall = state => ({
  contact: 'c1',
  token: ++token,
  channel: 'voice',
  state,
  attributes: {},
  notes: '',
  muted: false,
})

/** Opens a call whose actions do not reach the gateway. */
function open(contact, {predatesSession = true, legs = [{}]} = {}) {
  const interaction = new Interaction(contact, () => {}, predatesSession)
  interaction.legs = legs
  interaction.send = () => Promise.reject(new Error('unreachable'))
  return interaction
}

test.beforeEach(({mock}) => void mock.method(globalThis, 'fetch', async () => ({ok: true, json: async () => ({})})))

test('a reload keeps the mute and the unmute', async () => {
  const call = newCall('connected')
  const first = open(call, {predatesSession: false})
  assert.equal(open(call).isMuted, false)
  await first.setMuted(true)
  const reloaded = open(call)
  assert.equal(reloaded.isMuted, true)
  await reloaded.setMuted(false)
  assert.equal(open(call).isMuted, false)
})

test('a conversation that began in another browser starts muted', () => {
  assert.equal(open(newCall('connected')).isMuted, true)
  assert.equal(open(newCall('offered')).isMuted, false)
  assert.equal(open(newCall('connected'), {legs: []}).isMuted, false)
})
