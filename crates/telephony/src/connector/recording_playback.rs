//! Playback of recordings: rings the listener's phone and plays the parts in sequence.

use std::collections::HashMap;

use proto::api::v1::CheckListenerRequest;
use proto::stored::v1::ListenerPhone;
use proto::stored::v1::contact_command::Command;
use proto::stored::v1::contact_event::RecordingPlayed;

use super::Connector;
use super::background_requests::BackgroundResult;
use crate::ari::cause::NORMAL;
use crate::ari::{Channel, Request};
use crate::requester::ListenRequester;

/// Tracks the channels that play call recordings to supervisors' phones.
#[derive(Default)]
pub(super) struct PlaybackChannels {
    requests: HashMap<String, PlaybackRequest>,
    /// The ids of the recording playback channels that Asterisk is still creating, by ARI request
    /// number.
    creating: HashMap<u64, String>,
    id_counter: u32,
}

struct PlaybackRequest {
    /// The file name pattern of the call recording to play. Empty once playback has started.
    recording: String,
    requester: ListenRequester,
    access: CheckListenerRequest,
}

impl PlaybackChannels {
    /// Registers a `request` to play a recording to a supervisor's phone, and returns the id for the
    /// channel to that phone. `started_at`, the connector's start time, keeps the id unique.
    fn add(&mut self, started_at: u32, request: PlaybackRequest) -> String {
        self.id_counter += 1;
        // The start time keeps the id distinct from those of previous connectors.
        let line = format!("qc-player-{started_at}-{}", self.id_counter);
        self.requests.insert(line.clone(), request);
        line
    }

    /// Returns each playback's channel id, with the request that checks its listener's access.
    pub fn listener_checks(&self) -> impl Iterator<Item = (String, CheckListenerRequest)> {
        self.requests.iter().map(|(line, request)| (line.clone(), request.access.clone()))
    }

    pub fn contains(&self, line: &str) -> bool {
        self.requests.contains_key(line)
    }

    /// Drops all recording playbacks after Asterisk was unreachable. A hang-up or the end of a
    /// playback may have been missed.
    pub fn on_asterisk_lost(&mut self) {
        self.requests.clear();
        self.creating.clear();
    }
}

impl Connector {
    /// Rings the phone of a user who has asked to hear the recording of `contact`.
    pub(super) fn play_recording(&mut self, contact: &str, played: RecordingPlayed) {
        let Some(phone) = played.phone else { return };
        let config = &self.context.config;
        let site = config.site.as_str();
        let mut requester = ListenRequester::new(contact, phone.clone(), site);
        if self.is_local_phone_busy(&phone) {
            return self.submit_phone_report(requester.report(ListenerPhone::Busy));
        }
        let place = played.recording.strip_prefix(site).and_then(|rest| rest.strip_prefix(':'));
        let endpoint = config.phones.endpoint(site, &phone.name, &phone.site);
        let (Some(place), Some(endpoint)) = (place, endpoint) else {
            let (phone, recording) = (phone.name, played.recording);
            tracing::warn!(
                phone,
                recording,
                "cannot play recording: it is not stored at this site, or there is no route to \
                 the phone"
            );
            return self.submit_phone_report(requester.report(ListenerPhone::Unreachable));
        };
        let variables = requester.variables("Recording <0>".to_owned());
        let (principal, contact) = (played.principal, contact.to_owned());
        let access = CheckListenerRequest { principal, contact, is_playback: true };
        let playback = PlaybackRequest { recording: place.to_owned(), requester, access };
        let line = self.unowned.playbacks.add(self.context.started_at, playback);
        let application = config.asterisk.application.clone();
        let request = Request::create(&line, &endpoint, &application, "player", None, &variables);
        let number = self.asterisk.link.request(&line, request);
        self.unowned.playbacks.creating.insert(number, line);
    }

    /// Handles Asterisk's response to a request to create a recording playback channel. If creation
    /// failed, reports the supervisor's phone to the cluster as unreachable. Returns `false` if
    /// `number` is the id of a different ARI request.
    pub(super) fn on_player_response(&mut self, number: u64, status: u16) -> bool {
        let Some(line) = self.unowned.playbacks.creating.remove(&number) else { return false };
        if !(200..300).contains(&status)
            && let Some(mut wanted) = self.unowned.playbacks.requests.remove(&line)
        {
            self.submit_phone_report(wanted.requester.report(ListenerPhone::Unreachable));
        }
        true
    }

    /// Handles a supervisor's phone starting to ring for the playback of a recording, and reports
    /// this to the cluster where needed.
    pub(super) fn on_player_ringing(&mut self, channel_id: &str) {
        let player = self.unowned.playbacks.requests.get_mut(channel_id);
        let report = player.and_then(|wanted| wanted.requester.on_ringing());
        self.submit_phone_report(report);
    }

    /// Handles the end of a channel for playing a recording to a supervisor. If the phone was busy
    /// or never rang, reports this to the cluster.
    pub(super) fn on_player_ended(&mut self, channel_id: &str, cause: u32) {
        let player = self.unowned.playbacks.requests.remove(channel_id);
        self.submit_phone_report(
            player.and_then(|mut wanted| wanted.requester.on_channel_ended(cause)),
        );
    }

    /// Submits `report`, if any, to the cluster. It gives the result of calling a supervisor's
    /// phone for monitoring or playback: ringing, busy or unreachable.
    pub(super) fn submit_phone_report(&mut self, report: Option<Command>) {
        if let Some(report) = report {
            self.submit(report);
        }
    }

    /// Rings a supervisor's phone to play a call recording. Called once Asterisk has created the
    /// playback `channel`.
    pub(super) fn on_player_started(&mut self, channel: &Channel) {
        let ring_for = self.context.config.phones.agent_ring_timeout;
        self.request(match self.unowned.playbacks.contains(&channel.id) {
            true => Request::dial(&channel.id, ring_for),
            // The channel belonged to a previous connector.
            false => Request::hang_up(&channel.id, NORMAL),
        });
    }

    /// Handles a supervisor answering the playback call on `channel_id`, by looking up the files of
    /// the requested recording.
    pub(super) fn on_player_answered(&mut self, channel_id: &str) {
        let Some(wanted) = self.unowned.playbacks.requests.get_mut(channel_id) else { return };
        let place = std::mem::take(&mut wanted.recording);
        if place.is_empty() {
            return; // Duplicate event.
        }
        let (recordings, channel_id) =
            (self.context.config.recordings.clone(), channel_id.to_owned());
        self.spawn_request(async move {
            let found = tokio::task::spawn_blocking(move || recordings.segment_names(&place)).await;
            Some(BackgroundResult::PlaybackParts {
                line: channel_id,
                parts: found.unwrap_or_default(),
            })
        });
    }

    /// Plays a recording's files in sequence, and then ends the call.
    pub(super) fn play_parts(&mut self, channel_id: &str, parts: &[String]) {
        if parts.is_empty() {
            tracing::warn!(channel_id, "the recording no longer exists");
            return self.request(Request::hang_up(channel_id, NORMAL));
        }
        let media: Vec<String> = parts.iter().map(|part| format!("recording:{part}")).collect();
        self.request(Request::play(channel_id, channel_id, &media));
    }

    /// Hangs up the supervisor's phone once a call recording has finished playing. `playback` is
    /// the id of both the playback and its channel.
    pub(super) fn on_recording_played(&mut self, playback: &str) {
        if self.unowned.playbacks.contains(playback) {
            self.request(Request::hang_up(playback, NORMAL));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lost_asterisk_drops_playbacks_and_ids_stay_unique() {
        let mut players = PlaybackChannels::default();
        let add = |players: &mut PlaybackChannels| {
            let requester = ListenRequester::new("pbx1-1.0", Default::default(), "kyiv");
            let (recording, access) = ("2026-12-21/pbx1-1.0".to_owned(), Default::default());
            players.add(1_000, PlaybackRequest { recording, requester, access })
        };
        let line = add(&mut players);
        players.on_asterisk_lost();
        assert!(!players.contains(&line));
        assert_ne!(add(&mut players), line);
    }
}
