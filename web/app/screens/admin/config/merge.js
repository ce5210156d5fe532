// Three-way merge of an edited entry with a concurrent change to the same object.

/** The fields whose lists are sets, so that additions and removals of both sides are kept. */
const SETS = new Set(['channels', 'holidays', 'queues', 'roles', 'sites', 'teams'])

/** @param {unknown} value @returns {value is Record<string, any>} */
const isTable = value => typeof value === 'object' && value !== null && !Array.isArray(value)

/** The tables that are one value, because they hold exactly one alternative. */
const ALTERNATIVES = new Set(['closed', 'keys', 'overflow', 'phone', 'site_policy'])

/**
 * Compares JSON values, ignoring the order of keys.
 * @param {any} a
 * @param {any} b
 * @returns {boolean}
 */
export function isEqual(a, b) {
  if (typeof a !== 'object' || typeof b !== 'object' || !a || !b) return a === b
  return Object.keys({...a, ...b}).every(key => isEqual(a[key], b[key]))
}

/**
 * Merges the steps of a flow by id. A step is one value, because its keys depend on its action.
 * @param {{id: string}[][]} sides The base, mine and theirs.
 */
function mergeSteps(sides) {
  const [base, mine, theirs] = sides.map(steps => new Map(steps.map(step => [step.id, step])))
  const [baseStart, myStart, theirStart] = sides.map(steps => steps[0].id)
  const ids = new Set([myStart === baseStart ? theirStart : myStart, ...theirs.keys(), ...mine.keys()])
  return [...ids].flatMap(id => (isEqual(base.get(id), mine.get(id)) ? theirs : mine).get(id) ?? [])
}

/**
 * Applies the changes from `base` to `mine` to `theirs`. Where both changed a value, `mine` wins.
 * @param {any} base
 * @param {any} mine
 * @param {any} theirs
 * @param {string} [field]
 * @returns {any}
 */
export function merge(base, mine, theirs, field = '') {
  if (isEqual(base, mine)) return theirs
  if (isEqual(base, theirs)) return mine
  const sides = [base, mine, theirs].filter(side => side !== undefined)
  if (field === 'step' && [base, mine, theirs].every(steps => steps?.[0]?.id)) return mergeSteps([base, mine, theirs])
  if (SETS.has(field) && sides.every(Array.isArray)) {
    const [old, kept, other] = [base, mine, theirs].map(side => new Set(side))
    const isRemoved = (/** @type {unknown} */ it) => old.has(it) && !(kept.has(it) && other.has(it))
    return [...new Set([...other, ...kept])].filter(item => !isRemoved(item))
  }
  if (!sides.every(isTable) || ALTERNATIVES.has(field)) return mine
  const keys = Object.keys({...theirs, ...mine})
  const fields = keys.map(key => [key, merge(base?.[key], mine?.[key], theirs?.[key], key)])
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined))
}
