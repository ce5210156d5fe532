import assert from 'node:assert/strict'
import {test} from 'node:test'
import {
  drillCommand,
  isShortfall,
  queueNameOf,
  summaryTone,
  worstFirst,
} from '../../app/screens/admin/sites/resilience-model.js'

const failure = (kind, verdict, rest = {}) => ({kind, verdict, sites: ['kyiv', 'lviv'], keeps_quorum: true, ...rest})
const report = (...failures) => ({failures, text: {failures: failures.map((_, index) => ({name: index}))}})

test('failures are listed worst first, with their own sentences', () => {
  const rows = worstFirst(
    report(
      failure('node', 'tolerated'),
      failure('site', 'degraded', {service_level: 0.7}),
      failure('site', 'degraded', {service_level: 0.9, peak_service_level: 0.4}),
      failure('link', null),
      failure('pbx', 'critical'),
      failure('site', 'critical', {keeps_quorum: false}),
    ),
  )
  assert.deepEqual(
    rows.map(({text}) => text.name),
    [5, 4, 3, 2, 1, 0],
  )
})

test('the verdict on the centre ignores pairs, and is not good if unknown', () => {
  assert.equal(summaryTone(report(failure('site', 'tolerated'), failure('site-pair', 'critical'))), 'good')
  assert.equal(summaryTone(report(failure('site', null))), 'warn')
  assert.equal(summaryTone(report(failure('site', 'degraded'), failure('pbx', 'critical'))), 'bad')
})

test('only failures that a drill can rehearse have a command', () => {
  assert.equal(drillCommand(failure('site')), 'quorumcall drill run site-loss --site kyiv')
  assert.equal(drillCommand(failure('pbx')), 'quorumcall drill run pbx-loss --site kyiv')
  assert.equal(drillCommand(failure('link')), 'quorumcall drill run link-loss --site kyiv --other lviv')
  assert.equal(drillCommand(failure('gateway')), null)
  assert.equal(drillCommand(failure('site', 'critical', {keeps_quorum: false})), null)
})

test('a weakness of a queue shows a name that differs from the id', () => {
  const config = {queues: [{entry: {id: 'de', name: 'German desk'}}, {entry: {id: 'sales', name: 'Sales'}}]}
  assert.equal(queueNameOf({kind: 'queue', subject: 'de'}, config), 'German desk')
  assert.equal(queueNameOf({kind: 'below-target-at-peak', subject: 'de'}, config), 'German desk')
  assert.equal(queueNameOf({kind: 'skill', subject: 'de'}, config), null)
  assert.equal(queueNameOf({kind: 'queue', subject: 'sales'}, config), null)
  assert.equal(queueNameOf({kind: 'queue', subject: 'de'}, undefined), null)
})

test('only a missed target is not marked as critical', () => {
  const kinds = ['below-target', 'below-target-at-peak', 'queue', 'quorum', null]
  assert.deepEqual(
    kinds.map(kind => isShortfall({kind})),
    [true, true, false, false, false],
  )
})
