//! Finds the terms that concern consent in a heading or a cell.

use std::sync::LazyLock;

use aho_corasick::{AhoCorasick, AhoCorasickKind};

/// A group of words and phrases with one meaning.
#[derive(Clone, Copy)]
pub(super) enum Term {
    Yes,
    No,
    /// "Yes" and "no" in languages whose headings are mostly unknown.
    ForeignYes,
    ForeignNo,
    Negation,
    Consent,
    /// The terms of `Consent` that also have other uses, as in "agreed amount".
    Everyday,
    /// Permits a call under any heading.
    Granted,
    /// Forbids a call in any column.
    Stop,
    /// A refusal, though not necessarily of calls.
    Refused,
    /// Has ended or is restricted. A refusal only in a column about consent.
    Lapsed,
    Pending,
    Call,
    Contact,
    Marketing,
    OtherChannel,
    Wish,
    /// Limits a refusal to certain times.
    Time,
    /// Marks a column that describes consent, such as its date.
    Detail,
    /// Makes the polarity of a heading uncertain, as in "DNC checked".
    Check,
    /// Marks consent that is yet to be given, as in "Consent requested".
    Outstanding,
    Basis,
    /// The source of consent, such as "web form".
    Source,
    /// A property of a customer that is unrelated to consent, such as "VIP".
    Fact,
    /// An object of business, which can be refused or cancelled without affecting calls.
    Business,
    /// Makes a heading about calls or contacts a record, as in "Phone verified".
    Record,
    /// The negative outcome of an attempt, such as "no answer".
    Outcome,
    /// The terms of `Refused` that usually describe an offer or a payment.
    Declined,
    /// An objection that does not mention calls, such as "leave me alone".
    Objection,
}

/// Pairs of words in which neither word is a term.
const NEUTRAL_PHRASES: [&str; 5] =
    ["_one_stop_", "_bus_stop_", "_non_profit_", "_no_expiry_", "_no_expiration_"];

/// The patterns of each term. `_` is a word boundary.
const PATTERNS: [(Term, &str); 29] = [
    (Term::Yes, "_yes_ _true_ _так_ _да_ _істина_ _истина_ _є_ _есть_ _checked_ _ticked_"),
    (
        Term::No,
        "_no_ _false_ _ні_ _нi_ _нет_ _хибність_ _ложь_ _немає_ _нема_ _none_ _unchecked_ _unticked_",
    ),
    (
        Term::ForeignYes,
        "_ja_ _oui_ _si_ _sí_ _sì_ _sim_ _tak_ _ano_ _áno_ _da_ _igen_ _evet_ _kyllä_ _jah_ _taip_ \
         _jā_ _ναι_ _wahr_ _vrai_ _verdadero_ _vero_ _prawda_ _waar_ _是_ _はい_ _نعم_ _כן_ _иә_",
    ),
    (
        Term::ForeignNo,
        "_nein_ _non_ _nie_ _ne_ _nee_ _nej_ _nei_ _não_ _nao_ _nem_ _nu_ _ei_ _nē_ _hayır_ _hayir_ \
         _όχι_ _falsch_ _faux_ _falso_ _fałsz_ _onwaar_ _否_ _いいえ_ _لا_ _לא_ _жоқ_ _tidak_ _không_ \
         _nyet_",
    ),
    (
        Term::Negation,
        "_not_ _donot _dont_ _doesnt_ _didnt_ _wont_ _cant_ _cannot_ _hasnt_ _isnt_ _never_ _nope_ \
         _nah_ _without_ _не_ _без_ _нельзя_ _ніколи_ _никогда_ _nicht_ _kein _pas_ _brak_ _niet_ \
         _geen_ _sin_ _ne_plus_ 不",
    ),
    (
        Term::Consent,
        "consent optin_ _opt_in_ optedin _opted_in_ permission _permitted_ _allow_ _allowed_ \
         _allows_ _agree_ _agreed_ _agrees_ gdpr tcpa _rodo_ dsgvo rgpd callable contactable \
         _ok_to_ _okay_to_ _can_call_ _may_call_ _can_contact_ _may_contact_ _accepts_ _згод _згідна_ \
         _погодж _дозвіл _дозвол _можна_ _согласи _согласе _согласн _разреш _можно_ einwillig zustimm \
         einverst erlaub _zgod consenso toestemming souhlas samtyck",
    ),
    (
        Term::Granted,
        "_allow_ _allowed_ _opted_in_ _opt_in_ _optin_ _subscribed_ _granted_ _given_ _consented_ \
         _agreed_ _agree_ _accepted_ _permitted_ _ok_ _згоден_ _згодна_ _надано_ _дозволено_ _можна_ \
         _согласен_ _согласна_ _разрешено_ _можно_",
    ),
    (
        Term::Stop,
        "optout optedout _opt_out _opted_out _opts_out _opting_out _unsub_ _dnc_ _dncl_ _dncc_ _dnd_ \
         donotcall donotphone donotcontact _nocall _do_not_call _dont_call _not_to_call _never_call_ \
         _do_not_phone _do_not_ring _do_not_dial _do_not_contact _dont_contact _not_to_contact \
         _do_not_disturb _do_not_solicit _not_to_be_called _not_to_be_contacted _no_more_calls \
         _stop_calling _no_further_c _no_consent _no_marketing _remove_me_ _remove_from_list blacklist \
         _black_list blocklist _stop_list stoplist _не_дзвонит _не_дзвоніт _не_телефонуват \
         _не_телефонуйт _не_турб _не_звонить _не_звоните _не_беспоко _відпис _отпис _стоп_лист \
         _чорний_список _черный_список _чёрный_список _nicht_anrufen _ne_pas_appeler _no_llamar \
         _nie_dzwoni werbesperre robinsonlist _robinson_list bloctel _unsubs_ _unsubb _unsubd_ \
         _unsubsc _d_n_c_ _never_contact_ _take_me_off_ _off_your_list _видалити_з_баз \
         _удалить_из_баз _nevolat_ _non_chiamare_ _niet_bellen_ _não_ligar_",
    ),
    (
        Term::Refused,
        "withdraw withdrew revok revoc _refus _declin _objected_ _objects_ _objection _denied_ \
         _deny_ disallow disagree forbid prohibit suppress rescind retract _stop_ _no_call_ \
         _no_calls_ _do_not_send_ mail_only_ _sms_only_ _tps_ _ctps_ _відмов _відклик _заборон _запереч _незгод _отказ _отозв _запре \
         _несоглас _возража _стоп_ widerruf widerspr abgelehnt odmow wycofa sprzeciw rechaz rifiut",
    ),
    (
        Term::Lapsed,
        "_reject _cancel _expired_ _lapsed_ _block _banned_ _barred_ _exclu _remov _delet _erase \
         _stopped_ _terminated_ _ended_ _invalid_ _void_ _inactive_ _disabled_ _negative_ _against_ \
         _deceased_ _complain _restrict _suspend _unwilling_ _uninterested_ _alone_ _скасов _анульов \
         _відсутн _відхил _проти_ _видал _заблок _отмен _отзыв_ _аннулир _отсутств _отклон _против_ \
         _удал _истек _истёк _передума _changed_mind_ _his_mind_ _her_mind_ _their_mind_ sperr",
    ),
    (
        Term::Pending,
        "_pending_ _unknown_ _unconfirmed_ _unverified_ _unclear_ _unsure_ _maybe_ _awaiting_ \
         _missing_ _absent_ _unsigned_ _tbd_ _tbc_ _n_a_ _null_ _nil_ _nan_ _undefined_ _only_ _невідом _очіку _лише_ \
         _тільки_ _неизвест _ожида _только_ _н_д_",
    ),
    (
        Term::Call,
        "_call_ _calls_ _calling_ _be_called_ phone _tel_ _voice_ _dial_ _ring_ telemarket telesales \
         mail_only_ _sms_only_ _or_contact_ дзвін дзвон звон телефон anruf telefon _appel _llama",
    ),
    (
        Term::Contact,
        "_contact_ _be_contacted_ _disturb _solicit _outreach_ _контакт _турб _беспоко",
    ),
    (
        Term::Marketing,
        "marketing _mktg_ _promo _advert _offers_ _privacy_ _subscri _communicat _prefer _reachable_ \
         _authori _approv _accept _agreement_ _opt_ _permis _autori _robinson_ _skip_ _do_not_send_ маркетинг _реклам _розсил \
         _рассыл _підписк _подписк werb _doi_ _remind _notif _updates_",
    ),
    (
        Term::OtherChannel,
        "email _mail _sms_ fax _postal_ newsletter _viber_ _whats_app_ _whatsapp_ _cookie _смс_ _пошт \
         _почт",
    ),
    (
        Term::Wish,
        "_want _wish _ask _request _please_ _again_ _further_ _anymore_ _хоч _бажа _жела _прос \
         _bitte_ _mehr_ _ne_plus_",
    ),
    (
        Term::Outstanding,
        "_missing_ _pending_ _awaiting_ _unknown_ _request _sent_ _очіку _ожида _запит _запро",
    ),
    (
        Term::Time,
        "_before_ _after_ _until_ _between_ _during_ _weekend _morning _evening _до_ _після_ _после_",
    ),
    (
        Term::Detail,
        "date_ _time _at_ _source_ _method_ _id_ _text_ _type_ _channel_ _version_ _ip_ _by_ _note \
         _proof_ _evidence_ _дата_ _джерело_ _источник_",
    ),
    (
        Term::Check,
        "_check _scrub _clear _clean _screen _expir _until_ _required_ _needed_ _link_ _url_ \
         _перевір _провер",
    ),
    (Term::Everyday, "_agree _allow _permitted_ _accepts_ _погодж _можна_ _можно_ _разреш _дозвол"),
    (
        Term::Fact,
        "name_ _id_ _line_ _row_ _note _comment _description_ _country_ _state_ _region_ _city_ \
         _address _lang _locale_ _gender_ _sex_ _m_f_ _male_ _female_ _initial _age_ _adult_ _married_ \
         _child _kids_ _dependents_ _student_ _retired_ _senior_ _pension _employ _resident owner_ \
         _smoker_ _car_ _vehicle _pet_ _pets_ _vip_ _premium_ _gold_ _loyal _member _partner_ _new_ \
         _existing_ _returning_ _repeat_ _active_ _business_ _company_ _corporate_ _b2b_ _priority_ \
         _urgent_ _hot_ _score_ _rating_ _rank_ _grade_ _tier_ _level_ _segment_ _group_ _category_ \
         _plan_ _tariff_ _size_ _points_ _quantity_ _qty_ _total_ _days_ _months_ _years_ _visit \
         _floor_ _ext_ _extension_ _registered_ _attended_ _qualified_ _app_ _internet_ _tv_ _churn \
         _sip_ _q850_ _created_ _modified_ _assigned_ \
         _remark _memo_ _details_ _info_ \
         converted unread bounced _імя_ _имя_ _прізвищ _фамил _приміт _примеч _комент \
         _коммент _країн _стран _мова_ _язык_ _стать_ _пол_ _вік_ _возраст _діти_ _дітей_ _дети_ \
         _детей_ _пенсі _пенси _віп_ _вип_ _преміум _премиум _новий_ _новый_ _постійн _постоянн _активн \
         _пріоритет _приоритет _рейтинг _сегмент _груп _категор _тариф _бонус _днів_ _дней_",
    ),
    (
        Term::Business,
        "_bank_ _card_ _cards_ _payment _paid_ _unpaid_ _prepaid_ _autopay _auto_pay _overdue_ _debt \
         _arrears_ _balance_ _amount_ _price_ _discount _credit_ _loan _mortgage _deposit _insur \
         _claim _invoice _order _purchas _bought_ _contract _renew _trial_ _warranty_ _deliver _shipped_ \
         _refund _transaction _application _appointment _booking _ticket _банк _карт _оплат _оплач \
         _сплач _платіж _платеж _борг _заборг _долг _должн _задолж _простроч _просроч _баланс _сума_ \
         _сумма_ _знижк _скидк _кредит _депозит _страхов _замовл _заказ _покуп _догов _достав _заявк",
    ),
    (
        Term::Record,
        "_count_ _number_of_ _no_of_ _attempt _tries_ _made_ _missed_ _answered_ _reached_ _contacted_ \
         _duration_ _result_ _outcome_ _disposition_ _verified_ _valid_ _confirmed_ _primary_ \
         _contact_id_ _is_deleted_ _isdeleted_ _кількість _количеств _спроб _попыт _результат",
    ),
    (
        Term::Outcome,
        "_no_answer _no_reply_ _no_response_ _no_voicemail_ _no_show_ _no_problem _no_signal_ \
         _no_phone_number_ _not_answer _not_pick _not_reach _not_avail _not_home_ _not_at_home_ \
         _not_in_service_ _not_work _not_connect _not_urgent_ _not_yet_ _not_contacted_ _didnt_answer \
         _didnt_pick _didnt_call _doesnt_answer _doesnt_work _cant_talk_ _cannot_talk_ _dont_forget_ \
         _не_відпові _не_додзвон _не_бере_ _не_взя _не_працю _немає_відповіді_ _без_відповіді_ _не_отве \
         _не_дозвон _не_берет_ _не_берёт_ _не_работа _нет_ответа_ _без_ответа_ _не_доступ \
         _not_deliver _not_paid_ _not_received_ _не_достав _не_оплат _не_сплат",
    ),
    (Term::Declined, "_declin _denied_ abgelehnt"),
    (
        Term::Objection,
        "_me_alone_ _him_alone_ _her_alone_ _them_alone_ _left_alone_ _my_number_ _my_data_ _cease_ \
         _harass _not_bother _dont_bother _stop_bother _be_removed_ _be_deleted_ _be_forgotten_ \
         _erasure_ _off_the_list_ _off_list_ _off_our_list _remove_from_ _remove_number_ \
         _delete_number_ _у_спокої_ _в_покое_ _не_набира _не_звязув _не_связыв _видалити_номер \
         _видаліть_ _удалить_номер _удалите_",
    ),
    (Term::Basis, "_legal_basis_ _lawful_basis_"),
    (
        Term::Source,
        "_form _web _site_ _online_ _app_ _contract _ivr_ _verbal _oral _written_ _paper_ signup \
         _sign_up_ _checkout_ _registration_ _survey_ _store_ _shop_ _форм _сайт _анкет _догов _усн \
         _устн _письм _заяв _реєстраці _регистраци",
    ),
];

/// The automaton of all patterns, and the term of each pattern.
static MATCHER: LazyLock<(AhoCorasick, Vec<Term>)> = LazyLock::new(|| {
    let all = PATTERNS.iter().flat_map(|(term, list)| list.split(' ').map(move |it| (it, *term)));
    let (patterns, terms): (Vec<_>, Vec<_>) = all.unzip();
    let matcher = AhoCorasick::builder().kind(Some(AhoCorasickKind::ContiguousNFA)).build(patterns);
    (matcher.expect("the patterns are few and short"), terms)
});

/// The words of a text, and the terms among them.
pub(super) struct Terms {
    /// The lower-case words, each between underscores.
    words: String,
    found: u32,
}

impl Terms {
    pub fn of(text: &str) -> Self {
        let (words, (matcher, terms)) = (split_words(text), &*MATCHER);
        let mut found = 0;
        for hit in matcher.find_overlapping_iter(&words) {
            // "Contract No. 5512" contains no negation.
            let is_numero = hit.start() > 0
                && &words[hit.range()] == "_no_"
                && introduces_id(&words[hit.end()..]);
            let is_neutral = NEUTRAL_PHRASES.iter().any(|phrase| {
                words[hit.start()..].starts_with(phrase) || words[..hit.end()].ends_with(phrase)
            });
            found |= u32::from(!is_numero && !is_neutral) << terms[hit.pattern().as_usize()] as u32;
        }
        Self { words, found }
    }

    /// Returns whether the text has any of `terms`.
    pub fn has(&self, terms: &[Term]) -> bool {
        self.found != 0 && terms.iter().any(|term| self.found & (1 << *term as u32) != 0)
    }

    /// Iterates over the words that contain a letter.
    pub fn words(&self) -> impl Iterator<Item = &str> {
        self.words.split('_').filter(|word| word.contains(char::is_alphabetic))
    }

    /// Returns whether the text consists of one of `words`.
    pub fn is_one_of(&self, words: &[&str]) -> bool {
        words.contains(&self.words.trim_matches('_'))
    }

    pub fn is_negated(&self) -> bool {
        self.has(&[Term::No, Term::ForeignNo, Term::Negation])
    }

    /// Returns the terms of the text without its [`Term::Outcome`] phrases.
    pub fn without_outcomes(self) -> Self {
        if !self.has(&[Term::Outcome]) {
            return self;
        }
        let ((matcher, terms), mut rest) = (&*MATCHER, self.words.clone());
        for hit in matcher.find_overlapping_iter(&self.words) {
            if matches!(terms[hit.pattern().as_usize()], Term::Outcome) {
                rest.replace_range(hit.range(), &"_".repeat(hit.range().len()));
            }
        }
        Self::of(&rest)
    }

    /// Returns whether the text is a heading under which "yes" and "no" do not concern calls.
    pub fn is_harmless_heading(&self) -> bool {
        self.has(&[Term::Fact, Term::Business, Term::Record, Term::OtherChannel])
            || self.is_one_of(&["number", "nr", "index", "account", "номер"])
    }

    pub fn is_about_other_channel(&self) -> bool {
        self.has(&[Term::OtherChannel]) && !self.has(&[Term::Call])
    }
}

/// Returns whether `words` begin with a number or a code such as `A-17`, but not with a date.
fn introduces_id(words: &str) -> bool {
    let is_number = |word: &str| word.contains(|c: char| c.is_ascii_digit());
    match words.split('_').take(3).collect::<Vec<_>>()[..] {
        [a, b, c] if [a, b, c].into_iter().all(is_number) && b.len() <= 2 => false,
        // "Said no 2 Nov".
        [a, b, ..] if a.len() <= 2 && b.starts_with(char::is_alphabetic) => false,
        [a, b, ..] => {
            is_number(a) || a.len() <= 2 && !["on", "in", "at"].contains(&a) && is_number(b)
        }
        _ => false,
    }
}

/// Converts `DoNotCall` and `Don't call!` to `_do_not_call_` and `_dont_call_`.
fn split_words(text: &str) -> String {
    let mut words = String::with_capacity(text.len() + 8);
    words.push('_');
    let mut follows_lower_case = false;
    for c in text.chars() {
        if matches!(c, '\'' | '’' | 'ʼ' | '`' | '\u{ad}' | '\u{200b}'..='\u{200f}') {
            continue;
        }
        let is_in_word = c.is_alphanumeric();
        let is_boundary = !is_in_word || follows_lower_case && c.is_uppercase();
        if is_boundary && !words.ends_with('_') {
            words.push('_');
        }
        match c {
            _ if !is_in_word => {}
            _ if c.is_ascii() => words.push(c.to_ascii_lowercase()),
            _ => words.extend(c.to_lowercase()),
        }
        follows_lower_case = c.is_lowercase();
    }
    if !words.ends_with('_') {
        words.push('_');
    }
    words
}
