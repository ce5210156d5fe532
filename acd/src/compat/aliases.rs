//! The released names of renamed types and constants.

/// Declares the deprecated aliases of one public module. The module invokes this macro itself, so
/// each alias refers to an item of the same module and this file imports nothing.
macro_rules! released_names {
    (agent) => {
        /// Former name of [`StatePeriod`].
        #[deprecated(since = "0.1.5", note = "renamed to `StatePeriod`")]
        pub type Stretch = StatePeriod;
        /// Former name of [`TransferWrapUp`].
        #[deprecated(since = "0.1.5", note = "renamed to `TransferWrapUp`")]
        pub type PassedOn = TransferWrapUp;
    };
    (assertion) => {
        /// Former name of [`IdpAssertion`].
        #[deprecated(since = "0.1.5", note = "renamed to `IdpAssertion`")]
        pub type Voucher = IdpAssertion;
    };
    (audit_log) => {
        #[deprecated(since = "0.1.5", note = "renamed to `AuditViolation`")]
        pub use self::AuditViolation as Broken;
        /// Former name of [`AuditVerifier`].
        #[deprecated(since = "0.1.5", note = "renamed to `AuditVerifier`")]
        pub type Followed = AuditVerifier;
    };
    (board) => {
        /// Former name of [`BusyAgentCounts`].
        #[deprecated(since = "0.1.5", note = "renamed to `BusyAgentCounts`")]
        pub type BusyTally = BusyAgentCounts;
        /// Former name of [`AgentStateCounts`].
        #[deprecated(since = "0.1.5", note = "renamed to `AgentStateCounts`")]
        pub type AgentTally = AgentStateCounts;
        #[deprecated(since = "0.1.5", note = "renamed to `AgentActivity`")]
        pub use self::AgentActivity as Doing;
        /// Former name of [`ActivityBaseline`].
        #[deprecated(since = "0.1.5", note = "renamed to `ActivityBaseline`")]
        pub type Pace = ActivityBaseline;
        #[deprecated(since = "0.1.5", note = "renamed to `PastVisibility`")]
        pub use self::PastVisibility as PastSeen;
        #[deprecated(since = "0.1.5", note = "renamed to `RecentQueueStats`")]
        pub use self::RecentQueueStats as QueueLately;
    };
    (census) => {
        /// Former name of [`CensusSnapshot`].
        #[deprecated(since = "0.1.5", note = "renamed to `CensusSnapshot`")]
        pub type Roll = CensusSnapshot;
    };
    (command) => {
        #[deprecated(since = "0.1.5", note = "renamed to `CommandMetadata`")]
        pub use self::CommandMetadata as Terms;
        #[deprecated(since = "0.1.5", note = "renamed to `MonitorMode`")]
        pub use self::MonitorMode as Overhearing;
        #[deprecated(since = "0.1.5", note = "renamed to `OperationsCommand`")]
        pub use self::OperationsCommand as DutyCommand;
        #[deprecated(since = "0.1.5", note = "renamed to `ScopeHandling`")]
        pub use self::ScopeHandling as Limit;
    };
    (config) => {
        /// Former name of [`ScreenPopRules`].
        #[deprecated(since = "0.1.5", note = "renamed to `ScreenPopRules`")]
        pub type CardRules = ScreenPopRules;
        #[deprecated(since = "0.1.5", note = "renamed to `CodeList`")]
        pub use self::CodeList as ChoiceList;
        /// Former name of [`CodeEntry`].
        #[deprecated(since = "0.1.5", note = "renamed to `CodeEntry`")]
        pub type ChoiceEntry = CodeEntry;
        /// Former name of [`CodeConfig`].
        #[deprecated(since = "0.1.5", note = "renamed to `CodeConfig`")]
        pub type Choice = CodeConfig;
    };
    (contact) => {
        /// Former name of [`ContactSegment`].
        #[deprecated(since = "0.1.5", note = "renamed to `ContactSegment`")]
        pub type Earlier = ContactSegment;
        /// Former name of `QueuePosition`.
        #[deprecated(since = "0.1.5", note = "renamed to `QueuePosition`")]
        pub use self::QueuePosition as Place;
    };
    (drill) => {
        /// Former name of [`DrillMeasurements`].
        #[deprecated(since = "0.1.5", note = "renamed to `DrillMeasurements`")]
        pub type Facts = DrillMeasurements;
    };
    (elevation) => {
        #[deprecated(since = "0.1.5", note = "renamed to `ELEVATION_LEVEL`")]
        pub use self::ELEVATION_LEVEL as RULES_OF_DUTY;
    };
    (event_history) => {
        /// Former name of [`ChunkSummary`].
        #[deprecated(since = "0.1.5", note = "renamed to `ChunkSummary`")]
        pub type Passages = ChunkSummary;
        /// Former name of [`HistoryChunk`].
        #[deprecated(since = "0.1.5", note = "renamed to `HistoryChunk`")]
        pub type Passage = HistoryChunk;
        /// Former name of [`HistoryEntry`].
        #[deprecated(since = "0.1.5", note = "renamed to `HistoryEntry`")]
        pub type Moment = HistoryEntry;
        #[deprecated(since = "0.1.5", note = "renamed to `HistoryEvent`")]
        pub use self::HistoryEvent as Happened;
        #[deprecated(since = "0.1.5", note = "renamed to `SimpleEvent`")]
        pub use self::SimpleEvent as Plain;
        /// Former name of [`ContactHistory`].
        #[deprecated(since = "0.1.5", note = "renamed to `ContactHistory`")]
        pub type Way = ContactHistory;
    };
    (explain) => {
        /// Former name of [`AssignedAgent`].
        #[deprecated(since = "0.1.5", note = "renamed to `AssignedAgent`")]
        pub type With = AssignedAgent;
    };
    (identity) => {
        /// Former name of [`CertificateSubject`].
        #[deprecated(since = "0.1.5", note = "renamed to `CertificateSubject`")]
        pub type Holder = CertificateSubject;
    };
    (island) => {
        /// Former name of [`IslandMerge`].
        #[deprecated(since = "0.1.5", note = "renamed to `IslandMerge`")]
        pub type GivenBack = IslandMerge;
        #[deprecated(since = "0.1.5", note = "renamed to `MergeBuilder`")]
        pub use self::MergeBuilder as HandBack;
    };
    (members) => {
        #[deprecated(since = "0.1.5", note = "renamed to `VoterCandidate`")]
        pub use self::VoterCandidate as Seat;
    };
    (preview) => {
        /// Former name of [`ContactPrediction`].
        #[deprecated(since = "0.1.5", note = "renamed to `ContactPrediction`")]
        pub type Fate = ContactPrediction;
        #[deprecated(since = "0.1.5", note = "renamed to `PredictedState`")]
        pub use self::PredictedState as FateState;
        /// Former name of [`AgentPrediction`].
        #[deprecated(since = "0.1.5", note = "renamed to `AgentPrediction`")]
        pub type AgentFate = AgentPrediction;
    };
    (record) => {
        #[deprecated(since = "0.1.5", note = "renamed to `RejectReason`")]
        pub use self::RejectReason as TurnedAway;
    };
    (report) => {
        /// Former name of [`ReportFigure`].
        #[deprecated(since = "0.1.5", note = "renamed to `ReportFigure`")]
        pub type Number = ReportFigure;
        /// Former name of [`QueueVisit`].
        #[deprecated(since = "0.1.5", note = "renamed to `QueueVisit`")]
        pub type Visit = QueueVisit;
        /// Former name of [`StatsKey`].
        #[deprecated(since = "0.1.5", note = "renamed to `StatsKey`")]
        pub type TallyKey = StatsKey;
        /// Former name of [`IntervalStats`].
        #[deprecated(since = "0.1.5", note = "renamed to `IntervalStats`")]
        pub type Tally = IntervalStats;
        /// Former name of [`ReportSpec`].
        #[deprecated(since = "0.1.5", note = "renamed to `ReportSpec`")]
        pub type Scale = ReportSpec;
    };
    (rules) => {
        /// Former name of [`SupportedLevel`].
        #[deprecated(since = "0.1.5", note = "renamed to `SupportedLevel`")]
        pub type Knows = SupportedLevel;
    };
}
