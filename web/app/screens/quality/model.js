/** Scores, and the limits of score cards and comments. No DOM. */
import {t} from '../../core/i18n.js'
import {suggestId} from '../admin/config/model.js'

/**
 * @typedef {import('../../api-types.js').ScoreCard} ScoreCard
 * @typedef {ScoreCard['items'][number]} ScoreItem
 * @typedef {import('../../api-types.js').QualityPolicy} Policy
 * @typedef {import('../../api-types.js').Review} Review
 * @typedef {import('../../api-types.js').ReviewDetails} ReviewDetails
 * @typedef {{text: string} & Partial<import('../../api-types.js').ReviewComment>} Comment A draft has no author.
 * @typedef {Map<string, number | null>} Answers Points by item. Null means "not applicable".
 */

export const NAME_BYTES_MAX = 200
export const COMMENT_BYTES_MAX = 2000
const COMMENTS_MAX = 50
const COMMENTS_BYTES_MAX = 16_000
/** Leaves room for a suffix within the 63 bytes of an id. */
const ID_STEM_LENGTH_MAX = 40

/** @param {string} text */
export const byteLength = text => new TextEncoder().encode(text).length

/** Returns an item's possible answers, the worst first. @param {Pick<ScoreItem, 'choices'>} item */
export const choicesOf = ({choices}) =>
  choices.length
    ? choices
    : [
        {name: t('quality-no'), points: 0},
        {name: t('quality-yes'), points: 1},
      ]

/** @param {ScoreItem} item */
export const maxPoints = item => item.choices.at(-1)?.points ?? 1

/** Returns a reviewer's points for an item, or null for "not applicable". @param {Review['evaluations'][number]} evaluation @param {ScoreItem} item */
export const pointsOf = ({answers}, {id}) => answers.find(({item}) => item === id)?.points ?? null

/**
 * Previews the score of the items answered so far. The cluster computes the stored score in the same way.
 * @param {ScoreCard} card
 * @param {Answers} answers
 */
export function previewScore({items}, answers) {
  let [earned, possible] = [0, 0]
  for (const item of items) {
    const points = answers.get(item.id)
    if (points == null) continue
    if (item.critical && !points) return {score: 0, critical_failure: true}
    earned += (item.weight * points) / maxPoints(item)
    possible += item.weight
  }
  // The epsilon rounds an exact half up despite floating-point error.
  return {score: possible ? Math.round((100 * earned) / possible + 1e-9) : null, critical_failure: false}
}

/** Returns why `text` cannot be added to `comments`, or null. @param {Comment[]} comments @param {string} text */
export function findCommentError(comments, text) {
  if (byteLength(text) > COMMENT_BYTES_MAX) return t('field-too-long')
  const total = comments.reduce((sum, comment) => sum + byteLength(comment.text), byteLength(text))
  return comments.length >= COMMENTS_MAX || total > COMMENTS_BYTES_MAX ? t('quality-too-many-comments') : null
}

/** Returns why an item's own answers are invalid in any order, or null. @param {ScoreItem['choices']} choices */
export function findChoicesError(choices) {
  if (!choices.length) return null
  const points = new Set(choices.map(({points}) => points))
  const names = new Set(choices.map(({name}) => name.trim()))
  if (Math.min(points.size, names.size) < choices.length) return t('quality-choices-repeat')
  return points.has(0) ? null : t('quality-choices-need-zero')
}

/** Derives an unused id from a name. @param {string} name @param {string[]} taken */
export function unusedId(name, taken) {
  const stem = suggestId(name).slice(0, ID_STEM_LENGTH_MAX).replace(/-$/, '') || 'id'
  let id = stem
  for (let suffix = 2; taken.includes(id); suffix++) id = `${stem}-${suffix}`
  return id
}
