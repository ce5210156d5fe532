/** Pages through the closed contacts that a URL selects. */
import {ApiError, get} from '../../core/api.js'
import {EXPORT_ROWS_MAX, requireComplete} from '../../core/export-guard.js'
import {periodOf} from '../reports/period.js'
import {amend} from './contact.js'

/** @typedef {import('./contact.js').ListedContact} ListedContact */

/** The URL parameters that the API takes unchanged. */
const API_FILTERS = [
  'text',
  'queue',
  'agent',
  'site',
  'channel',
  'outcome',
  'disposition',
  'campaign',
  'counted_as',
  'repeat_days',
  'call_back',
  'limit',
]
/** A node scans for about a second per page, so a search continues until it has this many results. */
const RESULTS_MIN = 20
/** How long a search continues with fewer results, and without any. */
const FEW_RESULTS_TIMEOUT_MS = 3000
const NO_RESULTS_TIMEOUT_MS = 20_000
const PAGE_SIZE = 200
const EXPORT_PAGE_SIZE = 1000

export class Search {
  /** @type {ListedContact[]} */
  contacts = []
  /** The next page's cursor: undefined before the first page, and null after the last. @type {string | null | undefined} */
  next
  /** Customers who were waiting or talking at an unreachable site. @type {import('./unserved.js').StrandedContact[]} */
  stranded = []
  /** The sites whose callers await an operator's rescue. @type {string[]} */
  interruptedSites = []
  isIncomplete = false
  /** @type {string | null} */
  deletedBefore = null

  /** @param {URLSearchParams} query @param {import('../reports/directory.js').Directory} directory @param {number} now */
  constructor(query, directory, now) {
    this.directory = directory
    /** @type {Record<string, string | undefined>} */
    this.filters = Object.fromEntries(API_FILTERS.map(name => [name, query.get(name)?.trim() || undefined]))
    this.team = query.get('team')
    // An unserved customer stays listed, whatever the day.
    const dates = this.filters.call_back ? new URLSearchParams({from: '1970-01-01T00:00:00Z'}) : query
    this.period = periodOf(dates, this.filters.counted_as ? 'today' : 'last-7-days', now)
  }

  /** @param {Record<string, string | number | boolean>} parameters */
  async #readPage(parameters) {
    const {team, directory, period} = this
    const query = {
      ...this.filters,
      from: period.from,
      to: period.to,
      newest_first: true,
      after: this.next,
      ...parameters,
    }
    const page = await get('/v1/reports/contacts', query, {slow: true})
    /** @type {ListedContact[]} */
    const contacts = page.contacts.filter(
      (/** @type {ListedContact} */ {agent}) => !team || directory.isInTeam(agent, team),
    )
    this.contacts = [...this.contacts, ...contacts.map(contact => amend(contact, contact.amendments))]
    if (!query.after) this.stranded = page.stranded ?? []
    this.next = page.next
    this.isIncomplete ||= page.incomplete
    this.deletedBefore = page.deleted_before
  }

  /** Reads the next contacts. Calls must not overlap. @param {() => boolean} isWanted */
  async readMore(isWanted) {
    const limit = Number(this.filters.limit) || PAGE_SIZE
    const [before, start] = [this.contacts.length, performance.now()]
    const needsMore = () => {
      const found = this.contacts.length - before
      const timeout = found ? FEW_RESULTS_TIMEOUT_MS : NO_RESULTS_TIMEOUT_MS
      return found < Math.min(RESULTS_MIN, limit) && performance.now() - start < timeout
    }
    do await this.#readPage({limit})
    while (this.next && needsMore() && isWanted())
  }

  /**
   * Reads all contacts of a new search, or throws. The audit log records an export.
   * @param {() => boolean} isWanted
   * @param {{showsGaps?: boolean}} [output] `showsGaps`: the output has the banner of an incomplete list.
   */
  async readForExport(isWanted, {showsGaps} = {}) {
    const limit = EXPORT_PAGE_SIZE
    // A gateway of the previous release rejects `export`, and audits each page as a search.
    const retryUnmarked = (/** @type {unknown} */ error) =>
      error instanceof ApiError && error.status === 400 ? this.#readPage({limit}) : Promise.reject(error)
    do await this.#readPage({limit, export: true}).catch(retryUnmarked)
    while (this.next && this.contacts.length < EXPORT_ROWS_MAX && isWanted())
    if (isWanted()) requireComplete({isIncomplete: this.isIncomplete && !showsGaps, hasMore: this.next})
  }
}
