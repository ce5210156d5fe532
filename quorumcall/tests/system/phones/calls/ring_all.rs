//! Ring-all, with five phones at two sites.

use std::time::Instant;

use futures::future::join_all;
use phone_lab::{Asterisk, Call, Config, Phone, with_asterisk};

use super::pbx_features::with_pickup_group;
use crate::phones::fixture::PhoneFixture;
use crate::phones::log_in;

const AGENTS: [(&str, &str); 5] =
    [("anna", "kyiv"), ("borys", "kyiv"), ("vira", "kyiv"), ("lena", "lviv"), ("marko", "lviv")];

fn centre_config() -> String {
    let agents = AGENTS.map(|(id, site)| {
        format!(
            "[[agent]]\nid = \"{id}\"\nname = \"{id}\"\nhome_site = \"{site}\"\nphone = \"{id}\"\n\
             queues = {{ support = 1 }}\n"
        )
    });
    "[[queue]]\nid = \"support\"\nname = \"Support\"\nring_all = 5\nwrap_up = \"0s\"\n\
     [[queue]]\nid = \"sales\"\nname = \"Sales\"\n"
        .to_owned()
        + &agents.concat()
}

async fn all_ringing(phones: &[Phone]) -> Vec<Call> {
    join_all(phones.iter().map(Phone::next_incoming_call)).await
}

#[test]
fn five_phones_ring_at_two_sites_and_one_conversation_results() {
    with_asterisk(async || {
        let centre = PhoneFixture::with_three_nodes("ring-all", &centre_config());
        let kyiv = Config::new("kyiv", 1).queue("600", "support").trunk_to_site("lviv", 2);
        let kyiv = kyiv.phone("anna", "201").phone("borys", "202").phone("vira", "203");
        let lviv = Config::new("lviv", 2).phone("lena", "301").phone("marko", "302");
        let lviv = with_pickup_group(lviv.phone("lobby", "303").trunk_to_site("kyiv", 1));
        let (kyiv, lviv) = (Asterisk::start(kyiv), Asterisk::start(lviv));
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let _remote = centre.start_connector("lviv", &lviv);
        kyiv.wait_until_reachable("lviv");
        let phones = AGENTS.map(|(id, site)| if site == "kyiv" { &kyiv } else { &lviv }.phone(id));
        for phone in &phones {
            log_in(phone).await;
        }
        let ann = kyiv.caller("ann");

        for (winner, (name, _)) in AGENTS.into_iter().enumerate() {
            let call = ann.call("600");
            let mut legs = all_ringing(&phones).await;
            if winner == 0 {
                // A call from another site cannot be picked up.
                lviv.phone("lobby").call("*8").until_ended().await;
                assert!(!legs.iter().any(Call::has_ended));
            }
            call.until_hears("music").await;
            let (answered, started) = (legs.remove(winner), Instant::now());
            answered.answer();
            let ends = join_all(legs.iter().map(Call::until_ended)).await;
            println!("the other phones stopped {:?} after {name} answered", started.elapsed());
            assert!(ends.iter().all(|end| end.reason.contains("completed elsewhere")), "{ends:?}");
            call.until_hears(name).await;
            answered.until_hears("ann").await;
            call.hang_up();
            centre.wait_for_no_contacts();
        }

        // All five answer at once.
        let call = ann.call("600");
        let legs = all_ringing(&phones).await;
        legs.iter().for_each(Call::answer);
        let contact = centre.wait_for_only_contact();
        let shown = centre.operator().watch_until(&["contact", "show", &contact], |json| {
            json["live"]["stage"] == "connected"
        });
        let winner = shown["live"]["with"]["agent"].as_str().expect("an agent");
        for (leg, (name, _)) in legs.iter().zip(AGENTS) {
            match name == winner {
                true => leg.until_hears("ann").await,
                false => drop(leg.until_ended().await),
            }
        }
        call.until_hears(winner).await;
        call.hang_up();
        centre.wait_for_no_contacts();
        centre.wait_for_ready_count(5);

        // After a connector restart, the old legs stop and the phones ring again.
        let call = ann.call("600");
        let legs = all_ringing(&phones).await;
        connector.kill();
        centre.wait_for_stage(&centre.wait_for_only_contact(), "stranded");
        connector.start();
        join_all(legs.iter().map(Call::until_ended)).await;
        phones[4].next_incoming_call().await.answer();
        call.until_hears("marko").await;
        centre.wait_for_ready_count(5);
    });
}
