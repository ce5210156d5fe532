//! Callbacks that keep the caller's queue position.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::thread;
use std::time::Duration;

use phone_lab::{Asterisk, Dial, with_asterisk};

use crate::phones::fixture::PhoneFixture;
use crate::phones::kyiv_config;

/// The mock CRM's response to a customer lookup. It names a preferred agent who has left.
const CRM_RESPONSE: &str =
    r#"{"priority":9,"preferred_agent":"vera","attributes":{"customer":"4711"}}"#;

/// Starts a mock CRM that returns `CRM_RESPONSE` for every customer, and returns its URL.
pub fn start_crm() -> String {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a port");
    let url = format!("http://{}/", listener.local_addr().expect("bound"));
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            thread::spawn(move || serve_request(stream));
        }
    });
    url
}

/// Serves one HTTP request to the mock CRM.
fn serve_request(stream: TcpStream) -> Option<()> {
    let mut stream = BufReader::new(stream);
    let mut head = String::new();
    while !head.ends_with("\r\n\r\n") {
        if stream.read_line(&mut head).ok()? == 0 {
            return None;
        }
    }
    let length = head.lines().find_map(|line| line.strip_prefix("content-length: "));
    stream.read_exact(&mut vec![0; length?.parse().ok()?]).ok()?;
    let length = CRM_RESPONSE.len();
    let answer = format!(
        "HTTP/1.1 200 OK\r\nContent-Length: {length}\r\nConnection: close\r\n\r\n{CRM_RESPONSE}"
    );
    stream.get_mut().write_all(answer.as_bytes()).ok()
}

#[test]
fn callback_keeps_queue_position_and_ends_with_survey() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("callback");
        centre.apply(&format!(
            "[[queue]]\nid = \"support\"\nname = \"Support\"\ncool_down = \"0s\"\nwrap_up = \"0s\"\n\
             lookup_url = \"{}\"\nlookup_within = \"5s\"\nlookup_addresses = [\"127.0.0.1\"]\n",
            start_crm()
        ));
        let long = Duration::from_millis(800);
        let kyiv = kyiv_config().prompt("how-was-it", long).prompt("press-1", long);
        let kyiv = kyiv.prompt("queue-youarenext", long);
        let survey = ("Set(QC_SURVEY=)", "Set(QC_SURVEY=${DB(survey/sound)})");
        let kyiv = Asterisk::start(kyiv.substitute("extensions.conf", survey.0, survey.1));
        kyiv.run_cli("database put survey sound how-was-it");
        let offers = "announce_every = \"1s\"\ncallback_sound = \"press-1\"";
        let mut connector = centre.start_connector_with("kyiv", &kyiv, offers);
        let (anna, ann) = (kyiv.phone("anna"), kyiv.caller("ann"));

        let call = ann.dial(Dial::to("600").from("+380441234567"));
        call.until_hears("music").await;
        call.until_hears("press-1").await;
        call.send_dtmf("1");
        call.until_ended().await;
        let contact = centre.wait_for_only_contact();
        centre.wait_for_attribute(&contact, "customer", "4711");
        // The number is stored in the cluster, so a restarted connector can still place the
        // callback.
        connector.kill();
        connector.start();

        anna.call("*45").until_ended().await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        let back = ann.next_incoming_call().await;
        back.answer();
        back.until_hears("anna").await;
        annas.until_hears("ann").await;
        annas.hang_up();
        back.until_hears("how-was-it").await;
        back.send_dtmf("4");
        back.until_ended().await;
        connector.wait_for_any_log("CsatReceived(75)");
        assert_eq!(centre.wait_until_closed(&contact), ("handled".into(), "anna".into()));
    });
}
