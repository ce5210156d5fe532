//! The samples in `deploy/proxy`, each run by the real proxy in front of a gateway.

use std::fs::{self, File};
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use rcgen::{CertifiedKey, generate_simple_self_signed};
use serde_json::json;
use test_support::{ClusterPermit, require_cached, require_program};

use crate::http::Gateway;
use crate::probing::{EMAIL, Process, bootstrap, get, wait_for_text};
use crate::web_user::PASSWORD;
use crate::world::{TEST_TIMEOUT, World, loopback_ip, reserve_address, text};

const HOST: &str = "kyiv.desk.example";
/// The source addresses of two clients. Proxies connect from 127.0.0.1.
const CLIENTS: [&str; 2] = ["127.0.0.21", "127.0.0.22"];
const FORGED: &str = "X-Forwarded-For: 192.0.2.66";
/// The main configuration that includes the nginx sample, and keeps all files in one directory.
const NGINX_MAIN: &str = "daemon off; master_process off; pid nginx.pid; events {}
    http {
        access_log off; client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp;
        uwsgi_temp_path tmp; scgi_temp_path tmp; include nginx.conf;
    }";

#[derive(Clone, Copy, Debug)]
pub enum Proxy {
    Nginx,
    Traefik,
    Haproxy,
}

impl Proxy {
    fn command(self, dir: &Path) -> Command {
        let (program, args): (PathBuf, &[&str]) = match self {
            Self::Nginx => {
                require_program("/usr/sbin/nginx", "nginx");
                fs::write(dir.join("main.conf"), NGINX_MAIN).expect("writable");
                ("/usr/sbin/nginx".into(), &["-p", ".", "-e", "stderr", "-c", "main.conf"])
            }
            Self::Traefik => (require_cached("servers/bin/traefik"), &["--configFile=traefik.yml"]),
            Self::Haproxy => {
                require_program("/usr/sbin/haproxy", "haproxy");
                ("/usr/sbin/haproxy".into(), &["-db", "-n", "100", "-f", "haproxy.cfg"])
            }
        };
        let log = File::create(dir.join("proxy.log")).expect("writable");
        let mut command = Command::new(program);
        command.args(args).current_dir(dir).stdout(log.try_clone().expect("a file")).stderr(log);
        command
    }
}

/// A gateway without a certificate, behind a proxy that terminates TLS.
pub struct ProxiedGateway {
    pub gateway: Gateway,
    certificate: PathBuf,
    _proxy: Process,
}

impl ProxiedGateway {
    pub fn start(world: &World, proxy: Proxy) -> Self {
        let (public, private) = (reserve_address(), reserve_address());
        let (_, port) = public.rsplit_once(':').expect("a port");
        let url = format!("https://{HOST}:{port}");
        let settings = format!("trusted_proxies = [\"127.0.0.1\"]\n[pages]\naddress = \"{url}\"\n");
        let mut gateway = Gateway::serve(world, "kyiv", &private, &settings);
        gateway.web_app_url = url;
        wait_for_text("200 ok", || get(&private, "/readyz"));

        let dir = world.data_path(&format!("proxy-{port}"));
        fs::create_dir(&dir).expect("writable");
        let CertifiedKey { cert, signing_key } =
            generate_simple_self_signed([HOST.to_owned()]).expect("a certificate");
        fs::write(dir.join("desk.pem"), cert.pem()).expect("writable");
        fs::write(dir.join("desk.pem.key"), signing_key.serialize_pem()).expect("writable");
        let samples = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../deploy/proxy"));
        for sample in samples.expect("the samples").map(|entry| entry.expect("a sample")) {
            let config = fs::read_to_string(sample.path())
                .expect("a sample")
                .replace(":443", &public)
                .replace("listen 443", &format!("listen {public}"))
                .replace("127.0.0.1:8080", &private)
                .replace("/etc/ssl/quorumcall", &dir.to_string_lossy())
                .replace("/etc/traefik", &dir.to_string_lossy())
                .replace("    user haproxy\n    group haproxy\n", "");
            fs::write(dir.join(sample.file_name()), config).expect("writable");
        }
        let _proxy = Process(proxy.command(&dir).spawn().expect("the proxy starts"));
        let proxied = Self { gateway, certificate: dir.join("desk.pem"), _proxy };
        wait_for_text("HTTP/2 200", || run(&mut proxied.curl(CLIENTS[0], &proxied.url("/readyz"))));
        proxied
    }

    fn url(&self, path: &str) -> String {
        format!("{}{path}", self.gateway.web_app_url)
    }

    /// Prepares a request from the address `client`, with a forged `X-Forwarded-For`.
    fn curl(&self, client: &str, url: &str) -> Command {
        let mut curl = Command::new("curl");
        curl.args(["-sSiN", "--noproxy", "*", "--interface", client, "-H", FORGED, url]);
        curl.args(["--connect-to", &format!("{HOST}::{}:", loopback_ip())]);
        curl.args(["--max-time", &TEST_TIMEOUT.as_secs().to_string()]);
        curl.args(["-H", &format!("Origin: {}", self.url("")), "--cacert"]).arg(&self.certificate);
        curl
    }

    /// Posts an invitation to `url`, and returns the response with its headers.
    fn redeem(&self, client: &str, url: &str, invitation: &str) -> String {
        let body = json!({ "invitation": invitation, "password": PASSWORD }).to_string();
        run(self.curl(client, url).args(["--json", &body]))
    }
}

fn run(curl: &mut Command) -> String {
    let output = curl.output().expect("curl starts");
    [text(&output.stdout), text(&output.stderr)].concat()
}

fn check_sign_in_and_audit_log(world: &World, proxied: &ProxiedGateway) {
    let direct = format!("http://{}/seat/welcome", proxied.gateway.address);
    for (client, url) in CLIENTS.into_iter().zip([proxied.url("/seat/welcome"), direct]) {
        let link = world.must_run(&["identity", "invite", "olena", "--address", &proxied.url("")]);
        let (_, invitation) = link.trim().split_once("#welcome=").expect("an invitation");
        let response = wait_for_text("qc_session=", || proxied.redeem(client, &url, invitation));
        assert!(response.contains("; Secure") && response.contains("x-request-id"), "{response}");
        let audit = wait_for_text(client, || world.must_run(&["audit", "list", "-o", "json"]));
        assert!(!audit.contains("192.0.2.66"), "{audit}");
    }
}

fn check_events_are_not_buffered(proxied: &ProxiedGateway, key: &str) {
    let mut curl = proxied.curl(CLIENTS[0], &proxied.url("/v1/events"));
    let mut curl = Process(curl.args(["-H", key]).stdout(Stdio::piped()).spawn().expect("curl"));
    let mut lines =
        BufReader::new(curl.0.stdout.take().expect("a pipe")).lines().map_while(Result::ok);
    assert!(lines.any(|line| line == ":"), "no keep-alive comment arrived");
    let mut put = proxied.curl(CLIENTS[0], &proxied.url("/v1/contacts/t-1"));
    let response = run(put.args(["-X", "PUT", "-H", key, "--json", EMAIL]));
    assert!(lines.any(|line| line.contains("contact.enqueued")), "{response}");
}

fn check_rate_limit_is_per_client(proxied: &ProxiedGateway) {
    let url = proxied.url("/seat/welcome");
    // curl repeats the request for each number. An address may fail 100 times.
    let responses = proxied.redeem(CLIENTS[0], &format!("{url}#[1-130]"), "wrong");
    assert!(responses.contains("HTTP/2 429"), "{responses}");
    let responses = proxied.redeem(CLIENTS[1], &format!("{url}#[1-3]"), "wrong");
    assert!(responses.contains("HTTP/2 401") && !responses.contains("HTTP/2 429"), "{responses}");
}

fn check_sample(proxy: Proxy) {
    let _turn = ClusterPermit::acquire_loaded();
    let (world, key) = bootstrap(&format!("proxy-{proxy:?}"));
    let proxied = ProxiedGateway::start(&world, proxy);
    check_sign_in_and_audit_log(&world, &proxied);
    check_events_are_not_buffered(&proxied, &key);
    check_rate_limit_is_per_client(&proxied);
}

#[test]
fn nginx_forwards_events_and_client_addresses() {
    check_sample(Proxy::Nginx);
}

#[test]
fn traefik_forwards_events_and_client_addresses() {
    check_sample(Proxy::Traefik);
}

#[test]
fn haproxy_forwards_events_and_client_addresses() {
    check_sample(Proxy::Haproxy);
}
