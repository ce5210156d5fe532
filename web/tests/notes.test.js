import assert from 'node:assert/strict'
import {beforeEach, mock, test} from 'node:test'
import {kept, settle} from './browser.js'
import {forgetOthers, keepFor, recall, remember} from '../kept.js'
import {Refusal} from '../link.js'
import {Notes, fit, isWhole, sendRest} from '../notes.js'

const contact = {contact: 'call 1', token: 7}

beforeEach(() => {
  kept.clear()
  mock.timers.reset()
  mock.timers.enable({apis: ['setTimeout']})
})

test('pasted text is made such that the contact centre takes it', () => {
  assert.equal(fit('a\tb\r\nc\u0007'), 'a b\nc')
  assert.equal(fit('x' + 'є'.repeat(1_500)), 'x' + 'є'.repeat(999))
})

test('agents hear of it as soon as a letter does not fit any more', () => {
  assert.deepEqual([isWhole('є'.repeat(1_000)), isWhole('є'.repeat(1_000) + '.')], [true, false])
})

test('notes are sent after a pause, once', async () => {
  const sent = []
  const notes = new Notes(contact, '', async text => sent.push(text))
  notes.write('a')
  mock.timers.tick(900)
  notes.write('ab')
  mock.timers.tick(900)
  await settle()
  assert.deepEqual(sent, [])
  mock.timers.tick(100)
  await settle()
  assert.deepEqual(sent, ['ab'])
  assert.ok(notes.isSent)
})

test('a refresh loses nothing that was typed', async () => {
  new Notes(contact, 'old', async () => {}).write('new')
  const sent = []
  const after = new Notes(contact, 'old', async text => sent.push(text))
  assert.equal(after.text, 'new')
  await after.flush()
  assert.deepEqual(sent, ['new'])
  assert.equal(new Notes(contact, 'new', async () => {}).text, 'new')
})

test('notes are sent again until a gateway answers, but not if it refuses them', async () => {
  const answers = [new TypeError('no line'), new Refusal({status: 409, code: 'stale-token', detail: ''})]
  let sent = 0
  const notes = new Notes(contact, '', async () => Promise.reject(answers[sent++]))
  notes.write('a')
  for (let turn = 0; turn < 4; turn++) {
    mock.timers.tick(1_000)
    await settle()
  }
  assert.equal(sent, 2)
})

test('what is typed while notes are sent stays, and follows', async () => {
  const sent = []
  const notes = new Notes(contact, '', async text => {
    sent.push(text)
    if (text === 'a') notes.write('ab')
  })
  notes.write('a')
  await notes.flush()
  assert.equal(notes.text, 'ab')
  await notes.flush()
  assert.deepEqual(sent, ['a', 'ab'])
})

test('a contact that is gone is forgotten when its notes are sent', () => {
  remember(contact, {notes: 'a'})
  remember({contact: 'other', token: 8}, {disposition: 'solved'})
  assert.deepEqual(forgetOthers([]), [{...contact, notes: 'a'}])
  remember(contact, {notes: undefined})
  assert.deepEqual(forgetOthers([]), [])
})

test('whoever signs in next at a computer neither sees nor sends the notes of the last one', () => {
  keepFor('anna')
  remember(contact, {notes: 'a'})
  keepFor('ihor')
  assert.deepEqual(recall(contact), {})
  assert.deepEqual(forgetOthers([]), [])
  keepFor('anna')
  assert.equal(recall(contact).notes, 'a')
})

test('notes that were cut off are sent, and stay only while no city answers', async () => {
  const [refused, waiting] = [{contact: 'refused', token: 8}, {contact: 'waiting', token: 9}]
  for (const one of [contact, refused, waiting]) remember(one, {notes: one.contact})
  const sent = []
  await sendRest(forgetOthers([]), async ({contact}, notes) => {
    sent.push(notes)
    if (contact === 'refused') throw new Refusal({status: 409, code: 'stale-token', detail: ''})
    if (contact === 'waiting') throw new TypeError('no line')
  })
  assert.deepEqual(sent, ['call 1', 'refused', 'waiting'])
  assert.deepEqual(forgetOthers([]), [{...waiting, notes: 'waiting'}])
})
