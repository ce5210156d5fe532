# Settings and values.
a-whole-number-from-0-to-max = ціле число від 0 до { $max }
a-whole-number-0-or-more = невід’ємне ціле число
a-whole-number = ціле число
a-decimal-number = десяткове число
true-or-false = true або false
a-string-in-quotes = рядок у лапках
a-list-in-square-brackets = список у квадратних дужках
a-TOML-table = таблиця TOML
expected-expected-found-found = очікується { $expected }, а вказано { $found }
a-duration-of-value-is-outside-the-range-min-to-max = тривалість { $value } поза межами від { $min } до { $max }
a-callback-can-be-scheduled-at-most-max-ahead = зворотний дзвінок можна запланувати щонайбільше на { $max } наперед
write-the-area-code-without-the-national-prefix-44-not-044 = вкажіть код міста без міжміського префікса: 44, а не 044
line-line-the-file-has-more-values-than-any-contact-centre = рядок { $line }: у файлі більше значень, ніж може мати контакт-центр
set-site-in-gateway-toml-to-one-of-sites-or-add-the-site-to-centre-toml = вкажіть у gateway.toml як `site` один із майданчиків: { $sites }, або додайте майданчик до centre.toml
the-text-is-not-valid-UTF-8-or-UTF-16 = текст записано не в UTF-8 і не в UTF-16
completed-telephone-numbers = доповнені телефонні номери
warning-entry-no-country-has-the-calling-code-code-so-telephone-numbers-may-be-completed-wrongly-check-numbers-country = попередження: { $entry }: жодна країна не має телефонного коду { $code }, тому номери можуть доповнюватися неправильно; перевірте `numbers.country`
