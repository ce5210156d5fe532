/**
 * Reads that stay current. A city that is cut off goes on answering with what it has, so a good answer alone does not
 * tell: its time has to move.
 */
import {Refusal, ask, gateways, placeOf, prefer} from './link.js'
import {stopwatch} from './stopwatch.js'

/** Data whose time has not moved for so long are old. */
const OLD_MS = 10_000
const SELDOM_MS = 30_000
/** An answer that changes slowly is not shown any more once it is so old. */
const KEPT_MS = 300_000
/** For so long one gateway works at a report alone: the others would do the same. */
const ALONE_MS = 15_000

/** The time of the data, and that of the newest ones. */
let [current, newest] = [0, 0]
/** The time above which the next data are newer. */
let before = 0
/** The time since newer data came, a sleep of this computer included. */
let unchanged = stopwatch()
/** The time since the newest data came. */
let sinceNewest = stopwatch()
/** When a gateway was chosen, by the clock that nobody sets. */
let chosen = performance.now()
/** Gateways that have told nothing newer. @type {Set<string>} */
const behind = new Set()
/** @type {unknown} */
let trouble

/** @param {string} path */
export const get = path => ask('GET', placeOf(path))

/**
 * Reads a report.
 * @param {string} subject
 * @param {Record<string, string>} period with what else is asked for, by the names of the gateway
 */
export const getReport = (subject, period) =>
  ask('GET', `/v1/reports/${subject}?${new URLSearchParams(period)}`, undefined, ALONE_MS)

/** The time of the data in ms. 0: there were none yet. */
export const time = () => current

/** The present time of the contact centre in ms, by the newest data. 0: there were none yet. */
export const presentTime = () => newest && newest + sinceNewest()

/** Why nothing newer comes. Undefined: answers come, but tell nothing newer. */
export const whyOld = () => trouble

/** Whether what is shown may not be so any more. */
export const isOld = () => unchanged() > OLD_MS

/** Begins to count anew: nothing was read for a while. */
export function begin() {
  unchanged = stopwatch()
  chosen = performance.now()
}

/** Takes the time up to which an answer is current. @param {string | null} as_of */
export function answered(as_of) {
  const at = Date.parse(as_of ?? '') || 0
  const now = performance.now()
  // A centre that was set up anew may begin earlier.
  if (at > newest || at > before) {
    unchanged = stopwatch()
    chosen = now
    behind.clear()
  }
  if (at > newest) sinceNewest = stopwatch()
  newest = Math.max(newest, at)
  current = before = at
  trouble = undefined
  if (now - chosen > OLD_MS) leave()
}

/** Goes on at a gateway that may know more. */
function leave() {
  behind.add(gateways()[0])
  const next = gateways().find(gateway => !behind.has(gateway))
  if (next) prefer(next)
  else behind.clear()
  chosen = performance.now()
  // What the next one has may only be less old.
  before = Infinity
}

/** Takes an error, and tells whether nobody is signed in any more. @param {unknown} error */
export function failed(error) {
  trouble = error
  return error instanceof Refusal && error.status === 401
}

/**
 * Answers that change slowly, with the times of the last question and of the answer.
 * @type {Map<string, {answer?: any, asked: number, heard: number}>}
 */
const kept = new Map()

/**
 * The last answer to a question whose answer changes slowly. Undefined: there is none yet, or none that holds.
 * @param {string} path
 */
export function getSeldom(path) {
  const now = performance.now()
  const known = kept.get(path) ?? {asked: -Infinity, heard: now}
  kept.set(path, known)
  if (now - known.asked > SELDOM_MS) {
    known.asked = now
    get(path).then(
      answer => Object.assign(known, {answer, heard: performance.now()}),
      () => {},
    )
  }
  return isMissing(path) ? undefined : known.answer
}

/** Whether nobody has answered such a question for long. @param {string} path */
export const isMissing = path => performance.now() - (kept.get(path)?.heard ?? Infinity) > KEPT_MS
