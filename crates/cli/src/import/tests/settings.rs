//! Tests of FreePBX's names, and of the settings that map to queue and agent options.

use super::*;

const FREEPBX_QUEUES: &str = "[general]\n[default]\n; Default settings for queues\n\
    [8001]\nmember=Local/201@from-queue/n,0,\"Anna\",hint:201@ext-local\n\
    [8002]\nmember=Local/202@from-queue/n,0\n";

const FREEPBX_PHONES: &str = "[201]\ntype=endpoint\n[202]\ntype=endpoint\ncallerid=device <202>\n";

/// The forms of `functions.inc/dialplan.php` in github.com/FreePBX/queues.
const FREEPBX_DIAL_PLAN: &str = r#"[ext-queues]
exten => 8001,n,Set(QCIDPP=${IF($[${LEN(${VQ_CIDPP})}>0]?"${VQ_CIDPP}":Sales: )})
exten => 8001,n,Set(QJOINMSG=${IF($[${LEN(${VQ_JOINMSG})}>0]?${IF($["${VQ_JOINMSG}"!="0"]?${VQ_JOINMSG}: )}:custom/Welcome)})
exten => 8001,n,Set(QMAXWAIT=${IF($[${LEN(${VQ_MAXWAIT})}>0]?${VQ_MAXWAIT}:300)})
exten => 8002,n,Set(QCIDPP=${IF($[${LEN(${VQ_CIDPP})}>0]?"${VQ_CIDPP}": )})
exten => 8002,n,Set(QJOINMSG=${IF($[${LEN(${VQ_JOINMSG})}>0]?${IF($["${VQ_JOINMSG}"!="0"]?${VQ_JOINMSG}: )}: )})
;--== end of [ext-queues] ==--;
"#;

fn freepbx_dir() -> TempDir {
    create_config_dir(&[
        ("queues.conf", FREEPBX_QUEUES),
        ("pjsip.conf", FREEPBX_PHONES),
        ("extensions_additional.conf", FREEPBX_DIAL_PLAN),
    ])
}

fn import(queues: &str) -> (String, CentreFile) {
    generate(&read_asterisk(create_config_dir(&[("queues.conf", queues)]).path()))
}

/// Returns the names of the queues, and then those of the agents.
fn names(file: &CentreFile) -> Vec<&str> {
    let queues = file.queues.iter().map(|queue| queue.name.0.as_str());
    queues.chain(file.agents.iter().map(|agent| agent.name.0.as_str())).collect()
}

#[test]
fn freepbx_placeholders_are_not_imported() {
    let (toml, file) = generate(&read_asterisk(freepbx_dir().path()));
    assert_eq!(names(&file), ["Sales", "8002", "Anna", "202"]);
    assert_eq!(file.queues[0].id.0.as_str(), "8001");
    assert!(toml.contains("name = \"8002\"  # the name is in FreePBX's database"), "{toml}");
    assert!(toml.contains("# Maximum wait of 300 s"), "{toml}");
    assert_eq!(names(&import("[default]\ntimeout = 9\n").1), ["default"]);
}

#[test]
fn names_come_from_any_common_table_format() {
    let dir = freepbx_dir();
    let path = dir.path().join("names");
    let with_names = |table: &[u8]| {
        fs::write(&path, table).expect("writable");
        run(dir.path(), &["--names", path.to_str().expect("UTF-8")], Output::Table)
    };
    let plain = "8002\tПідтримка\n202\tLis, Jr.\n999\tUnused\n";
    let utf16 =
        format!("\u{feff}{plain}").encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>();
    for table in [
        plain.as_bytes(),
        &utf16,
        "\u{feff}Export\r\n\r\n8002;Підтримка\r\n202;Lis, Jr.\r\n201;\r\n".as_bytes(),
        "Extension,password,Name\n8002,,Підтримка\n202,secret,\"Lis, Jr.\"\n".as_bytes(),
    ] {
        let file = CentreFile::parse(&with_names(table).expect("a file")).expect("valid");
        assert_eq!(names(&file), ["Sales", "Підтримка", "Anna", "Lis, Jr."]);
    }
    for table in ["", "Support\t8002\n"] {
        assert_eq!(
            with_names(table.as_bytes()).expect_err("no names").code,
            ErrorCode::InvalidArgument
        );
    }
    assert!(with_names(b"8002\t\xcf\xb3\xe4\n").expect_err("not UTF-8").why.contains("UTF-8"));
}

#[test]
fn broken_dial_plan_does_not_prevent_import() {
    let dir = freepbx_dir();
    fs::write(dir.path().join("extensions_additional.conf"), "[ext-queues").expect("writable");
    let (toml, file) = generate(&read_asterisk(dir.path()));
    assert!(toml.contains("# - extensions_additional.conf") && file.queues.len() == 2, "{toml}");
}

#[test]
fn agents_stay_ready_unless_autopause_is_on() {
    for (setting, rings_again) in [
        ("", true),
        ("autopause=no", true),
        ("autopause=x", true),
        ("autopause=yes", false),
        ("autopause=ALL", false),
    ] {
        let (_, file) = import(&format!("[a]\n{setting}\n"));
        assert_eq!(file.queues[0].ring_again.unwrap_or(false), rings_again, "{setting}");
    }
}

#[test]
fn member_wrap_up_overrides_the_queue() {
    let (toml, file) = import(
        "[a]\nwrapuptime=30\nmember=PJSIP/1,0,,,no,90\nmember=PJSIP/2,0,,,,0\nmember=PJSIP/3,0,,,,5\n\
         [b]\nwrapuptime=10\nmember=PJSIP/2\nmember=PJSIP/3\n",
    );
    let times: Vec<_> = file.agents.iter().map(|it| it.wrap_up.map(|time| time.0.0)).collect();
    assert_eq!(times, [Some(90_000), None, Some(10_000)]);
    assert!(toml.contains("the longest of 5 s in a, 10 s in b\n"), "{toml}");
}

#[test]
fn ringall_rings_several_phones() {
    for (setting, phones) in
        [("", Some(10)), ("strategy=RingAll", Some(10)), ("strategy=linear", None)]
    {
        assert_eq!(import(&format!("[a]\n{setting}\n")).1.queues[0].ring_all, phones, "{setting}");
    }
}

#[test]
fn empty_queue_rejects_callers_as_in_asterisk() {
    for (setting, rejects) in [
        ("", false),
        ("joinempty=yes\nleavewhenempty=no", false),
        ("joinempty=", false),
        ("joinempty=no", true),
        ("joinempty=paused,unavailable", true),
        ("leavewhenempty=strict", true),
    ] {
        let (_, file) = import(&format!("[a]\n{setting}\n"));
        assert_eq!(file.queues[0].empty.is_some(), rejects, "{setting}");
    }
}

#[test]
fn recorded_queue_stays_recorded() {
    let (toml, file) =
        import("[a]\nmonitor-format=wav\nmonitor-type=MixMonitor\n[b]\nmonitor-format=\n");
    let shares = file.queues.iter().map(|queue| queue.recording.map(|it| it.share));
    assert_eq!(shares.collect::<Vec<_>>(), [Some(100), None]);
    assert!(!toml.contains("no equivalent"), "{toml}");
}

#[test]
fn unmapped_settings_name_the_closest_field() {
    for (setting, field) in [
        ("context=exit", "`keys`"),
        ("defaultrule=widen", "`[[queue.step]]`"),
        ("autopausebusy=yes", "`ring_again`"),
        ("timeoutpriority=conf", "`wait_max`"),
        ("random-periodic-announce=yes", "`periodic_announcement`"),
        ("membergosub=pop", "`card_url`"),
    ] {
        let (toml, _) = import(&format!("[a]\n{setting}\n"));
        assert!(toml.contains(field), "{toml}");
    }
}

#[test]
fn sounds_become_prompt_settings_to_uncomment() {
    let queues = "[8001]\nservicelevel=60\nmusicclass=Jazz\nperiodic-announce=custom/stay,custom/web\n\
                  periodic-announce-frequency=45\n[8002]\nmusicclass=default\nperiodic-announce=custom/off\n";
    let dir = freepbx_dir();
    fs::write(dir.path().join("queues.conf"), queues).expect("writable");
    let (toml, file) = generate(&read_asterisk(dir.path()));
    assert!(file.queues.iter().all(|queue| queue.greeting.is_none()), "{toml}");
    assert_eq!(toml.matches("# first upload").count(), 3, "{toml}");
    assert!(toml.contains("{ prompt = \"custom-stay\", interval = \"45s\" }"), "{toml}");

    let keys = ["greeting", "music", "periodic_announcement"].into_iter();
    let enabled = keys.fold(toml, |toml, key| toml.replace(&format!("#{key}"), key));
    let queue = CentreFile::parse(&enabled).expect("valid").queues.remove(0);
    let prompts = [queue.greeting, queue.music].map(|id| id.expect("a prompt").0.to_string());
    assert_eq!(prompts, ["custom-welcome", "music-jazz"]);
    assert!(queue.periodic_announcement.is_some() && queue.target.is_some());
}
