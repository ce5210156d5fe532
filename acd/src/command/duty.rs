//! Being on duty: elevations and alarms.

use alloc::vec::Vec;

use crate::ids::{AlarmId, ContactId, Seq};
use crate::password::PasswordHash;
use crate::ssh_key::PublicKey;
use crate::text::Label;
use crate::time::{LogTime, Millis};

/// Commands of people on duty and of the leader: elevations and alarms.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DutyCommand {
    /// Lets requests that name the elevation be carried out for a while, within the roles of whoever
    /// asks. Its number is in the reply.
    Elevate {
        /// For how long: [`ELEVATION_MIN`](crate::limits::ELEVATION_MIN) to
        /// [`ELEVATION_MAX`](crate::limits::ELEVATION_MAX).
        duration: Millis,
    },
    /// Ends an elevation before its time: one's own, or, by an admin, anybody's.
    StepDown {
        /// Number of the elevation.
        elevation: Seq,
    },
    /// By the leader: something is wrong. One that stands already keeps its beginning, and what people
    /// did about it.
    RaiseAlarm {
        /// Kind and subject, as `site-lost:lviv`.
        alarm: AlarmId,
        /// Description for people.
        text: Label,
        /// Whether somebody has to act now.
        critical: bool,
    },
    /// By the leader: it is not wrong any more.
    ClearAlarm {
        /// The alarm that is over.
        alarm: AlarmId,
    },
    /// The principal has it from now on, for as long as it stands. The reason that comes with it is their note for the next
    /// shift.
    AcknowledgeAlarm {
        /// The alarm that is acknowledged.
        alarm: AlarmId,
    },
    /// Nobody needs to see it for a while.
    ShelveAlarm {
        /// The alarm that is shelved.
        alarm: AlarmId,
        /// For how long: [`SHELVED_MIN`](crate::limits::SHELVED_MIN) to
        /// [`SHELVED_MAX`](crate::limits::SHELVED_MAX); zero: it is to be seen again now.
        duration: Millis,
    },
    /// Somebody came in otherwise than by a certificate. What they do follows in the audit trail.
    SignIn {
        /// The way and the address.
        way: Label,
        /// The session that a person gets; none: a program, whose key goes on to be good.
        session: Option<NewSession>,
    },
    /// Ends a session of one's own before its time.
    SignOut {
        /// The session.
        session: PublicKey,
    },
    /// Somebody who was invited has chosen a password. It takes the place of the one before, and ends their other
    /// invitations.
    SetPassword {
        /// The invitation.
        invitation: PublicKey,
        /// The hash of the password; none: in the audit trail, which does not have it.
        password: Option<PasswordHash>,
    },
    /// Somebody has read what is recorded of a customer. Their node keeps it until there is a majority. It names a contact,
    /// not the customer, of whom nothing stays in the audit trail when they are erased.
    Read {
        /// The contact that they read, or one of the customer whom they looked for; none: they read lists, or very many
        /// contacts.
        contact: Option<ContactId>,
        /// Whether they looked for its customer, and read all contacts.
        customer: bool,
        /// When they did.
        at: LogTime,
    },
    /// Audits a search, an opened record or an export of customer data. Replaces [`Read`](Self::Read) from feature level 5,
    /// except for event streams and status polls.
    Access {
        /// How the data was read.
        kind: AccessKind,
        /// The contact that was opened, or the first contact of the customer who was looked up.
        contact: Option<ContactId>,
        /// The criteria, each as `name=value`; at most [`AccessKind::CRITERIA_MAX`]. Search terms are keyed hashes.
        filter: Vec<Label>,
        /// The number of contacts in the response.
        count: u64,
        /// The key of the hashes, if the cluster had none yet. It becomes the key of [erasures](crate::erasure), and is
        /// removed from the audit entry.
        key: Option<u128>,
        /// The time of the read.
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
    /// The most criteria in the filter of one audit entry.
    pub const CRITERIA_MAX: usize = 32;
}

/// A session that begins.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewSession {
    /// The hash of its secret: [`PublicKey::of_session`].
    pub key: PublicKey,
    /// From when on it is over; after [`SESSION_MAX`](crate::limits::SESSION_MAX) at the latest.
    pub expires: LogTime,
    /// The SSH key by which the person came in, if it was one: the session is over without it, too.
    pub ssh_key: Option<PublicKey>,
    /// Whether the OpenID provider has let the person in: the session is good only while it [vouches](crate::voucher) for
    /// them.
    pub vouched: bool,
}
