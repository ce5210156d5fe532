### Agents' PINs for hot-desking.

phone-pin-clear-confirm = Видалити PIN-код { $agent }?
phone-pin-clear-effect = входити можна лише з власного телефону оператора
phone-pin-clear-plan-name = видалити PIN-код { $agent }
phone-pin-guessable = цей PIN-код легко вгадати: уникайте послідовностей і повторів, як-от 123456 чи 121212
phone-pin-invalid = PIN-код має містити від { $min } до { $max } цифр
phone-pin-method-check = PIN-коди перевіряє метод PhonePins.CheckLogin
phone-pin-method-set = PIN-коди задає метод PhonePins.Set
phone-pin-mismatch = PIN-коди не збігаються
phone-pin-prompt = Новий PIN-код:
phone-pin-prompt-confirm = Повторіть PIN-код:
phone-pin-set-effect = з новим PIN-кодом можна ввійти з будь-якого телефону
phone-pin-set-plan-name = задати PIN-код { $agent }
phone-pin-status-locked = заблоковано до { $time }
phone-pin-status-set = задано { $time }
