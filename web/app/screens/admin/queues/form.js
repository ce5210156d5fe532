// The form for a queue's common settings. Other settings keep their values.

import {field} from '../../../components/field.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {describeTreatment} from '../config/fields.js'
import {fieldPair, formSection, notifyInput, switchField, toOptions} from '../config/form.js'
import {durationMs} from '../config/values.js'
import {listEditor} from '../list-editor.js'
import {inputValue} from '../section.js'

const CHANNELS = ['voice', 'callback', 'chat', 'email', 'message']
const STRATEGIES = ['longest-idle', 'least-occupied', 'most-skilled', 'round-robin']
const SECONDS_MAX = 400 * 86_400
/** The prefix of the options that send contacts to another queue. */
const TO_QUEUE = 'queue:'

/** The values that the form proposes for a new queue. */
const NEW_QUEUE = {
  channels: ['voice', 'callback'],
  target: {percent: 80, within: '20s'},
  strategy: 'longest-idle',
  offer_timeout: '20s',
  wrap_up: '30s',
  wait_max: '0s',
  length_max: 100_000,
  closed: 'reject',
  overflow: 'reject',
  step: [{after: '0s'}],
}

/** @param {string} name */
const labelOf = name => t(`config-field-${name.replace(/[._]/g, '-')}`)

/**
 * @param {string} name
 * @param {number | undefined} value
 * @param {Record<string, unknown>} attributes
 */
function numberField(name, value, attributes) {
  const text = value === undefined ? '' : String(value)
  return field({label: labelOf(name), name, type: 'number', value: text, ...attributes})
}

/**
 * @param {string} name
 * @param {string} duration
 * @param {{isOptional?: boolean}} options An optional field shows zero as empty.
 */
function secondsField(name, duration, {isOptional} = {}) {
  const seconds = durationMs(duration) / 1000
  return numberField(name, isOptional ? seconds || undefined : seconds, {
    label: t('config-in-seconds', {label: labelOf(name)}),
    min: 0,
    max: SECONDS_MAX,
    step: 'any',
    required: !isOptional,
    placeholder: isOptional ? t('config-no-limit') : null,
  })
}

/** @param {string[]} checked */
function channelsField(checked) {
  const boxes = CHANNELS.map(value =>
    h(
      'label',
      {class: 'row'},
      h('input', {type: 'checkbox', name: 'channels', value, checked: checked.includes(value)}),
      t(`config-channel-${value}`),
    ),
  )
  return h(
    'fieldset',
    {class: 'field config-fields'},
    h('legend', {class: 'label'}, labelOf('channels')),
    h('div', {class: 'config-choices'}, ...boxes),
  )
}

/** @type {import('../config/editor.js').EditorOptions['buildForm']} */
export function queueForm(entry, config) {
  /** @type {Record<string, any>} */
  const queue = {...NEW_QUEUE, ...entry}
  const [firstStep, ...laterSteps] = queue.step
  const skills = {...firstStep.skills}
  const others = config.queues.map(it => it.entry.id).filter(id => id !== queue.id)

  /** @param {string} name @param {string} value @param {{value: string, label: string}[]} options */
  const selectField = (name, value, options) => field({label: labelOf(name), name, type: 'select', value, options})

  /** @param {string} name */
  function treatmentField(name) {
    const key = (/** @type {any} */ it) => (it.queue ? TO_QUEUE + it.queue : it)
    const treatments = ['reject', 'callback', ...others.map(queue => ({queue}))]
    const options = treatments.map(it => ({value: key(it), label: describeTreatment(it, config)}))
    return selectField(name, key(queue[name]), options)
  }

  /** @type {Element} */
  const skillList = listEditor({
    kind: 'skill',
    options: toOptions(config.skills),
    values: skills,
    saved: {...skills},
    hint: t(laterSteps.length ? 'config-skills-first-step' : 'config-skills-required'),
    levels: {initial: 1, label: number => t('config-level', {number})},
    onChange: () => notifyInput(skillList),
  })
  const calendars = [{value: '', label: t('config-always-open')}, ...toOptions(config.calendars)]
  const strategies = STRATEGIES.map(value => ({value, label: t(`config-strategy-${value}`)}))
  const content = [
    channelsField(queue.channels),
    fieldPair(
      numberField('target.percent', queue.target.percent, {
        label: t('config-in-percent', {label: labelOf('target.percent')}),
        min: 1,
        max: 100,
        required: true,
      }),
      secondsField('target.within', queue.target.within),
    ),
    fieldPair(selectField('calendar', queue.calendar ?? '', calendars), treatmentField('closed')),
    formSection(
      t('config-routing'),
      {},
      selectField('strategy', queue.strategy, strategies),
      fieldPair(secondsField('offer_timeout', queue.offer_timeout), secondsField('wrap_up', queue.wrap_up)),
      switchField(labelOf('auto_answer'), 'auto_answer', queue.auto_answer),
    ),
    skillList,
    formSection(
      t('config-limits'),
      {},
      fieldPair(
        secondsField('wait_max', queue.wait_max, {isOptional: true}),
        numberField('length_max', queue.length_max, {min: 1, max: 100_000, required: true}),
      ),
      treatmentField('overflow'),
    ),
  ]

  /** @param {HTMLFormElement} form */
  function read(form) {
    const data = new FormData(form)
    const number = (/** @type {string} */ name) => Number(inputValue(form, name))
    const duration = (/** @type {string} */ name) => `${Math.round(number(name) * 1000)}ms`
    const treatment = (/** @type {string} */ name) => {
      const value = inputValue(form, name)
      return value.startsWith(TO_QUEUE) ? {queue: value.slice(TO_QUEUE.length)} : value
    }
    return {
      channels: data.getAll('channels'),
      target: {
        ...queue.target,
        percent: number('target.percent'),
        within: duration('target.within'),
      },
      calendar: inputValue(form, 'calendar') || undefined,
      closed: treatment('closed'),
      strategy: inputValue(form, 'strategy'),
      offer_timeout: duration('offer_timeout'),
      wrap_up: duration('wrap_up'),
      auto_answer: data.has('auto_answer'),
      step: [{...firstStep, skills: {...skills}}, ...laterSteps],
      wait_max: duration('wait_max'),
      length_max: number('length_max'),
      overflow: treatment('overflow'),
    }
  }

  /** @param {string} name */
  const controlOf = name => (name === 'target' ? 'target.within' : name.replace(/\.queue$/, ''))
  return {content, read, controlOf}
}
