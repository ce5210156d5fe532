/** Whether people with weak eyes can read the pages: the contrasts of WCAG 2.2, 1.4.3 and 1.4.11. */
import assert from 'node:assert/strict'
import {readFileSync} from 'node:fs'
import {test} from 'node:test'

const look = readFileSync(new URL('../look.css', import.meta.url), 'utf8')
/** The colours of the light and of the dark look, by their names. */
const looks = [...look.matchAll(/:root\{([^}]*)\}/g)].map(([, rules]) =>
  Object.fromEntries([...rules.matchAll(/--(\w+):(#\w+)/g)].map(([, name, colour]) => [name, colour])),
)
/** Texts, and what they stand on. */
const TEXTS = {
  ink: ['bg', 'card', 'quiet'],
  soft: ['bg', 'card', 'quiet'],
  accent: ['bg', 'card'],
  bad: ['bg', 'card', 'quiet'],
  card: ['accent', 'bad'],
}
/** Edges of fields, and what surrounds the element that has the keyboard. */
const EDGES = {edge: ['card'], accent: ['bg', 'card', 'quiet']}

/** The relative luminance of a colour: #fff or #ffffff. @param {string} colour */
function luminance(colour) {
  const digits = colour.length === 4 ? [...colour.slice(1)].map(digit => digit + digit) : colour.slice(1).match(/../g)
  const [red, green, blue] = digits.map(two => {
    const part = parseInt(two, 16) / 255
    return part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4
  })
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue
}

/** @param {string} one @param {string} other */
function contrast(one, other) {
  const [dark, light] = [luminance(one), luminance(other)].sort((a, b) => a - b)
  return (light + 0.05) / (dark + 0.05)
}

test('texts and edges stand out in the light and in the dark look', () => {
  assert.equal(looks.length, 2)
  for (const colours of looks) {
    for (const [all, least] of [[TEXTS, 4.5], [EDGES, 3]]) {
      for (const [name, grounds] of Object.entries(all)) {
        for (const ground of grounds) {
          const found = contrast(colours[name], colours[ground])
          assert.ok(found >= least, `${name} ${colours[name]} on ${ground} ${colours[ground]}: ${found.toFixed(2)}`)
        }
      }
    }
  }
})
