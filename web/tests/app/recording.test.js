import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {splitWordMatches} from '../../app/components/recording/matches.js'
import {Playback} from '../../app/components/recording/playback.js'
import {learn} from '../../link.js'

/** Returns a playback that is 42 s into a file from the first of two gateways. */
function startPlayback({mock}) {
  mock.timers.enable({apis: ['setTimeout']})
  learn(['https://kyiv.example', 'https://lviv.example'])
  const audio = {
    removeAttribute: name => delete audio[name],
    load: () => Object.assign(audio, {currentTime: 0, paused: true}),
    play: async () => Object.assign(audio, {paused: false}),
    pause: () => Object.assign(audio, {paused: true}),
    receiveData() {
      audio.onloadedmetadata()
      audio.onplaying()
    },
  }
  const playback = new Playback(audio, () => {})
  playback.select('/audio')
  assert.equal(audio.src, undefined)
  playback.play()
  audio.receiveData()
  audio.currentTime = 42
  return {audio, playback}
}

test('stalled playback continues from the next gateway at the same position', context => {
  const {audio, playback} = startPlayback(context)
  audio.onwaiting()
  context.mock.timers.tick(4000)
  audio.receiveData()
  assert.deepEqual([audio.src, audio.currentTime, playback.state], ['https://lviv.example/audio', 42, 'playing'])
})

test('playback waits for a slow gateway if the other is down', context => {
  const {audio, playback} = startPlayback(context)
  audio.onwaiting()
  context.mock.timers.tick(4000)
  audio.onerror()
  context.mock.timers.tick(60_000)
  assert.deepEqual([audio.src, playback.state], ['https://kyiv.example/audio', 'buffering'])
})

test('pausing during a stall cancels the failover', context => {
  const {audio, playback} = startPlayback(context)
  audio.onwaiting()
  playback.pause()
  context.mock.timers.tick(4000)
  assert.deepEqual([audio.src, audio.paused], ['https://kyiv.example/audio', true])
})

test('playback fails once every gateway has, and a retry keeps the position', context => {
  const {audio, playback} = startPlayback(context)
  for (let attempt = 0; attempt < 2; attempt++) audio.onerror()
  assert.equal(playback.state, 'failed')
  playback.play()
  audio.receiveData()
  assert.deepEqual([audio.currentTime, playback.state], [42, 'playing'])
})

test('matches are whole words that begin with a search word', () => {
  assert.deepEqual(splitWordMatches('Возврата нет, невозврат', '(возврат*'), ['', 'Возврата', ' нет, невозврат'])
  assert.deepEqual(splitWordMatches('Card ***', '***'), ['Card ***'])
})
