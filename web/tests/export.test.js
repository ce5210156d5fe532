import assert from 'node:assert/strict'
import {test} from 'node:test'
import {csv, mail} from '../export.js'

test('a spreadsheet reads times, numbers and texts as they are meant', () => {
  const rows = [['Waited', 'Talked'], ['0:41', '1:02:05'], ['1,234', '24/12/2026, 10:42'], ['+380441234567', 'says "=1+1"; -2']]
  assert.equal(
    csv(rows, ';'),
    '"Waited";"Talked"\r\n"0:00:41";"1:02:05"\r\n"1234";"24/12/2026, 10:42"\r\n"\'+380441234567";"says ""=1+1""; \'-2"\r\n',
  )
})

test('a file has no escape sequences', () => {
  assert.equal(csv([['a\u001b[2J\u009b31m']], ','), '"a\ufffd[2J\ufffd31m"\r\n')
})

test('an e-mail of any length can be begun', () => {
  const link = mail('Скарга', ['https://desk.example/floor', '', 'Клієнт чекає на повернення коштів. '.repeat(50)])
  assert.ok(link.length > 1_500 && link.length <= 2_000, `${link.length}`)
  assert.match(decodeURIComponent(link), /desk\.example.*коштів.*…$/s)
})

test('an e-mail has its lines, whatever is in them', () => {
  assert.equal(mail('A & B', ['1+1', '?']), 'mailto:?subject=A%20%26%20B&body=1%2B1%0D%0A%3F')
})
