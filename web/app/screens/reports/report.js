/** What a report's URL selects, and the data behind it. */
import {ApiError, get} from '../../core/api.js'
import {t} from '../../core/i18n.js'
import {canRead} from '../../core/store.js'
import {periodColumns} from './export.js'
import {urlOf} from './filters.js'
import {parseRow} from './metrics.js'
import {comparablePart, comparisonOffset, defaultInterval, instantAt, intervalsFor, periodOf} from './period.js'

/**
 * @typedef {import('./period.js').Range} Range
 * @typedef {Partial<Record<'queue' | 'site' | 'team' | 'agent' | 'channel', string>>} Filters
 * @typedef {{kind: 'queue' | 'agent' | 'site', filters: (keyof Filters)[]}} Subject `kind` is that of the rows.
 */

/** @type {Record<string, Subject>} */
export const SUBJECTS = {
  queues: {kind: 'queue', filters: ['queue', 'channel']},
  agents: {kind: 'agent', filters: ['team', 'agent', 'channel']},
  states: {kind: 'agent', filters: ['team', 'agent']},
  sites: {kind: 'site', filters: ['site', 'channel']},
  dispositions: {kind: 'queue', filters: ['queue', 'team', 'agent']},
  surveys: {kind: 'queue', filters: ['queue', 'team', 'agent', 'channel']},
  ivr: {kind: 'queue', filters: []},
}
/** These subjects are counted by queue or by agent, but not by both. */
const GROUPED = ['dispositions', 'surveys']

/** Returns the subjects that can have rows within the user's scope. */
export const visibleSubjects = () =>
  Object.keys(SUBJECTS).filter(
    name => GROUPED.includes(name) || canRead(name === 'ivr' ? 'centre' : SUBJECTS[name].kind),
  )

/** The values of `counted_as` that select agent states instead of contacts. */
export const STATE_FIGURES = ['at-work', 'breaks', 'not-ready', 'unreachable']
/** The default FCR window, as in the CLI and the HTTP API. */
const REPEAT_DAYS = 7
/** The number of rows per request, for reports with intervals. */
const PAGE_ROWS = 20_000
/** The most rows that the page keeps: enough for 2,500 agents by day for 92 days, or by week for 400. */
const ROWS_MAX = 250_000

/** @param {string | null} text @param {number} maximum */
const parseDays = (text, maximum) => (/^\d+$/.test(text ?? '') && Number(text) <= maximum ? Number(text) : undefined)

export class Report {
  /** Whether a response said that records may be missing. */
  isIncomplete = false

  /** @param {URLSearchParams} query @param {import('./directory.js').Directory} directory @param {number} now */
  constructor(query, directory, now) {
    this.directory = directory
    this.now = now
    this.subject = Object.keys(SUBJECTS).find(name => name === query.get('subject')) ?? visibleSubjects()[0]
    this.period = periodOf(query, 'previous-7-days', now)
    this.by = intervalsFor(this.period).find(name => name === query.get('by')) ?? defaultInterval(this.period)
    // Links of earlier releases select a row per interval and id with `by` alone.
    this.rows =
      ['total', 'interval', 'both'].find(name => name === query.get('rows')) ?? (query.has('by') ? 'both' : 'total')
    this.repeatDays = parseDays(query.get('repeat_days'), 31) || REPEAT_DAYS
    this.stateFigure = STATE_FIGURES.find(name => name === query.get('counted_as'))
    const {kind, filters} = SUBJECTS[this.subject]
    /** @type {Filters} */
    this.filters = Object.fromEntries(filters.flatMap(name => (query.get(name) ? [[name, query.get(name)]] : [])))
    const isByAgent =
      (this.subject === 'surveys' && query.get('group') === 'agent') ||
      (GROUPED.includes(this.subject) && !canRead('queue'))
    this.kind = this.filters.team || this.filters.agent || isByAgent ? 'agent' : kind
    if (this.kind === 'agent') delete this.filters.queue
    /** The agent whose states are listed instead of statistics, if any. */
    this.listedAgent = this.subject === 'states' ? this.filters.agent : undefined
    this.hasStatistics = !['dispositions', 'surveys', 'ivr'].includes(this.subject) && !this.listedAgent
    // A comparison omits the latest minutes, so a running period has one only on request.
    const isCompared = query.has('compare_days') || instantAt(this.period.to) <= now
    /** The offset of the comparison period in days, or 0 for none. */
    this.compareDays = isCompared ? (parseDays(query.get('compare_days'), 400) ?? comparisonOffset(this.period)) : 0
    if (this.compareDays && this.hasStatistics) this.period = comparablePart(this.period, now)
  }

  /** Whether the user's scope includes the selected figures. If not, the API returns no rows. */
  get isInScope() {
    // A single agent's states are also visible through the agent's queues.
    if (this.subject === 'states' && this.directory.entries.agent.has(this.filters.agent ?? '')) return true
    return (
      canRead(this.subject === 'ivr' ? 'centre' : this.kind) &&
      Object.entries(this.filters).every(([kind, id]) => this.directory.scopeTest(kind)(id))
    )
  }

  /** Returns the headings and values of the CSV columns that name the period and the FCR window. */
  parameterColumns() {
    const columns = periodColumns(this.period, this.now)
    if (this.subject === 'queues') columns.push([t('reports-window-column'), this.repeatDays])
    return columns
  }

  /** Returns whether the filters include the queue, agent or site `id`. @param {string} id */
  includes(id) {
    const {team, [this.kind]: only} = this.filters
    return (!only || only === id) && (!team || this.directory.isInTeam(id, team))
  }

  /** @param {string} path @param {Record<string, string | number | undefined>} parameters @returns {Promise<any[]>} */
  async #read(path, parameters) {
    const {from, to} = this.period
    const limit = parameters.by ? PAGE_ROWS : undefined
    const rows = []
    /** @type {string | undefined} */
    let cursor
    do {
      const page = await get(path, {from, to, ...parameters, limit, cursor}, {slow: true})
      this.isIncomplete ||= page.incomplete
      for (const row of page.rows) if (this.includes(row.id)) rows.push(row)
      if (rows.length > ROWS_MAX) throw new Error(t('reports-too-many-rows'))
      cursor = page.next_cursor ?? undefined
    } while (cursor)
    return rows
  }

  /** @param {Record<string, string | number | undefined>} parameters */
  async readRows(parameters) {
    const rows = await this.#read(`/v1/reports/${this.kind}s`, {channel: this.filters.channel, ...parameters})
    return rows.map(row => parseRow(row, this.directory.reasons))
  }

  /** Reads rows with their comparison and, for queues, their repeat contacts. @param {string} [by] */
  async readFullRows(by) {
    const parameters = {by, compare_days: this.compareDays || undefined}
    if (this.kind !== 'queue') return this.readRows(parameters)
    try {
      return await this.readRows({...parameters, repeat_days: this.repeatDays})
    } catch (error) {
      // Repeat contacts need contact records, which may have expired or be too many.
      if (error instanceof ApiError && error.status === 400) return this.readRows(parameters)
      throw error
    }
  }

  /** @returns {Promise<import('../../api-types.js').DispositionCount[]>} */
  readDispositions() {
    return this.#read('/v1/reports/dispositions', {group: this.kind})
  }

  /** @param {string} [by] @returns {Promise<import('../../api-types.js').SurveyRow[]>} */
  readSurveys(by) {
    return this.#read('/v1/reports/surveys', {group: this.kind, channel: this.filters.channel, by})
  }

  /**
   * Returns the URL of the contacts or agent states behind a figure.
   * @param {string | undefined} countedAs
   * @param {{id?: string, range?: Range}} [row] The figure's row, unless it is the total.
   */
  drillDown(countedAs, {id, range = this.period} = {}) {
    const values = {
      ...this.filters,
      ...(id && {[this.kind]: id}),
      from: range.from,
      to: range.to,
      counted_as: countedAs,
    }
    if (STATE_FIGURES.includes(countedAs ?? '')) return urlOf('/reports', {subject: 'states', ...values})
    const isRepeat = countedAs === 'repeat' || countedAs === 'resolved'
    return urlOf('/contacts', {...values, repeat_days: isRepeat && this.repeatDays})
  }
}
