# The defaults that change at the finalisation of feature level 7.

upgrade-changes = Меняется поведение по умолчанию:
upgrade-change-outbound-gate = Звонки на номера с повышенным тарифом и несуществующие номера отклоняются, а стоп-лист действует также для переводов и консультаций.
upgrade-change-incomplete-numbers = Если для контакт-центра не задана страна, номера из 7 или 8 цифр нужно указывать с + и кодом страны.
