// A script while it is edited. Transitions refer to steps by key, so that a step's id can change.

/**
 * @typedef {import('../../../components/script/path.js').Script} Script
 * @typedef {import('../../../components/script/path.js').Transition} Transition
 * @typedef {{id: string, name: string, target: string}} DraftChoice `target` is a step's key, `end:DISPOSITION`, or empty.
 * @typedef {{
 *   key: string, id: string, say: string, type: (typeof ANSWER_TYPES)[number], optional: boolean, prefill: string,
 *   target: string, choices: DraftChoice[], links: import('../../../components/script/path.js').Link[],
 * }} DraftStep
 * @typedef {{
 *   id: string, name: string, queues: string[], campaigns: string, steps: DraftStep[],
 *   objections: import('../../../components/script/path.js').Objection[],
 * }} Draft
 */

export const ANSWER_TYPES = /** @type {const} */ (['none', 'choices', 'text', 'number', 'date', 'phone'])
export const ENDING_PREFIX = 'end:'

let lastKey = 0

/** @param {Transition} transition */
const toTarget = ({next, end}) => (next ? `step:${next}` : end ? ENDING_PREFIX + end : '')

/** @param {import('../../../components/script/path.js').Step} step @returns {DraftStep} */
const toDraftStep = step => ({
  key: toTarget({next: step.id}),
  id: step.id,
  say: step.say,
  type: step.field ?? (step.choices ? 'choices' : 'none'),
  optional: step.optional ?? false,
  prefill: step.prefill ?? '',
  target: toTarget(step),
  choices: (step.choices ?? []).map(it => ({id: it.id, name: it.name, target: toTarget(it) || toTarget(step)})),
  links: structuredClone(step.links ?? []),
})

/** @param {Script} [script] Absent for a new script. @returns {Draft} */
export function toDraft(script = {id: '', name: '', step: [{id: 'greeting', say: ''}]}) {
  const {id, name, queues = [], campaigns = [], objections = [], step} = structuredClone(script)
  return {id, name, queues, campaigns: campaigns.join(', '), objections, steps: step.map(toDraftStep)}
}

/** @template T @param {T[]} items */
const unlessEmpty = items => (items.length ? items : undefined)

/** Returns the draft in the form of centre.toml. @param {Draft} draft @returns {Script} */
export function toEntry({id, name, queues, campaigns, objections, steps}) {
  const transition = (/** @type {string} */ target) =>
    target.startsWith(ENDING_PREFIX)
      ? {end: target.slice(ENDING_PREFIX.length)}
      : {next: steps.find(({key}) => key === target)?.id}
  const step = steps.map(({id, say, type, optional, prefill, target, choices, links}) => {
    const common = {id, say, links: unlessEmpty(links)}
    if (type === 'choices')
      return {...common, choices: choices.map(({target, ...it}) => ({...it, ...transition(target)}))}
    const field = type === 'none' ? {} : {field: type, optional: optional || undefined, prefill: prefill || undefined}
    return {...common, ...field, ...transition(target)}
  })
  const lists = {
    queues: unlessEmpty(queues),
    campaigns: campaigns.match(/[^\s,]+/g) ?? undefined,
    objections: unlessEmpty(objections),
  }
  // Copies the lists, and drops the undefined keys.
  return JSON.parse(JSON.stringify({id, name, ...lists, step}))
}

/** Returns the objects whose `target` a step uses. @param {DraftStep} step @returns {{target: string}[]} */
export const exitsOf = step => (step.type === 'choices' ? step.choices : [step])

/** Appends a step, to which the first open exit of `from` then leads. @param {Draft} draft @param {DraftStep} [from] */
export function addStep({steps}, from) {
  let number = steps.length + 1
  while (steps.some(({id}) => id === `step-${number}`)) number++
  const step = {...toDraftStep({id: `step-${number}`, say: ''}), key: `new:${++lastKey}`}
  const open = from && exitsOf(from).find(({target}) => !target)
  if (open) open.target = step.key
  steps.push(step)
  return step
}

/** Removes a step. Answers that led to it skip it, unless it has choices. @param {Draft} draft @param {DraftStep} step */
export function removeStep(draft, step) {
  draft.steps = draft.steps.filter(other => other !== step)
  for (const exit of draft.steps.flatMap(other => [other, ...other.choices])) {
    if (exit.target === step.key) exit.target = step.type === 'choices' ? '' : step.target
  }
}
