/** The reply box's mode, text and recipients. */
import './environment.js'
import assert from 'node:assert/strict'
import {beforeEach, test} from 'node:test'
import {withAttachment, withFailedMessage} from '../../app/screens/agent/conversation/modes.js'
import {ConversationState} from '../../app/screens/agent/conversation/state.js'
import {kept} from '../browser.js'

beforeEach(() => kept.clear())

const mailFrom = (address, seq) => ({
  contact: 'c1',
  seq,
  author: 'customer',
  from: address,
  reply_to: address,
  subject: 'Refund',
  mail: {reply_to: address, reply_all_cc: [], default_parent: true, customer_mail: address === 'olena@x.test'},
})

/** Opens the conversation as a page does after each reload. */
function open(channel = 'email') {
  const workspace = {agent: 'anna', session: {ahead: 0}, invalidate() {}}
  const interaction = {contact: {contact: 'c1', token: 7, channel, attributes: {}}, isLive: false}
  const status = {contact: 'c1', last_customer_seq: 1, read_seq: 1, has_envelope: channel === 'email'}
  return Object.assign(new ConversationState(workspace, interaction, status), {messages: [mailFrom('olena@x.test', 1)]})
}

function send(state, text) {
  state.edit({text})
  state.submit()
  return state.outbox.replies.at(-1)
}

for (const [channel, mode] of [
  ['chat', 'note'],
  ['message', 'note'],
  ...['reply', 'reply-all', 'forward', 'note'].map(mode => ['email', mode]),
]) {
  test(`${channel}: ${mode} outlasts sending, a new message and a reload`, () => {
    const state = open(channel)
    state.selectMode(mode)
    assert.equal(send(state, 'First').envelope.mode, mode)
    state.outbox.remove(state.outbox.replies)
    state.messages.push(mailFrom('olena@x.test', 2))
    assert.equal(send(state, 'Second').envelope.mode, mode)
    state.outbox.remove(state.outbox.replies)
    assert.equal(send(open(channel), 'Third').envelope.mode, mode)
  })
}

test('a note and a reply keep their own text, recipients and files', () => {
  const state = open()
  state.selectMode('reply-all')
  state.editEnvelope({to: 'a@y.test', cc: 'b@y.test', hasTypedRecipients: true})
  state.edit({text: 'Dear Olena'})
  state.selectMode('note')
  assert.equal(state.draft.read().text, '')
  state.edit(withAttachment(state.draft.read(), {name: 'late.pdf', size: 1}))
  assert.deepEqual(send(state, 'Rude').attachments, [])
  state.edit({text: 'Unfinished note'})
  state.selectMode('reply-all')
  const {text, attachments} = state.draft.read()
  assert.deepEqual(
    [text, attachments.length, state.envelope.to, state.envelope.cc],
    ['Dear Olena', 1, 'a@y.test', 'b@y.test'],
  )
  state.selectMode('note')
  assert.equal(state.draft.read().text, 'Unfinished note')
})

test('a chat leaves the note without its text', () => {
  const state = open('chat')
  state.selectMode('note')
  state.edit({text: 'Rude'})
  state.selectMode('reply')
  assert.deepEqual([state.draft.read().text, state.envelope], ['', undefined])
})

test('typed recipients outlast a reply, but not a forward', () => {
  for (const [mode, next] of [
    ['reply', 'a@y.test'],
    ['forward', ''],
  ]) {
    const state = open()
    state.selectMode(mode)
    state.editEnvelope({to: 'a@y.test', hasTypedRecipients: true})
    assert.equal(send(state, 'Hello').envelope.to, 'a@y.test')
    assert.equal(state.envelope.to, next)
  }
})

test('a mail that arrives during the writing changes neither the recipient nor the forward', () => {
  const state = open()
  state.edit(withAttachment(state.draft.read(), {name: 'invoice.pdf', size: 1}))
  state.messages.push(mailFrom('taras@x.test', 2))
  assert.equal(state.envelope.to, 'olena@x.test')
  state.selectMode('forward')
  state.messages.push(mailFrom('olena@x.test', 3))
  assert.deepEqual(send(state, 'FYI').envelope.forwarded, ['c1 1'])
})

test('a chosen mail outlasts a note and sending, until the agent returns to the customer', () => {
  const state = open()
  const mail = {reply_to: 'depot@y.test', reply_all_cc: ['boss@y.test'], side: true}
  state.messages.push({...mailFrom('depot@y.test', 2), mail})
  state.chooseMail('reply', 'c1 2')
  state.selectMode('note')
  state.selectMode('reply-all')
  const {to, cc, parent} = send(state, 'Order 7').envelope
  assert.deepEqual([to, cc, parent, state.envelope.to], ['depot@y.test', 'boss@y.test', 'c1 2', 'depot@y.test'])
  state.chooseMail('reply')
  assert.deepEqual([state.envelope.to, state.envelope.parent], ['olena@x.test', 'c1 1'])
})

test('a failed message returns to its own box and recipients', () => {
  const state = open()
  const failed = {text: 'We refund', to: ['olena@x.test'], cc: ['gone@x.test'], subject: 'Re: Refund'}
  state.selectMode('reply-all')
  state.selectMode('note')
  state.edit({text: 'Rude'})
  state.edit(withFailedMessage(state.draft.read(), failed))
  assert.deepEqual([state.mode, state.draft.read().text, state.envelope.cc], ['reply-all', 'We refund', 'gone@x.test'])
  for (const other of [
    {...failed, forward: true},
    {...failed, to: ['supplier@y.test']},
  ])
    assert.equal(withFailedMessage(state.draft.read(), other), undefined)
  state.edit(withFailedMessage(state.draft.read(), {text: 'Very', note: true}))
  assert.deepEqual([state.mode, state.draft.read().text], ['note', 'Rude\nVery'])
})
