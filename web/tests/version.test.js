import assert from 'node:assert/strict'
import {mock, test} from 'node:test'
import './browser.js'
import {isReplaced} from '../version.js'

test('a page is replaced when one of its files has another version, not when its gateway is gone', async () => {
  const loaded = ['/pages/wall.js', '/pages/text.js', '/v1/queues'].map(path => ({name: `https://kyiv.example${path}`}))
  mock.method(performance, 'getEntriesByType', () => loaded)
  globalThis.location.pathname = '/wall'
  const versions = {'/wall': '"1"', '/pages/wall.js': '"1"', '/pages/text.js': '"1"'}
  let isThere = true
  globalThis.fetch = async path => {
    assert.ok(path in versions, path)
    return {ok: isThere, headers: new Headers({etag: versions[path]}), arrayBuffer: async () => {}}
  }
  assert.equal(await isReplaced(), false)
  assert.equal(await isReplaced(), false)
  isThere = false
  assert.equal(await isReplaced(), false)
  isThere = true
  assert.equal(await isReplaced(), false)
  versions['/pages/text.js'] = '"2"'
  assert.equal(await isReplaced(), true)
  assert.equal(await isReplaced(), true, 'it still is')
})
