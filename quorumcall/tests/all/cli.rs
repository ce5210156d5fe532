//! CLI behaviour: exit codes, use of stdout and stderr, and pipes.

use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::time::{SystemTime, UNIX_EPOCH};

use acd::ids::PrincipalId;
use node::identity::{CertificateAuthority, ClusterId, Validity};
use rustix::process::{Pid, Signal, kill_process};

const LOG: &str = "vru+line\tcall_id\tcustomer_id\tpriority\ttype\tdate\tvru_entry\tvru_exit\t\
vru_time\tq_start\tq_exit\tq_time\toutcome\tser_start\tser_exit\tser_time\tserver\r
AA0101\t1\t0\t0\tPS\t990201\t7:02:47\t7:02:56\t9\t0:00:00\t0:00:00\t0\tAGENT\t7:02:55\t7:05:41\t\
166\tDORIT\r
AA0101\t2\t0\t2\tNW\t990201\t8:09:16\t8:09:22\t6\t8:09:22\t8:09:27\t5\tHANG\t0:00:00\t0:00:00\t0\t\
NO_SERVER\r
AA0101\t3\t0\t2\tNW\t990201\t8:09:16\t8:09:22\t6\t8:09:22\t8:0";

/// Writes a temporary file that only the calling test uses, and returns its path.
fn write_temp_file(name: &str, content: impl AsRef<[u8]>) -> PathBuf {
    test_support::file(env!("CARGO_TARGET_TMPDIR"), name, content)
}

fn replay(file: &PathBuf, args: &[&str]) -> Output {
    quorumcall().arg("replay").arg(file).args(args).output().expect("the binary starts")
}

fn quorumcall() -> Command {
    Command::new(test_support::quorumcall_binary())
}

fn text(bytes: &[u8]) -> &str {
    str::from_utf8(bytes).expect("UTF-8")
}

#[test]
fn printed_centre_is_valid_centre_file() {
    let log = write_temp_file("printed-centre.tsv", LOG);
    let output = replay(&log, &["--print-centre", "--cities", "odesa"]);
    assert_eq!(output.status.code(), Some(0), "{}", text(&output.stderr));
    let centre = centre_file::CentreFile::parse(text(&output.stdout)).expect("readable");
    let agents: Vec<_> = centre.agents.iter().map(|agent| agent.id.0.as_str()).collect();
    assert_eq!((agents, centre.sites.len(), centre.queues.len()), (vec!["dorit"], 1, 2));
    assert_eq!(replay(&log, &["--print-centre", "--cities", "odesa"]).stdout, output.stdout);
}

#[test]
fn replay_result_counts_every_line() {
    let log = write_temp_file("result.tsv", LOG);
    let output = replay(&log, &["--local", "-o", "json"]);
    assert_eq!(output.status.code(), Some(0), "{}", text(&output.stderr));
    let result: serde_json::Value = serde_json::from_slice(&output.stdout).expect("JSON");
    assert_eq!((&result["data_lines"], &result["parsed"]), (&3.into(), &2.into()));
    assert_eq!(result["skipped"]["wrong-column-count"], 1);
    assert_eq!(result["real"]["service_level_negative"], 0.5);
    assert_eq!(result["first_skipped"]["wrong-column-count"], 4);
    let table = replay(&log, &["--local"]);
    assert!(text(&table.stdout).contains("wrong-column-count         1, first on line 4\n"));
}

#[test]
fn replay_reads_all_asterisk_queue_log_files() {
    let old = "1792889410|1792889408.1|support|NONE|ENTERQUEUE||0001001|1\n\
               1792889420|1792889408.1|support|Olena Tkach|CONNECT|10|1792889410.2|5\n";
    let new = "1792889480|1792889408.1|support|Olena Tkach|COMPLETECALLER|10|60|1\n\
               1792889500|1792889500.3|support|NONE|ENTERQUEUE||0001002|1\n\
               1792889503|1792889500.3|support|NONE|ABANDON|1|1|3\n";
    let files = [write_temp_file("queue_log", new), write_temp_file("queue_log.1", old)];
    let replay = |args: &[&str]| {
        let mut command = quorumcall();
        command.arg("replay").args(&files).args(args).output().expect("the binary starts")
    };
    let output = replay(&["--local", "-o", "json"]);
    assert_eq!(output.status.code(), Some(0), "{}", text(&output.stderr));
    let result: serde_json::Value = serde_json::from_slice(&output.stdout).expect("JSON");
    let support = serde_json::json!({
        "entered": 2, "answered": 1, "abandoned": 1, "waiting_s": 13, "talking_s": 60
    });
    assert_eq!(result["log"]["queues"]["support"], support);
    assert_eq!(result["log"]["agents"]["Olena Tkach"]["talking_s"], 60);
    assert_eq!((&result["parsed"], &result["replayed"]["offered"]), (&2.into(), &2.into()));
    let output = replay(&["--local", "--explain", "1792889500.3"]);
    assert!(text(&output.stdout).contains("support: 2 entered, 1 answered, 1 abandoned\n"));
    assert!(text(&output.stdout).contains("contact 1792889500.3\n"), "{}", text(&output.stdout));
}

#[test]
fn replay_is_deterministic() {
    let path = write_temp_file("alike.tsv", test_support::load_call_log());
    let output = replay(&path, &["--local", "-o", "json"]);
    let result: serde_json::Value = serde_json::from_slice(&output.stdout).expect("JSON");
    let lines = |value: &serde_json::Value| value.as_u64().expect("a number");
    let skipped = result["skipped"].as_object().expect("reasons").values().map(lines).sum::<u64>();
    assert_eq!(lines(&result["parsed"]) + skipped, lines(&result["data_lines"]));
    let replayed = &result["replayed"];
    assert_eq!(lines(&replayed["offered"]), lines(&result["real"]["offered"]));
    let ended = lines(&replayed["answered"]) + lines(&replayed["abandoned"]);
    assert_eq!(ended + lines(&replayed["waiting"]), lines(&replayed["offered"]));
    assert_eq!((&replayed["lost"], &replayed["double_offered"]), (&0.into(), &0.into()));
    assert_eq!(replay(&path, &["--local", "-o", "json"]).stdout, output.stdout);

    let contact = replayed["longest_waits"][0]["contact"].as_str().expect("a valid ID");
    let output = replay(&path, &["--local", "--explain", contact]);
    assert!(text(&output.stdout).contains("routing reason"), "{}", text(&output.stdout));
}

#[test]
fn legacy_encoding_must_be_specified() {
    let mut bytes = LOG.replace('\t', ";").into_bytes();
    let name = LOG.find("DORIT").expect("a name");
    bytes.splice(name..name + 5, *b"\xce\xeb\xe5\xed\xe0");
    let path = write_temp_file("windows-1251.csv", bytes);
    let output = replay(&path, &["--local"]);
    let stderr = text(&output.stderr);
    assert_eq!(output.status.code(), Some(2), "{stderr}");
    assert!(stderr.contains("line 2 is not UTF-8; it may be Олена (windows-1251)"), "{stderr}");
    assert!(stderr.contains("--encoding windows-1251"), "{stderr}");
    let output = replay(&path, &["--print-centre", "--encoding", "windows-1251"]);
    assert!(text(&output.stdout).contains("\"Олена\""), "{}", text(&output.stderr));
}

#[test]
fn failure_prints_code_reason_and_remedy_on_stderr() {
    let log = write_temp_file("failure.tsv", LOG);
    let header = LOG.split('\n').next().expect("a header");
    let nothing = write_temp_file("nothing.tsv", header);
    let no_agents = write_temp_file("nobody.tsv", LOG.replace("DORIT", "NO_SERVER"));
    let other = write_temp_file("other.tsv", "name\tage\nAnna\t30\n");
    let empty = write_temp_file("empty.tsv", "");
    let directory = PathBuf::from(env!("CARGO_TARGET_TMPDIR"));
    let missing = directory.join("missing.tsv");
    let long = "a".repeat(63);
    for (path, args, code, exit) in [
        (&missing, &[][..], "E-FILE-MISSING", 2),
        (&directory, &[], "E-FILE-IS-DIRECTORY", 2),
        (&other, &[], "E-NOT-A-CALL-LOG", 2),
        (&empty, &[], "E-NOT-A-CALL-LOG", 2),
        (&nothing, &[], "E-NO-CALLS", 2),
        (&no_agents, &[], "E-NO-AGENTS", 2),
        (&log, &["--local", "--explain", "nobody"], "E-NO-SUCH-CALL", 2),
        (&log, &["--cities", "kyiv,kyiv"], "E-BAD-CITIES", 2),
        (&log, &["--cities", &long], "E-BAD-CITIES", 2),
        (&log, &["--identity", "nobody.identity"], "E-BAD-IDENTITY", 2),
    ] {
        let output = replay(path, args);
        let stderr = text(&output.stderr);
        assert_eq!(output.status.code(), Some(exit), "{stderr}");
        assert!(stderr.starts_with(&format!("error {code}: ")), "{stderr}");
        assert!(stderr.contains("\n  why: ") && stderr.contains("\n  do:  "), "{stderr}");
        assert_eq!(text(&output.stdout), "");
    }
}

#[test]
fn usage_error_exits_2_and_help_exits_0() {
    for (args, exit) in
        [(&["replay"][..], 2), (&[], 2), (&["replay", "f", "--speed", "0"], 2), (&["--help"], 0)]
    {
        let output = quorumcall().args(args).output().expect("the binary starts");
        assert_eq!(output.status.code(), Some(exit), "{args:?}");
        assert_eq!(output.stdout.is_empty(), exit != 0, "{args:?}");
    }
}

#[test]
fn broken_pipe_is_not_an_error() {
    let log = write_temp_file("pipe.tsv", LOG);
    let (reader, writer) = std::io::pipe().expect("a pipe");
    drop(reader);
    let mut command = quorumcall();
    command.arg("replay").arg(log).arg("--print-centre").stdout(writer).stderr(Stdio::piped());
    let output = command.output().expect("the binary starts");
    assert_eq!(output.status.code(), Some(0));
    assert_eq!(text(&output.stderr), "");
}

#[test]
fn gateway_exits_on_startup_failure_with_unread_stderr() {
    let dir = tempfile::tempdir().expect("a folder");
    // The identity file does not exist.
    let config = "identity = \"none\"\nsite = \"kyiv\"\n[http]\nlisten = \"127.0.0.1:0\"\n";
    std::fs::write(dir.path().join("gateway.toml"), config).expect("writable");
    let (_reader, unread) = test_support::stalled_socket_pair();
    let mut command = quorumcall();
    command.args(["gateway", "run"]).current_dir(dir.path()).stderr(unread);
    assert_eq!(command.status().expect("the binary starts").code(), Some(2));
}

/// Writes an identity file into `dir` for a cluster whose only node is not running, and returns its
/// path.
fn identity(dir: &Path) -> PathBuf {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970").as_millis() as u64;
    let hour = 3_600_000;
    let validity = || Validity { not_before_ms: now - hour, not_after_ms: now + hour };
    let ca =
        CertificateAuthority::create(ClusterId(7), validity(), &mut rand::rng()).expect("keys");
    let olena = PrincipalId::new("olena").expect("a slug");
    let issued = ca.issue_to(&olena, validity(), &mut rand::rng()).expect("keys");
    let path = dir.join("olena.identity");
    issued.save_with_endpoints(&path, &["127.0.0.1:1".to_owned()]).expect("writable");
    path
}

#[test]
fn context_selects_cluster_by_name() {
    let home = tempfile::tempdir().expect("a folder");
    identity(home.path());
    let run = |args: &[&str], variable: Option<(&str, &str)>| {
        let mut command = quorumcall();
        command.args(args).current_dir(home.path()).env("HOME", home.path());
        for name in ["XDG_CONFIG_HOME", "QUORUMCALL_IDENTITY", "QUORUMCALL_CONTEXT"] {
            command.env_remove(name);
        }
        command.envs(variable).output().expect("the binary starts")
    };
    let ask = ["queue", "list", "--timeout", "200ms"];
    let reported = |output: &Output, code: &str| {
        let stderr = text(&output.stderr).to_owned();
        assert!(stderr.starts_with(&format!("error {code}: ")), "{stderr}");
        stderr
    };
    reported(&run(&ask, None), "E-IDENTITY-MISSING");
    let add = ["context", "add", "there", "--identity", "olena.identity", "-o", "json"];
    let added = run(&add, None);
    let json: serde_json::Value = serde_json::from_slice(&added.stdout).expect("JSON");
    let path = json["identity"].as_str().expect("a path");
    assert!(Path::new(path).is_absolute() && path.ends_with("/olena.identity"), "{path}");
    reported(&run(&add, None), "E-PRECONDITION");
    reported(&run(&ask, None), "E-IDENTITY-MISSING");
    reported(&run(&[&ask[..], &["--context", "there"]].concat(), None), "E-UNAVAILABLE");
    reported(&run(&ask, Some(("QUORUMCALL_CONTEXT", "there"))), "E-UNAVAILABLE");
    reported(&run(&ask, Some(("QUORUMCALL_CONTEXT", "nowhere"))), "E-NOT-FOUND");
    let used = run(&["context", "use", "there"], Some(("QUORUMCALL_IDENTITY", "other")));
    let stdout = text(&used.stdout);
    assert!(stdout.contains("QUORUMCALL_IDENTITY takes precedence"), "{stdout}");
    reported(&run(&ask, None), "E-UNAVAILABLE");
    let list = run(&["context", "list"], None);
    assert!(text(&list.stdout).contains("*       there"), "{}", text(&list.stdout));
    assert_eq!(run(&["context", "remove", "there"], None).status.code(), Some(0));
    reported(&run(&ask, None), "E-IDENTITY-MISSING");

    std::fs::write(home.path().join(".config/quorumcall/contexts.toml"), "?").expect("writable");
    reported(&run(&ask, None), "E-CONTEXTS");
    reported(&run(&add, None), "E-CONTEXTS");
}

#[test]
fn piped_output_defaults_to_english() {
    let home = tempfile::tempdir().expect("a folder");
    for (args, prefix) in [
        (&["--lang", "uk"][..], "помилка "),
        (&["--lang", "uk", "-o", "json"], "error "),
        (&[], "error "),
    ] {
        let mut command = quorumcall();
        command.args(["queue", "list"]).args(args).current_dir(home.path());
        command.env("HOME", home.path()).env("LC_ALL", "uk_UA.UTF-8");
        for name in ["XDG_CONFIG_HOME", "QUORUMCALL_IDENTITY", "QUORUMCALL_CONTEXT"] {
            command.env_remove(name);
        }
        let output = command.output().expect("the binary starts");
        let stderr = text(&output.stderr);
        assert!(stderr.starts_with(&format!("{prefix}E-IDENTITY-MISSING: ")), "{args:?}: {stderr}");
    }
}

#[test]
fn usage_errors_honour_lang_option() {
    for (line, prefix) in [
        ("queue lits --lang uk", "помилка: невідома команда «lits»\n"),
        ("queue list -o markdown --lang=ru", "ошибка: вывод в Markdown "),
        ("--lang uk node run --data here", "помилка: `node run` "),
        ("node check --lang uk", "помилка: бракує обов’язкових аргументів:\n  --data <DIR>\n"),
        ("queue lits --lang uk -o json", "error: unrecognized subcommand 'lits'\n"),
        ("queue lits", "error: unrecognized subcommand 'lits'\n"),
    ] {
        let output = quorumcall().args(line.split(' ')).env("LC_ALL", "uk_UA.UTF-8").output();
        let output = output.expect("the binary starts");
        assert_eq!(output.status.code(), Some(2), "{line}");
        let stderr = text(&output.stderr);
        assert!(stderr.starts_with(prefix), "{line}: {stderr}");
    }
}

#[test]
fn daemon_output_is_localised_under_both_binary_names() {
    let dir = tempfile::tempdir().expect("a folder");
    let standalone = dir.path().join("quorumcall-node");
    std::os::unix::fs::symlink(test_support::quorumcall_binary(), &standalone).expect("a link");
    for (data, is_alone) in [("alone", true), ("together", false)] {
        let run = |line: &str| {
            let mut command = if is_alone { Command::new(&standalone) } else { quorumcall() };
            if !is_alone {
                command.arg("node");
            }
            command.args(line.split(' ')).current_dir(dir.path()).env("LC_ALL", "uk_UA.UTF-8");
            command.output().expect("the binary starts")
        };
        let init = "init --cluster Test --site kyiv --listen 127.0.0.1:7400 --lang uk --data";
        let init = run(&format!("{init} {data}"));
        assert!(text(&init.stdout).starts_with("кластер Test ("), "{init:?}");
        // The node has never run: it has no data.
        for (more, prefix, finds) in [
            (" --lang uk", "каталог  ", "\nмітка: немає marker: "),
            ("", "directory   ", "\nmarker: marker is missing: "),
            (" --lang uk -o json", "{", "\"part\": \"marker\""),
        ] {
            let checked = run(&format!("check --data {data}{more}"));
            assert_eq!(checked.status.code(), Some(1), "{checked:?}");
            let table = text(&checked.stdout);
            assert!(table.starts_with(prefix) && table.contains(finds), "{more}: {table}");
        }
        let issue = "issue --authority none --principal anna --out anna.identity";
        for (more, prefix) in [
            (" --lang=uk", "помилка E-IDENTITY-FILE: не вдалося прочитати none\n  чому: "),
            ("", "error E-IDENTITY-FILE: cannot read none\n  why: "),
        ] {
            let refused = run(&format!("{issue}{more}"));
            assert_eq!(refused.status.code(), Some(3), "{refused:?}");
            assert!(text(&refused.stderr).starts_with(prefix), "{}", text(&refused.stderr));
        }
        let invalid = run("check --lang uk");
        assert_eq!(invalid.status.code(), Some(2), "{invalid:?}");
        assert!(text(&invalid.stderr).starts_with("помилка: бракує"), "{}", text(&invalid.stderr));
    }
}

#[test]
fn watch_reports_errors_and_exits_on_ctrl_c() {
    let dir = tempfile::tempdir().expect("a folder");
    let identity = identity(dir.path());
    let mut command = quorumcall();
    command.args(["queue", "list", "--timeout", "100ms", "--identity"]).arg(identity);
    command.arg("--watch=250ms").stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut watching = command.spawn().expect("the binary starts");
    let stderr = BufReader::new(watching.stderr.take().expect("piped"));
    let mut errors = stderr.lines().map_while(Result::ok);
    for _ in 0..2 {
        let reported =
            errors.find(|line| line.contains("error E-")).expect("the operation continues");
        assert!(reported.contains("Z: error E-UNAVAILABLE"), "{reported}");
    }
    let pid = Pid::from_child(&watching);
    kill_process(pid, Signal::INT).expect("the process is running");
    assert_eq!(watching.wait().expect("the process exits").code(), Some(0));
}

#[test]
fn watch_requires_read_only_command() {
    for (args, part) in [
        (&["site", "drain", "lviv", "--watch"][..], "--dry-run"),
        (&["context", "list", "--watch"], "only with commands that query a cluster"),
        (&["queue", "list", "--watch=1ms"], "between 250ms and 1h"),
    ] {
        let output = quorumcall().args(args).output().expect("the binary starts");
        assert_eq!(output.status.code(), Some(2), "{args:?}");
        assert!(text(&output.stderr).contains(part), "{}", text(&output.stderr));
    }
}
