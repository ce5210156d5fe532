//! The calls of features that have their own command group, one file each.
//!
//! To add a feature, declare its module here, and name it in `features!` with its arm of
//! `AnyCommand`. The module provides `administer`, which sends such a command through the feature's
//! gRPC method. It also implements [`Question`](crate::Question) for the feature's queries, and
//! [`SessionSection`](crate::SessionSection) for what the feature adds to agents' sessions.

mod announcements;
pub(crate) mod automatic_backups;
mod campaigns;
mod channels;
mod contact_updates;
mod do_not_call;
mod drills;
mod enrolment;
mod exports;
mod inboxes;
mod incidents;
mod ivr;
mod level_5;
mod message_search;
pub(crate) mod messages;
mod phone_pins;
mod prompts;
mod quality;
pub(crate) mod recording_problems;
mod recordings;
mod restores;
mod scripts;
mod services;
mod voicemail;
mod workforce;

use proto::api::v1::Answer;
use proto::stored::v1 as stored;
use proto::stored::v1::any_command::Command as Group;
use tonic::transport::Channel;
use tonic::{Response, Status};

use crate::secrets::bearer::Bearer;

macro_rules! features {
    ($($feature:ident($group:ident)),+ $(,)?) => {
        /// Sends a feature's command to one node, on behalf of `owner` if given. Returns `None` if
        /// no feature owns the command.
        pub(super) async fn administer(
            channel: Channel,
            owner: Option<&Bearer>,
            request: Option<stored::Request>,
            reason: Option<String>,
            command: Group,
        ) -> Option<Result<Response<Answer>, Status>> {
            match command {
                $(Group::$group(command) => {
                    Some($feature::administer(channel, owner, request, reason, command).await)
                })+
                _ => None,
            }
        }
    };
}

features!(
    announcements(Announcement),
    automatic_backups(Backup),
    campaigns(Campaign),
    channels(Channel),
    drills(Drill),
    inboxes(Conversation),
    incidents(Incident),
    phone_pins(PhonePin),
    prompts(Prompt),
    quality(Quality),
    recordings(Holder),
    restores(Restore),
    services(ServiceHealth),
    workforce(Workforce)
);
