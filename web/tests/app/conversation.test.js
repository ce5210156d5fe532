/** Drafts, retries and text processing of written conversations. */
import './environment.js'
import assert from 'node:assert/strict'
import {beforeEach, test} from 'node:test'
import {splitLinks, splitMatches, splitQuote} from '../../app/components/transcript-text.js'
import {clearDrafts, Draft, expireDrafts, expireReviewDrafts, removeClosedDrafts} from '../../app/core/drafts.js'
import {Outbox} from '../../app/screens/agent/conversation/outbox.js'
import {
  fillNames,
  findNumber,
  matchReplies,
  previewText,
  shortcutAt,
} from '../../app/screens/agent/conversation/text.js'
import {ReviewDraft} from '../../app/screens/quality/review/draft.js'
import {Refusal} from '../../link.js'
import {kept, settle} from '../browser.js'

Object.defineProperties(localStorage, {
  length: {get: () => kept.size},
  key: {value: (/** @type {number} */ index) => [...kept.keys()][index]},
})
beforeEach(() => kept.clear())

/** @param {(body: any) => Promise<{seq: number}>} send @param {string[]} texts */
function outboxWith(send, ...texts) {
  const outbox = new Outbox(new Draft('anna', 'mail-1'), send, () => {})
  for (const text of texts) {
    outbox.draft.write({text})
    outbox.submit({token: 7, read: 1, at: ''})
  }
  return outbox
}

test('replies keep their order and ids across retries and a reload', async ({mock}) => {
  mock.timers.enable({apis: ['setTimeout']})
  const [first, second] = outboxWith(assert.fail, 'one', 'two').replies.map(({client_id}) => client_id)
  const failures = [{status: 504}, {status: 409, code: 'cut-off'}, {status: 429}]
  /** @type {string[]} */
  const sent = []
  const reloaded = outboxWith(async ({client_id}) => {
    sent.push(client_id)
    if (failures.length) throw new Refusal(failures.shift())
    return {seq: sent.length}
  })
  for (let round = 0; round < 4; round++) {
    reloaded.flush()
    await settle()
    mock.timers.tick(1_000)
  }
  assert.deepEqual(sent, [first, first, first, first, second])
  reloaded.remove([{client_id: first}, {client_id: second}])
  assert.equal(kept.size, 0)
})

test('a rejected reply keeps its text and does not block the next', async () => {
  const rejection = new Refusal({status: 409, code: 'stale-token'})
  const outbox = outboxWith(async ({text}) => (text === 'one' ? Promise.reject(rejection) : {seq: 2}), 'one', 'two')
  await outbox.flush()
  assert.deepEqual(
    outbox.replies.map(({text, seq, failure}) => [text, seq ?? failure]),
    [
      ['one', 'You no longer have this contact.'],
      ['two', 2],
    ],
  )
})

test('drafts expire unless in use, and sign-out removes the rest', () => {
  const drafts = ['open', 'gone'].map(contact => new Draft('anna', contact))
  const texts = () => drafts.map(draft => draft.read().text)
  for (const draft of drafts) draft.write({text: 'Dear'})
  kept.set('quorumcall.language', 'uk')
  assert.equal(new Draft('ihor', 'open').read().text, '')
  expireDrafts([])
  assert.deepEqual(texts(), ['Dear', 'Dear'])
  expireDrafts([drafts[0]], Date.now() + 13 * 3_600_000)
  assert.deepEqual(texts(), ['Dear', ''])
  clearDrafts()
  assert.deepEqual([...kept.keys()], ['quorumcall.language'])
})

test('a kept draft goes when its conversation closes', async () => {
  const drafts = ['own', 'reassigned', 'erased', 'review 1 now'].map(contact => new Draft('anna', contact))
  drafts.push(new Draft('ihor', 'erased'))
  for (const draft of drafts) draft.write({text: 'Dear'})
  await removeClosedDrafts(['own'], async contacts => contacts.filter(contact => contact !== 'reassigned'))
  assert.deepEqual(
    drafts.map(draft => draft.read().text),
    ['Dear', 'Dear', '', 'Dear', ''],
  )
  await removeClosedDrafts(['own', 'reassigned'], () => assert.fail('no draft needs a request'))
})

test('an agent can reply while the storage is full', async ({mock}) => {
  mock.method(localStorage, 'setItem', () => assert.fail('full'))
  const outbox = outboxWith(async () => ({seq: 2}), 'one')
  await outbox.flush()
  assert.equal(outbox.replies[0].seq, 2)
})

test('only the history at the end of a mail is folded', () => {
  for (const quote of [
    'On 3 May, Anna wrote:\n> Is it\n>\n> paid?',
    '-----Original Message-----\nFrom: Anna',
    '> Paid?',
  ]) {
    assert.deepEqual(splitQuote(`Yes.\n\n${quote}\n`), {body: 'Yes.', quote})
  }
  for (const body of ['Hello\n> Paid?\nYes.', '> Only a quote', 'No quote', '']) {
    assert.deepEqual(splitQuote(body), {body, quote: ''})
  }
})

test('a separator folds only history', () => {
  const rule = '_'.repeat(32)
  const form = `Form\n${rule}\nFrom: Kyiv\nTo: Lviv\nTwo kettles`
  const quote = `${rule}\nFrom: Shop\nSent: 3 May\n\nPaid?`
  assert.deepEqual(splitQuote(`${form}\n${quote}`), {body: form, quote})
  for (const body of [form, 'Hello\n-----Original Message-----\nFrom: Shop\n> Paid?\nYes.']) {
    assert.deepEqual(splitQuote(body), {body, quote: ''})
  }
})

test('only web addresses become links, and searches are literal', () => {
  assert.deepEqual(splitLinks('See (https://shop.example/a?b=1).'), ['See (', 'https://shop.example/a?b=1', ').'])
  assert.equal(splitLinks('javascript:void(0) data:text/html,x').length, 1)
  assert.deepEqual(splitMatches('Ціна (1+1) ціна', 'ціна (1+'), ['', 'Ціна (1+', '1) ціна'])
})

test('canned replies match by shortcut, then by text, and fill in names', () => {
  assert.deepEqual(['/', 'Hi /дост', 'and/or', 'https://a', '/a b'].map(shortcutAt), [
    '',
    'дост',
    undefined,
    undefined,
    undefined,
  ])
  const replies = [
    {id: 'bye', text: 'See you later'},
    {id: 'hi', text: 'Hello'},
    {id: 'late', text: 'Sorry'},
  ]
  assert.deepEqual(matchReplies(replies, 'LATE'), [replies[2], replies[0]])
  assert.equal(fillNames('Hello, {customer}! I am {agent}.', {agent: 'Anna'}), 'Hello! I am Anna.')
  assert.equal(fillNames('{customer} {order}', {customer: '$& {agent}'}), '$& {agent} {order}')
})

test('the dialler gets the number that the customer wrote last', () => {
  const numberIn = (/** @type {string} */ text) =>
    findNumber([
      {author: 'customer', text},
      {author: 'agent', text: '+380440000000'},
    ])
  assert.equal(numberIn('Not 067 000 00 00 but +380 (67) 000-12-34.\n> +380 44 000 00 01'), '+380670001234')
  assert.equal(numberIn('Order 58213 of 2027-01-31, card 4111 1111 1111 1111'), '')
})

test('review drafts expire independently of replies, and sign-out removes them', () => {
  const review = new ReviewDraft('anna', {id: 1, opened_at: '2027-01-04T10:00:00Z'})
  const reply = new Draft('anna', 'review')
  review.save()
  reply.write({text: 'Dear'})
  expireReviewDrafts()
  assert.equal(kept.size, 2)
  expireReviewDrafts(Date.now() + 13 * 3_600_000)
  assert.deepEqual([...kept.keys()], [reply.key])
  review.save()
  clearDrafts()
  assert.equal(kept.size, 0)
})

test('a chat is previewed by its last message, even after an e-mailed reply', () => {
  const messages = [{text: 'Today', subject: 'Re: shop.example'}, {text: 'Which carrier?'}]
  assert.equal(previewText('chat', messages), 'Which carrier?')
  assert.equal(previewText('email', messages), 'Re: shop.example')
})
