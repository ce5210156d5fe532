/** Follows answers through an agent script. The cluster applies the same rules. */
import {formatInstant} from '../../core/format.js'

/**
 * @typedef {'text' | 'number' | 'date' | 'phone'} FieldType
 * @typedef {{next?: string, end?: string}} Transition
 * @typedef {{id: string, name: string} & Transition} Choice
 * @typedef {{name: string, url: string}} Link
 * @typedef {{name: string, say: string}} Objection
 * @typedef {{
 *   id: string, say: string, field?: FieldType, optional?: boolean, prefill?: string, choices?: Choice[], links?: Link[],
 * } & Transition} Step
 * @typedef {{id: string, name: string, queues?: string[], campaigns?: string[], objections?: Objection[], step: Step[]}} Script
 * @typedef {Record<string, string>} Answers Values and choice ids, by step id.
 * @typedef {{step: Step, value: string, label: string}} AnsweredStep `label` is the answer as the agent reads it.
 * @typedef {{answered: AnsweredStep[], step?: Step, ending?: string}} Path Only a draft can lack both `step` and `ending`.
 */

/** @type {Record<FieldType, {tidy: (text: string) => string, pattern: RegExp}>} */
const FORMATS = {
  text: {tidy: text => text.replace(/\p{Cc}/gu, ' ').trim(), pattern: /./},
  number: {tidy: text => text.replace(/\s/g, '').replace(',', '.'), pattern: /^-?\d{1,15}(\.\d{1,15})?$/},
  date: {tidy: text => text, pattern: /^\d{4}-\d\d-\d\d$/},
  phone: {tidy: text => text.replace(/[\s().-]/g, ''), pattern: /^\+?\d{3,15}$/},
}
/** Such as `1,200`, in which the comma may separate thousands or decimals. */
const AMBIGUOUS_NUMBER = /^\s*-?[1-9]\d{0,2},\d{3}\s*$/

/** Looks up a user's key, which may be `constructor`. @param {Record<string, string>} values @param {string} key */
export const lookUp = (values, key) => (Object.hasOwn(values, key) ? values[key] : undefined)

/** Returns the stored form of an answer, or undefined if the step does not accept it. @param {Step} step @param {string} text */
export function parseAnswer({field, optional, choices}, text) {
  if (!field) return choices?.length ? choices.find(({id}) => id === text)?.id : ''
  if (!text.trim()) return optional ? '' : undefined
  if (field === 'number' && AMBIGUOUS_NUMBER.test(text)) return undefined
  const value = FORMATS[field].tidy(text)
  return FORMATS[field].pattern.test(value) ? value : undefined
}

/** Follows `answers` from the first step, as far as they are valid. @param {Script} script @param {Answers} answers @returns {Path} */
export function follow(script, answers) {
  /** @type {AnsweredStep[]} */
  const answered = []
  /** @type {Transition} */
  let at = {next: script.step[0]?.id}
  for (;;) {
    const step = script.step.find(({id}) => id === at.next)
    // A draft may have a loop.
    if (!step || answered.some(it => it.step === step)) return {answered, ending: at.end}
    const text = lookUp(answers, step.id)
    const value = text === undefined ? undefined : parseAnswer(step, text)
    if (value === undefined) return {answered, step}
    const choice = step.choices?.find(({id}) => id === value)
    const date = step.field === 'date' && value && formatInstant(value, {dateStyle: 'long', timeZone: 'UTC'})
    answered.push({step, value, label: choice?.name ?? (date || value)})
    at = choice?.next || choice?.end ? choice : step
  }
}

/** @param {AnsweredStep[]} answered @returns {Answers} */
export const toAnswers = answered => Object.fromEntries(answered.map(({step, value}) => [step.id, value]))

/**
 * Replaces each `{name}` by an answer or an attribute. An unknown name stays, so that the agent sees what is missing.
 * @param {string} text @param {AnsweredStep[]} answered @param {Record<string, string>} attributes
 */
export function fillText(text, answered, attributes) {
  return text.replace(
    /\{([^{}\n]+)\}/g,
    (placeholder, name) =>
      answered.find(({step}) => step.id === name)?.label ?? lookUp(attributes, name) ?? placeholder,
  )
}
