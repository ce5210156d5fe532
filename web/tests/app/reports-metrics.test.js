import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {figureOf} from '../../app/screens/reports/agent-states.js'
import {describeChange} from '../../app/screens/reports/cards.js'
import {Directory} from '../../app/screens/reports/directory.js'
import {rank} from '../../app/screens/reports/dispositions.js'
import {formatMetric, metric, parseRow, totalOf} from '../../app/screens/reports/metrics.js'
import {Report} from '../../app/screens/reports/report.js'
import {linesOf, reportCsv} from '../../app/screens/reports/table.js'

const reasons = [{id: 'lunch'}, {id: 'training', is_work: true}]
const queues = [
  {queue: 'help-kyiv', name: 'Help'},
  {queue: 'sales', name: 'Sales'},
  {queue: 'help-lviv', name: 'Help'},
]
const directory = new Directory({queues, agents: [], sites: [], dispositions: [], reasons})
const reportOf = query => new Report(new URLSearchParams(query), directory, Date.parse('2027-01-15T12:00:00Z'))

/** Builds a row as the API returns it. */
const apiRow = (offered, answered, rest) => ({
  id: 'sales',
  contacts: {offered, answered, answered_in_target: answered, wait_ms: 5000 * answered},
  outgoing: {},
  not_ready_ms: {},
  ...rest,
})
const row = (...values) => parseRow(apiRow(...values), reasons)
const figures = (sums, ...ids) => ids.map(metric).map(one => formatMetric(one, one.value(sums)))

test('totals compute ratios from the counters', () => {
  const repeats = {repeats: 3, first_contacts: 8, resolved: 6}
  const {sums} = totalOf([row(4000, 3000, {repeats}), row(500, 500, {repeats})])
  assert.deepEqual(figures(sums, 'offered', 'service-level', 'repeats', 'fcr'), ['4,500', '77.8%', '6', '75.0%'])
})

test('call quality is weighted by packets', () => {
  const calls = (packets, lost, jitter_ms) => row(1, 1, {quality: {packets, lost, jitter_ms}})
  const {sums} = totalOf([calls(900, 0, 2), calls(100, 25, 42), row(1, 1)])
  assert.deepEqual(figures(sums, 'packet-loss', 'jitter'), ['2.5%', '6'])
})

test('an empty comparison period has counts of zero and no ratios', () => {
  assert.deepEqual(figures(row(5, 5).earlier, 'offered', 'service-level', 'asa'), ['0', '–', '–'])
  assert.equal(describeChange(metric('offered'), 5, 0), null)
})

test('contacts of a closed queue do not lower the service level', () => {
  assert.equal(metric('service-level').value({offered: 10, closed: 6, answered_in_target: 3}), 0.75)
})

test('a change is coloured by whether it is an improvement', () => {
  assert.deepEqual(describeChange(metric('service-level'), 0.85, 0.8), {direction: 1, tone: 'good', text: '5.0 pts'})
  assert.equal(describeChange(metric('asa'), 9000, 5000).tone, 'bad')
  assert.equal(describeChange(metric('offered'), 9, 5).tone, 'neutral')
})

test('breaks exclude work and automatic reasons, in totals and in the state list', () => {
  const not_ready_ms = {lunch: 1000, tea: 2000, training: 4000, rona: 8000}
  assert.deepEqual(figures(row(0, 0, {not_ready_ms}).sums, 'breaks', 'not-ready'), ['0:03', '0:12'])
  const counted = Object.keys(not_ready_ms).map(reason => figureOf({state: 'not-ready', reason}, reasons))
  assert.deepEqual(counted, ['breaks', 'breaks', 'not-ready', 'not-ready'])
})

test('only namesakes show their ids', () => {
  const names = queues.map(({queue}) => directory.name('queue', queue))
  assert.deepEqual(names, ['Help (help-kyiv)', 'Sales', 'Help (help-lviv)'])
})

test('a drill-down keeps the period and the filters', () => {
  const url = reportOf('time=yesterday&channel=chat').drillDown('repeat', {id: 'sales'})
  assert.equal(url, '/contacts?channel=chat&queue=sales&from=2027-01-14&to=2027-01-15&counted_as=repeat&repeat_days=7')
})

test('rare dispositions are merged into Other', () => {
  const counts = [
    ['a', 2],
    ['b', 3],
    ['a', 2],
    [null, 1],
  ].map(([disposition, contacts]) => ({disposition, contacts}))
  const ranked = rank(reportOf(''), counts, 1).map(({label, value}) => `${label} ${value}`)
  assert.deepEqual(ranked, ['a 4', 'Other 4'])
})

test('a running period is compared on request, up to its last whole interval', () => {
  const compared = query => {
    const {compareDays, period} = new Report(new URLSearchParams(query), directory, Date.parse('2027-01-15T12:07:00Z'))
    return [compareDays, period.to]
  }
  assert.deepEqual(compared('time=yesterday'), [7, '2027-01-15'])
  assert.deepEqual(compared('time=today'), [0, '2027-01-16'])
  assert.deepEqual(compared('time=today&compare_days=auto'), [7, '2027-01-15T12:00:00.000Z'])
  assert.equal(compared('time=today&compare_days=auto&subject=surveys')[1], '2027-01-16')
})

test('an export has numbers, and each comparison in its own column', () => {
  const report = reportOf('')
  const lines = linesOf(report, [row(0, 0, {earlier: apiRow(20, 20)}), row(0, 0, {earlier: apiRow(1, 1)})])
  assert.deepEqual(reportCsv(report, lines, ['offered', 'asa'].map(metric)), [
    ['ID', 'Queue', 'Offered', 'Offered, previous period', 'ASA (s)', 'ASA (s), previous period'],
    ['sales', 'Sales', 0, 21, null, 5],
  ])
})
