/** What colleagues, queues and cities are called on the agent's page: it hears of them by their ids. */
import {ask} from './link.js'

/** Names change seldom: each is asked for again after this time, and stays until the answer. */
const HOLDS_MS = 600_000
/** What nobody could tell is asked for again after this time. Until then it is called by its id, or as before. */
const AGAIN_MS = 30_000

/**
 * @typedef {'agents' | 'queues' | 'sites'} Kind
 * @typedef {{name: string, found: Promise<string>, again: number}} Entry `name` is empty until it is found
 */

/** @type {Map<string, Entry>} */
const known = new Map()
/** What is asked for with the next request. @type {{ids: Record<Kind, string[]>, answer: Promise<any>} | undefined} */
let next

/** The name of something, as soon as it is known: before, it is empty. @param {Kind} kind @param {string} id */
export const called = (kind, id) => entryOf(kind, id).name

/**
 * The names of some things. Nobody waits for a new name while there is an old one.
 * @param {Kind} kind
 * @param {string[]} ids
 */
export const namesOf = (kind, ids) =>
  Promise.all(
    ids.map(id => {
      const {name, found} = entryOf(kind, id)
      return name && name !== id ? name : found
    }),
  )

/** @param {Kind} kind @param {string} id */
function entryOf(kind, id) {
  const key = `${kind} ${id}`
  const before = known.get(key)
  if (before && performance.now() < before.again) return before
  const settle = (/** @type {string} */ name, /** @type {number} */ holdsFor) => {
    entry.again = performance.now() + holdsFor
    return (entry.name = name)
  }
  const found = askFor(kind, id).then(name => settle(name, HOLDS_MS), () => settle(entry.name || id, AGAIN_MS))
  /** @type {Entry} */
  const entry = {name: before?.name ?? '', found, again: Infinity}
  known.set(key, entry)
  return entry
}

/** Asks for a name, together with all others that are wanted at this moment. @param {Kind} kind @param {string} id */
async function askFor(kind, id) {
  next ??= {ids: {agents: [], queues: [], sites: []}, answer: Promise.resolve().then(send)}
  next.ids[kind].push(id)
  const names = await next.answer
  return names[kind][id] ?? id
}

function send() {
  const ids = Object.entries(next?.ids ?? {}).map(([kind, ids]) => [kind, ids.join()])
  next = undefined
  return ask('GET', `/seat/names?${new URLSearchParams(ids)}`)
}
