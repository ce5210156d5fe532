//! Campaign commands and their protobuf conversion.

use alloc::boxed::Box;
use alloc::vec::Vec;

use proto::stored::v1::TrunkCapacity;
use proto::stored::v1::{self, CampaignSettings, DialCause, RowResult};

use super::dial_reports::validate_cause;
use super::settings::validate_settings;
use super::trunks::validate_capacity;
use crate::asset::Asset;
use crate::codec::stored::{
    Stored, stored_commands, stored_messages, stored_text, stored_words, validated,
};
use crate::command::BridgeFailure;
use crate::config::PhoneNumber;
use crate::ids::{CampaignId, ContactId, OfferToken, QueueId, Revision, SiteId, SkillId};
use crate::text::Attributes;
use crate::time::LogTime;

/// A command about a campaign, one of its calls, or a requested callback.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CampaignCommand {
    /// Creates a campaign.
    Create {
        /// The new campaign's id.
        campaign: CampaignId,
        /// The campaign's settings.
        settings: Box<CampaignSettings>,
        /// The list, which a majority of sites has stored.
        list: Vec<CallListPart>,
        /// Whether the campaign starts paused.
        paused: bool,
    },
    /// Replaces a campaign's settings.
    Configure {
        /// The campaign to change.
        campaign: CampaignId,
        /// The new settings, with an unchanged time zone.
        settings: Box<CampaignSettings>,
        /// The campaign's expected revision, if the change is conditional.
        revision: Option<Revision>,
    },
    /// Pauses, resumes or ends a campaign. Calls in progress continue, but previews are withdrawn.
    SetStatus {
        /// The campaign to change.
        campaign: CampaignId,
        /// The new status.
        status: CampaignStatus,
    },
    /// Deletes an inactive campaign and its list.
    Delete {
        /// The campaign to delete.
        campaign: CampaignId,
    },
    /// Records in the audit log that a part of the list was read.
    Export {
        /// The list's campaign.
        campaign: CampaignId,
        /// The part's index.
        part: u32,
    },
    /// Starts an attempt. Sent by the leader.
    Dial {
        /// The row's campaign.
        campaign: CampaignId,
        /// The row and how to dial it.
        order: Box<DialOrder>,
    },
    /// Closes rows that must not be dialled. Sent by the leader.
    Exclude {
        /// The rows' campaign.
        campaign: CampaignId,
        /// The campaign's expected revision.
        revision: Revision,
        /// The rows that are on the do-not-call list.
        blocked: Vec<u32>,
        /// The rows of erased customers.
        erased: Vec<u32>,
        /// The rows with premium-rate or impossible numbers. Empty below feature level 7.
        invalid: Vec<u32>,
    },
    /// Replaces the list by a copy without erased customers. Sent by the leader.
    ReplaceList {
        /// The list's campaign.
        campaign: CampaignId,
        /// The pending erasure for which the copy was made.
        erasure: u64,
        /// The copy, with unchanged numbers of rows.
        list: Vec<CallListPart>,
    },
    /// Reports the result of a predictive line. Sent by the line's connector.
    ReportLine {
        /// The line's contact.
        contact: ContactId,
        /// `None` if the customer has answered.
        failure: Option<BridgeFailure>,
    },
    /// Creates a callback, which a site's connector dials.
    RequestCallback {
        /// The contact's id, which is the idempotency key.
        contact: ContactId,
        /// A queue with the callback channel.
        queue: QueueId,
        /// The number in E.164.
        number: PhoneNumber,
        /// The earliest time, or `None` for as soon as possible.
        at: Option<LogTime>,
        /// The site that dials, or `None` for the site that is closest to the number.
        site: Option<SiteId>,
        /// The skills that the agent must have.
        skills: Vec<SkillId>,
        /// The data that the agent sees.
        attributes: Attributes,
    },
    /// Withdraws a callback that the sender has requested.
    CancelCallback {
        /// The callback's contact.
        contact: ContactId,
    },
    /// Reports an unanswered call to a customer with its cause. Sent by the call's connector.
    ReportDial {
        /// The call's contact.
        contact: ContactId,
        /// The agent's offer, or `None` for a predictive line.
        token: Option<OfferToken>,
        /// The call's result.
        failure: BridgeFailure,
        /// The carrier's response.
        cause: DialCause,
    },
    /// Makes the rows with one result pending again, with all their attempts.
    ResetRows {
        /// The rows' campaign.
        campaign: CampaignId,
        /// One of [`RESETTABLE_RESULTS`](super::RESETTABLE_RESULTS).
        result: RowResult,
    },
    /// Moves a promised callback into its customer's calling hours. Sent by the leader.
    PostponeCallback {
        /// The callback's contact.
        contact: ContactId,
        /// The start of the next calling hours.
        until: LogTime,
    },
    /// Adds rows to the end of a list.
    Append {
        /// The list's campaign.
        campaign: CampaignId,
        /// The length of the list in which the new rows have no duplicates.
        known_rows: u32,
        /// The new rows, which a majority of sites has stored.
        list: Vec<CallListPart>,
    },
    /// Reports that an answering machine has taken a predictive line. Sent by the line's connector.
    ReportMachine {
        /// The line's contact.
        contact: ContactId,
    },
    /// Reports what the sending connector's trunk can carry.
    ReportTrunk {
        /// The trunk's present capacity.
        capacity: TrunkCapacity,
    },
    /// Closes the rows of customers who refuse calls, and withdraws their pending calls.
    Refuse {
        /// The rows' campaign.
        campaign: CampaignId,
        /// The campaign's creation index, because its id may have been reused.
        created_index: u64,
        /// The rows' indexes.
        rows: Vec<u32>,
    },
}

/// The status that a supervisor has given to a campaign.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CampaignStatus {
    /// Dials whenever rows are due.
    Running,
    /// Starts no calls until it is resumed.
    Paused,
    /// Cannot be resumed.
    Ended,
}

/// A reference to a part of a list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CallListPart {
    /// An encoded `CallListRows` message.
    pub asset: Asset,
    /// The number of rows in the part.
    pub rows: u32,
}

/// The leader's decision to dial a row. It carries what the state machine cannot read or compute:
/// the row's content, and local dates.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DialOrder {
    /// The campaign's revision, whose calling hours the leader has checked.
    pub revision: Revision,
    /// The row's index.
    pub row: u32,
    /// The number in E.164.
    pub number: PhoneNumber,
    /// The row's values.
    pub attributes: Attributes,
    /// The start of the customer's calendar day.
    pub customer_day: LogTime,
    /// The start of the campaign's calendar day.
    pub campaign_day: LogTime,
    /// The time from which the order is rejected.
    pub expires: LogTime,
    /// Whether the customer is dialled before an agent is on the line.
    pub predictive: bool,
}

stored_commands! {
    CampaignCommand in campaign_command {
        Create { campaign, settings, list, paused }
        Configure { campaign, settings, revision }
        SetStatus { campaign, status }
        Delete { campaign }
        Export { campaign, part }
        Dial { campaign, order }
        Exclude { campaign, revision, blocked, erased, invalid }
        ReplaceList { campaign, erasure, list }
        ReportLine { contact, failure }
        RequestCallback { contact, queue, number, site, skills, attributes; at as at_ms }
        CancelCallback { contact }
        ReportDial { contact, token, failure, cause }
        ResetRows { campaign, result }
        PostponeCallback { contact; until as until_ms }
        Append { campaign, known_rows, list }
        ReportMachine { contact }
        ReportTrunk { capacity }
        Refuse { campaign, created_index, rows }
    }
}

stored_messages! {
    CallListPart { asset, rows }
    DialOrder {
        revision, row, number, attributes, predictive;
        customer_day as customer_day_ms, campaign_day as campaign_day_ms, expires as expires_ms,
    }
}

stored_words! { CampaignStatus { Running, Paused, Ended } }
stored_text!(CampaignId);
validated!(CampaignSettings by validate_settings, DialCause by validate_cause);
validated!(TrunkCapacity by validate_capacity);

impl From<&CampaignCommand> for v1::CampaignCommand {
    fn from(command: &CampaignCommand) -> Self {
        command.to_stored()
    }
}
