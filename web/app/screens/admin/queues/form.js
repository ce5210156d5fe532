// The form for a queue's common settings. Other settings keep their values.

import {field} from '../../../components/field.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {fieldPair, formSection, notifyInput, switchField, toOptions} from '../config/form.js'
import {durationMs} from '../config/values.js'
import {listEditor} from '../list-editor.js'
import {inputValue} from '../section.js'
import {cannedRepliesSection} from './canned-replies.js'
import {decodeTreatment, EXITS_LEVEL, flowTreatments, keysSection, readKeys, treatmentList} from './exits.js'
import {readRecording, recordingSection} from './recording.js'
import {readThresholds, THRESHOLDS_LEVEL, thresholdsSection} from './thresholds.js'

const CHANNELS = ['voice', 'callback', 'chat', 'email', 'message']
const STRATEGIES = ['longest-idle', 'least-occupied', 'most-skilled', 'round-robin']
const SECONDS_MAX = 400 * 86_400
/** The feature level that added ring-all, the rule for queues without agents, and prompts. */
const PBX_FEATURES_LEVEL = 5
const CANNED_REPLIES_LEVEL = 5
const SURVEYS = ['csat', 'nps']
const PERIODIC = 'periodic_announcement'

/** The values that the form proposes for a new queue. */
const NEW_QUEUE = {
  channels: ['voice', 'callback', 'chat', 'email', 'message'],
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

/** @param {Record<string, any>} queue @param {string[] | null} prompts @param {boolean} hasSurvey */
function promptsSection(queue, prompts, hasSurvey) {
  /** @param {string} name @param {string} value @param {string} [none] */
  function promptField(name, value = '', none = t('config-none')) {
    const options = [...new Set(['', ...(prompts ?? []), value])].map(id => ({value: id, label: id || none}))
    return field({label: labelOf(name), name, value, options})
  }
  const {prompt, interval = '1m'} = queue[PERIODIC] ?? {}
  const periodic = promptField(PERIODIC, prompt)
  const every = numberField('interval', durationMs(interval) / 1000, {
    label: t('config-in-seconds', {label: t('config-field-interval')}),
    min: 1,
    max: 3600,
    step: 'any',
    required: true,
    disabled: !prompt,
  })
  periodic.addEventListener('input', ({target}) => {
    every.querySelector('input')?.toggleAttribute('disabled', !(/** @type {HTMLSelectElement} */ (target).value))
  })
  return formSection(
    t('admin-section-prompts'),
    {},
    !prompts?.length && h('small', null, t(prompts ? 'config-no-prompts' : 'config-prompts-unavailable')),
    fieldPair(promptField('greeting', queue.greeting), promptField('music', queue.music, t('config-pbx-music'))),
    fieldPair(periodic, every),
    hasSurvey && fieldPair(...SURVEYS.map(name => promptField(`survey.${name}`, queue.survey?.[name]))),
  )
}

/**
 * @param {Record<string, any>} entry
 * @param {import('../config/model.js').Config} config
 * @param {string[] | null} prompts The ids of the uploaded prompts, or null if they could not be read.
 * @returns {import('../config/editor.js').KindForm}
 */
export function queueForm(entry, config, prompts) {
  const hasPbxFeatures = config.feature_level >= PBX_FEATURES_LEVEL
  const hasExits = config.feature_level >= EXITS_LEVEL
  /** @type {Record<string, any>} */
  const queue = {...NEW_QUEUE, ...entry}
  const [firstStep, ...laterSteps] = queue.step
  const skills = {...firstStep.skills}
  const others = config.queues.map(it => it.entry.id).filter(id => id !== queue.id)

  /** @param {string} name @param {string} value @param {{value: string, label: string}[]} options */
  const selectField = (name, value, options) => field({label: labelOf(name), name, type: 'select', value, options})

  /** @param {string} name @param {string} [none] The label for no treatment, if the field is optional. */
  function treatmentField(name, none) {
    const treatments = [
      'reject',
      'callback',
      ...others.map(queue => ({queue})),
      ...(none ? [] : flowTreatments(config)),
    ]
    return treatmentList({label: labelOf(name), name, current: queue[name], none}, treatments, config)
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
  const percent = numberField('target.percent', queue.target.percent, {
    label: t('config-in-percent', {label: labelOf('target.percent')}),
    min: 1,
    max: 100,
    required: true,
  })
  const replies = cannedRepliesSection(queue, config)
  const content = [
    channelsField(queue.channels),
    fieldPair(percent, secondsField('target.within', queue.target.within)),
    fieldPair(selectField('calendar', queue.calendar ?? '', calendars), treatmentField('closed')),
    formSection(
      t('config-routing'),
      {},
      selectField('strategy', queue.strategy, strategies),
      fieldPair(secondsField('offer_timeout', queue.offer_timeout), secondsField('wrap_up', queue.wrap_up)),
      hasPbxFeatures && numberField('ring_all', queue.ring_all ?? 1, {min: 1, max: 10, required: true}),
      switchField(labelOf('auto_answer'), 'auto_answer', queue.auto_answer),
    ),
    skillList,
    config.feature_level >= THRESHOLDS_LEVEL && thresholdsSection(queue.thresholds),
    formSection(
      t('config-limits'),
      {},
      fieldPair(
        secondsField('wait_max', queue.wait_max, {isOptional: true}),
        numberField('length_max', queue.length_max, {min: 1, max: 100_000, required: true}),
      ),
      treatmentField('overflow'),
      hasPbxFeatures && treatmentField('empty', t('config-keep-waiting')),
      hasPbxFeatures &&
        h(
          'div',
          {class: 'field'},
          switchField(labelOf('call_back_abandoned'), 'call_back_abandoned', queue.call_back_abandoned),
          h('small', null, t('config-call-back-abandoned-hint')),
        ),
      switchField(labelOf('pick'), 'pick', queue.pick),
    ),
    hasExits && keysSection(queue.keys ?? {}, config),
    hasPbxFeatures && promptsSection(queue, prompts, hasExits),
    recordingSection(queue.recording),
    config.feature_level >= CANNED_REPLIES_LEVEL && replies.element,
  ]

  /** @param {HTMLFormElement} form @param {Map<string, string>} errors */
  function read(form, errors) {
    const data = new FormData(form)
    const number = (/** @type {string} */ name) => Number(inputValue(form, name))
    const duration = (/** @type {string} */ name) => `${Math.round(number(name) * 1000)}ms`
    const treatment = (/** @type {string} */ name) => decodeTreatment(inputValue(form, name))
    const [csat, nps] = SURVEYS.map(name => inputValue(form, `survey.${name}`) || undefined)
    const prompt = inputValue(form, PERIODIC)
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
      empty: treatment('empty') || undefined,
      ring_all: hasPbxFeatures && number('ring_all') !== 1 ? number('ring_all') : undefined,
      pick: data.has('pick') || undefined,
      call_back_abandoned: data.has('call_back_abandoned') || undefined,
      greeting: inputValue(form, 'greeting') || undefined,
      music: inputValue(form, 'music') || undefined,
      [PERIODIC]: prompt ? {prompt, interval: duration('interval')} : undefined,
      keys: readKeys(data, errors),
      survey: csat || nps ? {csat, nps} : undefined,
      thresholds: readThresholds(form),
      recording: readRecording(form),
      canned_replies: replies.read(form, errors),
    }
  }

  /** @param {string} name */
  function controlOf(name) {
    if (name.startsWith(PERIODIC)) return 'interval'
    if (name === 'recording') return 'recording.keep'
    // The server cannot name a required member of the target.
    if (name === 'target') return percent.querySelector(':invalid') ? 'target.percent' : 'target.within'
    return name.replace(/\.(queue|flow|voicemail)$/, '')
  }
  return {content, read, controlOf}
}
