/** Figures are rounded as in the CLI, name their definitions, and are never zero for lack of access. */
import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {definitionOf} from '../../app/charts/definitions.js'
import {formatNumber, formatPercent, formatServiceLevel} from '../../app/core/format.js'
import {t} from '../../app/core/i18n.js'
import {canOpen} from '../../app/core/router.js'
import {store} from '../../app/core/store.js'
import {queuesAccepting} from '../../app/screens/agent/dialogs/queue-options.js'
import {Interaction} from '../../app/screens/agent/interaction.js'
import {groupByTeam} from '../../app/screens/dashboard/agents/roster.js'
import {ownAgentTiles} from '../../app/screens/dashboard/overview/own-agents.js'
import {statisticsSource} from '../../app/screens/dashboard/overview/selection.js'
import {Directory} from '../../app/screens/reports/directory.js'
import {toCsv, withConstants} from '../../app/screens/reports/export.js'
import {formatMetric, metric} from '../../app/screens/reports/metrics.js'
import {Report, visibleSubjects} from '../../app/screens/reports/report.js'
import {settle} from '../browser.js'

const agents = [
  {agent: 'anna', name: 'Anna', teams: ['team-10'], home_site: 'kyiv', moved: null},
  {agent: 'ihor', name: 'Ihor', teams: ['team-2'], home_site: 'lviv', moved: null},
]
const directory = new Directory({queues: [], agents, sites: [], dispositions: [], reasons: []})
const reportOf = query => new Report(new URLSearchParams(query), directory, Date.parse('2027-01-15T12:00:00Z'))
const signIn = scope =>
  store.set({user: {roles: ['viewer'], reads: scope && {teams: [], queues: [], sites: [], ...scope}}})

test('ratios round as the integer arithmetic of nodes does', () => {
  for (const whole of [80, 200, 400, 800, 2000]) {
    for (let part = 0; part <= whole; part++) {
      const scaled = scale => Math.floor((2 * part * scale + whole) / (2 * whole))
      assert.equal(formatPercent(part / whole), `${scaled(100)}%`)
      assert.equal(formatPercent(part / whole, 1), `${(scaled(1000) / 10).toFixed(1)}%`)
      assert.equal(formatServiceLevel(part / whole), `${Math.floor(scaled(1000) / 10)}%`)
      assert.equal(toCsv([[part / whole]], ','), `${scaled(10_000) / 10_000}\r\n`)
    }
  }
  assert.deepEqual([formatNumber(-12.5), formatNumber(-0.2), formatServiceLevel(null)], ['-13', '0', '–'])
})

test('means are rounded, and totals truncated', () => {
  const shown = ['aht', 'asa', 'first-response', 'breaks'].map(id => formatMetric(metric(id), 5995))
  assert.deepEqual(shown, ['0:06', '0:06', '0:06', '0:05'])
})

test('definitions and files name their terms', () => {
  signIn(null)
  assert.match(definitionOf('abandon-rate', {offered: 9, abandoned: 3, short: 1}), /\(3 − 1\) \/ 9/)
  assert.deepEqual(withConstants([['ID'], ['sales']], reportOf('time=yesterday').parameterColumns()), [
    ['ID', 'Period start (UTC)', 'Period end, exclusive (UTC)', 'FCR window (days)'],
    ['sales', '2027-01-14 00:00:00', '2027-01-15 00:00:00', 7],
  ])
})

test('each kind of scope gets the screens and statistics that it can read', () => {
  for (const [scope, source, subjects, opens] of [
    [null, 'queues', 'queues agents states sites dispositions surveys ivr', ['centre', 'queue']],
    [{queues: ['sales']}, 'queues', 'queues dispositions surveys', ['queue']],
    [{teams: ['team-2']}, 'agents', 'agents states dispositions surveys', []],
    [{sites: ['kyiv']}, 'sites', 'agents states sites dispositions surveys', []],
  ]) {
    signIn(scope)
    assert.equal(statisticsSource({}, scope?.queues ?? []), source)
    assert.equal(statisticsSource({site: 'lviv'}, []), scope ? 'agents' : 'sites')
    assert.equal(visibleSubjects().join(' '), subjects)
    assert.deepEqual(
      ['centre', 'queue'].filter(scope => canOpen({scope})),
      opens,
    )
    for (const subject of ['', ...visibleSubjects()]) assert.ok(reportOf({subject}).isInScope, subject)
  }
})

test('figures outside the scope are not reported as empty', () => {
  signIn({teams: ['team-2'], queues: ['sales']})
  for (const query of ['queue=billing', 'subject=sites', 'subject=ivr', 'subject=agents&agent=anna'])
    assert.ok(!reportOf(query).isInScope, query)
  for (const query of ['queue=sales&channel=chat', 'subject=agents&team=team-2', 'subject=states&agent=anna'])
    assert.ok(reportOf(query).isInScope, query)
  for (const {value} of ownAgentTiles({totals: {}}, [{handled: null}])) assert.equal(value, '–')
})

test('teams are in natural order', () => {
  assert.deepEqual(
    groupByTeam(agents).map(([team]) => team),
    ['team-2', 'team-10'],
  )
})

test('transfer targets accept the channel', () => {
  const queues = [...['voice', 'callback', 'chat'].map(id => ({id, channels: [id]})), {id: 'old', channels: []}]
  const targets = channel =>
    queuesAccepting(queues, channel)
      .map(({id}) => id)
      .join(' ')
  assert.deepEqual(['chat', 'email', 'outgoing', 'callback'].map(targets), [
    'chat old',
    'old',
    'voice old',
    'voice callback old',
  ])
})

test('the wait of an answered contact includes its ringing', async ({mock}) => {
  const waits = [22_000, 33_000]
  mock.method(globalThis, 'fetch', async () => ({ok: true, json: async () => ({waited_ms: waits.shift()})}))
  const contact = {contact: 'c1', token: 1, channel: 'chat', state: 'offered', attributes: {}, notes: ''}
  const interaction = new Interaction(contact, () => {})
  await settle()
  interaction.update({...contact, state: 'connected'})
  await settle()
  assert.equal(interaction.screenPop.waited_ms, 33_000)
})

test('the description of the viewer role discloses its access to the audit log', () => {
  assert.match(t('admin-role-viewer-hint'), /audit log/)
})
