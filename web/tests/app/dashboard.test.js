import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {axisMaximum} from '../../app/charts/scale.js'
import {contactShares} from '../../app/screens/dashboard/agents/occupancy.js'
import {filterAgents, watchList} from '../../app/screens/dashboard/agents/roster.js'
import {CentreBuilder} from '../../app/screens/dashboard/centre.js'
import {timelineEntries} from '../../app/screens/dashboard/incidents/wording.js'
import {notices} from '../../app/screens/dashboard/notices.js'
import {
  INTERVAL_MS,
  intervalPoints,
  keyFigures,
  withEarlierContacts,
} from '../../app/screens/dashboard/overview/figures.js'
import {omittedCallersNote} from '../../app/screens/dashboard/overview/kpis.js'
import {filterOf, selectBy} from '../../app/screens/dashboard/overview/selection.js'
import {queueStatus} from '../../app/screens/dashboard/queue-status.js'
import {translateFragment} from '../../app/screens/dashboard/released-links.js'
import {busiestPeriod} from '../../app/screens/dashboard/workforce/scenario.js'

const NOON = Date.parse('2027-03-02T12:00:00Z')
const ago = minutes => new Date(NOON - minutes * 60_000).toISOString()

const queue = changes => ({
  queue: 'billing',
  name: 'Billing',
  channels: ['voice'],
  open: true,
  waiting: 0,
  stranded: 0,
  unserved: 0,
  longest_wait_ms: null,
  target: {percent: 80, within_ms: 20_000},
  judged_by: {service_level: 0.83},
  agents: {free: 0, busy: 1},
  ...changes,
})

const agent = (id, changes) => ({
  agent: id,
  name: id,
  state: 'ready',
  since: ago(1),
  long_from: null,
  site: null,
  home_site: 'kyiv',
  teams: [],
  queues: ['billing'],
  moved: null,
  ...changes,
})

const counters = changes => ({
  offered: 0,
  closed: 0,
  answered: 0,
  answered_in_target: 0,
  abandoned: 0,
  short_abandons: 0,
  handled: 0,
  wait_ms: 0,
  talk_ms: 0,
  hold_ms: 0,
  wrap_up_ms: 0,
  ...changes,
})

test('a crowd behind one busy agent is critical despite a good service level', () => {
  const crowded = queue({waiting: 19, longest_wait_ms: 60_000})
  assert.equal(queueStatus(crowded).id, 'critical')
  assert.equal(notices({queues: [crowded], sites: [], alarms: []})[0].tone, 'bad')
})

test('an empty queue is not red for its past', () => {
  assert.equal(queueStatus(queue({judged_by: {service_level: 0.2}})).tone, 'neutral')
})

test('stranded callers and a lost site’s callers are not shown as nobody', () => {
  assert.equal(omittedCallersNote([queue()], [{id: 'site-lost:lviv'}]), null)
  assert.equal(omittedCallersNote([queue()], [{id: 'callers-interrupted:lviv'}]), 'Excludes a lost site')
  assert.equal(omittedCallersNote([queue({stranded: 2}), queue({stranded: 1})], []), 'Disconnected: 3')
  assert.equal(queueStatus(queue({stranded: 2})).id, 'at-risk')
})

test('e-mails may pile up within their target', () => {
  const target = {percent: 80, within_ms: 3_600_000}
  assert.equal(queueStatus(queue({channels: ['email'], waiting: 40, longest_wait_ms: 60_000, target})).id, 'on-target')
})

test('a site and its alarm share one notice', () => {
  const alarm = {id: 'site-lost:lviv', text: 'site lviv is down', texts: {}, critical: true, since_ms: NOON}
  const all = notices({queues: [], sites: [{site: 'lviv', name: 'Lviv', state: 'lost'}], alarms: [alarm]})
  assert.deepEqual(
    all.map(notice => notice.alarms),
    [[alarm]],
  )
})

test('a notice names the alarm’s owner and note, and a planned shutdown is only a warning', () => {
  const alarm = {id: 'site-lost:lviv', critical: false, since_ms: NOON, acknowledged_by: 'olena', note: 'until 18:00'}
  const [notice] = notices({queues: [], sites: [{site: 'lviv', name: 'Lviv', state: 'lost'}], alarms: [alarm]})
  assert.equal(notice.tone, 'warn')
  assert.match(notice.detail, /Acknowledged by olena · until 18:00$/)
})

test('an unserved queue precedes other critical queues', () => {
  const queues = [queue({waiting: 19, longest_wait_ms: 60_000}), queue({queue: 'sales', waiting: 1, unserved: 1})]
  assert.equal(notices({queues, sites: [], alarms: []})[0].key, 'queue:sales')
})

test('a ready agent at a drained site is not available', () => {
  const centre = {agents: [agent('a', {site: 'kyiv'})], sites: [{site: 'kyiv', state: 'drained'}]}
  const count = state => filterAgents(centre, new URLSearchParams({state})).length
  assert.deepEqual([count('available'), count('out-of-service')], [0, 1])
})

test('agent changes accumulate until a reset, and namesakes get their ids', () => {
  const builder = new CentreBuilder()
  const names = () => builder.build({queues: [], sites: [], as_of: ago(0)}).agents.map(({name}) => name)
  builder.applyAgents({reset: true, changed: [agent('a', {name: 'Anna'}), agent('b')], removed: []})
  builder.applyAgents({reset: false, changed: [agent('c', {name: 'Anna'})], removed: ['b']})
  assert.deepEqual(names(), ['Anna (a)', 'Anna (c)'])
  builder.applyAgents({reset: true, changed: [agent('d')], removed: []})
  assert.deepEqual(names(), ['d'])
})

test('filters follow temporary moves, and search ignores case and apostrophes', () => {
  const agents = [agent('a', {name: 'Мар’яна Коваль', moved: {queues: {sales: 1}}}), agent('b', {teams: ['north']})]
  const found = query => filterAgents({agents, sites: []}, new URLSearchParams(query)).map(it => it.agent)
  assert.deepEqual(found('queue=billing'), ['b'])
  assert.deepEqual(found("text=коваль мар'ЯНА"), ['a'])
  assert.deepEqual(found('team=north&state=break'), [])
})

test('the watch list has flagged agents before the longest contacts', () => {
  const agents = [
    agent('idle', {since: ago(90)}),
    agent('talking', {state: 'talking', since: ago(9)}),
    agent('long', {state: 'wrap-up', since: ago(5), long_from: ago(1)}),
    agent('missed', {state: 'not-ready', reason_kind: 'rona', since: ago(2)}),
  ]
  const {needsAttention, watched} = watchList({time: NOON, sites: []}, agents, 4)
  assert.deepEqual([needsAttention, ...watched.map(it => it.agent)], [true, 'long', 'missed', 'talking'])
})

test('an unreachable agent needs attention', () => {
  const agents = [{agent: 'ann', state: 'unreachable', long_from: null}]
  assert.deepEqual(watchList({time: NOON, sites: []}, agents, 4), {needsAttention: true, watched: agents})
})

test('key figures are weighted by contacts, and missing without any', () => {
  const figures = keyFigures([
    counters({offered: 90, answered_in_target: 90}),
    counters({offered: 10, abandoned: 6, short_abandons: 1}),
  ])
  assert.deepEqual([figures.serviceLevel, figures.abandonRate, figures.asa], [0.9, 0.05, null])
})

test('a closure does not lower the service level', () => {
  assert.equal(keyFigures([counters({offered: 30, closed: 20, answered_in_target: 9})]).serviceLevel, 0.9)
})

test('the chart keeps quiet intervals, and shows the forecast from the running interval on', () => {
  const rows = [-2, 0, 0].map(index => ({from_ms: NOON + index * INTERVAL_MS, contacts: counters({offered: 5})}))
  const forecast = [-1, 0, 1].map(index => ({from_ms: NOON + index * INTERVAL_MS, contacts: 7}))
  const points = intervalPoints(rows, forecast, NOON + 1).slice(0, 4)
  assert.deepEqual(
    points.map(point => point.offered),
    [5, 0, 10, undefined],
  )
  assert.deepEqual(
    points.map(point => point.forecast),
    [null, null, 7, 7],
  )
})

test('live counters are completed only by a report that is ahead of them, and only on its day', () => {
  const counting = offered => queue({today: counters({offered})})
  const offered = (reported, now) => {
    const totals = [{id: 'billing', contacts: counters({offered: reported})}]
    return withEarlierContacts(totals, {queues: [counting(10)], time: NOON})(counting(15), now).today.offered
  }
  assert.deepEqual([offered(8, NOON), offered(500, NOON), offered(500, NOON + 86_400_000)], [15, 505, 15])
})

test('a team selects the queues that it serves, and a site selects its agents', () => {
  const agents = [agent('a', {teams: ['north'], queues: ['sales']}), agent('b', {site: 'lviv'})]
  const selected = search => {
    const centre = {agents, sites: [], queues: [queue(), queue({queue: 'sales'})]}
    const found = selectBy(centre, filterOf(new URLSearchParams(search)))
    return [...found.agents.map(it => it.agent), ...found.queues.map(it => it.queue)]
  }
  assert.deepEqual(selected('team=north'), ['a', 'sales'])
  assert.deepEqual(selected('site=lviv'), ['b', 'billing', 'sales'])
  assert.deepEqual(selected('site=kyiv&queue=billing'), ['b', 'billing'])
  assert.deepEqual(selected('team=none'), [])
})

test('a quarter hour without a figure belongs to the activity that ends after it', () => {
  const at = minutes => NOON + minutes * 60_000
  const quarters = [
    {from_ms: at(0), occupancy: 0.4},
    {from_ms: at(30), occupancy: 0.9},
  ]
  assert.deepEqual(contactShares({from: at(5), to: at(35)}, quarters), [
    {from: at(5), to: at(15), share: 0.4},
    {from: at(15), to: at(30), share: 1},
    {from: at(30), to: at(35), share: 0.9},
  ])
})

test('an incident’s timeline names actions, targets and people', () => {
  const centre = {agents: [agent('anna', {name: 'Anna K'})], queues: [queue()], sites: [{site: 'lviv', name: 'Lviv'}]}
  const change = (command, subject, commands) => ({at: ago(1), principal: 'anna', command, subject, commands})
  const changes = [change('queue close', 'billing', 3), change('site failover --unplanned', 'lviv', 1)]
  assert.deepEqual(
    timelineEntries(centre, {timeline: [], changes}).map(({text}) => text),
    ['Close queue: Billing (+2) · Anna K', 'Fail over site: Lviv · Anna K'],
  )
})

test('only a very busy day is narrowed to its busiest half-hour for a what-if', () => {
  const rows = scale => [3, 2, 2].map((count, index) => ({from_ms: index && NOON, contacts: {offered: count * scale}}))
  assert.equal(busiestPeriod(rows(1000)), null)
  assert.deepEqual(busiestPeriod(rows(20_000)), {from: NOON, to: NOON + INTERVAL_MS, dayTotal: 140_000})
  const short = counters({offered: 200_000, handled: 1, talk_ms: 7000})
  assert.equal(busiestPeriod([{from_ms: NOON, contacts: short}]).to, NOON + 300_000)
})

test('a surge does not flatten the chart, but a daily peak sets its scale', () => {
  const day = [0, 1, 1, 2, 2, 3, 20, 40, 60]
  assert.deepEqual([axisMaximum(day), axisMaximum([...day, 9000]), axisMaximum([1, 9000])], [60, 60, 9000])
})

test('released links lead to the new views', () => {
  assert.equal(translateFragment('#now'), '/floor')
  assert.equal(translateFragment('#now?queue=billing'), '/floor/agents?queue=billing')
  assert.equal(translateFragment('#live?queue=a%2Fb&state=queued'), '/floor/queues/a%2Fb')
  assert.equal(translateFragment('#states?agent=anna'), '/reports?agent=anna&subject=states&time=today')
  assert.equal(translateFragment('#invitation=x'), null)
})
