/** The design tokens meet the contrasts of WCAG 2.2, 1.4.3 and 1.4.11. */
import assert from 'node:assert/strict'
import {readFileSync} from 'node:fs'
import {test} from 'node:test'

const source = readFileSync(new URL('../../styles/tokens.css', import.meta.url), 'utf8')
const [light, systemDark, chosenDark] = source
  .match(/--app:[^}]*/g)
  .map(rules => Object.fromEntries([...rules.matchAll(/--([\w-]+): ([^;]+)/g)].map(match => match.slice(1))))
const SURFACES = ['app', 'canvas', 'surface', 'subtle', 'raised']
const TONES = ['accent', 'good', 'warn', 'bad', 'violet', 'teal']
/** Each entry has a foreground, its backgrounds and the minimum contrast. */
const REQUIREMENTS = [
  ...['ink', 'ink-2', 'ink-3'].map(ink => [ink, [...SURFACES, ...TONES.map(tone => `${tone}-soft`)], 4.5]),
  ...TONES.map(tone => [tone, [...SURFACES, `${tone}-soft`], 4.5]),
  ['on-solid', ['accent-solid', 'bad-solid'], 4.5],
  ...['line-field', 'chart-1', 'chart-2', 'good-mark', 'warn-mark', 'bad-mark'].map(mark => [mark, ['surface'], 3]),
]

/** The relative luminance of a colour: #fff or #ffffff. @param {string} colour */
function luminance(colour) {
  const digits = colour.length === 4 ? [...colour.slice(1)].map(digit => digit + digit) : colour.slice(1).match(/../g)
  const [red, green, blue] = digits.map(two => {
    const part = Number.parseInt(two, 16) / 255
    return part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4
  })
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue
}

/** @param {string} one @param {string} other */
function contrast(one, other) {
  const [dark, light] = [luminance(one), luminance(other)].sort((a, b) => a - b)
  return (light + 0.05) / (dark + 0.05)
}

test('text, field borders and chart marks have enough contrast in both themes', () => {
  for (const theme of [light, {...light, ...systemDark}]) {
    for (const [name, backgrounds, minimum] of REQUIREMENTS) {
      for (const background of backgrounds) {
        const ratio = contrast(theme[name], theme[background])
        assert.ok(ratio >= minimum, `${name} on ${background} ${theme[background]}: ${ratio}`)
      }
    }
  }
})

test('the chosen dark theme equals the system one', () => assert.deepEqual(chosenDark, systemDark))
