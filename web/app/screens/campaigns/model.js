/** What the screens derive from a campaign. No DOM, no requests. */
import {hasMessage, LOCALE, t} from '../../core/i18n.js'

/**
 * @typedef {import('../../api-types.js').Campaign} Campaign
 * @typedef {import('../../api-types.js').CampaignCounts} Counts
 * @typedef {import('../../api-types.js').CampaignSettings} Settings
 * @typedef {import('../../charts/scale.js').Tone} Tone
 */

/** @type {Record<string, Tone>} */
const ACTIVITY_TONES = {
  dialling: 'good',
  completed: 'accent',
  paused: 'warn',
  'no-agents': 'warn',
  'no-trunk': 'bad',
  suspended: 'bad',
}
/** @type {Record<string, Tone>} */
const RESULT_TONES = {
  converted: 'good',
  reached: 'teal',
  'in-progress': 'accent',
  'no-answer': 'warn',
  busy: 'warn',
  'call-again': 'warn',
  'answering-machine': 'violet',
  abandoned: 'bad',
  failed: 'bad',
  'invalid-number': 'bad',
}
const RESETTABLE = 'invalid-number failed no-answer busy answering-machine call-again abandoned skipped'.split(' ')
const WEEKDAY = new Intl.DateTimeFormat(LOCALE, {weekday: 'short', timeZone: 'UTC'})

/** @param {string} id */
export const campaignPath = id => `/campaigns/${encodeURIComponent(id)}`

/** Returns the message `id`, or else `code`, which a later release may have added. @param {string} id @param {string} code */
const labelOr = (id, code) => (hasMessage(id) ? t(id) : code)

/** @param {Campaign} campaign */
export const activityOf = ({activity}) => ({
  label: labelOr(`campaigns-activity-${activity}`, activity),
  advice: labelOr(`campaigns-advice-${activity}`, ''),
  tone: ACTIVITY_TONES[activity] ?? 'neutral',
})

/** Returns the rows by result, the most frequent first. @param {Campaign} campaign */
export const resultsOf = ({results}) =>
  Object.entries(results)
    .map(([code, value]) => ({
      label: labelOr(`campaigns-result-${code}`, code),
      value,
      tone: RESULT_TONES[code] ?? 'neutral',
    }))
    .sort((one, other) => other.value - one.value)

/** Returns the results that have rows and can be reset. @param {Campaign} campaign */
export const resettableResults = ({results}) => RESETTABLE.filter(code => results[code])

/** Returns the share of finished rows, rounded down so that only a finished list shows 100%. @param {Campaign} campaign */
export const progressOf = ({rows, remaining}) => Math.floor((100 * (rows - remaining)) / rows) / 100

/** @param {Pick<Counts, 'answered' | 'attempts'>} counts */
export const connectRate = ({answered, attempts}) => (attempts ? answered / attempts : null)

/** @param {Pick<Counts, 'abandoned' | 'answered'>} counts */
export const abandonRate = ({abandoned, answered}) => (answered ? abandoned / answered : null)

/** @param {Campaign} campaign */
export const isOverLimit = ({today, settings}) =>
  today.abandoned * 1000 > today.answered * settings.abandon_limit_permille

/** @param {number} day From 1 (Monday) to 7. */
export const weekdayName = day => WEEKDAY.format(Date.UTC(2024, 0, day))
