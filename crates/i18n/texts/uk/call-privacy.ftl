setup-change-set-options = задати { $options } у { $path }
setup-change-remove-options = видалити додані параметри кінцевих точок із { $path }
serve-rtp-filter-missing = Не вдалося завантажити фільтр звуку аварійно перерваних дзвінків. Виконайте від імені root: nft --file { $path }
help-webhook-lookup-secret = Виводить секрет, яким підписуються запити до CRM
