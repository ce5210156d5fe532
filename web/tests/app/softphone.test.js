import './softphone-browser.js'
import assert from 'node:assert/strict'
import {afterEach, beforeEach, mock, test} from 'node:test'
import {selectDevice} from '../../app/softphone/devices.js'
import {setHeadsetCall} from '../../app/softphone/headset.js'
import {gatherCandidates} from '../../app/softphone/ice.js'
import {microphone} from '../../app/softphone/microphone.js'
import {Registration} from '../../app/softphone/registration.js'
import {forgetOthers, remember} from '../../kept.js'
import {settle} from '../browser.js'
import {browser, emit} from './softphone-browser.js'

const [KYIV, LVIV] = ['https://kyiv.example', 'https://lviv.example']
let registration

const stream = () => browser.streams.at(-1)

/** Advances the clock, while the gateway sends beats unless it is silent. */
async function pass(ms, {isSilent = false} = {}) {
  for (let elapsed = 0; elapsed < ms; elapsed += 100) {
    await settle()
    if (!isSilent) stream().send('beat')
    mock.timers.tick(100)
  }
  await settle()
}

/** Asserts which requests were sent since the last call. */
async function assertSent(...requests) {
  await pass(100)
  assert.deepEqual(browser.requests.splice(0), requests)
}

async function invite(leg, isAutoAnswered = true) {
  stream().send('invite', {leg, contact: 'c-1', token: 7, auto_answer: isAutoAnswered, ice_servers: []})
  await pass(100)
  return browser.peers.at(-1)
}

async function startCall() {
  const peer = await invite('first')
  peer.enter('connected')
  registration.onSession({gateway: KYIV, epoch: 1, hasCall: true})
  await assertSent('kyiv answer', 'kyiv connected')
  return peer
}

async function plug(...microphones) {
  browser.microphones = microphones
  const {track} = microphone.state
  if (track && !microphones.includes(track.device)) {
    track.stop()
    emit(track, 'ended')
  } else emit(navigator.mediaDevices, 'devicechange')
  await settle()
}

mock.timers.enable({apis: ['setTimeout', 'setInterval', 'Date']})

beforeEach(async () => {
  Object.assign(browser, {streams: [], requests: [], microphones: ['laptop', 'headset'], rejection: null})
  selectDevice('microphone', 'headset')
  registration = new Registration()
  await assertSent()
  stream().send('ready')
  await assertSent('kyiv use-phone')
})

afterEach(() => registration.stop())

test('a ringing leg is silent and unconnected until it is answered', async () => {
  const peer = await invite('first', false)
  peer.enter('connected')
  await assertSent('kyiv answer')
  assert.equal(peer.track.enabled, false)
  registration.phone.state.legs[0].answer()
  await assertSent('kyiv connected')
  assert.equal(peer.track.enabled, true)
})

test('a leg of a locally muted call is silent without the workspace', async () => {
  remember({contact: 'c-1', token: 7}, {isMutedLocally: true})
  const peer = await startCall()
  forgetOthers([])
  assert.equal(peer.track.enabled, false)
})

test('an answered leg without a media path is rejected', async () => {
  await invite('first')
  await pass(15_000)
  await assertSent('kyiv answer', 'kyiv reject')
})

test('a failover keeps the old leg until its replacement is up', async () => {
  const old = await startCall()
  registration.onSession({gateway: LVIV, epoch: 2, hasCall: true})
  assert.equal(stream().url, `${LVIV}/seat/softphone`)
  stream().send('ready')
  const next = await invite('second')
  await pass(3_000)
  assert.equal(old.connectionState, 'connected')
  next.enter('connected')
  await pass(3_000)
  assert.equal(old.connectionState, 'closed')
  await assertSent('lviv use-phone', 'lviv answer', 'lviv connected')
})

test('a silent stream is reopened and registered', async () => {
  await pass(3_500, {isSilent: true})
  assert.equal(browser.streams.length, 2)
  assert.equal(registration.state.isRegistered, false)
  stream().send('ready')
  await assertSent('kyiv use-phone')
})

test('lost media requests a new leg, and waits while that connects', async () => {
  const peer = await startCall()
  await pass(10_000)
  await assertSent()
  peer.enter('disconnected')
  await pass(1_500)
  await assertSent('kyiv use-phone')
  await invite('second')
  await pass(4_000)
  await assertSent('kyiv answer')
})

test('a rejected registration is reported and retried', async () => {
  registration.onSession({gateway: KYIV, epoch: 1, hasCall: false})
  browser.rejection = 'needs-upgrade'
  registration.onSession({gateway: KYIV, epoch: 2, hasCall: false})
  await assertSent('kyiv use-phone')
  assert.equal(registration.state.rejection.code, 'needs-upgrade')
  browser.rejection = null
  await pass(1_500)
  assert.deepEqual(registration.state, {isRegistered: true, rejection: null})
})

test('a second tab is the phone until it closes', async () => {
  const peer = await startCall()
  const second = new Registration()
  await settle()
  emit(browser.streams[0], 'error')
  await pass(5_000)
  assert.deepEqual(
    [registration.phone.state.isStandby, browser.streams.length, peer.connectionState],
    [true, 2, 'connected'],
  )
  second.stop()
  await settle()
  stream().send('ready')
  await assertSent('kyiv use-phone')
  assert.equal(registration.phone.state.isStandby, false)
})

test('a call uses the default microphone while the selected one is unplugged', async () => {
  const peer = await startCall()
  await plug('laptop')
  assert.equal(peer.track.device, 'laptop')
  await plug('laptop', 'headset')
  assert.deepEqual([peer.track.device, peer.track.enabled], ['headset', true])
})

test('without a microphone, invites are rejected', async () => {
  await plug()
  assert.equal(microphone.state.problem, 'missing')
  await invite('first')
  await assertSent('kyiv reject')
})

test('stopping releases the microphone and does not hang up on the customer', async () => {
  const tracks = [(await startCall()).track, microphone.state.track]
  registration.stop()
  await assertSent('kyiv reject')
  assert.ok(tracks.every(({readyState}) => readyState === 'ended'))
})

test('gathering waits for a relay candidate only if there is a TURN server', async () => {
  const [peer, finished] = [new EventTarget(), []]
  for (const url of ['stun:a', 'turn:a']) gatherCandidates(peer, [{urls: [url]}]).then(() => finished.push(url))
  const find = type =>
    emit(peer, 'icecandidate', {candidate: {candidate: `candidate:1 1 udp 1 192.0.2.1 9 typ ${type}`}})
  find('host')
  await pass(1_000)
  assert.deepEqual(finished, ['stun:a'])
  find('relay')
  await pass(100)
  assert.deepEqual(finished, ['stun:a', 'turn:a'])
})

test('the pause button answers, but never hangs up', () => {
  const pressed = []
  const hangUp = () => pressed.push('hang up')
  setHeadsetCall({hangUp, answer: () => pressed.push('answer')})
  browser.actions.pause()
  setHeadsetCall({hangUp})
  browser.actions.pause()
  browser.actions.hangup()
  assert.deepEqual(pressed, ['answer', 'hang up'])
  setHeadsetCall(undefined)
  assert.equal(browser.actions.hangup, null)
})
