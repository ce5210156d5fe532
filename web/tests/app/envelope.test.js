import assert from 'node:assert/strict'
import {test} from 'node:test'
import {
  defaultEnvelope,
  envelopeDefect,
  forwardableMails,
  omittedMailCount,
  parseAddresses,
  toHeaders,
} from '../../app/screens/agent/conversation/envelope.js'

const mail = {
  author: 'customer',
  subject: 'Refund',
  from: 'f@x.test',
  reply_to: 'a@x.test',
  to: ['Support@shop.test'],
  cc: ['b@x.test', 'A@x.test'],
  own_address: 'support@shop.test',
}

test('reply to all omits the mailbox and duplicates', () => {
  assert.deepEqual(defaultEnvelope('reply-all', [mail], ''), {
    mode: 'reply-all',
    to: 'a@x.test',
    cc: 'f@x.test, b@x.test',
    subject: 'Re: Refund',
  })
})

test('a reply after a forward goes to the person who wrote', () => {
  assert.equal(defaultEnvelope('reply', [mail, {author: 'agent', forward: true, to: ['c@y.test']}], '').to, 'a@x.test')
  assert.equal(envelopeDefect(defaultEnvelope('forward', [mail], 'a@x.test')), 'no-recipient')
})

test('a forward proposes only the received mails of the customer', () => {
  const thread = [
    mail,
    {author: 'system', note: true},
    {author: 'agent', delivery: 'failed', to: ['a@x.test']},
    {author: 'agent', delivery: 'pending', to: ['a@x.test']},
    {author: 'agent', delivery: 'sent', forward: true, to: ['c@y.test']},
    {author: 'customer', from: 'c@y.test', reply_to: 'c@y.test'},
    {author: 'customer', reply_to: 'a@x.test', own_address: 'support@shop.test', text: 'A bounce'},
    {author: 'customer', from: 'b@x.test', reply_to: 'b@x.test', cc: ['A@x.test']},
  ].map((message, index) => ({...message, contact: 'c1', seq: index + 1}))
  assert.deepEqual(
    forwardableMails(thread).map(({seq}) => seq),
    [1, 5, 6, 7, 8],
  )
  const forward = {...defaultEnvelope('forward', thread, ''), to: 'd@z.test'}
  assert.deepEqual(toHeaders(forward).forwarded, ['c1 1', 'c1 8'])
  assert.equal(envelopeDefect(forward), undefined)
  assert.equal(envelopeDefect({...forward, forwarded: []}), 'no-mail')
  assert.equal(envelopeDefect({...forward, forwarded: Array(11).fill('c1 1')}), 'too-many-mails')
})

test('a forward of a long thread counts the mails that it leaves out', () => {
  const thread = Array.from({length: 13}, (_, index) => ({...mail, contact: 'c1', seq: index + 1}))
  const {forwarded} = defaultEnvelope('forward', thread, '')
  assert.equal(omittedMailCount(thread, forwarded), 3)
  const reply = {author: 'agent', delivery: 'sent', to: ['a@x.test'], contact: 'c1', seq: 14}
  assert.equal(omittedMailCount([...thread.slice(3), reply], forwarded), 0)
})

test('pasted lists lose only their display names', () => {
  assert.deepEqual(
    parseAddresses('"Doe, J" <j@x.test>; Ann Lee <a@x.test>, b@x.test c@x.test <d@x.test>'),
    ['j', 'a', 'b', 'c', 'd'].map(it => `${it}@x.test`),
  )
})

test('the answer to a forward does not divert the reply', () => {
  const thread = [
    mail,
    {author: 'agent', forward: true, to: ['c@y.test']},
    {author: 'customer', reply_to: 'C@y.test', subject: 'Re: Fwd: Refund'},
  ]
  assert.deepEqual(defaultEnvelope('reply', thread, ''), defaultEnvelope('reply', [mail], ''))
})
