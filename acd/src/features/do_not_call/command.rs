//! Do-not-call commands and their protobuf conversion.

use alloc::vec::Vec;

use crate::asset::Asset;
use crate::codec::stored::{stored_commands, stored_text};
use crate::ids::{ContactId, ImportId, Revision};

/// A command that changes the do-not-call list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DoNotCallCommand {
    /// Sets the hash key, unless there is one. Sent by nodes.
    SetKey {
        /// A random key.
        key: u128,
    },
    /// Lists a number, and withdraws the pending calls to it.
    Add {
        /// The number's [hash](super::hash_number).
        hash: u64,
    },
    /// Allows a number again, also if an earlier import lists it.
    Remove {
        /// The number's [hash](super::hash_number).
        hash: u64,
    },
    /// Adds or replaces a bulk list.
    Import {
        /// The bulk list's id.
        list: ImportId,
        /// Assets of ascending 8-byte big-endian hashes.
        parts: Vec<Asset>,
    },
    /// Deletes a bulk list.
    DeleteImport {
        /// The bulk list's id.
        list: ImportId,
    },
    /// Moves the oldest single entries out of the state. Sent by the leader.
    Archive {
        /// The expected revision of the assets.
        assets_revision: Revision,
        /// The revision of the last entry that is moved.
        through: Revision,
        /// An encoded `DoNotCallArchive` message.
        archive: Asset,
    },
    /// Withdraws pending calls whose numbers are in a bulk list. Sent by the leader.
    Withdraw {
        /// The calls' contacts.
        contacts: Vec<ContactId>,
    },
    /// Lists a number for campaigns' calls only, and withdraws those that are pending.
    AddMarketing {
        /// The number's [hash](super::hash_number).
        hash: u64,
    },
    /// Adds or replaces a bulk list for campaigns' calls only.
    ImportMarketing {
        /// The bulk list's id.
        list: ImportId,
        /// Assets of ascending 8-byte big-endian hashes.
        parts: Vec<Asset>,
    },
    /// Like `AddMarketing`, for a customer who has pressed the opt-out key. Sent by connectors.
    OptOut {
        /// The number's [hash](super::hash_number).
        hash: u64,
    },
}

stored_commands! {
    DoNotCallCommand in do_not_call_command {
        SetKey { key }
        Add { hash }
        Remove { hash }
        Import { list, parts }
        DeleteImport { list }
        Archive { assets_revision, through, archive }
        Withdraw { contacts }
        AddMarketing { hash }
        ImportMarketing { list, parts }
        OptOut { hash }
    }
}

stored_text!(ImportId);
