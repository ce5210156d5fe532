import assert from 'node:assert/strict'
import {test} from 'node:test'
import {kept} from './browser.js'

kept.set('quorumcall.language', 'en')
Object.defineProperty(globalThis, 'navigator', {value: {languages: []}})
const element = () => ({addEventListener() {}})
globalThis.document = {documentElement: {}, querySelectorAll: () => [], getElementById: element, addEventListener() {}}
const {contacts, live, noted} = await import('../contacts.js')

/** A list whose first page is here, and a gateway that has so many others of this size. */
function list(pages, size) {
  const asked = []
  globalThis.fetch = async address => {
    const query = new URL(address).searchParams
    asked.push(`${query.get('queue')} ${query.get('limit')} ${query.get('after')}`)
    const page = Number(query.get('after'))
    return Response.json({contacts: Array(size).fill(page), next: page < pages ? String(page + 1) : null})
  }
  return {answer: {contacts: [0], next: '1', asked: new URLSearchParams({queue: 'billing', limit: '200'})}, asked}
}

test('a file has all pages of a list, each of them once', async () => {
  const {answer, asked} = list(2, 1)
  assert.deepEqual(await Promise.all([contacts.goOn(answer), contacts.goOn(answer)]), [true, true])
  assert.equal(await contacts.goOn(answer), true)
  assert.equal(await contacts.goOn(answer), false)
  assert.deepEqual(answer.contacts, [0, 1, 2])
  assert.deepEqual(asked, ['billing 1000 1', 'billing 1000 2'])
})

test('every page of a saved list is requested as an export', async () => {
  const {answer} = list(0, 0)
  const marks = []
  globalThis.fetch = async address => {
    const query = new URL(address).searchParams
    marks.push(query.get('export'))
    return Response.json(query.has('after') ? {contacts: ['b'], next: null} : {contacts: ['a'], next: '1'})
  }
  await contacts.startExport(answer)
  while (await contacts.goOn(answer));
  assert.deepEqual([answer.contacts, marks], [['a', 'b'], ['true', 'true']])
})

test('a list is saved through a gateway of the previous release', async () => {
  const {answer} = list(0, 0)
  globalThis.fetch = async () => Response.json({code: 'bad-request'}, {status: 400})
  await contacts.startExport(answer)
  assert.deepEqual([answer.contacts, answer.asked.has('export')], [[0], false])
})

test('a file of a very long list ends somewhere', async () => {
  const {answer} = list(Infinity, 1_000)
  while (await contacts.goOn(answer));
  assert.equal(answer.contacts.length, 10_001)
  assert.ok(answer.next, 'the page says that there are more')
})

test('a file has all contacts that are there now, each of them once', async () => {
  const all = Array.from({length: 2_300}, (_, at) => ({contact: `c${at}`}))
  globalThis.fetch = async address => {
    const {pathname, searchParams: query} = new URL(address)
    if (pathname !== '/v1/contacts') return Response.json({queues: [], sites: [], agents: []})
    const skip = Number(query.get('skip'))
    return Response.json({contacts: all.slice(skip, skip + Number(query.get('limit'))), total: all.length})
  }
  const answer = await live.read(new URLSearchParams({queue: 'billing', state: 'queued'}))
  assert.deepEqual([answer.contacts.length, answer.total], [200, 2_300])
  // The others move up.
  all.splice(5, 1)
  while (await live.goOn(answer));
  assert.deepEqual(answer.contacts, all)
})

test('a lead reads what all agents have noted, also after the end', () => {
  const contact = {disposition: null, notes: 'Olha: angry\nIvan: refund promised', amendments: []}
  assert.deepEqual(noted(contact), {disposition: null, notes: contact.notes})
  contact.amendments = [{notes: 'Olha: angry, charged twice'}, {disposition: 'complaint'}, {csat: 0}]
  const notes = 'Olha: angry, charged twice\nIvan: refund promised'
  assert.deepEqual(noted(contact), {disposition: 'complaint', notes})
})
