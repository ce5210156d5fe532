/** The fields of a campaign's settings. Each control has the name of its setting in the API. */
import {FieldError} from '../../components/dialog.js'
import {field} from '../../components/field.js'
import {now} from '../../core/api.js'
import {h} from '../../core/dom.js'
import {addDays, dayOf, instantOf, timeZone} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {fieldPair, formSection} from '../admin/config/form.js'
import {formValue} from '../dashboard/shared.js'
import {weekdayName} from './model.js'

/**
 * @typedef {import('./model.js').Settings} Settings
 * @typedef {import('../../components/field.js').Option} Option
 */

const DEFAULT_DAYS = 30
const DURATION_MAX_MS = 400 * 86_400_000
const RETRY_MINUTES = {min: 1, max: 90 * 24 * 60}
const CONSENT_BYTES_MAX = 200

/** Adds the chosen values that no longer exist, so that saving does not drop them. @param {Option[]} options @param {(string | number | null)[]} values */
const including = (options, values) => [
  ...options,
  ...values.flatMap(value => (value && !options.some(it => it.value === value) ? {value, label: String(value)} : [])),
]

/** @param {string} legend @param {string} name @param {Option[]} options @param {(string | number)[]} chosen */
function checkboxes(legend, name, options, chosen) {
  const boxes = including(options, chosen).map(({value, label}) =>
    h('label', {class: 'choice'}, h('input', {type: 'checkbox', name, value, checked: chosen.includes(value)}), label),
  )
  return (
    boxes.length > 0 &&
    h('fieldset', null, h('legend', {class: 'label'}, legend), h('div', {class: 'row row--wrap'}, boxes))
  )
}

/** @param {string} current @param {(mode: string) => void} onSelect */
function modeChoices(current, onSelect) {
  const choices = ['preview', 'progressive', 'predictive'].map(value =>
    h(
      'label',
      {class: 'choice'},
      h('input', {type: 'radio', name: 'mode', value, checked: value === current, onchange: () => onSelect(value)}),
      h('span', {class: 'lines'}, t(`campaigns-mode-${value}`), h('small', null, t(`campaigns-mode-${value}-hint`))),
    ),
  )
  return h('fieldset', null, h('legend', {class: 'label'}, t('campaigns-mode')), h('div', {class: 'choices'}, choices))
}

/** Returns the end as a `datetime-local` value in the centre's zone. @param {string | null} at */
function localEnd(at) {
  if (!at) return `${addDays(dayOf(now()), DEFAULT_DAYS)}T23:59`
  return `${dayOf(at)}T${new Date(at).toLocaleTimeString('en-GB', {timeStyle: 'short', timeZone: timeZone()})}`
}

const DEFAULT_OPT_OUT_KEY = '9'

/** @param {Settings} settings @param {import('./index.js').ViewContext['directory']} directory @param {string[]} prompts */
export function settingsFields(settings, directory, prompts) {
  /** @param {keyof Settings} name @param {string} label @param {Record<string, unknown>} [attributes] */
  const input = (name, label, attributes) =>
    field({name, label, value: settings[name] ?? '', required: true, ...attributes})
  /** @type {typeof input} */
  const number = (name, label, attributes) => input(name, label, {type: 'number', ...attributes})
  /** @param {'queue' | 'abandon_prompt' | 'machine_disposition'} name @param {string} label @param {Option[]} options @param {object} [attributes] */
  const choice = (name, label, options, attributes) =>
    input(name, label, {options: [{value: '', label: '–'}, ...including(options, [settings[name]])], ...attributes})
  const named = (/** @type {string} */ value) => ({value, label: value})
  const queues = directory
    .options('queue')
    .filter(({value}) => directory.entries.queue.get(value)?.channels?.includes('voice'))
  const dispositions = directory.options('disposition')
  const weekdays = [1, 2, 3, 4, 5, 6, 7].map(value => ({value, label: weekdayName(value)}))
  const zone = settings.time_zone || timeZone()
  const predictive = fieldPair(
    number('abandon_limit_permille', t('campaigns-abandon-limit'), {
      value: settings.abandon_limit_permille / 10,
      min: 0,
      max: 5,
      step: 0.1,
      hint: t('campaigns-abandon-limit-hint'),
    }),
    choice('abandon_prompt', t('campaigns-abandon-prompt'), prompts.map(named), {
      hint: t('campaigns-abandon-prompt-hint'),
    }),
    input('opt_out_key', t('campaigns-opt-out-key'), {
      options: [...[...'1234567890*#'].map(named), {value: 'off', label: t('campaigns-opt-out-off')}],
      value: settings.opt_out_key ?? DEFAULT_OPT_OUT_KEY,
      hint: t('campaigns-opt-out-key-hint'),
    }),
    number('machine_error_permille', t('campaigns-machine-error'), {
      value: settings.machine_error_permille ? settings.machine_error_permille / 10 : '',
      required: false,
      min: 0.1,
      max: 50,
      step: 0.1,
      hint: t('campaigns-machine-error-hint'),
    }),
  )
  const onMode = (/** @type {string} */ mode) => {
    predictive.hidden = mode !== 'predictive'
  }
  onMode(settings.mode)
  return [
    formSection(
      t('campaigns-dialling'),
      {},
      fieldPair(
        choice('queue', t('campaigns-queue'), queues),
        input('caller_id', t('campaigns-caller-id'), {type: 'tel', maxlength: 64}),
      ),
      modeChoices(settings.mode, onMode),
      predictive,
      number('inbound_reserve', t('campaigns-inbound-reserve'), {
        min: 0,
        max: 100_000,
        required: false,
        placeholder: t('campaigns-reserve-automatic'),
      }),
      input('consent', t('campaigns-consent'), {required: false, hint: t('campaigns-consent-hint')}),
    ),
    formSection(
      t('campaigns-hours'),
      {hint: t('campaigns-hours-hint')},
      checkboxes(t('campaigns-weekdays'), 'weekdays', weekdays, settings.weekdays),
      fieldPair(
        input('hours_from', t('campaigns-hours-from'), {type: 'time'}),
        input('hours_to', t('campaigns-hours-to'), {type: 'time', value: settings.hours_to.replace('24:', '00:')}),
      ),
      fieldPair(
        input('time_zone', t('campaigns-time-zone'), {
          value: zone,
          options: including(Intl.supportedValuesOf('timeZone').map(named), [...new Set([zone, 'Europe/Kyiv'])]),
          disabled: Boolean(settings.time_zone),
          hint: t('campaigns-time-zone-hint'),
        }),
        input('ends_at', t('campaigns-ends-at'), {
          type: 'datetime-local',
          value: localEnd(settings.ends_at),
          hint: timeZone(),
        }),
      ),
    ),
    formSection(
      t('campaigns-retries'),
      {},
      fieldPair(
        number('attempts', t('campaigns-attempts-total'), {min: 1, max: 15}),
        number('attempts_per_day', t('campaigns-attempts-per-day'), {min: 1, max: 7}),
        number('retry_no_answer_minutes', t('campaigns-retry-no-answer'), RETRY_MINUTES),
        number('retry_busy_minutes', t('campaigns-retry-busy'), RETRY_MINUTES),
        number('retry_machine_minutes', t('campaigns-retry-machine'), RETRY_MINUTES),
        choice('machine_disposition', t('campaigns-machine-disposition'), dispositions, {required: false}),
      ),
      checkboxes(
        t('campaigns-conversion-dispositions'),
        'conversion_dispositions',
        dispositions,
        settings.conversion_dispositions,
      ),
      checkboxes(t('campaigns-retry-dispositions'), 'retry_dispositions', dispositions, settings.retry_dispositions),
    ),
  ]
}

/** Reads the settings, or throws a `FieldError`. @param {HTMLFormElement} form @param {number} createdAt */
export function readSettings(form, createdAt) {
  const data = new FormData(form)
  const text = (/** @type {string} */ name) => formValue(form, name)
  const [day, time] = text('ends_at').split('T')
  const end = instantOf(day, time)
  const callerId = text('caller_id').replace(/[\s().-]/g, '')
  const hoursTo = text('hours_to').replace('00:00', '24:00')
  if (!/^\+?\d{2,32}$/.test(callerId)) throw new FieldError('caller_id', t('campaigns-number-invalid'))
  if (new Blob([text('consent')]).size > CONSENT_BYTES_MAX) throw new FieldError('consent', t('field-too-long'))
  if (!data.has('weekdays')) throw new FieldError('weekdays', t('campaigns-weekdays-missing'))
  if (hoursTo <= text('hours_from')) throw new FieldError('hours_to', t('campaigns-hours-invalid'))
  if (!(end > now() && end <= createdAt + DURATION_MAX_MS)) throw new FieldError('ends_at', t('campaigns-end-invalid'))
  const numbers = [
    'attempts',
    'attempts_per_day',
    'retry_no_answer_minutes',
    'retry_busy_minutes',
    'retry_machine_minutes',
  ]
  const texts = ['queue', 'mode', 'hours_from', 'machine_disposition', 'consent']
  const isPredictive = text('mode') === 'predictive'
  return {
    ...Object.fromEntries(numbers.map(name => [name, Number(text(name))])),
    ...Object.fromEntries(texts.map(name => [name, text(name) || null])),
    caller_id: callerId,
    inbound_reserve: text('inbound_reserve') ? Number(text('inbound_reserve')) : null,
    time_zone: text('time_zone') || undefined,
    weekdays: data.getAll('weekdays').map(Number),
    hours_to: hoursTo,
    ends_at: new Date(end).toISOString(),
    retry_dispositions: data.getAll('retry_dispositions'),
    conversion_dispositions: data.getAll('conversion_dispositions'),
    abandon_limit_permille: isPredictive ? Math.round(10 * Number(text('abandon_limit_permille'))) : undefined,
    opt_out_key: (isPredictive && text('opt_out_key')) || null,
    machine_error_permille: (isPredictive && Math.round(10 * Number(text('machine_error_permille')))) || null,
    abandon_prompt: isPredictive ? text('abandon_prompt') : undefined,
  }
}
