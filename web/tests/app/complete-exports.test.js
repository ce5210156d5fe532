import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {Search} from '../../app/screens/contacts/search.js'

const CONTACT = {contact: 'c', amendments: []}

/** Exports `pages` pages of 1,000 contacts. The page numbered `incomplete` lacks records. */
async function exportPages(mock, pages, incomplete, output) {
  let page = 0
  const json = async () => ({
    contacts: Array(1000).fill(CONTACT),
    next: ++page < pages ? String(page) : null,
    incomplete: page === incomplete,
  })
  mock.method(globalThis, 'fetch', async () => ({ok: true, json}))
  const search = new Search(new URLSearchParams(), {}, Date.parse('2027-01-09T12:00Z'))
  await search.readForExport(() => true, output)
  return search.contacts.length
}

test('the contacts export has every page', async ({mock}) => {
  assert.equal(await exportPages(mock, 12), 12_000)
})

test('the contacts export fails if records are missing', async ({mock}) => {
  await assert.rejects(exportPages(mock, 3, 2), /records are missing/)
})

test('an incomplete list can be printed, with its banner', async ({mock}) => {
  assert.equal(await exportPages(mock, 3, 2, {showsGaps: true}), 3000)
})

test('the contacts export fails instead of stopping at its limit', async ({mock}) => {
  await assert.rejects(exportPages(mock, 251), /too long/)
})
