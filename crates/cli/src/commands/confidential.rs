//! Identifies the commands that print a secret or a complete copy of customer data.

use proto::files;

use super::Command;
use super::cluster::ClusterVerb;
use super::customer::CustomerVerb;
use super::identity::{IdentityVerb, KeyVerb};
use super::snapshot::SnapshotVerb;
use super::webhook::WebhookVerb;

impl Command {
    /// Returns whether a file that receives the command's standard output must be private.
    /// Identities are written with [`files::Output::create_secret`], which has the same effect.
    pub(crate) fn has_confidential_output(&self) -> bool {
        match self {
            Self::Cluster(ClusterVerb::JoinToken(_))
            | Self::Customer(CustomerVerb::Export(_) | CustomerVerb::Erased(_))
            | Self::Identity(IdentityVerb::Invite(_) | IdentityVerb::Key(KeyVerb::Add(_)))
            | Self::Webhook(WebhookVerb::Add(_) | WebhookVerb::LookupSecret) => true,
            Self::Snapshot(SnapshotVerb::Save(args)) => files::is_stdout(&args.file),
            Self::Snapshot(SnapshotVerb::Automatic(verb)) => verb.prints_key(),
            _ => false,
        }
    }
}
