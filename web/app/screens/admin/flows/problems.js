// Finds a draft's missing and malformed values, and assigns the server's errors to steps.

import {t} from '../../../core/i18n.js'
import {durationMs} from '../config/values.js'
import {ACTIONS, casesOf, hasOperand, speechListsOf, waitsForKeys} from './model.js'

/** @typedef {import('./model.js').Draft} Draft */
/** @typedef {import('./model.js').Step} Step */

/**
 * @typedef {object} Problem
 * @property {number} [key] The step's key. Absent if the problem concerns the flow as a whole.
 * @property {string} [field] The name of the control at fault.
 * @property {string} message
 */

const SLUG = /^[a-z0-9][a-z0-9._-]{0,62}$/
/** The lowest and highest value of each number. The timeout's are in seconds. @type {Record<string, [number, number]>} */
export const RANGES = {digits: [1, 32], min_digits: [1, 32], attempts: [1, 10], priority: [0, 9], timeout: [1, 60]}

/** @param {string} id */
const idProblem = id => (!id ? t('field-required') : !SLUG.test(id) && t('flows-id-invalid'))

/** @param {Step} step @param {string} name */
function numberProblem({values}, name) {
  if (!values[name]) return name === 'digits' && t('field-required')
  const [min, max] = RANGES[name]
  const number = name === 'timeout' ? durationMs(values[name]) / 1000 : Number(values[name])
  const isValid = number >= min && number <= max && (name === 'timeout' || Number.isInteger(number))
  return !isValid && t('flows-number-invalid', {min, max})
}

/** Lists each control of a step with its problem, or with `false`. @param {Step} step @param {boolean} isDuplicate */
function checkStep(step, isDuplicate) {
  const {action} = step
  const required = (/** @type {unknown} */ value) => !value && t('field-required')
  const connected = (/** @type {unknown} */ target) => !target && t('flows-target-missing')
  /** @type {[string, string | false][]} */
  const checks = [['id', idProblem(step.id) || (isDuplicate && t('flows-id-taken'))]]
  for (const list of speechListsOf(step)) {
    for (const [index, {kind, value, unit, subunit}] of step[list].entries()) {
      checks.push([`${list}.${index}.value`, required(value)])
      if (kind !== 'amount') continue
      checks.push([`${list}.${index}.unit`, required(unit)], [`${list}.${index}.subunit`, required(subunit)])
    }
  }
  if (hasOperand(action)) checks.push([action, required(step.values[action])])
  if (action === 'dial') checks.push(['range', required(step.values.range)])
  const numbers = [
    ...(action === 'input' ? ['digits', 'min_digits'] : action === 'queue' ? ['priority'] : []),
    ...(waitsForKeys(action) ? ['attempts', 'timeout'] : []),
  ]
  for (const name of numbers) checks.push([name, numberProblem(step, name)])
  const cases = casesOf(step)
  for (const [index, {value, target}] of cases.entries()) {
    const isRepeated = cases.findIndex(other => other.value === value) < index
    checks.push([`case.${index}.value`, required(value) || (isRepeated && t('flows-case-repeated'))])
    checks.push([`case.${index}.target`, connected(target)])
  }
  for (const exit of ACTIONS[action]) if (exit !== 'on_error') checks.push([exit, connected(step.targets[exit])])
  return checks
}

/** Returns the problems that keep a draft from becoming an entry. The server checks the rest. @param {Draft} draft @returns {Problem[]} */
export function findProblems(draft) {
  /** @type {Problem[]} */
  const problems = draft.name ? [] : [{field: 'name', message: t('field-required')}]
  const message = idProblem(draft.id)
  if (message) problems.push({field: 'id', message})
  const ids = draft.steps.map(step => step.id)
  for (const step of draft.steps) {
    for (const [field, message] of checkStep(step, ids.indexOf(step.id) !== ids.lastIndexOf(step.id))) {
      if (message) problems.push({key: step.key, field, message})
    }
  }
  return problems
}

/** Returns the ids of the prompts that a step plays, and of its queue or calendar. @param {Step} step */
function referencesOf(step) {
  const parts = speechListsOf(step).flatMap(list => step[list])
  const prompts = parts.flatMap(it =>
    it.kind === 'prompt' ? [it.value] : it.kind === 'amount' ? [it.unit, it.subunit] : [],
  )
  const isReference = ['calendar', 'lookup', 'callback', 'voicemail', 'queue'].includes(step.action)
  return isReference ? [...prompts, step.values[step.action]] : prompts
}

/**
 * Assigns an error of a plan to the steps that it concerns, or else to the flow.
 *
 * The server names steps only in the message, which in every language begins with `flow ID, step ID: `,
 * ends with a loop such as `a → b → a`, or has the id of a prompt, queue or calendar.
 * @param {Draft} draft
 * @param {{field: string | null, message: string}} error
 * @returns {Problem[]}
 */
export function locateError({steps}, {field, message}) {
  if (field === 'id' || field === 'name' || field === 'language') return [{field, message}]
  const [, id, reason = message] = /^\S+ [\w.-]+(?:, \S+ ([\w.-]+))?: (.+)$/s.exec(message) ?? []
  const loop = /[\w.-]+(?: → [\w.-]+)+$/.exec(reason)?.[0].split(' → ')
  const words = new Set(reason.match(/[\w.-]+/g))
  const concerned = steps.filter(step =>
    id ? step.id === id : loop ? loop.includes(step.id) : referencesOf(step).some(it => words.has(it ?? '')),
  )
  return concerned.length ? concerned.map(({key}) => ({key, message: reason})) : [{message}]
}
