//! Any machine of a centre that runs `quorumcall serve` can be thrown away.

mod machine;

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use phone_lab::network;
use rustix::process::Signal;
use serde_json::{Value, json};

use self::machine::Machine;
use crate::browser::agent::answer;
use crate::browser::chromium::Browser;
use crate::browser::conversations::wait_for_transcript;
use crate::browser::messaging::chat::widget::{ROOT, Widget, reply};
use crate::browser::page::Page;
use crate::mail::internet::{ACME, DOMAIN, Internet, SERVICES, replace_system_file};
use crate::orchestrated::Process;
use crate::web_user::PASSWORD;
use crate::world::{expect_success, json, voters, wait_for_listener, wait_until};

const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
const CENTRE: &str = "https://desk.example";

/// The centre's DNS zone. Its server rotates the addresses of a name.
struct Dns {
    records: PathBuf,
    server: Process,
}

impl Dns {
    fn start(internet: &Internet) -> Self {
        test_support::require_program("/usr/sbin/dnsmasq", "dnsmasq-base");
        let [records, resolver, log] =
            ["zone", "resolv.conf", "dns.log"].map(|it| internet.mail.path(it));
        fs::write(&records, "").unwrap();
        fs::write(&resolver, format!("nameserver {SERVICES}\n")).unwrap();
        replace_system_file("/etc/resolv.conf", &resolver);
        let mut server = Command::new("/usr/sbin/dnsmasq");
        server.args(["--keep-in-foreground", "--conf-file=/dev/null", "--pid-file", "--user=root"]);
        server.args(["--no-resolv", "--no-hosts", "--local=/#/", "--log-facility=-"]);
        let server = Process::spawn(server.arg(format!("--addn-hosts={}", records.display())), log);
        server.wait_for_log("read ");
        wait_for_listener("127.0.0.1:53");
        Self { records, server }
    }

    /// Lists each machine under its site's name and the centre's.
    fn publish(&self, machines: &[Machine]) {
        let line =
            |it: &Machine| format!("{} {}.desk.example desk.example\n", it.address(), it.site);
        fs::write(&self.records, machines.iter().map(line).collect::<String>()).unwrap();
        let reads = || self.server.log().matches("read ").count();
        let before = reads();
        self.server.signal(Signal::HUP);
        wait_until("the new DNS records", || reads() > before);
    }
}

/// Returns the options of the `quorumcall serve` command in `line`.
fn serve_options(line: &str) -> Vec<&str> {
    line.split_whitespace().skip(2).collect()
}

fn install_sites(internet: &Internet, dns: &Dns) -> [Machine; 3] {
    let mut machines = SITES.map(|site| Machine::boot(site, internet));
    dns.publish(&machines[..1]);
    let first = &mut machines[0];
    let place = [["--site", "kyiv"], ["--address", "kyiv.desk.example:7400"]];
    first.quorumcall.start(&[DOMAIN, ACME, place[0], place[1]].concat()).stop();
    // The other machines inherit the profile, which tolerates a busy computer.
    let file = first.quorumcall.path("node/node.toml");
    let mut settings: toml::Table = fs::read_to_string(&file).unwrap().parse().unwrap();
    settings.insert("profile".into(), "wan".into());
    fs::write(file, settings.to_string()).unwrap();
    first.serve(&["--asterisk"]);
    for index in 1..3 {
        dns.publish(&machines[..=index]);
        let line = machines[0]
            .quorumcall
            .run(&format!("cluster join-token --serve --site {}", SITES[index]));
        machines[index].serve(&[&serve_options(&line)[..], &["--asterisk"]].concat());
    }
    machines
}

/// Adds an agent to each site, named after it and outside the customers' queue, and the operator
/// Olena with an SSH key.
fn add_people(internet: &Internet, machine: &Machine) {
    let agent = |site| {
        format!(
            "[[agent]]\nid = '{site}'\nname = '{site}'\nhome_site = '{site}'\nphone = '{site}'\n\
             queues.reserve = 1\n"
        )
    };
    let others = "[[queue]]\nid = 'reserve'\nname = 'Reserve'\n[[principal]]\nid = 'olena'\nroles = ['operator']\n";
    let quorumcall = &machine.quorumcall;
    quorumcall.run("config owner file queue agent principal --yes --reason people");
    let centre = quorumcall.run("config export") + &SITES.map(agent).concat() + others;
    fs::write(quorumcall.home.path().join("people.toml"), centre).unwrap();
    quorumcall.run("apply -f people.toml --yes --reason people");
    for site in SITES {
        let link = quorumcall.run(&format!("identity invite {site}"));
        let invitation = link.trim().strip_prefix("/#welcome=").expect(&link);
        let body = json!({ "invitation": invitation, "password": PASSWORD }).to_string();
        let (origin, url) = (format!("Origin: {CENTRE}"), format!("{CENTRE}/seat/welcome"));
        internet.curl("root.pem", &["-H", &origin, "--json", &body, &url]);
    }
    let key = internet.mail.path("olena");
    let mut generate = Command::new("ssh-keygen");
    expect_success(generate.args(["-t", "ed25519", "-N", "", "-f"]).arg(&key).output().unwrap());
    let public = fs::read_to_string(key.with_extension("pub")).unwrap();
    let add = ["identity", "ssh-key", "add", "olena", "--key", public.trim()];
    expect_success(quorumcall.command(&add).output().unwrap());
}

/// Runs a command at `site` as Olena.
fn ssh(internet: &Internet, site: &str, line: &str) -> String {
    let mut ssh = Command::new("ssh");
    ssh.args(["-F", "none", "-o", "BatchMode=yes", "-o", "StrictHostKeyChecking=no"]);
    ssh.args(["-o", "UserKnownHostsFile=/dev/null", "-i"]).arg(internet.mail.path("olena"));
    expect_success(ssh.args([&format!("noc@{site}.desk.example"), line]).output().unwrap())
}

/// Waits until all sites vote, reach each other's PBXs, and serve both names with their own keys.
fn wait_until_complete(internet: &Internet, machines: &[Machine; 3]) {
    let query = |line| serde_json::from_str::<Value>(&machines[0].query(line)).unwrap_or_default();
    wait_until("three voters", || {
        let status = query("cluster status -o json");
        status["nodes"].is_array() && voters(&status).len() == 3
    });
    for kind in ["site-trunk", "https-name"] {
        wait_until(kind, || {
            let listed = query("service list -o json");
            let services = listed["services"].as_array().into_iter().flatten();
            services.filter(|it| it["kind"] == kind && it["state"] == "healthy").count() == 6
        });
    }
    let mut serials = machines.each_ref().map(|machine| {
        let route = format!("::{}:", machine.address());
        let serial = internet.serial(&format!("https://{}.desk.example", machine.site));
        for url in [CENTRE, &format!("{CENTRE}:8443/widgets/web/widget.js")] {
            assert_eq!(internet.serial_with(&["--connect-to", &route, url]), serial, "{url}");
        }
        serial
    });
    serials.sort();
    assert!(serials.is_sorted_by(|a, b| a < b), "{serials:?}");
}

/// Serves a chat and a call that arrive at `entry` with the agent at `desk`, while DNS still lists
/// the lost site.
async fn serve_customers(internet: &Internet, entry: &Machine, desk: &Machine) {
    let profile = tempfile::tempdir().unwrap();
    let browser = Browser::launch(Command::new("sh"), profile.path(), &["--no-proxy-server"]);
    let agent = Page::open(&browser, CENTRE);
    agent.resize(1366, 768, 1);
    agent.fill("textbox", "User name", desk.site);
    agent.fill("textbox", "Password", PASSWORD);
    agent.press("Enter");
    agent.find("heading", "Not ready");
    agent.press("Alt+R");
    agent.find("heading", "Available");

    let chat = format!("https://{}.desk.example:8443/widgets/web/", entry.site);
    let visitor = Widget(Page::open(&browser, &chat));
    visitor.wait_for_script(&format!("{ROOT}.querySelector('.launcher').click() ?? true"));
    visitor.send("Are you open?");
    visitor.transcript(1);
    ssh(
        internet,
        entry.site,
        &format!("agent move {} --to support --reason outage --yes", desk.site),
    );
    answer(&agent);
    reply(&agent, "Yes");
    assert_eq!(visitor.transcript(2), ["Are you open?", "Yes"]);
    wait_for_transcript(&agent, &["Are you open?", "Yes"]);
    agent.click("button", "End chat");
    agent.click("button", "Complete");

    let call = entry.caller.call("600");
    answer(&agent);
    let leg = desk.phone.next_incoming_call().await;
    leg.answer();
    call.until_hears(desk.site).await;
    leg.until_hears("ann").await;
    call.hang_up();
    agent.click("button", "Complete");
    agent.find("heading", "Available");
    desk.quorumcall.run(&format!("agent log-out {} --reason done --yes", desk.site));
}

#[test]
#[ignore = "takes several minutes; chaos-tests/before-release runs it"]
fn every_machine_is_lost_and_replaced_in_turn() {
    test_support::require_program("/usr/sbin/sshd", "openssh-server");
    network::run_isolated_alone(async || {
        let internet = Internet::start("127.0.0.1 localhost\n", 90 * 86_400);
        let dns = Dns::start(&internet);
        let mut machines = install_sites(&internet, &dns);
        add_people(&internet, &machines[0]);
        wait_until_complete(&internet, &machines);

        for (lost, site) in SITES.into_iter().enumerate() {
            machines[lost].cut_power();
            // From the second round, calls and SSH arrive at a replacement.
            let (entry, desk) = (&machines[(lost + 2) % 3], &machines[(lost + 1) % 3]);
            wait_until("the alarm", || {
                desk.query("alarm list").contains(&format!("site-lost:{site}"))
            });
            serve_customers(&internet, entry, desk).await;

            let line = desk.quorumcall.run(&format!("site replace {site}"));
            machines[lost] = Machine::boot(site, &internet);
            dns.publish(&machines);
            machines[lost].serve(&serve_options(&line));
            wait_until_complete(&internet, &machines);
        }

        for Machine { quorumcall, site, .. } in &machines {
            assert_eq!(voters(&json(&quorumcall.run("cluster status -o json"))), [4, 5, 6]);
            let contacts =
                json(&quorumcall.run("report contacts --from 1h --counted-as answered -o json"));
            assert_eq!(contacts["contacts"].as_array().map(Vec::len), Some(6), "{contacts}");
            let audit = ssh(&internet, site, "audit list");
            assert_eq!(audit.matches(" to support").count(), 3, "{audit}");
        }
    });
}
