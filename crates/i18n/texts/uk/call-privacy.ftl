setup-change-set-options = задати { $options } у { $path }
setup-change-remove-options = видалити додані параметри кінцевих точок із { $path }
setup-options-generated = FreePBX перезаписує ці кінцеві точки; додайте їхні параметри до pjsip.endpoint_custom_post.conf: { $options }
serve-rtp-filter-missing = Не вдалося завантажити фільтр звуку аварійно перерваних дзвінків. Виконайте від імені root: nft --file { $path }
help-webhook-lookup-secret = Виводить секрет, яким підписуються запити до CRM
