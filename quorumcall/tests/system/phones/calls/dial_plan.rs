//! After the queue, the dial plan resumes with all of its original privileges.

use std::time::Duration;

use phone_lab::{Asterisk, with_asterisk};

use crate::phones::fixture::PhoneFixture;
use crate::phones::{connect_call, kyiv_config};

/// Dial plan that routes external numbers through a database lookup, as FreePBX does.
const DATABASE_ROUTE: &str =
    "[from-agents]\nexten => _0XXXXXXXXX,1,Dial(PJSIP/${EXTEN}@${DB(trunks/first)},30)\n";
/// A dial plan substitution, as (old, new), that builds the survey prompt's name from every
/// function that Asterisk may restrict. `live_dangerously` in `asterisk.conf` lifts the
/// restrictions, but is off by default and in this test.
const SURVEY_SUBSTITUTION: (&str, &str) = (
    "Set(QC_SURVEY=)",
    "Set(QC_SURVEY=${DB(survey/sound)}-${SHELL(printf was)}-${FILE(FOLDER/etc/survey,0,2)}\
     -${STAT(e,FOLDER/etc/survey)}-${LOCK(survey)})",
);
const SURVEY_PROMPT: &str = "how-was-it-1-1";
const MODULES: &str = "load = func_shell.so\nload = func_env.so\nload = func_lock.so\n";

#[test]
fn dial_plan_may_use_every_function_after_queue() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("database");
        let long = Duration::from_millis(800);
        let kyiv = kyiv_config().prompt(SURVEY_PROMPT, long).prompt("queue-youarenext", long);
        let kyiv = kyiv.append("modules.conf", MODULES).replace_file("survey", "it");
        let kyiv = kyiv.substitute("extensions.conf", SURVEY_SUBSTITUTION.0, SURVEY_SUBSTITUTION.1);
        let kyiv = Asterisk::start(kyiv.append("extensions.conf", DATABASE_ROUTE));
        kyiv.run_cli("database put survey sound how");
        kyiv.run_cli("database put trunks first trunk");
        let _connector = centre.start_connector_with("kyiv", &kyiv, "announce_every = \"1s\"");
        // External numbers route to the first external phone.
        let (taxi, ann, anna) = (kyiv.caller("taxi"), kyiv.caller("ann"), kyiv.phone("anna"));

        let waits = ann.call("600");
        waits.until_hears("queue-youarenext").await;
        anna.call("*45").until_ended().await;
        let rings = anna.next_incoming_call().await;
        rings.answer();
        waits.until_hears("anna").await;
        rings.hang_up();
        waits.until_hears(SURVEY_PROMPT).await;
        waits.hang_up();

        let (call, rings) = connect_call(&ann, &anna, "anna").await;
        rings.transfer("0441112233").await;
        assert_eq!(rings.until_transferred().await, 200);
        let outside = taxi.next_incoming_call().await;
        outside.answer();
        call.until_hears("taxi").await;
        call.hang_up();
        outside.until_ended().await;
    });
}
