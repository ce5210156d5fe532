import assert from 'node:assert/strict'
import {test} from 'node:test'

import {Chat} from '../widget/chat.js'

const own = (seq, text) => ({cursor: `a${seq}`, seq, id: `m${seq}`, name: '', text, at: Date.now()})
const reply = (cursor, seq) => ({cursor, seq, name: 'Olha', text: 'Hello', at: Date.now()})

/** Loads a page with the widget closed, for a visitor who has read up to `read`. Resolves after the first event. */
async function loadPage(read, messages, stage) {
  const stored = JSON.stringify({token: 't', used: Date.now(), isActive: false, read})
  const storage = value => ({getItem: () => value, setItem() {}})
  Object.assign(globalThis, {
    addEventListener() {},
    document: {hidden: false, hasFocus: () => true},
    window: {localStorage: storage(stored), sessionStorage: storage(null)},
  })
  const posts = []
  const gateways = {
    learn() {},
    post: async (path, body) => posts.push({path, ...body}) && 'ok',
    follow(_request, _controller, onUpdate) {
      onUpdate({messages, after: null, status: {stage}})
      return new Promise(() => {})
    },
  }
  const chat = new Chat(gateways, 'key', () => ({}))
  chat.resume()
  return {chat, posts}
}

test('a follow-up to a finished chat gets a badge, and no second survey', async () => {
  const finished = [own(1, 'Hi'), reply('a2', 2)]
  assert.equal((await loadPage('a2', finished, 'idle')).chat.surveyKey, 'a2')
  const {chat} = await loadPage('a2', [...finished, reply('b1', 1)], 'idle')
  assert.deepEqual([chat.unread, chat.surveyKey], [1, ''])
})

test('a visitor who has never chatted sends no request', async () => {
  assert.deepEqual((await loadPage('', [own(1, 'Hi')], 'idle')).chat.messages, [])
})

test('an offline message replaces a waiting chat only if it repeats all of it', async () => {
  for (const text of ['Hi\nOrder 4711\nThanks', 'Hi']) {
    const {chat, posts} = await loadPage('a2', [own(1, 'Hi'), own(2, 'Order 4711')], 'waiting')
    await chat.sendOffline({id: '1', name: '', email: 'a@b.example', text})
    assert.equal(posts[0].replaces_chat, text !== 'Hi')
  }
})
