import assert from 'node:assert/strict'
import {mock, test} from 'node:test'
import {settle} from './browser.js'

mock.timers.enable({apis: ['setInterval', 'setTimeout']})
let comeBack
globalThis.document = {hidden: false, addEventListener: (_, look) => (comeBack = look)}
let loaded = 0
location.reload = () => (loaded += 1)
let answer
globalThis.fetch = async () => {
  if (!answer) throw new TypeError('no line')
  return {ok: answer.status === 200, status: answer.status, json: async () => answer, headers: new Map()}
}
const {endsSoon, leave, watch} = await import('../signed-in.js')

test('a page goes when its person is signed out, or somebody else is signed in', async () => {
  watch('olena')
  for (const [said, isGone] of [
    [{status: 200, person: 'olena'}, false],
    [undefined, false],
    [{status: 503}, false],
    [{status: 401}, true],
    [{status: 200, person: 'ihor'}, true],
  ]) {
    ;[answer, loaded] = [said, 0]
    mock.timers.tick(10_000)
    for (let turn = 0; turn < 5; turn++) await settle()
    assert.equal(loaded, Number(isGone), JSON.stringify(said))
  }
  loaded = 0
  await comeBack()
  assert.equal(loaded, 1, 'at once')
})

test('people are told an hour before that they have to sign in again, unless their provider is asked all the time', () => {
  const [until, ends] = ['2026-12-21T20:00:00Z', Date.UTC(2026, 11, 21, 20)]
  assert.equal(endsSoon({until}, ends - 3_600_000), undefined)
  assert.equal(endsSoon({until}, ends - 3_599_999), ends)
  assert.equal(endsSoon({until, renewed: true}, ends), undefined)
  for (const person of [undefined, {until: null}]) assert.equal(endsSoon(person, ends), undefined)
})

test('whoever signs out comes to the provider, although the page notices it, too', async () => {
  ;[answer, loaded] = [{status: 401}, 0]
  let left
  location.assign = to => (left = to)
  await leave(async () => {
    await comeBack()
    return 'https://id.example/out'
  })
  await comeBack()
  assert.deepEqual([left, loaded], ['https://id.example/out', 0])
})
