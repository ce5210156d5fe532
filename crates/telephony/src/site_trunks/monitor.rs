//! The health of the trunk to one site, from OPTIONS probes and test calls.
//!
//! Signalling and audio take different paths, so probes alone would miss a firewall that blocks RTP.

use std::time::Duration;

use tokio::time::Instant;
use upstream::service_health::FailureKind;

use super::nodes::PeerRoute;

pub(super) const PROBE_INTERVAL: Duration = Duration::from_millis(1_500);
/// The number of unanswered probes after which a PBX is down, which takes at most 7.5 s.
const UNANSWERED_MAX: u32 = 4;
/// The intervals between test calls, after a success and after a failure.
const AUDIO_CHECK_INTERVAL: Duration = Duration::from_secs(600);
const AUDIO_RETRY_INTERVAL: Duration = Duration::from_secs(10);

/// The outcome of a test call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum AudioCheck {
    Heard,
    /// The call was answered, and no audio arrived.
    Silent,
    /// The call was not answered, or ended early.
    Failed,
}

#[derive(Debug, Default)]
pub(super) struct TrunkHealth {
    route: Option<PeerRoute>,
    /// The number of probes since the last response.
    unanswered: u32,
    /// The status code of the last response, unless the PBX has been down since.
    status: Option<u16>,
    audio: Option<AudioCheck>,
    /// When the next test call is due, or `None` for at once.
    audio_due: Option<Instant>,
    is_checking_audio: bool,
}

impl TrunkHealth {
    pub fn set_route(&mut self, route: Option<PeerRoute>) {
        if route != self.route {
            self.route = route;
            self.doubt_audio();
        }
    }

    /// Makes a test call due.
    pub fn doubt_audio(&mut self) {
        self.audio_due = None;
    }

    pub fn on_probe_sent(&mut self) {
        self.unanswered = self.unanswered.saturating_add(1);
        if self.is_down() {
            (self.status, self.audio, self.audio_due) = (None, None, None);
        }
    }

    /// Records a probe's response. Returns `true` if it is the first since the start or an outage.
    pub fn on_probe_response(&mut self, status: u16) -> bool {
        self.unanswered = 0;
        self.status.replace(status).is_none()
    }

    /// Returns whether the PBX has stopped responding.
    pub fn is_down(&self) -> bool {
        self.unanswered > UNANSWERED_MAX
    }

    /// Returns whether a new call is known to fail or to be silent.
    pub fn rejects_calls(&self) -> bool {
        self.is_down() || self.audio == Some(AudioCheck::Silent)
    }

    /// Returns `true` if a test call is due, and then expects [`Self::on_audio_checked`].
    pub fn start_audio_check(&mut self, now: Instant) -> bool {
        let is_due = self.status == Some(200)
            && self.route.is_some()
            && !self.is_checking_audio
            && self.audio_due.is_none_or(|due| due <= now);
        if is_due {
            (self.is_checking_audio, self.audio_due) = (true, Some(now + AUDIO_CHECK_INTERVAL));
        }
        is_due
    }

    pub fn on_audio_checked(&mut self, outcome: AudioCheck, now: Instant) {
        (self.is_checking_audio, self.audio) = (false, Some(outcome));
        if outcome != AudioCheck::Heard {
            self.audio_due = self.audio_due.map(|_| now + AUDIO_RETRY_INTERVAL);
        }
    }

    /// Returns the state for the Services view, or `None` while it is unknown.
    pub fn outcome(&self) -> Option<Result<(), (FailureKind, String)>> {
        let (kind, why) = match (self.route, self.status, self.audio) {
            (None, ..) if self.is_down() => (
                FailureKind::Unreachable,
                "the site's connector is not attached to a reachable node; start or upgrade it, \
                 and run `gateway setup` there"
                    .to_owned(),
            ),
            _ if self.is_down() => (
                FailureKind::Timeout,
                "the site's Asterisk does not respond; it must be running, with a UDP transport"
                    .into(),
            ),
            (_, Some(status), _) if status != 200 => (
                FailureKind::Rejected,
                format!(
                    "the site's Asterisk responds with SIP {status}; run `gateway setup` there"
                ),
            ),
            (Some(route), _, Some(AudioCheck::Silent)) => (
                FailureKind::Unreachable,
                format!(
                    "no audio arrives from {}, so open Asterisk's RTP ports between the sites",
                    route.media_address
                ),
            ),
            (_, _, Some(AudioCheck::Failed)) => (
                FailureKind::Rejected,
                "the test call failed; both PBXs need a UDP transport, res_srtp and app_playtones"
                    .into(),
            ),
            (_, _, Some(AudioCheck::Heard)) => return Some(Ok(())),
            _ => return None,
        };
        Some(Err((kind, why)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn route(host: u8) -> Option<PeerRoute> {
        Some(PeerRoute { media_address: [192, 0, 2, host].into(), is_direct: true })
    }

    fn healthy(now: Instant) -> TrunkHealth {
        let mut trunk = TrunkHealth::default();
        trunk.set_route(route(1));
        assert!(!trunk.start_audio_check(now) && trunk.on_probe_response(200));
        assert_eq!(trunk.outcome(), None, "signalling alone proves nothing");
        assert!(trunk.start_audio_check(now) && !trunk.start_audio_check(now));
        trunk.on_audio_checked(AudioCheck::Heard, now);
        assert_eq!(trunk.outcome(), Some(Ok(())));
        trunk
    }

    fn failure(trunk: &TrunkHealth) -> String {
        trunk.outcome().expect("a known state").expect_err("a failure").1
    }

    #[test]
    fn trunk_is_down_after_unanswered_probes_until_one_is_answered() {
        let now = Instant::now();
        let mut trunk = healthy(now);
        (0..UNANSWERED_MAX).for_each(|_| trunk.on_probe_sent());
        assert!(!trunk.rejects_calls());
        trunk.on_probe_sent();
        assert!(trunk.rejects_calls() && failure(&trunk).contains("does not respond"));
        trunk.set_route(None);
        assert!(failure(&trunk).contains("not attached"));
        trunk.set_route(route(1));
        assert!(trunk.on_probe_response(200) && !trunk.on_probe_response(200));
        assert!(!trunk.rejects_calls() && trunk.start_audio_check(now));
    }

    #[test]
    fn new_address_is_checked_and_silence_rejects_calls_until_audio_returns() {
        let now = Instant::now();
        let mut trunk = healthy(now);
        assert!(!trunk.start_audio_check(now + AUDIO_RETRY_INTERVAL));
        trunk.set_route(route(2));
        assert!(trunk.start_audio_check(now));
        trunk.on_audio_checked(AudioCheck::Silent, now);
        assert!(trunk.rejects_calls() && failure(&trunk).contains("from 192.0.2.2,"));
        assert!(
            !trunk.start_audio_check(now) && trunk.start_audio_check(now + AUDIO_RETRY_INTERVAL)
        );
        trunk.on_audio_checked(AudioCheck::Heard, now);
        assert!(!trunk.rejects_calls());
    }

    #[test]
    fn inconclusive_test_call_raises_an_alarm_but_allows_calls() {
        let now = Instant::now();
        let mut trunk = healthy(now);
        trunk.on_audio_checked(AudioCheck::Failed, now);
        assert!(!trunk.rejects_calls() && failure(&trunk).contains("test call failed"));
    }
}
