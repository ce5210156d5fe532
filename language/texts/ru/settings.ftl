# Settings and values.
a-whole-number-from-0-to-max = целое число от 0 до { $max }
a-whole-number-0-or-more = неотрицательное целое число
a-whole-number = целое число
a-decimal-number = десятичное число
true-or-false = true или false
a-string-in-quotes = строка в кавычках
a-list-in-square-brackets = список в квадратных скобках
a-TOML-table = таблица TOML
expected-expected-found-found = ожидается { $expected }, а указано { $found }
a-duration-of-value-is-outside-the-range-min-to-max = длительность { $value } вне диапазона от { $min } до { $max }
a-callback-can-be-scheduled-at-most-max-ahead = обратный звонок можно запланировать не более чем на { $max } вперёд
write-the-area-code-without-the-national-prefix-44-not-044 = укажите код города без междугородного префикса: 44, а не 044
line-line-the-file-has-more-values-than-any-contact-centre = строка { $line }: в файле больше значений, чем может быть у контакт-центра
set-site-in-gateway-toml-to-one-of-sites-or-add-the-site-to-centre-toml = укажите в gateway.toml в качестве `site` одну из площадок: { $sites }, или добавьте площадку в centre.toml
the-text-is-not-valid-UTF-8-or-UTF-16 = текст записан не в UTF-8 и не в UTF-16
completed-telephone-numbers = дополненные телефонные номера
warning-entry-no-country-has-the-calling-code-code-so-telephone-numbers-may-be-completed-wrongly-check-numbers-country = предупреждение: { $entry }: ни у одной страны нет телефонного кода { $code }, поэтому номера могут дополняться неверно; проверьте `numbers.country`
