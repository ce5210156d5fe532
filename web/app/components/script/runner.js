/** Shows an agent script step by step, in the workspace and in the editor. Needs the `script` messages and styles. */
import {h, icon, patch, uniqueId} from '../../core/dom.js'
import {t} from '../../core/i18n.js'
import {setFieldError} from '../field.js'
import {button} from '../widgets.js'
import {fillText, follow, lookUp, parseAnswer, toAnswers} from './path.js'

/**
 * @typedef {import('./path.js').Answers} Answers
 * @typedef {import('./path.js').AnsweredStep} AnsweredStep
 * @typedef {import('./path.js').Step} Step
 * @typedef {{script: import('./path.js').Script, answers: Answers, attributes: Record<string, string>}} RunnerState
 */

/** The cluster's limit for all of a contact's answers. */
const ANSWERS_BYTES_MAX = 4_000
/** Stays within the cluster's 2,000 bytes per answer in any alphabet. */
const ANSWER_LENGTH_MAX = 600
const INPUTS = {text: {}, number: {inputmode: 'decimal'}, date: {type: 'date'}, phone: {type: 'tel'}}

/** @param {import('./path.js').Link} link */
const articleLink = ({name, url}) =>
  /^https?:\/\//.test(url) &&
  h(
    'a',
    {class: 'link row', href: url, target: '_blank', rel: 'noreferrer'},
    h('bdi', null, name),
    icon('external', 'icon--sm'),
  )

export class ScriptRunner {
  element = h('div', {class: 'card__body script'})
  #sayId = uniqueId()
  /** Answers that were dropped by going back, which prefill their fields. @type {Answers} */
  #dropped = {}
  #rendered = ''

  /** @param {(answers: Answers) => void} onChange Must render. @param {(id: string) => string} dispositionName */
  constructor(onChange, dispositionName) {
    this.onChange = onChange
    this.dispositionName = dispositionName
    // A double click's second half would answer the following step.
    this.element.addEventListener('click', event => event.detail > 1 && event.preventDefault(), true)
  }

  /** @param {RunnerState} state */
  render(state) {
    const {script, answers, attributes} = state
    const {answered, step, ending} = follow(script, answers)
    const disposition = ending && this.dispositionName(ending)
    // Patching would remove a field's error, and close an objection.
    const signature = JSON.stringify([state, disposition])
    if (signature === this.#rendered) return
    this.#rendered = signature
    const fill = (/** @type {string} */ text) => fillText(text, answered, attributes)
    const history = answered.map(({step, label}, index) => {
      const onclick = (/** @type {Event} */ event) => {
        if (event.defaultPrevented) return
        this.#dropped = {...this.#dropped, ...answers}
        this.#change(toAnswers(answered.slice(0, index)))
      }
      const content = [
        icon('check', 'icon--sm'),
        h('bdi', {class: 'truncate grow'}, fill(step.say)),
        h('b', {class: 'truncate', dir: 'auto'}, label),
      ]
      return h('li', {key: step.id}, h('button', {type: 'button', title: t('script-go-back'), onclick}, content))
    })
    const objections = (script.objections ?? []).map(({name, say}) =>
      h('details', null, h('summary', null, h('bdi', null, name)), h('p', {dir: 'auto'}, fill(say))),
    )
    const outcome = () =>
      h(
        'p',
        {class: ['script__outcome', disposition ? 'is-good' : 'is-warn'], tabindex: -1},
        icon(disposition ? 'check-circle' : 'alert'),
        disposition ? t('script-finished', {disposition}) : t('script-dead-end'),
      )
    patch(
      this.element,
      history.length > 0 && h('ol', {class: 'script__history', 'aria-label': t('script-answered')}, history),
      step ? this.#stepForm(step, answered, attributes) : outcome(),
      objections.length > 0 &&
        h('div', {class: 'script__objections'}, h('small', null, t('script-objections')), objections),
    )
  }

  /** @param {Step} step @param {AnsweredStep[]} answered @param {Record<string, string>} attributes */
  #stepForm(step, answered, attributes) {
    const {id, field, optional, prefill, choices, links} = step
    const onsubmit = (/** @type {SubmitEvent} */ event) => {
      event.preventDefault()
      const form = /** @type {HTMLFormElement} */ (event.target)
      const input = form.querySelector('input')
      const text = input?.value ?? event.submitter?.dataset.choice ?? ''
      const value = input?.validity.badInput ? undefined : parseAnswer(step, text)
      if (value === undefined) return setFieldError(form, 'answer', t(`script-invalid-${field}`))
      const answers = {...toAnswers(answered), [id]: value}
      const isTooLong = new Blob(Object.values(answers)).size > ANSWERS_BYTES_MAX
      if (input && isTooLong) return setFieldError(form, 'answer', t('script-too-long'))
      this.#change(answers)
    }
    const input =
      field &&
      h('input', {
        class: 'input',
        name: 'answer',
        autocomplete: 'off',
        maxlength: ANSWER_LENGTH_MAX,
        required: !optional,
        placeholder: optional && t('script-optional'),
        'aria-labelledby': this.#sayId,
        ...INPUTS[field],
        value: lookUp(this.#dropped, id) ?? lookUp(attributes, prefill ?? ''),
      })
    const controls = choices?.length
      ? choices.map(choice => button(choice.name, {type: 'submit', 'data-choice': choice.id}))
      : [input && h('div', {class: 'field'}, input), button(t('script-next'), {type: 'submit', kind: 'primary'})]
    return h(
      'form',
      {key: `${id} ${field}`, class: 'stack', novalidate: true, onsubmit},
      h(
        'p',
        {id: this.#sayId, class: 'script__say', dir: 'auto', tabindex: -1},
        fillText(step.say, answered, attributes),
      ),
      h('div', {class: 'script__controls'}, controls),
      links && h('div', {class: 'script__links'}, links.map(articleLink)),
    )
  }

  /** @param {Answers} answers */
  #change(answers) {
    this.onChange(answers)
    const target = this.element.querySelector('input') ?? this.element.querySelector('[tabindex]')
    if (target instanceof HTMLElement) target.focus()
  }
}
