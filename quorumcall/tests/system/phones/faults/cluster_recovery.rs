//! Cluster recovery and restore from backup while calls are in progress.

use phone_lab::{Asterisk, Config, with_asterisk};

use crate::phones::fixture::{DEFAULT_CENTRE_CONFIG, PhoneFixture};
use crate::phones::{connect_call, kyiv_config};

#[test]
fn connector_survives_recovery_and_restore_without_restart() {
    with_asterisk(async || {
        let mut centre = PhoneFixture::with_three_nodes("new-beginning", DEFAULT_CENTRE_CONFIG);
        let kyiv = Asterisk::start(kyiv_config());
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (anna, borys, vira) = (kyiv.phone("anna"), kyiv.phone("borys"), kyiv.phone("vira"));
        let [ann, oleh, lena] = ["ann", "oleh", "lena"].map(|name| kyiv.caller(name));
        anna.call("*45").until_ended().await;
        centre.wait_until_ready("anna");
        let backup = centre.save_backup();
        let (anns, annas) = connect_call(&ann, &anna, "anna").await;

        // Two sites are lost permanently.
        centre.recover(1);
        vira.call("*45").until_ended().await;
        let (olehs, viras) = connect_call(&oleh, &vira, "vira").await;
        anns.until_hears("anna").await;

        // The backup's log lacks everything written since.
        centre.fill_log(100);
        centre.restore(1, &backup);
        // The restored cluster does not know of her call; only the connector does.
        centre.wait_until_not_ready("anna", "other-call");
        borys.call("*45").until_ended().await;
        centre.wait_until_ready("borys");
        let lenas = lena.call("601");
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        lenas.until_hears("borys").await;
        anns.until_hears("anna").await;
        olehs.until_hears("vira").await;
        viras.until_hears("oleh").await;

        // Agents who talked throughout get the next callers.
        for (customer, agent) in [(anns, annas), (olehs, viras), (lenas, boryss)] {
            customer.hang_up();
            agent.until_ended().await;
        }
        centre.wait_for_no_contacts();
        let (anns, annas) = connect_call(&ann, &anna, "anna").await;
        anns.hang_up();
        annas.until_ended().await;
    });
}

/// Configuration for two sites, in which Lena and Vira answer Kyiv's callers, and Borys and Olha
/// answer Lviv's.
const TWO_SITES: &str = r#"
[[queue]]
id = "support"
name = "Support"
cool_down = "0s"
wrap_up = "0s"

[[queue]]
id = "sales"
name = "Sales"
cool_down = "0s"
wrap_up = "0s"

[[agent]]
id = "lena"
name = "Lena"
home_site = "lviv"
phone = "lena"
queues = { support = 1 }

[[agent]]
id = "vira"
name = "Vira"
home_site = "kyiv"
phone = "vira"
queues = { support = 1 }

[[agent]]
id = "borys"
name = "Borys"
home_site = "kyiv"
phone = "borys"
queues = { sales = 1 }

[[agent]]
id = "olha"
name = "Olha"
home_site = "lviv"
phone = "olha"
queues = { sales = 1 }
"#;

#[test]
fn cross_site_calls_survive_restore_and_keep_phones_busy() {
    with_asterisk(async || {
        let mut centre = PhoneFixture::with_three_nodes("restored-cities", TWO_SITES);
        let kyiv = Config::new("kyiv", 1).phone("borys", "202").phone("vira", "203");
        let lviv = Config::new("lviv", 2).phone("lena", "301").phone("olha", "302");
        let kyiv = Asterisk::start(kyiv.queue("600", "support").trunk_to_site("lviv", 2));
        let lviv = Asterisk::start(lviv.queue("601", "sales").trunk_to_site("kyiv", 1));
        let _connectors =
            [centre.start_connector("kyiv", &kyiv), centre.start_connector("lviv", &lviv)];
        let (borys, vira) = (kyiv.phone("borys"), kyiv.phone("vira"));
        let (lena, olha) = (lviv.phone("lena"), lviv.phone("olha"));
        let (ann, nina) = (kyiv.caller("ann"), kyiv.caller("nina"));
        let (oleh, taras) = (lviv.caller("oleh"), lviv.caller("taras"));
        kyiv.wait_until_reachable("lviv");
        lviv.wait_until_reachable("kyiv");

        // Both agents are available in the backup.
        for (phone, agent) in [(&lena, "lena"), (&borys, "borys")] {
            phone.call("*45").until_ended().await;
            centre.wait_until_ready(agent);
        }
        let backup = centre.save_backup();
        // Each agent talks with a caller at the other site, where a second caller waits.
        let anns = ann.call("600");
        let lenas = lena.next_incoming_call().await;
        lenas.answer();
        anns.until_hears("lena").await;
        let olehs = oleh.call("601");
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        olehs.until_hears("borys").await;
        let (ninas, tarass) = (nina.call("600"), taras.call("601"));
        centre.wait_for_queue_length(2);

        centre.fill_log(100);
        centre.restore(1, &backup);
        for agent in ["lena", "borys"] {
            centre.wait_until_not_ready(agent, "other-call");
        }
        centre.wait_for_queue_length(2);
        // Newly logged-in agents serve the callers who waited throughout.
        for (phone, waits, voice) in [(&vira, &ninas, "vira"), (&olha, &tarass, "olha")] {
            phone.call("*45").until_ended().await;
            phone.next_incoming_call().await.answer();
            waits.until_hears(voice).await;
        }
        for (customer, agent, voice) in [(&anns, &lenas, "lena"), (&olehs, &boryss, "borys")] {
            customer.until_hears(voice).await;
            customer.hang_up();
            agent.until_ended().await;
        }
        assert_eq!(
            (lena.incoming_count(), borys.incoming_count()),
            (1, 1),
            "the agents were already in calls"
        );

        // The agents who talked get the next callers, from either site.
        for (caller, number, phone, voice) in
            [(&ann, "600", &lena, "lena"), (&oleh, "601", &borys, "borys")]
        {
            centre.wait_until_ready(voice);
            let call = caller.call(number);
            let rings = phone.next_incoming_call().await;
            rings.answer();
            call.until_hears(voice).await;
            call.hang_up();
            rings.until_ended().await;
        }
    });
}
