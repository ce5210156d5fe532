# Agents and queues.

# What agents do. These stand in narrow columns.


# How far an agent is with a contact.


# After what an agent does: “talking, then not ready: lunch, by phone 201 at kyiv”.

then-not-ready-why = потім не готовий: { $why }
by-phone-phone-at-site = з телефону { $phone } ({ $site })

# `agent list` and `agent show`.

no-agents = немає операторів
no-contacts = немає звернень
shown-of-total-agents-more-with-after-next = показано операторів: { $shown } із { $total }; далі — з --after { $next }
at-site-on-node-node = { $site }, вузол { $node }
teams = команди
home-site = своє місто
until-until-counts-for-site-meanwhile = до { $until }; у звітах поки що { $site }
phone-at-site = { $phone }, { $site }
phone-at-site-and-no-desktop = { $phone }, { $site }; працює лише з телефону
closed-media = закриті канали
let-ring-today = без відповіді сьогодні
declined-today = відхилено сьогодні
called-today = вихідних сьогодні
configuration-as-centre-toml-has-it = налаштування, як у centre.toml

# `agent history`.

Lists-the-states-of-an-agent-one-by-one-ready-or-not-why-for-how-long-and-who-set-each = Показує стани оператора один за одним: готовий чи ні, чому, як довго і хто змінив стан
SET-BY = ХТО ЗМІНИВ
duration-so-far = поки що { $duration }
the-agent-was-not-logged-in = оператор не був у системі

# `agent listen`.

phone-at-site-rings-to-listen-in-contact-of-agent = телефон { $phone } ({ $site }) дзвонить: з нього чутно розмову { $contact } оператора { $agent }
phone-at-site-rings-to-whisper-in-contact-of-agent = телефон { $phone } ({ $site }) дзвонить: з нього можна підказувати операторові { $agent } в розмові { $contact }
phone-at-site-rings-to-barge-in-contact-of-agent = телефон { $phone } ({ $site }) дзвонить: з нього можна вступити в розмову { $contact } оператора { $agent }
whether-the-phone-rings = чи дзвонить телефон
no-phone-rings = телефон не дзвонить
agent-is-in-no-conversation = { $agent } зараз ні з ким не розмовляє
agent-is-not-in-conversation-with-contact-but-with-others = { $agent } розмовляє не з { $contact }, а з { $others }
agent-is-in-count-conversations-contacts = { $agent } веде кілька розмов ({ $count }): { $contacts }
name-one-with-contact-quorumcall-agent-show-lists-them = вкажіть розмову через --contact; список показує `quorumcall agent show`

# `agent ready`, `not-ready`, `log-out` and `end-move`.

Make-count-agents-ready = { $count ->
    [one] Перевести { $count } оператора в стан «готовий»?
   *[other] Перевести { $count } операторів у стан «готовий»?
}
Make-count-agents-not-ready = { $count ->
    [one] Перевести { $count } оператора в стан «не готовий»?
   *[other] Перевести { $count } операторів у стан «не готовий»?
}
Log-out-count-agents = { $count ->
    [one] Вивести із системи { $count } оператора?
   *[other] Вивести із системи { $count } операторів?
}
Log-out-count-agents-talking-IN-CONVERSATION = { $count ->
    [one] Вивести із системи { $count } оператора (РОЗМОВЛЯЮТЬ ЗАРАЗ: { $talking })?
   *[other] Вивести із системи { $count } операторів (РОЗМОВЛЯЮТЬ ЗАРАЗ: { $talking })?
}
Move-count-agents-back = { $count ->
    [one] Повернути { $count } оператора до своїх черг?
   *[other] Повернути { $count } операторів до своїх черг?
}
no-agent-matches = немає таких операторів
not-ready-once-free = не готовий, щойно звільниться
offline-count-conversations-go-on-WITHOUT-THE-AGENT = { $count ->
    [one] не в системі; { $count } розмова триватиме БЕЗ ОПЕРАТОРА
    [few] не в системі; { $count } розмови триватимуть БЕЗ ОПЕРАТОРА
   *[other] не в системі; { $count } розмов триватимуть БЕЗ ОПЕРАТОРА
}
serves-queues = обслуговує { $queues }

# After the name of an agent: “olha is not logged in”.

is-not-logged-in = не в системі
has-lost-the-session-and-is-as-before-when-it-is-back = без зв’язку; щойно він відновиться, усе буде як раніше

# What was done, and what was not: “anna was not made ready”.

made-ready = переведено в стан «готовий»
made-not-ready = переведено в стан «не готовий»
logged-out = виведено із системи
moved-back = повернуто до своїх черг
nobody-was-made-ready = нікого не переведено в стан «готовий»
nobody-was-made-not-ready = нікого не переведено в стан «не готовий»
nobody-was-logged-out = нікого не виведено із системи
nobody-was-moved-back = нікого не повернуто до своїх черг
leave-this-agent-out-quorumcall-agent-list-shows-who-is-there = не вказуйте цього оператора; хто на місці, показує `quorumcall agent list`
agent-has-begun-a-conversation-since-the-plan-was-made = { $agent } уже розмовляє: розмова почалася після складання плану
look-again-then-decide = погляньте ще раз, тоді вирішуйте
count-agents-match-and-at-most-max-are-changed-at-once = підходить операторів: { $count }, а за раз можна змінити не більше { $max }
narrow-the-filter-and-do-it-in-parts = звузьте фільтр і зробіть це частинами

# `agent move`. The span is “for good” or “for 1h”.

for-good = назавжди
Move-count-agents-to-queues-span = { $count ->
    [one] Перевести { $count } оператора до { $queues } { $span }?
   *[other] Перевести { $count } операторів до { $queues } { $span }?
}
Move-count-agents-to-queues-counted-for-site-span = { $count ->
    [one] Перевести { $count } оператора до { $queues } (у звітах — до { $site }) { $span }?
   *[other] Перевести { $count } операторів до { $queues } (у звітах — до { $site }) { $span }?
}
Move-count-agents-counted-for-site-span = { $count ->
    [one] Перевести { $count } оператора у звітах до { $site } { $span }?
   *[other] Перевести { $count } операторів у звітах до { $site } { $span }?
}
agent-is-moved-until-until-this-takes-its-place = { $agent }: уже є переведення до { $until }; нове його замінить

# “3 agents move, counted for kyiv, back by themselves 2027-02-01 10:00:00Z, in 1h”, or “for good”.

count-agents-move = { $count ->
    [one] { $count } оператор переходить
    [few] { $count } оператори переходять
   *[other] { $count } операторів переходять
}
counted-for-site = у звітах належать до { $site }
back-by-themselves-until = автоматичне повернення { $until }
nobody-was-moved = нікого не переведено
agent-does-not-serve-queue-so-that-there-is-nothing-to-replace = { $agent } не обслуговує { $queue }, тож замінювати нічого
leave-from-out-to-replace-all-that-they-serve-or-leave-this-agent-out = приберіть --from, щоб замінити всі черги, або не вказуйте цього оператора

# What is not there.

there-is-no-queue-queue = черги { $queue } немає
the-cluster-has-no-queue-with-this-id = у кластері немає черги з таким id
the-centre-has-no-queue-with-this-id = у контакт-центрі немає черги з таким id
quorumcall-queue-list-shows-what-there-is = які черги є, показує `quorumcall queue list`
quorumcall-queue-list-shows-the-queues = черги показує `quorumcall queue list`

# `queue list` and `queue show`.

no-queues = немає черг
closed-at-once = закрита вручну
closed-at-once-until-until = закрита вручну до { $until }
oldest-wait = чекають найдовше
nobody-waits = ніхто не чекає
waiting-and-nobody-is-there-for-count = { $waiting }; прийняти нікому: { $count }
expected-wait = прогноз очікування
head-by-the-head-of-the-line-length-by-the-length = { $head } за першим у черзі, { $length } за довжиною черги
before-an-agent = пропонуються операторам
with-an-agent = в операторів
share-within-time = { $share } % за { $time }
offered-of-those-offered-answered-of-those-answered = { $offered } від усіх, { $answered } від тих, кому відповіли
abandoned-today = не дочекалися сьогодні
abandoned-of-them-short-at-once = { $abandoned }, із них одразу { $short }
speed-of-answer = швидкість відповіді
handling-time = час обробки
time-on-average = у середньому { $time }

# `queue close` and `queue reopen`. The plan is “close billing”.

queue-queue = черга { $queue }
close-queue = закрити { $queue }
reopen-queue = знову відкрити { $queue }
Close-queue-until-until = Закрити { $queue } до { $until }?
Reopen-queue = Знову відкрити { $queue }?
turn-away-those-who-wait = відмовити тим, хто чекає
waiting-the-longest-for-time = { $waiting }, найдовше — { $time }
it-would-open-again-until = наступне відкриття: { $until }
it-is-closed-until-until = вона закрита до { $until }
nobody-has-closed-it-its-opening-hours-say-when-it-is-open = її ніхто не закривав: коли вона відкрита, визначають години роботи
takes-contacts-again-as-its-opening-hours-say = знову прийматиме звернення за графіком роботи
queue-is-closed-until-time-newcomers = { $queue } закрито до { $time }: { $newcomers }
closed-until-time = закрита до: { $time }
new-contacts-wait-in-queue-while-that-queue-accepts-them = нові звернення чекатимуть у черзі { $queue }, поки вона їх приймає
takes-contacts-again = знову приймає звернення
what-for-now = поки що { $what }
new-callers-are-called-back-in-their-order = новим клієнтам передзвонять по черзі
new-contacts-are-TURNED-AWAY = новим зверненням БУДЕ ВІДМОВЛЕНО
count-contacts-wait-and-keep-their-places = { $count ->
    [one] { $count } звернення чекає і збереже своє місце
    [few] { $count } звернення чекають і збережуть свої місця
   *[other] { $count } звернень чекають і збережуть свої місця
}
count-contacts-are-offered-to-agents-at-once = { $count ->
    [one] { $count } звернення відразу запропонують оператору
    [few] { $count } звернення відразу запропонують операторам
   *[other] { $count } звернень відразу запропонують операторам
}
count-contacts-are-TURNED-AWAY = { $count ->
    [one] { $count } звернення ОТРИМАЄ ВІДМОВУ
    [few] { $count } звернення ОТРИМАЮТЬ ВІДМОВУ
   *[other] { $count } звернень ОТРИМАЮТЬ ВІДМОВУ
}
agents-keep-the-contacts-that-they-have = звернення, які вже в операторів, залишаться в них
the-closure-until-time-is-over-then = попереднє закриття вже не діятиме (мало тривати до: { $time })

# What is wrong with a node's answer: “it has an agent without a name”.

does-not-describe-the-agent = не описує оператора
has-an-agent-without-a-name = містить оператора без імені
has-an-agent-of-no-proper-name = містить оператора з неправильним id
has-an-agent-with-queues-of-no-proper-name = містить оператора з неправильними id черг
has-a-site-of-no-name = містить місто з неправильним id
has-a-contact-of-no-proper-name = містить звернення з неправильним id
has-a-conversation-of-an-agent-who-works-nowhere = містить розмову оператора, який ніде не працює
has-a-configuration-that-this-program-does-not-know = містить налаштування, яких ця програма не знає
has-a-queue-without-a-name = містить чергу без назви
