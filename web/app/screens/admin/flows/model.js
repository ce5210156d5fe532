// The editable form of an IVR flow, and its conversion from and to a `[[flow]]` table.
//
// A draft's steps refer to each other by key, not by id, so renaming a step keeps its references. A
// step also keeps the values of its earlier actions, of which `toEntry` writes none.

/** @typedef {import('../config/model.js').Entry} Entry */
/** @typedef {keyof typeof ACTIONS} Action */
/** @typedef {'next' | 'otherwise' | 'open' | 'closed' | 'on_error'} Exit */
/** @typedef {{kind: string, value: string, unit?: string, subunit?: string}} SpeechPart */
/** @typedef {{value: string, target?: number}} Case A menu's key or a branch's value. */

/**
 * @typedef {object} Step
 * @property {number} key Identifies the step within its draft.
 * @property {string} id
 * @property {Action} action
 * @property {Record<string, string>} values The scalar keys of centre.toml, such as `queue` and `digits`.
 * @property {Partial<Record<Exit, number>>} targets
 * @property {Case[]} menu
 * @property {Case[]} cases
 * @property {SpeechPart[]} play
 * @property {SpeechPart[]} invalid
 * @property {boolean} isSensitive
 * @property {boolean} isSelfService
 */

/** @typedef {{id: string, name: string, language: string, steps: Step[], lastKey: number}} Draft */

/** Each action's exits, by the key that names the action. The server looks for the keys in this order. */
export const ACTIONS = /** @type {const} */ ({
  menu: ['otherwise'],
  input: ['next', 'otherwise'],
  calendar: ['open', 'closed'],
  lookup: ['next', 'otherwise', 'on_error'],
  branch: ['otherwise'],
  callback: ['next', 'otherwise'],
  voicemail: ['next', 'otherwise'],
  queue: [],
  transfer: [],
  dial: ['otherwise'],
  hang_up: [],
  language: ['next'],
  next: ['next'],
})
export const ACTION_NAMES = /** @type {Action[]} */ (Object.keys(ACTIONS))
export const MENU_KEYS = [...'1234567890*#']
export const SPEECH_KINDS = ['prompt', 'sound', 'number', 'digits', 'amount', 'date']
export const LIMITS = {steps: 200, speech: 16, cases: 32}

/** The optional numbers of each action. @type {Partial<Record<Action, string[]>>} */
const NUMBERS = {menu: ['attempts'], input: ['digits', 'min_digits', 'attempts'], queue: ['priority']}

/** Returns whether the action's own key has a text, such as a queue's id. @param {Action} action */
export const hasOperand = action => !['menu', 'hang_up', 'next'].includes(action)
/** @param {Action} action */
export const waitsForKeys = action => action === 'menu' || action === 'input'
/** Returns whether the action ends the session. @param {Action} action */
export const isFinal = action => ACTIONS[action].length === 0
/** @param {Record<string, unknown>} table A step of an entry. */
export const actionOf = table => ACTION_NAMES.find(name => table[name] !== undefined) ?? 'next'
/** @param {Step} step */
export const casesOf = step => (step.action === 'menu' ? step.menu : step.action === 'branch' ? step.cases : [])
/** Returns the names of the step's speech lists. @param {Step} step @returns {('play' | 'invalid')[]} */
export const speechListsOf = step => (waitsForKeys(step.action) ? ['play', 'invalid'] : ['play'])

/** @param {string | Record<string, string>} item @returns {SpeechPart} */
export function parseSpeech(item) {
  if (typeof item === 'string') return {kind: 'prompt', value: item}
  const kind = SPEECH_KINDS.find(name => name in item) ?? 'sound'
  return {kind, value: item[kind], unit: item.unit, subunit: item.subunit}
}

/** @param {SpeechPart} part */
function writeSpeech({kind, value, unit, subunit}) {
  if (kind === 'prompt') return value
  return kind === 'amount' ? {amount: value, unit, subunit} : {[kind]: value}
}

/** @param {Record<string, any>} table @param {number} key @param {Map<string, number>} keys @returns {Step} */
function parseStep(table, key, keys) {
  const action = actionOf(table)
  const scalars = [...(hasOperand(action) ? [action] : []), ...(NUMBERS[action] ?? []), 'timeout', 'range']
  const cases = (/** @type {Record<string, string>} */ all = {}) =>
    Object.entries(all).map(([value, id]) => ({value, target: keys.get(id)}))
  return {
    key,
    id: table.id,
    action,
    values: Object.fromEntries(scalars.flatMap(name => (name in table ? [[name, String(table[name])]] : []))),
    targets: Object.fromEntries(ACTIONS[action].map(exit => [exit, keys.get(table[exit])])),
    menu: cases(table.menu).sort((a, b) => MENU_KEYS.indexOf(a.value) - MENU_KEYS.indexOf(b.value)),
    cases: cases(table.cases),
    play: (table.play ?? []).map(parseSpeech),
    invalid: (table.invalid ?? []).map(parseSpeech),
    isSensitive: Boolean(table.sensitive),
    isSelfService: Boolean(table.self_service),
  }
}

/** Creates the draft of a flow, or of a new flow with one step. @param {Entry} [entry] @returns {Draft} */
export function toDraft(entry = {id: '', name: '', step: [{id: 'start', queue: ''}]}) {
  /** @type {Record<string, any>[]} */
  const tables = entry.step
  const keys = new Map(tables.map(({id}, index) => [id, index + 1]))
  const steps = tables.map((table, index) => parseStep(table, index + 1, keys))
  return {id: entry.id, name: entry.name, language: entry.language ?? '', steps, lastKey: steps.length}
}

/** @param {Step} step @param {Map<number | undefined, string>} ids */
function writeStep(step, ids) {
  const {action, values} = step
  const cases = Object.fromEntries(casesOf(step).map(({value, target}) => [value, ids.get(target)]))
  /** @type {Record<string, unknown>} */
  const table = {id: step.id}
  for (const list of speechListsOf(step)) if (step[list].length) table[list] = step[list].map(writeSpeech)
  if (step.isSelfService) table.self_service = true
  if (hasOperand(action)) table[action] = values[action] ?? ''
  if (action === 'menu') table.menu = cases
  if (action === 'branch') table.cases = cases
  if (action === 'dial') table.range = values.range
  if (action === 'hang_up') table.hang_up = true
  if (action === 'input' && step.isSensitive) table.sensitive = true
  if (waitsForKeys(action) && values.timeout) table.timeout = values.timeout
  for (const name of NUMBERS[action] ?? []) if (values[name]) table[name] = Number(values[name])
  for (const exit of ACTIONS[action]) if (ids.has(step.targets[exit])) table[exit] = ids.get(step.targets[exit])
  return table
}

/** Converts a draft to an entry. An unedited draft gives the entry from which it was made. @param {Draft} draft @returns {Entry} */
export function toEntry({id, name, language, steps}) {
  const ids = new Map(steps.map(step => [step.key, step.id]))
  return {id, name, ...(language && {language}), step: steps.map(step => writeStep(step, ids))}
}

/** Appends a step that has an unused id, and returns it. @param {Draft} draft @param {Action} action */
export function addStep(draft, action) {
  const taken = new Set(draft.steps.map(step => step.id))
  const stem = action === 'next' ? 'play' : action.replace('_', '-')
  let id = stem
  for (let number = 2; taken.has(id); number += 1) id = `${stem}-${number}`
  const step = parseStep({id}, ++draft.lastKey, new Map())
  setAction(step, action)
  draft.steps.push(step)
  return step
}

/** Changes a step's action. A menu or branch gets its first case. @param {Step} step @param {Action} action */
export function setAction(step, action) {
  step.action = action
  if ((action === 'menu' || action === 'branch') && casesOf(step).length === 0) addCase(step)
}

/** Adds an empty case to a branch, or the first unused key to a menu. @param {Step} step */
export function addCase(step) {
  const cases = casesOf(step)
  const key = MENU_KEYS.find(key => !cases.some(({value}) => value === key))
  cases.push({value: step.action === 'menu' ? (key ?? '') : ''})
}

/** Removes a step. The exits that led to it are left without a target. @param {Draft} draft @param {Step} removed */
export function removeStep(draft, removed) {
  draft.steps = draft.steps.filter(step => step !== removed)
  for (const step of draft.steps) {
    step.targets = Object.fromEntries(Object.entries(step.targets).filter(([, key]) => key !== removed.key))
    for (const item of [...step.menu, ...step.cases]) if (item.target === removed.key) item.target = undefined
  }
}

/** Makes `first` the step at which callers start. @param {Draft} draft @param {Step} first */
export function startAt(draft, first) {
  draft.steps = [first, ...draft.steps.filter(step => step !== first)]
}

/**
 * Lists the connected exits of a step: its cases, and then its action's exits.
 * @param {Step} step
 * @returns {{target: number, exit?: Exit, value?: string}[]}
 */
export function transitionsOf(step) {
  const exits = ACTIONS[step.action].map(exit => ({exit, target: step.targets[exit]}))
  return [...casesOf(step), ...exits].flatMap(({target, ...rest}) => (target ? [{target, ...rest}] : []))
}

/** Returns the keys of the steps that callers can reach. @param {Draft} draft */
export function reachableKeys({steps}) {
  const byKey = new Map(steps.map(step => [step.key, step]))
  const reached = new Set(steps.slice(0, 1))
  for (const step of reached) for (const {target} of transitionsOf(step)) reached.add(byKey.get(target) ?? step)
  return new Set([...reached].map(step => step.key))
}
