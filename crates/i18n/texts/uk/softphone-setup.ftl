demo-softphone-hint = Надіньте гарнітуру й станьте там доступними: вам подзвонить ехо-тест.
setup-softphone-enabled = Софтфони надсилають звук на { $address }.
setup-softphone-file-edited-remedy = впишіть `{ $setting }` у файл вручну або видаліть файл і повторіть команду до перезавантаження конфігурації Asterisk
setup-site-trunks-variable-missing = у { $path } немає { $name }, що потрібно для дзвінків між майданчиками; додайте до `channelvars`
setup-softphone-file-outdated = у { $path } немає { $name }, що потрібно софтфонам; перенесіть зі зразка в /usr/share/doc/quorumcall/deploy/asterisk
setup-softphone-ice-disabled = софтфонам потрібен ICE; видаліть `icesupport = no` з rtp.conf
setup-softphone-invalid = налаштування софтфона в { $path } некоректні: { $error }
setup-softphone-invalid-remedy = виправте файл; `media_address` у [softphone] — це IP-адреса, за якою Asterisk доступний браузерам
setup-softphone-loopback = браузери не можуть надсилати звук на локальну адресу { $address }; вкажіть у `media_address` мережеву адресу цього хоста
setup-softphone-nat = { $address } не є адресою цього хоста, тому передбачається NAT: перенаправте RTP-порти Asterisk на { $local }.
setup-softphone-no-route = цей хост не має ні адреси { $address }, ні маршруту до неї
setup-softphone-pages-missing = софтфонам потрібен вебзастосунок; додайте [http] і [pages] до { $path }
setup-softphone-source = Asterisk надсилає SIP з адреси { $address }; додайте `asterisk = "{ $address }"` до [softphone] у { $path }
setup-softphone-srtp-missing = софтфонам потрібен res_srtp.so, який не запущено в Asterisk; увімкніть його в modules.conf і виконайте `asterisk -rx "module load res_srtp.so"`
setup-softphone-transport-missing = Asterisk не має UDP-транспорту, з якого доступний шлюз { $address }; додайте його до pjsip.conf (docs/softphone.md)
setup-rtp-filter = Служба шлюзу завантажує пакетний фільтр, який відкидає звук аварійно перерваних дзвінків на UDP-портах { $ports }.
setup-rtp-filter-needs-nft = встановіть nftables; інакше новий дзвінок може отримати звук дзвінка, втраченого під час збою Asterisk
setup-rtp-filter-manual = Щоб відкидати звук аварійно перерваних дзвінків на UDP-портах { $ports }, виконуйте від root зараз і після кожного завантаження: nft --file { $path }
