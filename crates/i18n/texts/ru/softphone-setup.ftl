demo-softphone-hint = Наденьте гарнитуру и станьте там доступны: вам позвонит эхо-тест.
setup-softphone-enabled = Софтфоны отправляют звук на { $address }.
setup-softphone-file-edited-remedy = впишите `{ $setting }` в файл вручную или удалите файл и повторите команду до перезагрузки конфигурации Asterisk
setup-site-trunks-variable-missing = в { $path } нет { $name }, что нужно для звонков между площадками; добавьте в `channelvars`
setup-softphone-file-outdated = в { $path } нет { $name }, что нужно софтфонам; перенесите из образца в /usr/share/doc/quorumcall/deploy/asterisk
setup-softphone-ice-disabled = софтфонам нужен ICE; удалите `icesupport = no` из rtp.conf
setup-softphone-invalid = настройки софтфона в { $path } некорректны: { $error }
setup-softphone-invalid-remedy = исправьте файл; `media_address` в [softphone] — это IP-адрес, по которому Asterisk доступен браузерам
setup-softphone-loopback = браузеры не могут отправлять звук на локальный адрес { $address }; укажите в `media_address` сетевой адрес этого хоста
setup-softphone-nat = { $address } не является адресом этого хоста, поэтому предполагается NAT: перенаправьте RTP-порты Asterisk на { $local }.
setup-softphone-no-route = у этого хоста нет ни адреса { $address }, ни маршрута к нему
setup-softphone-pages-missing = софтфонам нужно веб-приложение; добавьте [http] и [pages] в { $path }
setup-softphone-source = Asterisk отправляет SIP с адреса { $address }; добавьте `asterisk = "{ $address }"` в [softphone] в { $path }
setup-softphone-srtp-missing = софтфонам нужен res_srtp.so, который не запущен в Asterisk; включите его в modules.conf и выполните `asterisk -rx "module load res_srtp.so"`
setup-softphone-transport-missing = у Asterisk нет UDP-транспорта, с которого доступен шлюз { $address }; добавьте его в pjsip.conf (docs/softphone.md)
setup-rtp-filter = Служба шлюза загружает пакетный фильтр, который отбрасывает звук аварийно прерванных звонков на UDP-портах { $ports }.
setup-rtp-filter-needs-nft = установите nftables; иначе новый звонок может получить звук звонка, потерянного при сбое Asterisk
setup-rtp-filter-manual = Чтобы отбрасывать звук аварийно прерванных звонков на UDP-портах { $ports }, выполняйте от root сейчас и после каждой загрузки: nft --file { $path }
