import {svg} from '../core/dom.js'

const WIDTH = 60
const HEIGHT = 22
const MARGIN = 2

/**
 * Draws the trend of a stat tile. It is hidden from screen readers, because the tile has the figure.
 * @param {(number | null | undefined)[]} values Missing values are skipped.
 * @param {{tone?: import('./scale.js').Tone}} [options]
 */
export function sparkline(values, {tone} = {}) {
  const known = values.flatMap((value, index) => (value == null ? [] : [{value, index}]))
  const low = Math.min(...known.map(({value}) => value))
  const range = Math.max(...known.map(({value}) => value)) - low
  const first = known[0]?.index ?? 0
  const span = (known.at(-1)?.index ?? 0) - first
  const points = known.map(({value, index}) => {
    const y = HEIGHT - MARGIN - (range ? (value - low) / range : 0.5) * (HEIGHT - 2 * MARGIN)
    return `${((WIDTH * (index - first)) / span).toFixed(1)},${y.toFixed(1)}`
  })
  return svg(
    'svg',
    {
      class: ['spark', tone && `is-${tone}`],
      viewBox: `0 0 ${WIDTH} ${HEIGHT}`,
      preserveAspectRatio: 'none',
      'aria-hidden': 'true',
    },
    span > 0 && svg('polyline', {points: points.join(' ')}),
  )
}
