# The defaults that change at the finalisation of feature level 7.

upgrade-changes = Змінюється типова поведінка:
upgrade-change-outbound-gate = Дзвінки на номери з підвищеним тарифом і неіснуючі номери відхиляються, а стоп-лист діє також для переведень і консультацій.
upgrade-change-incomplete-numbers = Якщо для контакт-центру не задано країну, номери із 7 або 8 цифр потрібно вказувати з + і кодом країни.
