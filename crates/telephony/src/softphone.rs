//! Dial strings and channel variables for browser softphones.
//!
//! All softphones of a site share one PJSIP endpoint, for which the gateway answers. A channel
//! variable therefore identifies the phone.

use proto::softphone_owner;
use upstream::softphone::sip_user;

/// The `pjsip.conf` endpoint of all softphones.
pub const ENDPOINT: &str = "quorumcall-softphone";
/// The channel variable with the softphone's name, such as `browser:anna`.
pub const PHONE_VARIABLE: &str = "QC_SOFTPHONE";
/// The channel variable that is set while a softphone is muted. A restarted connector needs it to
/// mute a replacement leg.
pub const MUTED_VARIABLE: &str = "QC_MUTED";

/// Returns whether `phone` is the name of a softphone.
pub fn is_softphone(phone: &str) -> bool {
    softphone_owner(phone).is_some()
}

/// Returns the dial string for the softphone of `owner` at this site.
pub fn dial_string(owner: &str) -> String {
    format!("PJSIP/{}@{ENDPOINT}", sip_user(owner))
}

/// Returns the extension of the softphone of `owner` in another site's `[quorumcall-cities]`. The
/// prefix keeps an older dial plan from ringing the owner's desk phone.
pub fn remote_extension(owner: &str) -> String {
    format!("browser_{}", sip_user(owner))
}

/// Returns the channel variables that identify `phone`, or none if it is not a softphone.
pub fn variables(phone: &str, is_remote: bool) -> Vec<(&'static str, String)> {
    if !is_softphone(phone) {
        return Vec::new();
    }
    let header = is_remote.then(|| ("PJSIP_HEADER(add,X-QC-Softphone)", "yes".to_owned()));
    [(PHONE_VARIABLE, phone.to_owned())].into_iter().chain(header).collect()
}

/// Like [`variables`], for a call that the owner requested, such as monitoring. A softphone answers
/// such a call automatically.
pub fn requested_call_variables(phone: &str, is_remote: bool) -> Vec<(&'static str, String)> {
    let mut variables = variables(phone, is_remote);
    variables.extend(is_softphone(phone).then(|| crate::ari::auto_answer_header(is_remote)));
    variables
}
