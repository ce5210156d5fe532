/** Edits a queue's quality policy. */
import {FieldError, openDialog} from '../../components/dialog.js'
import {field} from '../../components/field.js'
import {toast} from '../../components/toast.js'
import {button} from '../../components/widgets.js'
import {change} from '../../core/api.js'
import {h, uniqueId} from '../../core/dom.js'
import {formatSpan} from '../../core/format.js'
import {LOCALE, t} from '../../core/i18n.js'
import {formValue} from '../dashboard/shared.js'
import {byteLength, NAME_BYTES_MAX, unusedId} from './model.js'

/**
 * @typedef {import('./model.js').Policy} Policy
 * @typedef {Policy['phrase_lists'][number]} PhraseList
 */

const DAY_MS = 86_400_000
const PHRASE_LISTS_MAX = 16
const PHRASES_MAX = 50
const DEFAULTS = {
  revision: 0,
  per_agent: 2,
  period_ms: 7 * DAY_MS,
  dispute_window_ms: 7 * DAY_MS,
  transcript_share: 0,
  phrase_lists: [],
}
const days = new Intl.NumberFormat(LOCALE, {style: 'unit', unit: 'day', unitDisplay: 'long'})

/** Formats a duration in days, if it is a whole number of them. @param {number} ms */
export const formatDays = ms => (ms % DAY_MS ? formatSpan(ms) : days.format(ms / DAY_MS))

/** Offers common durations, and the current one, which centre.toml may have set. @param {number[]} dayCounts @param {number} current */
const durationOptions = (dayCounts, current) =>
  [...new Set([...dayCounts.map(count => count * DAY_MS), current])]
    .sort((one, other) => one - other)
    .map(value => ({value, label: value ? formatDays(value) : t('quality-no-disputes')}))

/** @param {HTMLElement[]} fields */
const pair = (...fields) => h('div', {class: 'field-pair'}, fields)

/** @param {string} key Prefixes the controls' names. @param {Partial<PhraseList>} list */
const phraseListFields = (key, {id, phrases, speaker, missing}) => [
  pair(
    field({label: t('quality-list-id'), name: `${key}-id`, value: id, required: true, readonly: Boolean(id)}),
    field({
      label: t('reports-filter-speaker'),
      name: `${key}-speaker`,
      value: speaker,
      options: ['any', 'customer', 'agent'].map(value => ({value, label: t(`recording-speaker-${value}`)})),
    }),
  ),
  field({
    label: t('quality-phrases'),
    name: `${key}-phrases`,
    type: 'textarea',
    value: phrases?.join('\n'),
    required: true,
  }),
  field({label: t('quality-phrases-missing'), name: `${key}-missing`, type: 'checkbox', checked: missing}),
]

/** @param {PhraseList[]} saved */
function phraseListsEditor(saved) {
  /** The stored id of each list, by key. A new list has none. @type {Map<string, string | undefined>} */
  const lists = new Map()
  const addButton = button(t('quality-add-list'), {
    small: true,
    icon: 'plus',
    onclick: () => add({}).querySelector('input')?.focus(),
  })
  const element = h('div', {class: 'stack phrase-lists'}, addButton)

  /** @param {Partial<PhraseList>} list */
  function add(list) {
    const key = uniqueId()
    const remove = () => {
      lists.delete(key)
      group.remove()
      addButton.disabled = false
      addButton.focus()
    }
    const group = h(
      'fieldset',
      {class: 'stack boxed'},
      phraseListFields(key, list),
      button(t('quality-remove-list'), {small: true, onclick: remove}),
    )
    lists.set(key, list.id)
    addButton.before(group)
    addButton.disabled = lists.size >= PHRASE_LISTS_MAX
    return group
  }
  for (const list of saved) add(list)

  /** @param {HTMLFormElement} form */
  function read(form) {
    const ids = [...lists.values()].map(id => id ?? '')
    return [...lists.keys()].map((key, index) => {
      const value = (/** @type {string} */ name) => formValue(form, `${key}-${name}`)
      const phrases = value('phrases').split(/\s*\n\s*/)
      if (phrases.length > PHRASES_MAX)
        throw new FieldError(`${key}-phrases`, t('field-too-large', {limit: PHRASES_MAX}))
      if (phrases.some(phrase => byteLength(phrase) > NAME_BYTES_MAX))
        throw new FieldError(`${key}-phrases`, t('field-too-long'))
      ids[index] ||= unusedId(value('id'), ids)
      return {id: ids[index], phrases, speaker: value('speaker'), missing: Boolean(value('missing'))}
    })
  }
  return {element, read}
}

/**
 * @param {import('./views.js').ViewContext} context
 * @param {Partial<Policy> & {queue: string}} saved Has only the queue, if the policy is new.
 * @param {import('./model.js').ScoreCard[]} cards
 */
export function editPolicy({directory, signal, reload}, saved, cards) {
  const policy = {...DEFAULTS, card: cards[0]?.id, ...saved}
  const lists = phraseListsEditor(policy.phrase_lists)
  const control = (/** @type {keyof Policy} */ name, /** @type {string} */ label, /** @type {object} */ attributes) =>
    field({name, label, value: policy[name], ...attributes})
  const cardOptions = [
    {value: '', label: t('quality-no-card')},
    ...cards.map(({id, name}) => ({value: id, label: name})),
  ]
  const body = [
    control('card', t('reports-filter-card'), {options: cardOptions}),
    pair(
      control('per_agent', t('quality-per-agent'), {
        type: 'number',
        min: 0,
        max: 20,
        required: true,
        hint: t('quality-per-agent-hint'),
      }),
      control('period_ms', t('quality-period'), {options: durationOptions([1, 7, 14, 28], policy.period_ms)}),
    ),
    pair(
      control('csat_below', t('quality-csat-below'), {
        type: 'number',
        min: 1,
        max: 100,
        hint: t('quality-csat-below-hint'),
      }),
      control('dispute_window_ms', t('quality-dispute-window'), {
        options: durationOptions([0, 3, 7, 14, 30], policy.dispute_window_ms),
      }),
    ),
    h(
      'section',
      {class: 'form-section'},
      h('h3', null, t('quality-tab-transcripts')),
      pair(
        control('transcript_share', t('quality-transcript-share'), {
          type: 'number',
          min: 0,
          max: 100,
          required: true,
          hint: t('quality-transcript-share-hint'),
        }),
        control('transcript_language', t('quality-language'), {
          pattern: '[a-z]{2,3}',
          hint: t('quality-language-hint'),
        }),
      ),
    ),
    h(
      'section',
      {class: 'form-section'},
      h('h3', null, t('quality-phrase-lists')),
      h('small', null, t('quality-phrase-lists-hint')),
      lists.element,
    ),
  ]

  /** @param {HTMLFormElement} form */
  async function onSubmit(form) {
    const number = (/** @type {string} */ name) => Number(formValue(form, name))
    const edited = {
      ...policy,
      card: formValue(form, 'card') || null,
      per_agent: number('per_agent'),
      period_ms: number('period_ms'),
      dispute_window_ms: number('dispute_window_ms'),
      csat_below: number('csat_below') || null,
      transcript_share: number('transcript_share'),
      transcript_language: formValue(form, 'transcript_language') || null,
      phrase_lists: lists.read(form),
    }
    const opensReviews = edited.per_agent || edited.csat_below || edited.phrase_lists.length
    if (opensReviews && !edited.card) throw new FieldError('card', t('quality-card-required'))
    await change('POST', '/v1/quality-policies', edited)
    toast(t('quality-policy-saved'))
    reload()
  }
  const subtitle = directory.name('queue', policy.queue)
  return openDialog({title: t('quality-policy'), subtitle, body, submitLabel: t('quality-save'), onSubmit, signal})
}
