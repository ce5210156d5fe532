/** The sources, the English messages and their translations agree. */
import assert from 'node:assert/strict'
import {readdirSync, readFileSync} from 'node:fs'
import {test} from 'node:test'
import {LANGUAGES, parseMessages} from '../../app/core/i18n.js'

const locate = path => new URL(`../../${path}`, import.meta.url)
const read = path => readFileSync(locate(path), 'utf8')
const captures = (text, pattern) => [...text.matchAll(pattern)].map(match => match[1])
const textsOf = message => (typeof message === 'string' ? [message] : [...message.variants.values()])
const variablesOf = message =>
  [...new Set(captures(textsOf(message).join(), /\$(\w+)/g).concat(message.selector ?? []))].sort()

/** The message files of modules that do not rely on a route's, by a part of the modules' paths. */
const OWN_MESSAGES = {
  'components/mapping.js': ['mapping'],
  'core/phone-pin.js': ['pin'],
  softphone: ['softphone'],
  'components/recording/': ['recording'],
  'components/script/': ['script'],
  'agent/script-card': ['script'],
  'components/transcript': ['transcript'],
  'components/conversation-list': ['inbox', 'transcript'],
  'agent/conversation/': ['conversation', 'inbox', 'transcript'],
}

const files = readdirSync(locate('locales/en'))
const idsIn = file => captures(read(`locales/en/${file}`), /^([\w-]+) *=/gm)
const ids = files.flatMap(idsIn)
const routes = JSON.parse(read('app/routes.json'))
const scripts = readdirSync(locate('app'), {recursive: true}).filter(name => name.endsWith('.js'))
const source = scripts.map(name => read(`app/${name}`)).join('\n')
const navLabels = routes.flatMap(({nav}) => nav.map(({label}) => label))

/** Returns the literal ids in calls of `t`, including both branches of a condition. */
const literalIds = script =>
  captures(script, /\bt\(((?:[^(),]|\([^()]*\))*)/g).flatMap(argument =>
    captures(argument.replace(/`[^`]*`/g, ''), /(?:^|[?:])\s*'(\w+-[\w-]+)'/g),
  )

test('ids are unique', () => {
  assert.deepEqual(
    ids.filter((id, index) => ids.indexOf(id) !== index),
    [],
  )
})

test('every id in use is in a file that its screen loads', () => {
  const missing = scripts.flatMap(name => {
    const route = routes.find(({screen}) => name.startsWith(`screens/${screen}/`))
    const own = Object.entries(OWN_MESSAGES).flatMap(([part, files]) => (name.includes(part) ? files : []))
    const loaded = ['core', ...own, ...(route?.messages ?? [])].flatMap(file => idsIn(`${file}.ftl`))
    const available = name.startsWith('charts/') ? ids : loaded
    return literalIds(read(`app/${name}`))
      .filter(id => !available.includes(id))
      .map(id => `${name}: ${id}`)
  })
  assert.deepEqual([...missing, ...navLabels.filter(id => !ids.includes(id))], [])
})

test('every message is used', () => {
  const words = new Set([...captures(source, /'([\w-]+)'/g), ...captures(source, /(\w+):/g), ...navLabels])
  const templates = captures(source, /`(\w+-[\w-]*(?:\$\{[^}]*\}[\w-]*)+)`/g)
  const patterns = templates.map(template => new RegExp(`^${template.replace(/\$\{[^}]*\}/g, '(.+?)')}$`))
  // `file-${name}` matches a whole file, so it counts only for names that occur in the source.
  const isComputed = id =>
    patterns.some(pattern => {
      const match = pattern.exec(id)
      return match && (!/^\^\w+-\(/.test(pattern.source) || words.has(match[1]))
    })
  assert.deepEqual(
    ids.filter(id => !words.has(id) && !isComputed(id)),
    [],
  )
})

for (const language of Object.keys(LANGUAGES)) {
  test(`${language} has the English ids and variables, in the supported syntax`, () => {
    assert.deepEqual(readdirSync(locate(`locales/${language}`)), files)
    for (const file of files) {
      const text = read(`locales/${language}/${file}`)
      const [english, translated] = [read(`locales/en/${file}`), text].map(parseMessages)
      for (const line of text.split('\n')) assert.match(line, /^($|#|[\w-]+ = \S|\s+\*?\[[\w-]+\] |\s*\}$)/, file)
      for (const id of english.keys()) assert.ok(translated.has(id), `${id} is not translated`)
      for (const [id, message] of translated) {
        assert.ok(english.has(id), `${id} has no English text`)
        assert.deepEqual(variablesOf(message), variablesOf(english.get(id)), id)
        assert.notEqual(message.fallback, '', `${id} has no default variant`)
        for (const variant of textsOf(message)) assert.match(variant, /^([^{}]|\{ ?(\$\w+|"[^"]*") ?\})+$/, id)
      }
    }
  })
}
