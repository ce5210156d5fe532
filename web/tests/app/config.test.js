import './environment.js'

import assert from 'node:assert/strict'
import {test} from 'node:test'

import {changeRows} from '../../app/screens/admin/config/fields.js'
import {merge} from '../../app/screens/admin/config/merge.js'
import {suggestId} from '../../app/screens/admin/config/model.js'
import {parseHours, summariseWeek} from '../../app/screens/admin/config/values.js'
import {describeTarget} from '../../app/screens/admin/queues/thresholds.js'

test('a merge keeps the changes of both users', () => {
  const base = {name: 'A', holidays: ['1', '2'], weekly: {mon: ['a'], tue: ['a']}, key: '1'}
  const mine = {name: 'A', holidays: ['2', '3'], weekly: {mon: ['b'], tue: ['a']}}
  const theirs = {name: 'B', holidays: ['1', '2', '4'], weekly: {mon: ['c']}, key: '1'}
  assert.deepEqual(merge(base, mine, theirs), {
    name: 'B',
    holidays: ['2', '4', '3'],
    weekly: {mon: ['b']},
  })
})

test('typed hours are normalised or rejected', () => {
  assert.deepEqual(parseHours('14.30 – 18; 9-13,'), ['09:00-13:00', '14:30-18:00'])
  assert.deepEqual(parseHours('0830-2400'), ['08:30-24:00'])
  assert.deepEqual(parseHours(' '), [])
  for (const text of ['9', '9-25', '9:60-10', '9am-5pm', '9-12-15']) {
    assert.equal(parseHours(text), null, text)
  }
})

test('a week is summarised by runs of equal days', () => {
  const day = ['09:00-18:00']
  assert.deepEqual(summariseWeek({mon: day, tue: day, thu: day}), ['Mon–Tue 09:00–18:00', 'Thu 09:00–18:00'])
})

test('changes are described as they were entered', () => {
  const fields = [
    {field: 'holidays', before: null, after: '2027-01-01'},
    {field: 'weekly.sat', before: '["10:00-14:00"]', after: null},
    {field: 'name', before: '"A"', after: `'The "B"'`},
  ]
  assert.deepEqual(changeRows('calendar', fields), [
    {label: 'Holiday', before: null, after: '1 January 2027', change: 'added'},
    {label: 'Saturday', before: '10:00–14:00', after: 'Closed', change: 'removed'},
    {label: 'Name', before: 'A', after: 'The "B"', change: 'changed'},
  ])
})

test('ids are transliterated from names', () => {
  assert.equal(suggestId(' Відділ продажів №2 '), 'viddil-prodazhiv-no2')
  assert.equal(suggestId('Zoë O’Neil'), 'zoe-oneil')
  assert.equal(suggestId('電話'), '')
})

test('changed thresholds are described by channel', () => {
  const [{label, after}] = changeRows('queue', [{field: 'thresholds', after: '{ email = "8h", message = "90m" }'}])
  assert.equal(label, 'Service-level thresholds by channel')
  assert.match(after, /^E-mail: 8\shr?s?; Messaging: 90\smins?$/)
})

test('a queue is listed with the target that the cluster applies', () => {
  const queues = [{queue: 'help', target: {percent: 80, within_ms: 86_400_000}}]
  assert.match(describeTarget(queues, 'help'), /80.*24\shr?s?/)
  assert.equal(describeTarget(queues, 'other'), '–')
})
