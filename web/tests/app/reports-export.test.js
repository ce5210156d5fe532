import './environment.js'
import assert from 'node:assert/strict'
import {test} from 'node:test'
import {mailto, toCsv} from '../../app/screens/reports/export.js'

test('CSV quotes text, and writes numbers for the locale', () => {
  const rows = [['a "b",\nc', 1234.5, null, 0]]
  assert.equal(toCsv(rows, ','), '"a ""b"",\nc",1234.5,,0\r\n')
  assert.equal(toCsv(rows, ';'), '"a ""b"",\nc";1234,5;;0\r\n')
})

test('spreadsheets read formulas, phone numbers and ids as text', () => {
  for (const text of ['=1+1', '@a', '+380441234567', '0441234567', '1798296540.10']) {
    assert.equal(toCsv([[text]], ','), `"'${text}"\r\n`)
  }
  assert.equal(toCsv([['a; -2']], ','), `"a; '-2"\r\n`)
})

test('CSV has no escape sequences', () => {
  assert.equal(toCsv([['a\u001b[2J\u009b31m']], ','), '"a\ufffd[2J\ufffd31m"\r\n')
})

test('an e-mail link encodes its subject and lines', () => {
  assert.equal(mailto('A & B', ['1+1', '?']), 'mailto:?subject=A%20%26%20B&body=1%2B1%0D%0A%3F')
})

test('a long e-mail is shortened to fit a URL', () => {
  const link = mailto('Скарга', ['https://desk.example', '', 'Клієнт чекає на повернення коштів. '.repeat(50)])
  assert.ok(link.length > 1500 && link.length <= 2000, `${link.length}`)
  assert.match(decodeURIComponent(link), /desk\.example.*коштів.*…$/s)
})
