setup-change-set-options = задать { $options } в { $path }
setup-change-remove-options = удалить добавленные параметры конечных точек из { $path }
serve-rtp-filter-missing = Не удалось загрузить фильтр звука аварийно прерванных звонков. Выполните от имени root: nft --file { $path }
help-webhook-lookup-secret = Выводит секрет, которым подписываются запросы к CRM
