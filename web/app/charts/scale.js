/** Scales and geometry shared by the charts. Positions are percentages, so charts need no resize handler. */

/** @typedef {'accent' | 'good' | 'warn' | 'bad' | 'violet' | 'teal' | 'neutral'} Tone */

/** Formats a share of the plot as an SVG length, clamped to the plot. @param {number} share */
export const length = share => `${(100 * Math.min(1, Math.max(0, share || 0))).toFixed(2)}%`

/** A count above this multiple of the upper quartile is an outlier. */
const OUTLIER_FACTOR = 4

/** Returns the largest count other than outliers, which would flatten all other bars. @param {number[]} counts */
export function axisMaximum(counts) {
  const sorted = counts.filter(count => count > 0).sort((one, other) => one - other)
  const quartile = sorted[Math.floor(0.75 * sorted.length)]
  return sorted.findLast(count => count <= OUTLIER_FACTOR * quartile) ?? 0
}

/**
 * Returns round, whole-number ticks from zero to at least `maximum`.
 * @param {number} maximum
 */
export function countTicks(maximum) {
  const smallest = Math.max(1, maximum / 3)
  const magnitude = 10 ** Math.floor(Math.log10(smallest))
  const steps = [1, 2, 3, 4, 5, 6, 8, 10].map(factor => factor * magnitude)
  const step = steps.find(candidate => candidate >= smallest) ?? smallest
  const count = Math.max(1, Math.ceil(maximum / step))
  return Array.from({length: count + 1}, (_, index) => index * step)
}

/**
 * Returns the lower end of a service level axis: a multiple of 20 % below all `levels`, at most 60 %.
 * @param {number[]} levels
 */
export const levelFloor = levels => Math.max(0, Math.min(3, Math.ceil(5 * Math.min(...levels)) - 1)) / 5

/**
 * Returns the distance between labelled points, so that at most `labels` of `count` are labelled.
 * @param {number} count
 * @param {number} labels
 */
export function labelStride(count, labels) {
  const smallest = Math.ceil(count / labels)
  return [1, 2, 4, 8, 12, 24].find(stride => stride >= smallest) ?? 24 * Math.ceil(smallest / 24)
}
