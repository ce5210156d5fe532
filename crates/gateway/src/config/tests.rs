//! Parsing and validation of `gateway.toml`.

use std::collections::BTreeSet;
use std::fs;

use super::*;

fn load(text: &str) -> Result<ConnectorConfig, String> {
    let dir = tempfile::tempdir().expect("a folder");
    let path = dir.path().join("gateway.toml");
    fs::write(&path, text).expect("a file");
    let services = ServicesConfig::load(&path).map_err(|error| error.to_string())?;
    services.connector.ok_or_else(|| "[asterisk] is missing".to_owned())
}

#[test]
fn a_short_file_is_enough() {
    let config = load("identity = \"me\"\nsite = \"lviv\"\n[asterisk]\npassword = \"x\"\n");
    let config = config.expect("a configuration");
    assert_eq!(config.asterisk.address, "127.0.0.1:8088");
    let dial = |phone, site| config.phones.endpoint("lviv", phone, site);
    assert_eq!(dial("anna", "lviv").as_deref(), Some("PJSIP/anna"));
    assert_eq!(dial("anna", "kyiv").as_deref(), Some("PJSIP/anna@kyiv"));
    assert_eq!(dial("+380441234567", "kyiv"), None, "no trunk is configured");
}

#[test]
fn trunk_name_defaults_to_site_name() {
    let text = "identity = \"me\"\nsite = \"lviv\"\n[asterisk]\npassword = \"x\"\n\
                [phones.sites]\nodesa = \"PJSIP/{phone}@by-sea\"\n";
    let phones = load(text).expect("a configuration").phones;
    assert_eq!((phones.site_of_trunk("kyiv"), phones.site_of_trunk("by-sea")), ("kyiv", "odesa"));
}

#[test]
fn http_needs_no_asterisk_but_requires_tls_off_loopback() {
    let dir = tempfile::tempdir().expect("a folder");
    let path = dir.path().join("gateway.toml");
    let load = |http: &str| {
        let text = format!("identity = \"me\"\nsite = \"lviv\"\n[http]\n{http}\n");
        fs::write(&path, text).expect("a file");
        ServicesConfig::load(&path).map_err(|error| error.to_string())
    };
    let local = load("listen = \"127.0.0.1:8080\"").expect("a configuration");
    assert!(local.connector.is_none() && local.http.is_some_and(|http| http.tls.is_none()));
    let files = "listen = \"[::]:443\"\ncertificate = \"c.pem\"\nkey = \"k.pem\"";
    let tls = load(files).expect("a configuration").http.and_then(|http| http.tls);
    assert_eq!(tls.map(|tls| tls.key), Some(dir.path().join("k.pem")));
    for (http, words) in [
        ("listen = \"0.0.0.0:80\"", "certificate"),
        ("listen = \"127.0.0.1:80\"\nkey = \"k.pem\"", "must be set together"),
        ("listen = \"localhost\"", "127.0.0.1:8080"),
    ] {
        let error = load(http).err().expect("the input is rejected");
        assert!(error.contains(words), "{error}");
    }
}

#[test]
fn softphone_requires_pages_and_reads_secret_file() {
    let dir = tempfile::tempdir().expect("a directory");
    let path = dir.path().join("gateway.toml");
    let load = |secret: &str, pages: &str| {
        let text = format!(
            "identity = 'me'\nsite = 'lviv'\n[http]\nlisten = '127.0.0.1:8080'\n{pages}\n\
             [softphone]\nmedia_address = '192.0.2.1'\nturn = ['turn:turn.example']\n{secret}"
        );
        fs::write(&path, text).expect("a file");
        let services = ServicesConfig::load(&path).map_err(|error| error.to_string());
        services.map(|services| services.http.and_then(|http| http.softphone).expect("a softphone"))
    };
    let (file, pages) = ("turn_secret_file = 'key'", "[pages]\naddress = 'http://127.0.0.1:8080'");
    assert!(load(file, "").is_err_and(|error| error.contains("requires [pages]")));
    assert!(load(file, pages).is_err_and(|error| error.contains("/key: ")));
    fs::write(dir.path().join("key"), "secret\n").expect("a file");
    assert_eq!(load(file, pages), Ok(load("turn_secret = 'secret'", pages).expect("valid")));
}

#[test]
fn pages_section_requires_http_section() {
    let dir = tempfile::tempdir().expect("a folder");
    let path = dir.path().join("gateway.toml");
    let load = |sections: &str| {
        let text = format!("identity = \"me\"\nsite = \"lviv\"\n{sections}\n");
        fs::write(&path, text).expect("a file");
        ServicesConfig::load(&path).map_err(|error| error.to_string())
    };
    let pages = "[pages]\naddress = \"http://127.0.0.1:8080\"";
    let local = "[http]\nlisten = \"127.0.0.1:8080\"";
    let served = load(&format!("{local}\n{pages}")).expect("a configuration");
    assert!(served.http.is_some_and(|http| http.pages.is_some()));
    let refused = load(pages).err().expect("no listener is configured");
    assert!(refused.contains("[http]"), "{refused}");
    let tls = format!("{local}\ncertificate = \"c.pem\"\nkey = \"k.pem\"\n{pages}");
    let refused = load(&tls).err().expect("the pages would be unreachable for the browser");
    assert!(refused.contains("pages.address"), "{refused}");
}

#[test]
fn errors_name_the_invalid_setting() {
    let head = "identity = \"me\"\nsite = \"lviv\"\n";
    for (text, words) in [
        ("", "[http]"),
        ("[asterisk]\n", "password"),
        ("[asterisk]\npassword = \"x\"\nurl = \"https://pbx\"\n", "http://"),
        ("[asterisk]\npassword = \"x\"\n[phones]\noutside = \"PJSIP/trunk\"\n", "{number}"),
        ("[asterisk]\npassword = \"x\"\n[waiting]\ncallback_key = \"12\"\n", "callback_key"),
        ("[asterisk]\npassword = \"x\"\n[recordings]\npause_key = \"P\"\n", "pause_key"),
        ("[asterisk]\npassword = \"x\"\n[waiting]\nmusik = \"x\"\n", "musik"),
        ("[asterisk]\npassword = \"x\"\n[lookups]\nsecret = \"4711\"\n", "whsec_"),
        ("[asterisk]\npassword = \"x\"\n[numbers.sites.odesa]\narea = \"48\"\n", "country"),
        ("[asterisk]\npassword = \"x\"\n[waiting]\npatience = \"soon\"\n", "45s"),
    ] {
        let error = load(&format!("{head}{text}")).err().expect("the input is rejected");
        assert!(error.contains(words), "{error}");
    }
}

#[test]
fn values_are_checked_as_in_centre_toml() {
    let head = "identity = \"me\"\nsite = \"lviv\"\n[asterisk]\npassword = \"x\"\n";
    for (text, words) in [
        ("[numbers]\ncountry = \"00380\"", "country code"),
        ("[numbers]\ncountry = \"+380\"", "country code"),
        ("[numbers]\ncountry = \"UA\"", "country code"),
        ("[numbers]\ncountry = \"380\"\narea = \"044\"", "not 044"),
        ("[numbers]\ncountry = \"380\"\nlocal_digits = 16", "local_digits"),
        ("[numbers]\ncountry = \"380\"\nlocal_digits = \"7\"", "an integer from 0 to 15"),
        ("[numbers]\ncountry = \"380\"\nlocal_digits = -1", "an integer from 0 to 15"),
        ("[numbers]\narea = \"44\"", "requires `country`"),
        ("[numbers.sites.berlin]\ncountry = \"0049\"", "numbers.sites.berlin"),
        ("[numbers.sites.a]\ncountry = \"49\"\nsites = { b = {} }", "cannot contain nested sites"),
        ("[numbers.sites.Berlin]\ncountry = \"49\"", "not a valid site id"),
        ("[phones.sites]\n\"київ\" = \"PJSIP/{phone}\"", "\"київ\" is not a valid site id"),
        ("[queues]\n600 = \"Support\"", "not a valid queue id"),
        ("[queues]\nsupport = \"600\"", "cannot be dialled"),
        ("[breaks]\nlunch = \"1\"", "cannot be dialled"),
        ("[phones]\nring_for = \"500ms\"", "a whole number of seconds"),
    ] {
        let error = load(&format!("{head}{text}")).err().expect(text);
        assert!(error.contains(words), "{error}");
    }
    let times = format!("{head}[waiting]\npatience = \"1m30s\"\nannounce_every = \"45 s\"");
    let waiting = load(&times).expect("a configuration").waiting;
    assert_eq!(waiting.cluster_timeout.as_secs(), 90);
    assert_eq!(waiting.announce_interval, Some(Duration::from_secs(45)));
}

#[test]
fn files_saved_on_windows_are_read() {
    let dir = tempfile::tempdir().expect("a folder");
    let path = dir.path().join("gateway.toml");
    let text =
        "\u{feff}identity = \"me\"\r\nsite = \"lviv\"\r\n[asterisk]\r\npassword_file = \"p\"\r\n";
    let bytes: Vec<_> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    fs::write(&path, bytes).expect("a file");
    fs::write(dir.path().join("p"), "\u{feff}secret\r\n").expect("a file");
    assert_eq!(
        ServicesConfig::load(&path)
            .expect("a configuration")
            .connector
            .expect("a connector")
            .asterisk
            .password,
        "secret"
    );
}

#[test]
fn errors_never_contain_password() {
    let head = "identity = \"me\"\nsite = \"lviv\"\n[asterisk]\n";
    for password in ["4711", "s4711", "\"4711", "[\"4711\"]"] {
        let error = load(&format!("{head}password = {password}\n")).err().expect("refused");
        assert!(!error.contains("4711"), "{error}");
    }
    let error = load(&format!("{head}password = 4711\n")).err().expect("refused");
    assert!(error.contains("line 4"), "{error}");
}

#[test]
fn sample_shows_every_key_with_its_default() {
    let sample = include_str!("../../../../deploy/asterisk/gateway.toml");
    // `#key = value` is a default or an example, `#[table]` a table header, and `# text` a comment.
    let is_key = |rest: &&str| rest.starts_with(|c: char| c == '[' || c.is_ascii_lowercase());
    let spelt_out: String = sample
        .lines()
        .map(|line| line.strip_prefix('#').filter(is_key).unwrap_or(line))
        .flat_map(|line| [line, "\n"])
        .collect();
    let short = load(sample).expect("a configuration");
    let long = load(&spelt_out).expect("a configuration");
    assert!(short.asterisk == long.asterisk);
    let times = |c: &ConnectorConfig| {
        let (phones, waiting) = (&c.phones, &c.waiting);
        let ring = (phones.agent_ring_timeout, phones.customer_ring_timeout);
        (ring, waiting.announce_interval, waiting.cluster_timeout)
    };
    assert_eq!(times(&short), times(&long));
    let dial = |c: &ConnectorConfig, site| c.phones.endpoint("kyiv", "201", site);
    for site in ["kyiv", "lviv"] {
        assert_eq!(dial(&short, site), dial(&long, site));
    }
}

#[test]
fn sample_mentions_every_accepted_key() {
    let sample = include_str!("../../../../deploy/asterisk/gateway.toml");
    let is_word = |c: char| c.is_alphanumeric() || c == '_';
    let words: BTreeSet<&str> = sample.split(|c| !is_word(c)).collect();
    let tables = [
        "asterisk",
        "http",
        "pages",
        "numbers",
        "phones",
        "waiting",
        "recordings",
        "lookups",
        "softphone",
    ];
    let tables = tables.map(|table| format!("identity = \"me\"\nsite = \"lviv\"\n[{table}]\n"));
    for before in std::iter::once(String::new()).chain(tables) {
        // The error for an unknown key lists all valid keys.
        let error = load(&format!("{before}unknown = 1\n")).err().expect("the input is rejected");
        let (_, keys) = error.split_once("expected").expect(&error);
        let keys: Vec<&str> = keys.split('`').skip(1).step_by(2).collect();
        assert!(!keys.is_empty(), "{error}");
        for key in keys {
            assert!(words.contains(key), "{before} {key}");
        }
    }
}

#[test]
fn written_channels_run_alone_and_are_validated() {
    let sample = include_str!("../../../../deploy/channels.toml");
    let dir = tempfile::tempdir().expect("a directory");
    let write = |name: &str, text: &str| fs::write(dir.path().join(name), text).expect("a file");
    write("support.password", "hunter2\n");
    write("telegram.token", "1:hunter2\r\n");
    let load = |text: &str| {
        write("gateway.toml", text);
        ServicesConfig::load(&dir.path().join("gateway.toml")).map_err(|error| error.to_string())
    };
    let config = load(sample).expect("a configuration");
    assert!(config.http.is_none() && config.channels.chat.is_some());
    assert_eq!(config.references.routes.len(), 3);
    let rule = "\n[[mailbox.rule]]\nqueue = 'invoices'\nskills = { de = 1 }\n";
    let references = load(&format!("{sample}{rule}")).expect("a configuration").references;
    assert!(references.routes.iter().any(|(queue, _)| queue.as_str() == "invoices"));
    assert!(references.skills.contains("de"));
    for (old, new, expected) in [
        ("name = \"telegram\"", "name = \"support\"", "already named support"),
        ("name = \"support\"", "name = \"web\"", "already named web"),
        ("mailbox = \"support\"", "mailbox = \"telegram\"", "not a bot"),
        (
            "[metrics]",
            "[http]\nlisten = '0.0.0.0:8444'\ncertificate = 'c'\nkey = 'k'\n[metrics]",
            "must differ",
        ),
        ("telegram.token", "support.password", "only the token"),
        ("telegram.token", "1:hunter2", "must name a file"),
        ("greeting", "token = '1:hunter2'\ngreeting", "unknown field `token`"),
        ("greeting", "api_url = 'http://bots.example'\ngreeting", "https://"),
        ("Hello! How can we help?", " ", "1 to 4096 characters"),
    ] {
        let error = load(&sample.replace(old, new)).err().expect(new);
        assert!(error.contains(expected) && !error.contains("hunter2"), "{error}");
    }
}

#[test]
fn reference_lists_every_key() {
    let reference = include_str!("../../../../docs/reference/gateway-toml.md");
    for section in reference.split("\n## `").filter(|section| section.contains("| key |")) {
        let header = section.split('`').next().filter(|it| it.starts_with('[')).unwrap_or_default();
        let parent = if header.contains("mailbox.") { "[[mailbox]]" } else { "" };
        // The parser's message lists the keys that it expects.
        let error = toml::from_str::<GatewayToml>(&format!("{parent}\n{header}\nunknown = 1"));
        let message = error.err().unwrap().message().to_owned();
        let keys: BTreeSet<_> = message.split('`').skip(3).step_by(2).collect();
        let cells = section.lines().filter_map(|line| line.split('|').nth(1));
        let listed: BTreeSet<_> = cells.flat_map(|it| it.split('`').skip(1).step_by(2)).collect();
        assert!(listed.is_subset(&keys), "{header}: {message}");
        for key in keys.difference(&listed) {
            let table = format!("{}.{key}", header.trim_matches(['[', ']']));
            assert!(reference.contains(&format!("[{}]", table.trim_start_matches('.'))), "{table}");
        }
    }
}
