### Agents' PINs for hot-desking.

phone-pin-clear-confirm = Удалить PIN-код { $agent }?
phone-pin-clear-effect = входить можно только с собственного телефона оператора
phone-pin-clear-plan-name = удалить PIN-код { $agent }
phone-pin-guessable = этот PIN-код легко угадать: избегайте последовательностей и повторов, таких как 123456 или 121212
phone-pin-invalid = PIN-код должен содержать от { $min } до { $max } цифр
phone-pin-method-check = PIN-коды проверяет метод PhonePins.CheckLogin
phone-pin-method-set = PIN-коды задаёт метод PhonePins.Set
phone-pin-mismatch = PIN-коды не совпадают
phone-pin-prompt = Новый PIN-код:
phone-pin-prompt-confirm = Повторите PIN-код:
phone-pin-set-effect = с новым PIN-кодом можно войти с любого телефона
phone-pin-set-plan-name = задать PIN-код { $agent }
phone-pin-status-locked = заблокирован до { $time }
phone-pin-status-set = задан { $time }
