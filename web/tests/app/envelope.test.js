import assert from 'node:assert/strict'
import {test} from 'node:test'
import {
  changedCustomerEnvelope,
  defaultEnvelope,
  envelopeDefect,
  forwardableMails,
  forwardedAuthor,
  omittedMailCount,
  parseAddresses,
  toHeaders,
} from '../../app/screens/agent/conversation/envelope.js'

const position = {reply_to: 'a@x.test', reply_all_cc: ['b@x.test'], default_parent: true, customer_mail: true}
const mail = {contact: 'c1', seq: 1, author: 'customer', subject: 'Refund', reply_to: 'a@x.test', mail: position}
const answerToForward = {
  ...mail,
  seq: 3,
  subject: 'Re: Fwd: Refund',
  reply_to: 'c@y.test',
  mail: {reply_to: 'c@y.test', reply_all_cc: ['d@y.test'], side: true},
}

test('a reply answers the last exchange with the customer, or the chosen mail', () => {
  const thread = [mail, answerToForward]
  const main = {mode: 'reply-all', to: 'a@x.test', cc: 'b@x.test', subject: 'Re: Refund', parent: 'c1 1'}
  assert.deepEqual(defaultEnvelope('reply-all', thread, ''), main)
  const side = {mode: 'reply-all', to: 'c@y.test', cc: 'd@y.test', subject: 'Re: Fwd: Refund', parent: 'c1 3'}
  assert.deepEqual(defaultEnvelope('reply-all', thread, '', 'c1 3'), side)
  assert.equal(defaultEnvelope('reply', thread, '').cc, '')
  const forward = defaultEnvelope('forward', thread, '', 'c1 3')
  assert.deepEqual([forward.forwarded, envelopeDefect(forward)], [['c1 3'], 'no-recipient'])
})

test('a reply goes to the contact’s address if the node reports no positions', () => {
  assert.equal(defaultEnvelope('reply', [{...answerToForward, mail: null}], 'a@x.test').to, 'a@x.test')
})

test('a changed customer gets the subject without the forward’s prefix', () => {
  const notice = {contact: 'c1', seq: 2, mail: {reply_to: 'n@z.test', reply_all_cc: [], default_parent: true}}
  const {to, subject} = defaultEnvelope('reply', [{...mail, subject: 'FW: Lamp'}, notice], '')
  assert.deepEqual([to, subject], ['n@z.test', 'Re: Lamp'])
  const beforeNotice = changedCustomerEnvelope([{...mail, subject: 'FW: Lamp'}], 'n@z.test')
  assert.deepEqual(beforeNotice, {mode: 'reply', to: 'n@z.test', cc: '', subject: 'Re: Lamp', parent: undefined})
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
    {author: 'customer', reply_to: 'b@x.test', mail: {reply_to: 'b@x.test', customer_mail: true}},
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

test('the author of a forwarded mail is found in its quoted headers', () => {
  for (const line of [
    'From: Doe, J <j@x.test>',
    '> Від: j@x.test',
    '*From:* J [mailto:j@x.test]',
    'От кого: Иван <j@x.test>',
    '> j@x.test',
  ])
    assert.equal(forwardedAuthor(`Please answer, boss@shop.test\n\n${line}\nTo: me@shop.test`), 'j@x.test', line)
  assert.equal(forwardedAuthor('Write to j@x.test'), '')
})
