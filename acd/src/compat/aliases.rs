//! The released names of renamed types and constants. Each module here is re-exported by the public
//! module of the same name.

pub mod agent {
    /// Former name of [`StatePeriod`](crate::agent::StatePeriod).
    #[deprecated(since = "0.1.5", note = "renamed to `StatePeriod`")]
    pub type Stretch = crate::agent::StatePeriod;
    /// Former name of [`TransferWrapUp`](crate::agent::TransferWrapUp).
    #[deprecated(since = "0.1.5", note = "renamed to `TransferWrapUp`")]
    pub type PassedOn = crate::agent::TransferWrapUp;
}

pub mod assertion {
    /// Former name of [`IdpAssertion`](crate::assertion::IdpAssertion).
    #[deprecated(since = "0.1.5", note = "renamed to `IdpAssertion`")]
    pub type Voucher = crate::assertion::IdpAssertion;
}

pub mod audit_log {
    #[deprecated(since = "0.1.5", note = "renamed to `AuditViolation`")]
    pub use crate::audit_log::AuditViolation as Broken;
    /// Former name of [`AuditVerifier`](crate::audit_log::AuditVerifier).
    #[deprecated(since = "0.1.5", note = "renamed to `AuditVerifier`")]
    pub type Followed = crate::audit_log::AuditVerifier;
}

pub mod board {
    /// Former name of [`BusyAgentCounts`](crate::board::BusyAgentCounts).
    #[deprecated(since = "0.1.5", note = "renamed to `BusyAgentCounts`")]
    pub type BusyTally = crate::board::BusyAgentCounts;
    /// Former name of [`AgentStateCounts`](crate::board::AgentStateCounts).
    #[deprecated(since = "0.1.5", note = "renamed to `AgentStateCounts`")]
    pub type AgentTally = crate::board::AgentStateCounts;
    #[deprecated(since = "0.1.5", note = "renamed to `AgentActivity`")]
    pub use crate::board::AgentActivity as Doing;
    /// Former name of [`ActivityBaseline`](crate::board::ActivityBaseline).
    #[deprecated(since = "0.1.5", note = "renamed to `ActivityBaseline`")]
    pub type Pace = crate::board::ActivityBaseline;
    #[deprecated(since = "0.1.5", note = "renamed to `PastVisibility`")]
    pub use crate::board::PastVisibility as PastSeen;
    #[deprecated(since = "0.1.5", note = "renamed to `RecentQueueStats`")]
    pub use crate::board::RecentQueueStats as QueueLately;
}

pub mod census {
    /// Former name of [`CensusSnapshot`](crate::census::CensusSnapshot).
    #[deprecated(since = "0.1.5", note = "renamed to `CensusSnapshot`")]
    pub type Roll = crate::census::CensusSnapshot;
}

pub mod command {
    #[deprecated(since = "0.1.5", note = "renamed to `CommandMetadata`")]
    pub use crate::command::CommandMetadata as Terms;
    #[deprecated(since = "0.1.5", note = "renamed to `MonitorMode`")]
    pub use crate::command::MonitorMode as Overhearing;
    #[deprecated(since = "0.1.5", note = "renamed to `OperationsCommand`")]
    pub use crate::command::OperationsCommand as DutyCommand;
    #[deprecated(since = "0.1.5", note = "renamed to `ScopeHandling`")]
    pub use crate::command::ScopeHandling as Limit;
}

pub mod config {
    /// Former name of [`ScreenPopRules`](crate::config::ScreenPopRules).
    #[deprecated(since = "0.1.5", note = "renamed to `ScreenPopRules`")]
    pub type CardRules = crate::config::ScreenPopRules;
    #[deprecated(since = "0.1.5", note = "renamed to `CodeList`")]
    pub use crate::config::CodeList as ChoiceList;
    /// Former name of [`CodeEntry`](crate::config::CodeEntry).
    #[deprecated(since = "0.1.5", note = "renamed to `CodeEntry`")]
    pub type ChoiceEntry = crate::config::CodeEntry;
    /// Former name of [`CodeConfig`](crate::config::CodeConfig).
    #[deprecated(since = "0.1.5", note = "renamed to `CodeConfig`")]
    pub type Choice = crate::config::CodeConfig;
}

pub mod contact {
    /// Former name of [`ContactSegment`](crate::contact::ContactSegment).
    #[deprecated(since = "0.1.5", note = "renamed to `ContactSegment`")]
    pub type Earlier = crate::contact::ContactSegment;
    /// Former name of `QueuePosition`.
    #[deprecated(since = "0.1.5", note = "renamed to `QueuePosition`")]
    pub use crate::contact::QueuePosition as Place;
}

pub mod drill {
    /// Former name of [`DrillMeasurements`](crate::drill::DrillMeasurements).
    #[deprecated(since = "0.1.5", note = "renamed to `DrillMeasurements`")]
    pub type Facts = crate::drill::DrillMeasurements;
}

pub mod elevation {
    #[deprecated(since = "0.1.5", note = "renamed to `ELEVATION_LEVEL`")]
    pub use crate::elevation::ELEVATION_LEVEL as RULES_OF_DUTY;
}

pub mod event_history {
    /// Former name of [`ChunkSummary`](crate::event_history::ChunkSummary).
    #[deprecated(since = "0.1.5", note = "renamed to `ChunkSummary`")]
    pub type Passages = crate::event_history::ChunkSummary;
    /// Former name of [`HistoryChunk`](crate::event_history::HistoryChunk).
    #[deprecated(since = "0.1.5", note = "renamed to `HistoryChunk`")]
    pub type Passage = crate::event_history::HistoryChunk;
    /// Former name of [`HistoryEntry`](crate::event_history::HistoryEntry).
    #[deprecated(since = "0.1.5", note = "renamed to `HistoryEntry`")]
    pub type Moment = crate::event_history::HistoryEntry;
    #[deprecated(since = "0.1.5", note = "renamed to `HistoryEvent`")]
    pub use crate::event_history::HistoryEvent as Happened;
    #[deprecated(since = "0.1.5", note = "renamed to `SimpleEvent`")]
    pub use crate::event_history::SimpleEvent as Plain;
    /// Former name of [`ContactHistory`](crate::event_history::ContactHistory).
    #[deprecated(since = "0.1.5", note = "renamed to `ContactHistory`")]
    pub type Way = crate::event_history::ContactHistory;
}

pub mod explain {
    /// Former name of [`AssignedAgent`](crate::explain::AssignedAgent).
    #[deprecated(since = "0.1.5", note = "renamed to `AssignedAgent`")]
    pub type With = crate::explain::AssignedAgent;
}

pub mod identity {
    /// Former name of [`CertificateSubject`](crate::identity::CertificateSubject).
    #[deprecated(since = "0.1.5", note = "renamed to `CertificateSubject`")]
    pub type Holder = crate::identity::CertificateSubject;
}

pub mod island {
    /// Former name of [`IslandMerge`](crate::island::IslandMerge).
    #[deprecated(since = "0.1.5", note = "renamed to `IslandMerge`")]
    pub type GivenBack = crate::island::IslandMerge;
    #[deprecated(since = "0.1.5", note = "renamed to `MergeBuilder`")]
    pub use crate::island::MergeBuilder as HandBack;
}

pub mod members {
    #[deprecated(since = "0.1.5", note = "renamed to `VoterCandidate`")]
    pub use crate::members::VoterCandidate as Seat;
}

pub mod preview {
    /// Former name of [`ContactPrediction`](crate::preview::ContactPrediction).
    #[deprecated(since = "0.1.5", note = "renamed to `ContactPrediction`")]
    pub type Fate = crate::preview::ContactPrediction;
    #[deprecated(since = "0.1.5", note = "renamed to `PredictedState`")]
    pub use crate::preview::PredictedState as FateState;
    /// Former name of [`AgentPrediction`](crate::preview::AgentPrediction).
    #[deprecated(since = "0.1.5", note = "renamed to `AgentPrediction`")]
    pub type AgentFate = crate::preview::AgentPrediction;
}

pub mod record {
    #[deprecated(since = "0.1.5", note = "renamed to `RejectReason`")]
    pub use crate::record::RejectReason as TurnedAway;
}

pub mod report {
    /// Former name of [`ReportFigure`](crate::report::ReportFigure).
    #[deprecated(since = "0.1.5", note = "renamed to `ReportFigure`")]
    pub type Number = crate::report::ReportFigure;
    /// Former name of [`QueueVisit`](crate::report::QueueVisit).
    #[deprecated(since = "0.1.5", note = "renamed to `QueueVisit`")]
    pub type Visit = crate::report::QueueVisit;
    /// Former name of [`StatsKey`](crate::report::StatsKey).
    #[deprecated(since = "0.1.5", note = "renamed to `StatsKey`")]
    pub type TallyKey = crate::report::StatsKey;
    /// Former name of [`IntervalStats`](crate::report::IntervalStats).
    #[deprecated(since = "0.1.5", note = "renamed to `IntervalStats`")]
    pub type Tally = crate::report::IntervalStats;
    /// Former name of [`ReportSpec`](crate::report::ReportSpec).
    #[deprecated(since = "0.1.5", note = "renamed to `ReportSpec`")]
    pub type Scale = crate::report::ReportSpec;
}

pub mod rules {
    /// Former name of [`SupportedLevel`](crate::rules::SupportedLevel).
    #[deprecated(since = "0.1.5", note = "renamed to `SupportedLevel`")]
    pub type Knows = crate::rules::SupportedLevel;
}
