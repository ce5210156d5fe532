/** The form of the off-site destination, and the states of backups. */
import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {describeRemedy, isSameAccount, shownState, toDestination} from '../../app/screens/admin/backups/model.js'

const S3 = {destination: 's3://backups/centre', endpoint: '', region: 'eu', access_key_id: 'id', keep: '30'}
const read = values => toDestination(name => values[name] ?? '')

test('remedies omit the commands that the screen replaces', () => {
  assert.equal(describeRemedy('backup-failed', 'fix the error that `quorumcall snapshot status` shows'), undefined)
  assert.equal(describeRemedy('backup-skipped', 'free some disk space'), 'Free some disk space.')
})

test('a directory drops the hidden S3 fields', () => {
  const entry = JSON.parse(JSON.stringify(read({...S3, destination: '/mnt/backups', recordings: 'on'})))
  assert.deepEqual(entry, {destination: '/mnt/backups', keep: '30d', recordings: true})
})

test('a stored secret applies only to the same storage and key id', () => {
  const saved = {destination: S3.destination, endpoint: null, access_key_id: 'id'}
  assert.ok(isSameAccount(read({...S3, region: 'us', keep: '7'}), saved))
  assert.ok(!isSameAccount(read(S3), null))
  for (const change of [{destination: 's3://other'}, {endpoint: 'https://s3.example'}, {access_key_id: 'other'}])
    assert.ok(!isSameAccount(read({...S3, ...change}), saved), JSON.stringify(change))
})

test('an earlier success is not shown for a lost site or an old backup', () => {
  assert.equal(shownState({state: 'ok'}, {hasAlarm: false}), 'ok')
  assert.equal(shownState({state: 'ok'}, {isInactive: true, hasAlarm: false}), 'unknown')
  assert.equal(shownState({state: 'ok'}, {hasAlarm: true}), 'attention')
  assert.equal(shownState({state: 'failed'}, {hasAlarm: true}), 'failed')
})
