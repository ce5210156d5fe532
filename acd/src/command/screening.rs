//! The inputs of the outbound gate, and its rules for numbers.
//!
//! The state machine has neither libphonenumber's data, which changes between releases, nor the
//! assets of the do-not-call list. The node that receives a command therefore looks its
//! [`OutboundCall`] up in both, and attaches a [`Screening`].

use alloc::string::String;

use crate::codec::stored::{stored_messages, stored_words};
use crate::config::{AllowedPrefixes, NumberPlan, PhoneNumber};
use crate::ids::Revision;
use crate::rejection::Rejection;

/// The length of the longest numbers that are dialled without their area code.
const LOCAL_DIGITS_MAX: usize = 8;

/// A call that a command may cause, at once or later.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OutboundCall {
    /// Why the number is called.
    pub purpose: CallPurpose,
    /// The number, as the command or its contact has it.
    pub written: String,
    /// The numbering plan of the site that dials, if there is one.
    pub plan: Option<NumberPlan>,
}

/// Why a number is called, which decides the entries of the do-not-call list that apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallPurpose {
    /// A campaign's attempt. All entries apply.
    Marketing,
    /// A call, transfer or callback that an agent, an integration or a queue starts. Marketing
    /// entries do not apply.
    Service,
    /// A callback that the caller requests during a call. No entry applies.
    Requested,
    /// A call to a user's own phone, or a drill's test call. No entry applies.
    Staff,
}

/// What a dialled number reaches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NumberKind {
    /// A subscriber of the public network.
    Public,
    /// An extension, or a short code such as an emergency number.
    Short,
    /// A premium-rate service.
    Premium,
    /// Nothing: its country has no such numbers.
    Impossible,
    /// Unknown, because the number has no country code and there is no numbering plan.
    Incomplete,
}

/// A number to dial, read with the numbering plan and libphonenumber's data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClassifiedNumber {
    /// In E.164 if the number could be completed, and otherwise its digits.
    pub number: PhoneNumber,
    /// What the number reaches.
    pub kind: NumberKind,
}

impl ClassifiedNumber {
    /// Checks that the number may be dialled for `purpose`, apart from the do-not-call list.
    ///
    /// # Errors
    ///
    /// Fails for a premium-rate or impossible number, and for a local number that cannot be looked
    /// up in the list, unless `allowed` covers it.
    pub fn check(&self, purpose: CallPurpose, allowed: &AllowedPrefixes) -> Result<(), Rejection> {
        let may_be_local = self.number.as_str().len() <= LOCAL_DIGITS_MAX;
        match self.kind {
            _ if allowed.covers(self.number.as_str()) => Ok(()),
            NumberKind::Premium => Err(Rejection::PremiumNumber),
            NumberKind::Impossible => Err(Rejection::ImpossibleNumber),
            NumberKind::Incomplete if may_be_local && purpose.is_screened() => {
                Err(Rejection::IncompleteNumber)
            }
            NumberKind::Incomplete | NumberKind::Public | NumberKind::Short => Ok(()),
        }
    }
}

impl CallPurpose {
    /// Returns whether the do-not-call list applies.
    pub fn is_screened(self) -> bool {
        matches!(self, Self::Marketing | Self::Service)
    }
}

/// The receiving node's lookups of a command's [`OutboundCall`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Screening {
    /// The revision of the do-not-call list's assets that were searched.
    pub assets_revision: Revision,
    /// The revision of the latest change in the assets that lists the number, or 0.
    pub listed_by: Revision,
    /// The number that was looked up. Ignored below feature level 7.
    pub dialled: Option<ClassifiedNumber>,
}

stored_words! {
    NumberKind { Public, Short, Premium, Impossible, Incomplete }
}

stored_messages! {
    ClassifiedNumber { number, kind }
    Screening { assets_revision, listed_by, dialled }
}
