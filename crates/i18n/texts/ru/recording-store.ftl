recording-store-island = записи недоступны в автономном режиме
recording-store-no-transcript = у этой части записи нет расшифровки
recording-store-not-found = записи не существует, или у вас нет права её слушать
recording-store-not-open = каталог записей не открыт
recording-store-search-cursor = курсор не относится к поиску по расшифровкам
recording-store-search-limit = страница может содержать не более 200 расшифровок
recording-store-search-words = введите от 1 до 8 слов, не более 200 байт
