import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {muteBadge, recordingStatus} from '../../app/screens/agent/call-state.js'
import {contactStatus} from '../../app/screens/agent/model.js'

test('a recording is shown as paused only once the PBX has confirmed it', () => {
  for (const [confirmed, request, clickedPause, id] of [
    [{recording: 'paused'}, null, false, 'agent-recording-paused'],
    [{recording: 'on'}, false, true, 'agent-pause-unconfirmed'],
    [{recording: 'on'}, null, true, 'agent-recording'],
    [{recording: 'paused'}, true, false, 'agent-recording-unknown'],
    [{recording: null}, null, true, 'agent-recording-unknown'],
    [{recording: 'off'}, null, false, undefined],
    [undefined, undefined, true, 'agent-pause-unconfirmed'],
    [undefined, undefined, false, 'agent-recording-unknown'],
  ])
    assert.equal(recordingStatus({confirmed, recording_request: request, recorded: true}, clickedPause).badge?.id, id)
})

test('mute needs a confirmation, except on a softphone', () => {
  assert.equal(muteBadge({}, true, false).id, 'agent-mute-unconfirmed')
  assert.equal(muteBadge({}, true, true).id, 'agent-muted')
  assert.equal(muteBadge({confirmed: {muted: true}}, true, false).id, 'agent-muted')
  assert.equal(muteBadge({confirmed: {muted: true}}, false, true).id, 'agent-unmute-unconfirmed')
})

test('the hold of a call needs a confirmation', () => {
  const tone = (channel, confirmed) => contactStatus({state: 'held', channel, confirmed}).tone
  assert.deepEqual([tone('voice'), tone('voice', {held: true}), tone('email')], ['bad', 'warn', 'warn'])
})
