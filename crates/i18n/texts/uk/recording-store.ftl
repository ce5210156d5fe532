recording-store-island = записи недоступні в автономному режимі
recording-store-no-transcript = ця частина запису не має розшифровки
recording-store-not-found = запису не існує, або ви не маєте права його слухати
recording-store-not-open = каталог записів не відкрито
recording-store-search-cursor = курсор не належить до пошуку в розшифровках
recording-store-search-limit = сторінка може містити не більше ніж 200 розшифровок
recording-store-search-words = введіть від 1 до 8 слів, не більше ніж 200 байтів
