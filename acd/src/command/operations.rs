//! Commands for elevations, alarms, sign-ins and read auditing.

use alloc::vec::Vec;

use crate::ids::{AlarmId, ContactId, Seq};
use crate::password::PasswordHash;
use crate::ssh_key::PublicKey;
use crate::text::Label;
use crate::time::{LogTime, Millis};

/// An operational command: elevations, alarms, sign-ins and read auditing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OperationsCommand {
    /// Grants an elevation: temporary write access, within the principal's roles, for requests that
    /// name it. The reply contains the elevation's number.
    Elevate {
        /// The duration of the write access, from [`ELEVATION_MIN`](crate::limits::ELEVATION_MIN)
        /// to [`ELEVATION_MAX`](crate::limits::ELEVATION_MAX).
        duration: Millis,
    },
    /// Ends an elevation early. Only an admin may end another principal's elevation.
    StepDown {
        /// The number of the elevation (temporary write access) to end.
        elevation: Seq,
    },
    /// Raises or updates an alarm. Sent by the leader. An active alarm keeps its start time,
    /// acknowledgement and shelving.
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
    /// Makes the principal the owner of an active alarm. The submission's reason becomes the
    /// handover note.
    AcknowledgeAlarm {
        /// The alarm to acknowledge.
        alarm: AlarmId,
    },
    /// Hides an alarm temporarily.
    ShelveAlarm {
        /// The alarm to shelve.
        alarm: AlarmId,
        /// How long to shelve the alarm, from [`SHELVED_MIN`](crate::limits::SHELVED_MIN) to
        /// [`SHELVED_MAX`](crate::limits::SHELVED_MAX), or zero to unshelve it.
        duration: Millis,
    },
    /// Records a sign-in by any method other than a certificate. The principal's actions follow in
    /// the audit log.
    SignIn {
        /// The authentication method and the client's address.
        way: Label,
        /// The session to open for a user, or `None` for an integration, which keeps using its API
        /// key.
        session: Option<NewSession>,
    },
    /// Ends one of the principal's own sessions early.
    SignOut {
        /// The key of the session to end.
        session: PublicKey,
    },
    /// Sets an invited user's password, replacing any previous one and invalidating the user's
    /// other invitations.
    SetPassword {
        /// The hash of the invitation that is redeemed.
        invitation: PublicKey,
        /// The password hash. `None` only in the audit log.
        password: Option<PasswordHash>,
    },
    /// Records a read of customer data in the audit log. The node that served the read holds the
    /// entry until there is a quorum.
    ///
    /// The entry names a contact instead of the customer, so that nothing about an erased customer
    /// remains in the audit log.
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
        /// How the customer data was read: as one record, a customer lookup, a search or an export.
        kind: AccessKind,
        /// The contact that was opened, or the first contact of the customer who was looked up.
        contact: Option<ContactId>,
        /// The search criteria, each as `name=value`; at most [`AccessKind::CRITERIA_MAX`]. Search
        /// terms are keyed hashes.
        filter: Vec<Label>,
        /// The number of contacts in the response.
        count: u64,
        /// The key used to hash the search terms, if the cluster had none yet. It becomes the key
        /// of [erasures](crate::erasure), and is removed from the audit entry.
        key: Option<u128>,
        /// The time at which the customer data was read.
        at: LogTime,
    },
}

/// How customer data was read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AccessKind {
    /// One contact was opened.
    Record,
    /// The contacts of one customer were looked up.
    Customer,
    /// Contacts were searched or listed.
    Search,
    /// Contacts were saved to a file or printed.
    Export,
}

impl AccessKind {
    /// The maximum number of criteria in one audit entry's filter.
    pub const CRITERIA_MAX: usize = 32;
}

/// Parameters of a new sign-in session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewSession {
    /// The hash of the session secret. See [`PublicKey::of_session`].
    pub key: PublicKey,
    /// The expiry time, clamped to [`SESSION_MAX`](crate::limits::SESSION_MAX) from now.
    pub expires: LogTime,
    /// The SSH key used to sign in, if any. The session ends with the key.
    pub ssh_key: Option<PublicKey>,
    /// Whether the user signed in through the OpenID provider. The session is then valid only with
    /// a current [IdP assertion](crate::voucher).
    pub vouched: bool,
}
