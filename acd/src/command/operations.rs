//! Commands for elevations, alarms, sign-ins and read auditing.

use alloc::vec::Vec;

use crate::ids::{AlarmId, ContactId, Seq};
use crate::text::Label;
use crate::time::{LogTime, Millis};
use crate::values::password_hash::PasswordHash;
use crate::values::public_key::PublicKey;

/// A command that grants temporary write access, manages alarms or sign-ins, or audits a read of
/// customer data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OperationsCommand {
    /// Grants the sender an elevation: temporary write access within the sender's existing roles.
    /// The reply contains the elevation's number, which later requests carry to use it.
    Elevate {
        /// The duration of the write access, from [`ELEVATION_MIN`](crate::limits::ELEVATION_MIN)
        /// to [`ELEVATION_MAX`](crate::limits::ELEVATION_MAX).
        duration: Millis,
    },
    /// Ends an elevation (temporary write access) early. Only an admin may end another principal's
    /// elevation.
    StepDown {
        /// The number of the elevation (temporary write access) to end.
        elevation: Seq,
    },
    /// Raises or updates an alarm. Sent by the leader. An alarm that is already active keeps its
    /// start time and stays acknowledged or shelved.
    RaiseAlarm {
        /// The alarm's id, made of its kind and subject, such as `site-lost:lviv`.
        alarm: AlarmId,
        /// A human-readable description of the fault.
        text: Label,
        /// Whether the alarm requires immediate action.
        critical: bool,
    },
    /// Clears an alarm. Sent by the leader.
    ClearAlarm {
        /// The alarm to clear.
        alarm: AlarmId,
    },
    /// Acknowledges an active alarm, making the sender its owner. The reason given in the
    /// submission becomes the alarm's handover note.
    AcknowledgeAlarm {
        /// The alarm to acknowledge.
        alarm: AlarmId,
    },
    /// Hides an alarm temporarily.
    ShelveAlarm {
        /// The alarm to shelve (hide temporarily).
        alarm: AlarmId,
        /// How long to shelve the alarm, from [`SHELVED_MIN`](crate::limits::SHELVED_MIN) to
        /// [`SHELVED_MAX`](crate::limits::SHELVED_MAX), or zero to unshelve it.
        duration: Millis,
    },
    /// Records in the audit log that a principal signed in by a method other than a client
    /// certificate, such as a password or API key. For a user, it also opens a session.
    SignIn {
        /// The authentication method and the client's address.
        way: Label,
        /// The session to open for a user, or `None` for an integration, which keeps using its API
        /// key.
        session: Option<NewSession>,
    },
    /// Ends one of the sender's own sign-in sessions before it expires.
    SignOut {
        /// The sign-in session to end, identified by the hash of its secret.
        session: PublicKey,
    },
    /// Sets an invited user's password, replacing any previous one and invalidating the user's
    /// other invitations.
    SetPassword {
        /// The invitation that the user redeems to set the password, identified by the hash of its
        /// secret.
        invitation: PublicKey,
        /// The hash of the new password. `None` only in the audit log, which omits the hash.
        password: Option<PasswordHash>,
    },
    /// Records a read of customer data in the audit log. Without a quorum, the node that served the
    /// read buffers this command until the quorum returns.
    ///
    /// The audit entry names a contact instead of the customer, so that nothing about an erased
    /// customer remains in the audit log.
    Read {
        /// The contact that was read, or one contact of the customer who was looked up. `None` for
        /// lists and bulk reads.
        contact: Option<ContactId>,
        /// Whether the contact's customer was looked up and all their contacts were read.
        customer: bool,
        /// The time at which the customer data was read.
        at: LogTime,
    },
    /// Audits a search, an opened record or an export of customer data. Replaces
    /// [`Read`](Self::Read) from feature level 5, except for event streams and status polls.
    Access {
        /// How the customer data was read: by opening one contact record, looking up a customer,
        /// searching or exporting.
        kind: AccessKind,
        /// The contact whose record was opened, or the first contact of the customer who was looked
        /// up.
        contact: Option<ContactId>,
        /// The criteria of the audited search, each as `name=value`; at most
        /// [`AccessKind::CRITERIA_MAX`]. Search terms are replaced by keyed hashes.
        filter: Vec<Label>,
        /// The number of contacts that the audited search, lookup or export returned.
        count: u64,
        /// The key with which the search terms were hashed, if the cluster had no hashing key yet.
        /// The cluster adopts it as its key for [erasures](crate::erasure). Omitted from the audit
        /// entry.
        key: Option<u128>,
        /// The time at which the customer data was read.
        at: LogTime,
    },
    /// Records in the audit log that the sender saved a backup, checked its checksums and rebuilt
    /// the state from it. Requires feature level 5.
    BackupVerified {
        /// When the backup was taken.
        taken: LogTime,
        /// The index of the last log entry in the backup.
        index: u64,
        /// Whether the stored file was read back. A stream is verified only in transit.
        read_back: bool,
        /// Whether the backup includes the encrypted CA key.
        has_ca_key: bool,
        /// Whether this was a restore check: the sender restored an existing backup into a
        /// temporary directory.
        restored: bool,
    },
}

/// How customer data was read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AccessKind {
    /// A user opened the record of one contact.
    Record,
    /// The contacts of one customer were looked up.
    Customer,
    /// Contacts were searched or listed.
    Search,
    /// Contacts were saved to a file or printed.
    Export,
    /// The audio of a recording was played or downloaded.
    Recording,
    /// A transcript was opened or, without a contact, transcripts were searched.
    Transcript,
    /// The secret that signs CRM lookups was read. The command's key then proposes the
    /// [lookup key](crate::Centre::lookup_key) instead of the erasure key.
    LookupSecret,
}

impl AccessKind {
    /// The maximum number of search criteria in the audit entry for one access to customer data.
    pub const CRITERIA_MAX: usize = 32;
}

/// Parameters of a new sign-in session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewSession {
    /// The hash of the session secret. See [`PublicKey::of_session`].
    pub key: PublicKey,
    /// The session's expiry time, clamped to [`SESSION_MAX`](crate::limits::SESSION_MAX) from now.
    pub expires: LogTime,
    /// The SSH key used to sign in, if any. The session ends when that key expires or is revoked.
    pub ssh_key: Option<PublicKey>,
    /// Whether the user signed in through the OpenID provider. The session is then valid only with
    /// a current [IdP assertion](crate::assertion).
    pub vouched: bool,
}
