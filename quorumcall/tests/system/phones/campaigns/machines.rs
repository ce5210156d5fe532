//! The error rates of answering-machine detection, with the greetings of `tests/speech/greetings.py`.

use std::collections::BTreeMap;
use std::fs;

use phone_lab::{Asterisk, with_asterisk};
use test_support::require_cached;

use crate::phones::kyiv_config;

const DETECTOR: &str =
    "[from-trunk]\nexten => 650,1,Answer()\n same => n,Goto(quorumcall-amd,s,1)\n";
/// Returns the verdict as the hang-up cause.
const VERDICT: &str = "Hangup(${IF($[${AMDSTATUS}=MACHINE]?21:16)})";

#[test]
#[ignore = "a measurement: `chaos-tests/before-release` runs it"]
fn measure_answering_machine_errors() {
    with_asterisk(async || {
        let config = kyiv_config().append("extensions.conf", DETECTOR);
        let kyiv = Asterisk::start(config.substitute(
            "extensions.conf",
            "Stasis(quorumcall,amd,${AMDSTATUS})",
            VERDICT,
        ));
        let customer = kyiv.caller("ann");
        let mut counts = BTreeMap::<_, (u32, u32)>::new();
        for file in
            fs::read_dir(require_cached("whisper/speech/greetings")).expect("readable").flatten()
        {
            let bytes = fs::read(file.path()).expect("readable");
            let speech: Vec<_> =
                bytes.as_chunks().0.iter().copied().map(i16::from_le_bytes).collect();
            let call = customer.call("650");
            call.until_answered().await.expect("answered");
            call.mute(true);
            drop(call.say(&speech));
            let is_machine = call.until_ended().await.reason.contains("cause=21");
            let kind = file.path().extension().expect("a kind").display().to_string();
            let (machines, total) = counts.entry(kind).or_default();
            (*machines, *total) = (*machines + u32::from(is_machine), *total + 1);
        }
        println!("classified as machines, and all greetings: {counts:?}");
        assert!(counts["machine"].0 > 0 && counts["brief"].0 * 10 <= counts["brief"].1);
    });
}
