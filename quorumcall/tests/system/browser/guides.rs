//! Runs the commands in the HTTP, web app and wallboard guides verbatim in a shell, substituting only
//! addresses and IDs. The `package` test binary runs the commands that need systemd.

use std::env;
use std::fs::{self, File};
use std::io::{BufRead, BufReader, Write};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::time::Instant;

use rustix::process::{Pid, Signal, geteuid, kill_process_group};
use serde_json::{Value, json};
use test_support::{ClusterPermit, quorumcall_binary};

use crate::browser::chromium::Browser;
use crate::receiver::start_receiver;
use crate::world::{TEST_TIMEOUT, json as parsed, reserve_address, wait_for_listener};

const HTTP_GUIDE: &str = include_str!("../../../../docs/http.md");
const WEB_APP_GUIDE: &str = concat!(
    include_str!("../../../../docs/pages.md"),
    include_str!("../../../../docs/supervisors/wallboard.md")
);
/// Prefixes that identify a code block in a guide as shell commands. Other code blocks are file
/// contents or responses.
const COMMAND_PREFIXES: [&str; 7] =
    ["cat >", "chown ", "chromium ", "curl ", "key=", "quorumcall ", "systemctl "];
/// Marker that the test shell prints after each command's output.
const END_MARKER: &str = "that was all";
/// Marker that the test shell prints last if a command fails. End of output is not a reliable
/// signal, because background processes may keep running.
const FAILURE_MARKER: &str = "that did not work";
/// Headless browser command, with background networking disabled.
const CHROMIUM: &str = "chromium-headless-shell --disable-gpu --disable-background-networking \
    --user-data-dir=browser --dump-dom";
/// Configuration for the additional agents and principals that the HTTP and web app guides mention.
const EXTRA_CONFIG: &str = r#"
[[agent]]
id = "anna"
name = "Anna"
home_site = "kyiv"
queues = { support = 1 }
capacity = { email = 1 }

[[principal]]
id = "setup"
roles = ["admin"]

[[principal]]
id = "hooks"
roles = ["gateway"]
"#;

/// A shell whose remaining processes are killed on drop.
struct Shell {
    bash: Child,
    stdout: BufReader<ChildStdout>,
    errors: PathBuf,
}

impl Drop for Shell {
    fn drop(&mut self) {
        // The process group may already have exited.
        let _ = kill_process_group(Pid::from_child(&self.bash), Signal::KILL);
        let _ = self.bash.wait();
    }
}

impl Shell {
    fn open(dir: &Path) -> Self {
        let program = Path::new(quorumcall_binary());
        let programs = program.parent().expect("a folder").display();
        let path = format!("{programs}:{}", env::var("PATH").expect("PATH is set"));
        let errors = dir.join("errors");
        let mut bash = Command::new("bash")
            .args(["-euo", "pipefail"])
            .current_dir(dir)
            .env("PATH", path)
            .env_remove("QUORUMCALL_IDENTITY")
            .env("no_proxy", "*")
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(File::create(&errors).expect("writable"))
            .process_group(0)
            .spawn()
            .expect("bash");
        let stdout = BufReader::new(bash.stdout.take().expect("the stream is piped"));
        let mut shell = Self { bash, stdout, errors };
        shell.run(&format!("trap \"echo; echo '{FAILURE_MARKER}'\" EXIT"));
        shell
    }

    /// Runs `commands` and returns their output.
    fn run(&mut self, commands: &str) -> String {
        let mut typed = self.bash.stdin.as_ref().expect("the stream is piped");
        // Redirect stdin so that the commands cannot consume later input.
        writeln!(typed, "{{\n{commands}\n}} </dev/null\necho\necho '{END_MARKER}'")
            .expect("the peer is reading");
        let mut printed = String::new();
        loop {
            let mut line = String::new();
            let bytes = self.stdout.read_line(&mut line).expect("UTF-8");
            match line.trim_end() {
                END_MARKER => return printed,
                last if last == FAILURE_MARKER || bytes == 0 => {
                    let errors = fs::read_to_string(&self.errors).unwrap_or_default();
                    panic!("{commands}\n{FAILURE_MARKER}: {printed}{errors}");
                }
                _ => printed += &line,
            }
        }
    }
}

/// The commands from a documentation page that the test has not run yet.
struct Guide {
    blocks: Vec<&'static str>,
    /// Commands that appear inline in the guide's text, rather than in code blocks.
    inline_commands: Vec<String>,
}

impl Guide {
    fn of(page: &'static str) -> Self {
        let parts = || page.split("```");
        let blocks = parts().skip(1).step_by(2).filter_map(|block| block.strip_prefix('\n'));
        let is_typed =
            |text: &&str| COMMAND_PREFIXES.iter().any(|command| text.starts_with(command));
        let codes = parts().step_by(2).flat_map(|text| text.split('`').skip(1).step_by(2));
        let lines = codes.filter(|code| {
            ["curl ", "curl\n", "quorumcall webhook lookup-secret"]
                .iter()
                .any(|command| code.starts_with(command))
        });
        Self {
            blocks: blocks.filter(is_typed).collect(),
            inline_commands: lines.map(|line| line.replace('\n', " ")).collect(),
        }
    }

    /// Removes and returns the guide's code block that starts with `prefix`.
    fn take_block(&mut self, prefix: &str) -> &'static str {
        let at = self.blocks.iter().position(|block| block.starts_with(prefix));
        self.blocks.remove(at.unwrap_or_else(|| panic!("no block begins with {prefix:?}")))
    }

    /// Removes and returns the guide's inline command that starts with `prefix`.
    fn take_inline_command(&mut self, prefix: &str) -> String {
        let at = self.inline_commands.iter().position(|line| line.starts_with(prefix));
        self.inline_commands.remove(at.unwrap_or_else(|| panic!("no line begins with {prefix:?}")))
    }
}

/// Polls until `condition` returns `true`. Panics with `description` on timeout.
fn wait_until(description: &str, mut condition: impl FnMut() -> bool) {
    let start = Instant::now();
    while !condition() {
        assert!(start.elapsed() < TEST_TIMEOUT, "timed out: {description}");
        test_support::back_off(start);
    }
}

#[test]
fn http_and_web_app_guides_work_as_documented() {
    for program in ["bash", "curl", "python3"] {
        test_support::require_program(program, program);
    }
    Browser::require();
    let _turn = ClusterPermit::acquire_idle();
    let dir = test_support::folder(env!("CARGO_TARGET_TMPDIR"), "guides");
    let (node, gateway, pages) = (reserve_address(), reserve_address(), reserve_address());
    let (hook, deliveries) = start_receiver();
    let put_in = |commands: &str| {
        let commands =
            commands.replace("127.0.0.1:7400", &node).replace("127.0.0.1:8080", &gateway);
        // The receiver is on a private address, which must be allowed explicitly.
        let hook = format!("http://{hook}/hook");
        commands
            .replace(
                "--url https://crm.example/hook",
                &format!("--url {hook} --allow-address 127.0.0.1"),
            )
            .replace(
                r#""url": "https://crm.example/hook""#,
                &format!(r#""url": "{hook}", "addresses": ["127.0.0.1"]"#),
            )
    };
    let (mut programs, mut shell) = (Guide::of(HTTP_GUIDE), Shell::open(&dir));

    // The five-minute quick start.
    shell.run(&put_in(programs.take_block("quorumcall node init")));
    wait_until("the node leads", || {
        let status = shell.run("quorumcall cluster status -o json || echo null");
        serde_json::from_str::<Value>(&status).is_ok_and(|it| it["leader"] == 1)
    });
    shell.run(programs.take_block("cat >first.toml"));
    shell.run(&put_in(programs.take_block("quorumcall identity issue web-kyiv")));
    wait_for_listener(&gateway);
    shell.run(programs.take_block("key="));
    let mut put = put_in(programs.take_block("curl -X PUT http://127.0.0.1:8080/v1/contacts"));
    let printed = shell.run(&put);
    assert!(printed.contains(r#""state":"queued""#), "{printed}");
    let events = put_in(&programs.take_inline_command("curl -N"));
    shell.run(&format!("{events} >events &"));
    // The subscription races with the contact, so keep enqueuing.
    wait_until("the next contact is told", || {
        put = put.replace("ticket-", "ticket-1");
        shell.run(&put);
        fs::read_to_string(dir.join("events")).is_ok_and(|told| told.contains("ticket-1"))
    });
    let page =
        shell.run(&put_in(&programs.take_inline_command("curl http://127.0.0.1:8080/v1/errors")));
    assert!(page.contains("contact"), "{page}");
    let secret = shell.run(&programs.take_inline_command("quorumcall webhook lookup-secret"));
    assert!(secret.starts_with("whsec_"), "{secret}");
    let report = shell.run(&put_in(programs.take_block("curl \"http://127.0.0.1:8080/v1/reports")));
    assert!(report.contains(r#""rows":["#), "{report}");

    // A gateway that may deliver webhooks and serves the web app.
    let lobby = WEB_APP_GUIDE.split("```\n").find(|block| block.contains("id = \"lobby\""));
    // A centre file may refer only to objects that it defines.
    let first = fs::read_to_string(dir.join("first.toml")).expect("the centre's file");
    let others = format!("{first}\n{EXTRA_CONFIG}\n{}", lobby.expect("a principal"));
    fs::write(dir.join("others.toml"), others).expect("writable");
    shell.run(&format!(
        "quorumcall apply -f others.toml --yes --reason test
        quorumcall identity issue hooks --out hooks.identity
        sed 's/gateway.identity/hooks.identity/; s/{gateway}/{pages}/' gateway.toml >hooks.toml
        printf '[pages]\\naddress = \"http://{pages}\"\\n' >>hooks.toml
        quorumcall gateway run --config hooks.toml &
        admin_key=$(quorumcall identity key add setup --name test)"
    ));
    wait_for_listener(&pages);

    let printed = shell.run(&put_in(programs.take_block("quorumcall webhook add")));
    assert!(printed.contains("crm accepted the test event"), "{printed}");
    let delivery = deliveries.recv_timeout(TEST_TIMEOUT).expect("the send succeeds");
    fs::write(dir.join("headers"), json!(delivery.headers).to_string()).expect("writable");
    fs::write(dir.join("body"), &delivery.body).expect("writable");
    let (_, code) = HTTP_GUIDE.split_once("```python\n").expect("a program");
    let (code, _) = code.split_once("```").expect("the block is terminated");
    let is_genuine =
        "print(is_genuine(open('webhook.secret').read(), json.load(open('headers')), body))";
    let printed = shell.run(&format!(
        "python3 - <<'END'\n{code}\nimport json\nbody = open('body', 'rb').read()\n{is_genuine}\nEND"
    ));
    assert_eq!(printed.trim(), "True");

    shell.run("quorumcall webhook remove crm --yes --reason test");
    let printed =
        shell.run(&put_in(programs.take_block("curl -X PUT http://127.0.0.1:8080/v1/webhooks")));
    assert!(printed.contains(r#""secret":"whsec_"#), "{printed}");

    let keys = programs.take_block("quorumcall identity key add crm --name \"import at night\"");
    let (add, revoke) =
        keys.split_once("quorumcall identity key revoke").expect("the guide revokes the key");
    assert!(shell.run(add).contains("import at night"), "the item is listed");
    let listed = parsed(&shell.run("quorumcall identity key list -o json"));
    let mut listed = listed["keys"].as_array().expect("keys").iter();
    let night = listed.find(|key| key["name"] == "import at night").expect("the entry exists");
    let id = night["id"].as_str().expect("a valid ID");
    shell.run(&format!("quorumcall identity key revoke {}", revoke.replace("5f2b01c47a9e", id)));
    assert_eq!(
        (programs.blocks, programs.inline_commands),
        (Vec::new(), Vec::new()),
        "all examples were run"
    );

    let mut guide = Guide::of(WEB_APP_GUIDE);
    let link = shell.run(guide.take_block("quorumcall identity invite anna"));
    assert!(link.contains("/#welcome=qi_"), "{link}");
    let key = shell.run(guide.take_block("quorumcall identity key add lobby"));
    assert!(key.starts_with("qc_"), "{key}");
    let wall = guide.take_block("chromium --kiosk");
    let wall = wall.replace("https://kyiv.desk.example:8443", &format!("http://{pages}"));
    // Chromium does not start as root with the sandbox enabled.
    let sandbox = if geteuid().is_root() { " --no-sandbox" } else { "" };
    let page = shell.run(&wall.replace("chromium", &format!("{CHROMIUM}{sandbox}")));
    assert!(page.contains("<title>Quorumcall</title>"), "{page}");
    for systemd in ["quorumcall identity issue web-kyiv", "chown quorumcall-gateway"] {
        guide.take_block(systemd);
    }
    assert_eq!(
        (guide.blocks, guide.inline_commands),
        (Vec::new(), Vec::new()),
        "all examples were run"
    );
}
