//! Playback of recordings: rings the listener's phone and plays the parts in sequence.

use std::collections::HashMap;

use proto::stored::v1::ListenerPhone;
use proto::stored::v1::contact_command::Command;
use proto::stored::v1::contact_event::RecordingPlayed;

use super::Connector;
use super::errands::Done;
use crate::ari::cause::NORMAL;
use crate::ari::{Channel, Request};
use crate::call::Asker;

/// The channels used for playback.
#[derive(Default)]
pub(super) struct PlaybackChannels {
    wanted: HashMap<String, PlaybackRequest>,
    /// The channel being created, by request number.
    asked: HashMap<u64, String>,
    made: u32,
}

struct PlaybackRequest {
    /// The recording to play. Empty once playback has started.
    recording: String,
    asker: Asker,
}

impl PlaybackChannels {
    /// Registers a playback and returns the id of its channel.
    fn add(&mut self, begun: u32, recording: String, asker: Asker) -> String {
        self.made += 1;
        // The start time keeps the id distinct from those of previous connectors.
        let line = format!("qc-player-{begun}-{}", self.made);
        self.wanted.insert(line.clone(), PlaybackRequest { recording, asker });
        line
    }

    pub fn has(&self, line: &str) -> bool {
        self.wanted.contains_key(line)
    }

    /// Drops all playbacks after Asterisk was unreachable, since the end of a channel or of the
    /// last part may have been missed.
    pub fn lost_touch(&mut self) {
        self.wanted.clear();
        self.asked.clear();
    }
}

impl Connector {
    /// Rings the phone of a user who has requested a recording.
    pub(super) fn play_recording(&mut self, contact: &str, played: RecordingPlayed) {
        let Some(phone) = played.phone else { return };
        let config = &self.shared.config;
        let site = config.site.as_str();
        let mut asker = Asker::new(contact, phone.clone(), site);
        if self.is_local_phone_busy(&phone) {
            return self.submit_phone_report(asker.hears(ListenerPhone::Busy));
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
            return self.submit_phone_report(asker.hears(ListenerPhone::Unreachable));
        };
        let variables = asker.variables("Recording <0>".to_owned());
        let line = self.unowned.players.add(self.shared.begun, place.to_owned(), asker);
        let application = config.asterisk.application.clone();
        let made = Request::create(&line, &endpoint, &application, "player", None, &variables);
        let number = self.asterisk.link.ask(&line, made);
        self.unowned.players.asked.insert(number, line);
    }

    /// Handles the response to creating a playback channel, and reports a failure to the listener.
    /// Returns `false` for any other response.
    pub(super) fn on_player_response(&mut self, number: u64, status: u16) -> bool {
        let Some(line) = self.unowned.players.asked.remove(&number) else { return false };
        if !(200..300).contains(&status)
            && let Some(mut wanted) = self.unowned.players.wanted.remove(&line)
        {
            self.submit_phone_report(wanted.asker.hears(ListenerPhone::Unreachable));
        }
        true
    }

    /// Handles a listener's phone starting to ring.
    pub(super) fn on_player_ringing(&mut self, line: &str) {
        let player = self.unowned.players.wanted.get_mut(line);
        let told = player.and_then(|wanted| wanted.asker.rings());
        self.submit_phone_report(told);
    }

    /// Handles the end of a listener's channel.
    pub(super) fn on_player_ended(&mut self, line: &str, cause: u32) {
        let player = self.unowned.players.wanted.remove(line);
        self.submit_phone_report(
            player.and_then(|mut wanted| wanted.asker.on_channel_ended(cause)),
        );
    }

    /// Submits the report on a listener's phone, if any.
    pub(super) fn submit_phone_report(&mut self, told: Option<Command>) {
        if let Some(told) = told {
            self.tell(told);
        }
    }

    /// Rings the phone once its channel exists.
    pub(super) fn on_player_started(&mut self, channel: &Channel) {
        let ring_for = self.shared.config.phones.ring_for;
        self.ask(match self.unowned.players.has(&channel.id) {
            true => Request::dial(&channel.id, ring_for),
            // The channel belonged to a previous connector.
            false => Request::hang_up(&channel.id, NORMAL),
        });
    }

    /// Looks up the recording's parts once the phone is answered.
    pub(super) fn on_player_answered(&mut self, line: &str) {
        let Some(wanted) = self.unowned.players.wanted.get_mut(line) else { return };
        let place = std::mem::take(&mut wanted.recording);
        if place.is_empty() {
            return; // Duplicate event.
        }
        let (recordings, line) = (self.shared.config.recordings.clone(), line.to_owned());
        self.spawn_request(async move {
            let found = tokio::task::spawn_blocking(move || recordings.parts(&place)).await;
            Some(Done::Parts { line, parts: found.unwrap_or_default() })
        });
    }

    /// Plays the parts, and then ends the call.
    pub(super) fn play_parts(&mut self, line: &str, parts: &[String]) {
        if parts.is_empty() {
            tracing::warn!(line, "the recording no longer exists");
            return self.ask(Request::hang_up(line, NORMAL));
        }
        let media: Vec<String> = parts.iter().map(|part| format!("recording:{part}")).collect();
        self.ask(Request::play(line, line, &media));
    }

    /// Hangs up after a playback, whose id is that of its channel.
    pub(super) fn played(&mut self, playback: &str) {
        if self.unowned.players.has(playback) {
            self.ask(Request::hang_up(playback, NORMAL));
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
            let asker = Asker::new("pbx1-1.0", Default::default(), "kyiv");
            players.add(1_000, "2026-12-21/pbx1-1.0".to_owned(), asker)
        };
        let line = add(&mut players);
        players.lost_touch();
        assert!(!players.has(&line));
        assert_ne!(add(&mut players), line);
    }
}
