//! Warnings about data that only a node to be removed has.

use proto::api::v1 as api;
use serde::Serialize;

use crate::tr;

/// A kind of data of which a node may hold the last copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum LastCopy {
    /// Recordings and transcripts.
    Recordings,
    /// Contact records and the audit log.
    Records,
    /// Prompts, lists, voicemail and attachments.
    Assets,
    /// The CA key.
    CaKey,
    /// The calls that the site may have served in island mode.
    Island,
    /// The node has not responded, or the responding node's release does not compare copies.
    Unknown,
}

impl LastCopy {
    /// Returns the kinds of which `node` may hold the last copy.
    pub fn all_of(node: &api::NodeStatus) -> Vec<Self> {
        let api::LastCopies { records, assets, ca_key, island, recordings } =
            node.last_copies.unwrap_or_default();
        let kinds = [
            (Self::Recordings, recordings == Some(true)),
            (Self::Records, records),
            (Self::Assets, assets),
            (Self::CaKey, ca_key),
            (Self::Island, island),
            (Self::Unknown, recordings.is_none()),
        ];
        kinds.into_iter().filter(|(_, applies)| *applies).map(|(kind, _)| kind).collect()
    }

    /// Explains the risk, and how to avoid the loss.
    pub fn warning(self) -> &'static str {
        match self {
            Self::Recordings => tr!("node-last-copy-recordings"),
            Self::Records => tr!("node-last-copy-records"),
            Self::Assets => tr!("node-last-copy-assets"),
            Self::CaKey => tr!("node-last-copy-ca-key"),
            Self::Island => tr!("node-last-copy-island"),
            Self::Unknown => tr!("node-last-copy-unknown"),
        }
    }
}
