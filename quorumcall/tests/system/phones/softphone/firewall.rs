//! A network that blocks UDP, without and with the coturn sample in `deploy/coturn`.

use std::fs;
use std::net::{Ipv4Addr, SocketAddrV4, TcpStream};
use std::process::{Child, Command, Stdio};

use phone_lab::network;

use super::laptop::Laptop;
use super::site::Site;
use super::{CENTRE_CONFIG, CUSTOMER, with_browsers};
use crate::phones::fixture::{PhoneFixture, poll_until};

const SAMPLE: &str = include_str!("../../../../../deploy/coturn/turnserver.conf");
/// The address at which the sample listens.
const TURN_ADDRESS: SocketAddrV4 = SocketAddrV4::new(Ipv4Addr::new(192, 0, 2, 20), 3478);
const SECRET: &str = "a-secret-for-this-test-only";

/// A running coturn, killed on drop.
struct Coturn(Child);

impl Coturn {
    fn start(centre: &PhoneFixture) -> Self {
        test_support::require_program("turnserver", "coturn");
        network::add_address((*TURN_ADDRESS.ip()).into());
        let [config, pid, database] =
            ["conf", "pid", "db"].map(|kind| centre.file(&format!("turn.{kind}")));
        let sample = SAMPLE.replace("CHANGE-ME", SECRET).replace("syslog", "log-file=stdout");
        fs::write(&config, sample).expect("writable");
        let mut command = Command::new("turnserver");
        command.args(["-c", &config, "--pidfile", &pid, "--db", &database]).stdout(Stdio::null());
        let coturn = Self(command.spawn().expect("coturn starts"));
        poll_until("coturn listens", || TcpStream::connect(TURN_ADDRESS).is_ok());
        coturn
    }
}

impl Drop for Coturn {
    fn drop(&mut self) {
        // The process may already have exited.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

#[test]
fn call_connects_only_through_turn_when_udp_is_blocked() {
    with_browsers(async || {
        let centre = PhoneFixture::bootstrap_with("softphone-turn", CENTRE_CONFIG);
        let mut kyiv = Site::kyiv(&centre);
        let customer = kyiv.asterisk.caller(CUSTOMER);
        let laptop = Laptop::start(&centre, "anna");
        laptop.host.block("udp");
        let anna = laptop.start_shift(&centre, &kyiv);

        // Without a media path, the customer keeps the music and the queue position.
        let call = customer.call("600");
        anna.perform("Answer");
        anna.find("button", "Go available");
        centre.wait_for_queue_length(1);
        call.until_hears("music").await;

        let _coturn = Coturn::start(&centre);
        // Use the gateway settings from the sample's header.
        let settings: Vec<_> =
            SAMPLE.lines().filter_map(|line| line.strip_prefix("#     ")).collect();
        fs::write(centre.file("pbx-kyiv/turn.secret"), SECRET).expect("writable");
        kyiv.gateway.kill();
        anna.wait_for_softphone("connecting");
        kyiv.gateway.append_config(&settings.join("\n"));
        kyiv.gateway.start();
        centre.must_succeed(&[
            "gateway",
            "check",
            "--config",
            &centre.file("pbx-kyiv/gateway.toml"),
        ]);
        anna.go_available();
        anna.answer(&call).await;
        anna.reload();
        anna.until_talking(&call).await;
        anna.end_call(&call).await;
    });
}
