//! Quality reviews of e-mail conversations.

use phone_lab::network::run_isolated;

use super::MailCentre;
use super::replies::{answer, reply};
use crate::browser::screens::follow;

const QUALITY_TOML: &str = r#"
[[queue]]
id = "billing"
name = "Billing"
channels = ["email"]

[[score_card]]
id = "mail"
name = "Mail"
item = [{ id = "solved", name = "Solved" }]

[[quality_policy]]
queue = "billing"
card = "mail"
per_agent = 1
"#;
const QUESTION: &str = "Where is my invoice?";
const REPLY: &str = "It was sent on Monday.";

#[test]
fn sampled_mail_is_scored_beside_its_messages() {
    run_isolated(async || {
        let centre = MailCentre::start("mail-review");
        let gateway = centre.start_reader(&MailCentre::mailbox());
        let anna = centre.fixture.start_agent("anna", &gateway);
        centre.write("taras", "Order 7", format!("\n{QUESTION}"));
        answer(&anna, QUESTION);
        reply(&anna, REPLY);
        anna.wait_for_script("!!document.querySelector('.message[data-status=sent]')");
        anna.press_shortcut("Alt+E");
        anna.find("heading", "Wrap-up");
        anna.press_shortcut("Alt+F");
        let message = centre.wait_for_message("Monday");
        let record = format!("contacts/{}", message["contact"].as_str().expect("an id"));
        centre.fixture.wait_for_resource(&record, |contact| contact["state"] == "closed");

        let file = centre.write_file("quality.toml", QUALITY_TOML);
        centre.fixture.world.must_run(&["apply", "-f", &file, "--yes"]);
        centre.fixture.wait_for_resource("reviews", |list| list["reviews"][0].is_object());
        let olena = centre.fixture.onboard("olena", &gateway);
        follow(&olena, "quality/reviews/1");
        olena.wait_for_all(&[QUESTION, REPLY]);
        olena.click("radio", "Yes");
        olena.screenshot("quality-mail");
        olena.click("button", "Submit score");
        olena.click("button", "Confirm");
        olena.wait_for_all(&["Scored by olena"]);

        anna.navigate(&format!("{}/my-reviews/reviews/1", gateway.web_app_url));
        anna.wait_for_all(&["100%", QUESTION, REPLY]);
    });
}
