import assert from 'node:assert/strict'
import {readFileSync} from 'node:fs'
import {test} from 'node:test'
import {fill, id, read} from '../fluent.js'

const texts = language => readFileSync(new URL(`../../crates/i18n/texts/${language}/pages.ftl`, import.meta.url), 'utf8')

test('an id is the English text with hyphens, as the crate makes it', () => {
  assert.equal(id('{count} agents wait: call them!'), 'count-agents-wait-call-them')
  assert.equal(id('2 of {all}'), 'n2-of-all')
})

test('plurals and numbers follow the language', () => {
  const agents = read('count-agents = { $count ->\n    [one] { $count } оператор\n    [few] { $count } оператори\n   *[other] { $count } операторів\n}')
  const shown = [1, 2, 5, 21].map(count => fill(agents.get('count-agents'), {count}, 'uk'))
  assert.deepEqual(shown, ['1 оператор', '2 оператори', '5 операторів', '21 оператор'])
  assert.equal(fill('{count} calls', {count: 1200}, 'en'), '1,200 calls')
})

test('what people wrote is not read again', () => {
  assert.equal(fill('{who}: { $who }', {who: '{ $who } $&'}, 'en'), '{ $who } $&: { $who } $&')
})

test('pages can read all of their translations', () => {
  for (const language of ['uk', 'ru']) {
    const file = texts(language)
    const messages = read(file)
    assert.equal(messages.size, file.match(/^\w[\w-]* =/gm)?.length)
    for (const [name, message] of messages) {
      const forms = typeof message === 'string' ? [message] : [...message.forms.values()]
      assert.ok(typeof message === 'string' || message.forms.has('other'), name)
      for (const form of forms) assert.match(form, /^([^{}]|\{ \$\w+ \})+$/, name)
    }
  }
})
