//! Failures of the page, the laptop, the gateway and Asterisk during a conversation.

use std::time::Duration;

use phone_lab::{Asterisk, Call};
use tokio::time::sleep;

use super::laptop::Laptop;
use super::site::Site;
use super::tab::Tab;
use super::{CENTRE_CONFIG, CUSTOMER, with_browsers};
use crate::phones::fixture::{PhoneFixture, poll_until};

/// A failure that a conversation survives without any action by the agent.
#[derive(Clone, Copy, Debug)]
pub enum Failure {
    Reload,
    SecondTab,
    GatewayRestart,
    MicrophoneUnplugged,
    AddressChange,
    NetworkOutage(Duration),
    Sleep(Duration),
}

impl Failure {
    pub const ALL: [Self; 7] = [
        Self::Reload,
        Self::SecondTab,
        Self::GatewayRestart,
        Self::MicrophoneUnplugged,
        Self::AddressChange,
        Self::NetworkOutage(Duration::from_secs(5)),
        Self::Sleep(Duration::from_secs(8)),
    ];

    /// Injects the failure, waits for the conversation to recover, and returns how long the customer
    /// did not hear the agent.
    pub async fn inject(
        self,
        site: &mut Site,
        laptop: &Laptop,
        tab: &mut Tab<'_>,
        call: &Call,
    ) -> Duration {
        let old_legs = site.softphone_legs();
        call.measure_silence(tab.user);
        match self {
            Self::Reload => tab.reload(),
            Self::SecondTab => {
                let second = tab.duplicate();
                second.until_hears(CUSTOMER);
                tab.wait_for_all(&["Calls use another tab or browser"]);
                tab.wait_for_connections("");
                *tab = second;
            }
            Self::GatewayRestart => {
                site.gateway.kill();
                tab.until_talking(call).await;
                site.gateway.start();
                poll_until("the page is rung again", || site.softphone_legs() != old_legs);
            }
            Self::MicrophoneUnplugged => {
                tab.set_microphone_error(Some("NotFoundError"));
                tab.wait_for_all(&["No microphone found"]);
                call.until_silent().await;
                tab.until_hears(CUSTOMER);
                tab.set_microphone_error(None);
            }
            Self::AddressChange => laptop.host.set_address(3),
            Self::NetworkOutage(duration) => {
                laptop.host.block("tcp, udp");
                tokio::join!(sleep(duration), call.until_silent());
                laptop.host.unblock();
            }
            Self::Sleep(duration) => {
                let _asleep = laptop.browser.suspend();
                tokio::join!(sleep(duration), call.until_silent());
            }
        }
        until_recovered(site, tab, call).await;
        call.silence()
    }
}

/// Waits until the conversation continues on a single leg at `site`.
async fn until_recovered(site: &Site, tab: &Tab<'_>, call: &Call) {
    tab.until_talking(call).await;
    tab.wait_for_softphone("ready");
    poll_until("one softphone leg remains", || site.softphone_legs().len() == 1);
    tab.wait_for_connections("connected");
    tab.until_talking(call).await;
}

/// Kills the gateway of `from`, waits until the page's audio goes through `to`, and returns how long
/// the customer did not hear the agent.
pub async fn fail_over(from: &mut Site, to: &Site, tab: &Tab<'_>, call: &Call) -> Duration {
    assert_eq!(from.softphone_legs().len(), 1, "the page starts at its own site");
    call.measure_silence(tab.user);
    from.gateway.kill();
    until_recovered(to, tab, call).await;
    poll_until("the old leg ends", || from.softphone_legs().is_empty());
    tab.until_talking(call).await;
    call.silence()
}

#[test]
fn conversation_survives_page_laptop_and_gateway_failures() {
    with_browsers(async || {
        let centre = PhoneFixture::bootstrap_with("softphone-failures", CENTRE_CONFIG);
        let mut kyiv = Site::kyiv(&centre);
        let customer = kyiv.asterisk.caller(CUSTOMER);
        let laptop = Laptop::start(&centre, "anna");
        let mut anna = laptop.start_shift(&centre, &kyiv);
        let call = anna.take_call(&customer).await;
        let contact = centre.wait_for_only_contact();

        // A reload preserves mute and hold.
        anna.perform("Mute");
        call.until_silent().await;
        centre
            .cli()
            .watch_until(&["contact", "show", &contact], |json| json["live"]["muted"] == true);
        anna.reload();
        anna.until_hears(CUSTOMER);
        assert!(call.audible_voices().await.is_empty());
        anna.perform("Unmute");
        anna.until_talking(&call).await;
        anna.perform("Hold");
        call.until_hears("music").await;
        anna.reload();
        anna.wait_for_connections("connected");
        poll_until("the old leg ends", || kyiv.softphone_legs().len() == 1);
        call.until_hears("music").await;
        anna.perform("Resume");
        anna.until_talking(&call).await;

        // Muting needs no gateway, and outlasts the replacement of the leg.
        let old_legs = kyiv.softphone_legs();
        kyiv.gateway.kill();
        anna.perform("Mute");
        call.until_silent().await;
        kyiv.gateway.start();
        poll_until("the old leg ends", || !kyiv.softphone_legs().contains(&old_legs[0]));
        anna.until_hears(CUSTOMER);
        assert!(call.audible_voices().await.is_empty());
        anna.reload();
        anna.until_hears(CUSTOMER);
        assert!(call.audible_voices().await.is_empty());
        anna.perform("Unmute");
        until_recovered(&kyiv, &anna, &call).await;

        for failure in Failure::ALL {
            let silence = failure.inject(&mut kyiv, &laptop, &mut anna, &call).await;
            println!("{failure:?}: {silence:.2?} of silence");
        }
        anna.end_call(&call).await;
        assert_eq!(centre.wait_until_closed(&contact), ("handled".into(), "anna".into()));
    });
}

#[test]
fn cross_site_conversation_survives_death_of_agents_gateway() {
    with_browsers(async || {
        let centre = PhoneFixture::with_three_nodes("softphone-failover", CENTRE_CONFIG);
        let [kyiv, mut lviv] = Site::kyiv_and_lviv(&centre);
        let customer = kyiv.asterisk.caller(CUSTOMER);
        let laptop = Laptop::start(&centre, "lena");
        let lena = laptop.start_shift(&centre, &lviv);
        let call = lena.take_call(&customer).await;
        let contact = centre.wait_for_only_contact();

        let silence = fail_over(&mut lviv, &kyiv, &lena, &call).await;
        println!("failover: {silence:.2?} of silence");
        lviv.asterisk.kill();
        lena.hold_and_resume(&call).await;
        lena.end_call(&call).await;
        assert_eq!(centre.wait_until_closed(&contact), ("handled".into(), "lena".into()));
        lena.take_call(&customer).await;
    });
}

#[test]
fn agent_takes_calls_after_blocked_microphone_pbx_restart_and_long_sleep() {
    with_browsers(async || {
        let centre = PhoneFixture::bootstrap_with("softphone-lost-calls", CENTRE_CONFIG);
        let mut kyiv = Site::kyiv(&centre);
        let customer = kyiv.asterisk.caller(CUSTOMER);
        let laptop = Laptop::start(&centre, "anna");
        let anna = laptop.sign_in(&centre, &kyiv);

        anna.wait_for_softphone("ready");
        anna.set_microphone_error(Some("NotAllowedError"));
        anna.wait_for_all(&["Microphone blocked"]);
        let call = customer.call("600");
        anna.perform("Go available");
        call.until_hears("music").await;
        centre.wait_for_presence("anna", "not-ready");
        anna.set_microphone_error(None);
        anna.go_available();
        anna.answer(&call).await;

        for stop in [Asterisk::stop, Asterisk::kill] {
            stop(&mut kyiv.asterisk);
            customer.last_call().hang_up();
            kyiv.asterisk.boot();
            anna.find("heading", "Available");
            anna.wait_for_connections("");
            anna.take_call(&customer).await;
        }
        anna.end_call(&customer.last_call()).await;

        // A sleep that outlasts the RTP timeout returns the customer to the queue.
        kyiv.asterisk.edit_config(
            "pjsip.conf",
            "rtp_timeout = 30",
            "rtp_timeout = 5",
            "res_pjsip.so",
        );
        let call = anna.take_call(&customer).await;
        let asleep = laptop.browser.suspend();
        call.until_hears("music").await;
        centre.wait_for_queue_length(1);
        drop(asleep);
        anna.wait_for_connections("");
        anna.go_available();
        anna.answer(&call).await;

        // So does the loss of the agent's sign-in.
        centre.must_succeed(&["identity", "revoke", "anna", "--yes", "--reason", "left"]);
        call.until_hears("music").await;
        centre.wait_for_queue_length(1);
    });
}
