//! The status row of a node.

use acd::ids::{NodeId, SiteId};
use acd::members::{VoterCandidate, spread_replacing};
use acd::metrics::Ratio;
use i18n::{localise_static, tr};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

use super::format_node;
use crate::output::{Freshness, Table, duration, left, percent, right, time};
use crate::text::{labels, sanitise};

/// The time without a message after which a node is shown as unreachable. On a fast network, a site
/// is declared lost after the same time.
const UNREACHABLE_MS_MIN: u64 = 3_000;

/// A cluster member, as seen by the responding node.
#[derive(Clone, Debug, Serialize)]
pub struct NodeRow {
    pub id: u64,
    pub site: String,
    /// The address at which other nodes reach this node.
    pub address: String,
    /// The current role: `voter`, `witness` or `learner`.
    pub role: &'static str,
    /// The intended role: `voter`, `learner` or `witness`. Unknown during bootstrap.
    pub wished: &'static str,
    /// Whether the node is being retired.
    pub leaving: bool,
    /// The node's state: `leading`, `following`, `leaderless`, `silent` (unreachable), `halted`,
    /// `joining` (not yet reached by the leader), `went-back` (refetching the log after a disk
    /// rollback) or `unknown`.
    pub state: &'static str,
    /// The last applied index that the node reported.
    pub applied: Option<u64>,
    /// The number of committed entries beyond `applied`.
    pub lag: Option<u64>,
    /// The age of the node's last report.
    pub heard_ms: Option<u64>,
    pub round_trip_us: Option<u64>,
    /// The offset of the node's wall clock from the responding node's.
    pub clock_offset_ms: Option<i64>,
    /// The offset of the node's wall clock from the median of all clocks, independent of which node
    /// responds. With only two clocks there is no median, and this equals `clock_offset_ms`.
    #[serde(skip)]
    pub clock_error_ms: Option<i64>,
    /// Whether the node is eligible to vote but is not currently a voter, and so stands by to
    /// replace a lost voter.
    #[serde(skip)]
    pub is_spare: bool,
    /// The highest feature level that the node's binary supports.
    pub rules_known: Option<u32>,
    /// The version of the node's binary, if reported.
    pub program: Option<String>,
    /// The free space on the log's disk, if reported.
    pub disk_free_bytes: Option<u64>,
    pub disk_size_bytes: Option<u64>,
    /// The expiry of the node's certificate, if reported.
    pub certificate_until_ms: Option<u64>,
    /// The start of the time range of records that the node has yet to fetch from peers. `None` if
    /// it has all records.
    pub records_missing_from_ms: Option<u64>,
    pub records_missing_to_ms: Option<u64>,
}

impl NodeRow {
    /// Builds the rows of all members.
    pub fn build_all(stored: Vec<api::NodeStatus>, freshness: &Freshness) -> Vec<Self> {
        let mut rows: Vec<_> = stored.into_iter().map(|node| Self::of(node, freshness)).collect();
        let offset = |row: &Self| match row.id == freshness.node {
            true => Some(0),
            false => row.clock_offset_ms,
        };
        let mut offsets: Vec<i64> = rows.iter().filter_map(offset).collect();
        offsets.sort_unstable();
        let median = offsets.get(offsets.len() / 2).filter(|_| offsets.len() > 2);
        let voters = Self::voters(&rows);
        for row in &mut rows {
            if let Some(median) = median {
                row.clock_error_ms = offset(row).map(|offset| offset - median);
            }
            row.is_spare = row.can_vote() && !row.is_voting() && !voters.contains(&NodeId(row.id));
        }
        rows
    }

    /// Returns the voters that the leader would choose.
    fn voters(rows: &[Self]) -> Vec<NodeId> {
        let may_vote = rows.iter().filter(|row| row.can_vote());
        let places = may_vote.filter_map(|row| Some((row, SiteId::new(&row.site).ok()?)));
        let places: Vec<_> = places.collect();
        let candidates = places.iter().map(|(row, site)| {
            let (node, votes) = (NodeId(row.id), row.is_voting());
            VoterCandidate { node, site, votes }
        });
        let vacated = rows.iter().filter(|row| row.leaving && row.is_voting());
        let vacated: Vec<_> = vacated.filter_map(|row| SiteId::new(&row.site).ok()).collect();
        spread_replacing(&candidates.collect::<Vec<_>>(), &vacated.iter().collect::<Vec<_>>())
    }

    /// Returns whether the node is eligible to vote.
    fn can_vote(&self) -> bool {
        matches!(self.wished, "voter" | "witness") && !self.leaving
    }

    pub fn of(stored: api::NodeStatus, freshness: &Freshness) -> Self {
        let api::NodeStatus {
            node: id,
            site,
            address,
            voter,
            leads,
            applied,
            heard_ms,
            round_trip_us,
            clock_offset_ms,
            role,
            leaving,
            member,
            rules_known,
            program,
            disk_free,
            disk_size,
            certificate_until_ms,
            records_missing_from_ms,
            records_missing_to_ms,
            went_back,
            reached_by_leader,
            last_copies: _,
            holds_recordings: _,
        } = stored;
        let intended = stored::NodeRole::try_from(role).unwrap_or_default();
        // The responding node receives no heartbeats from itself.
        let answers = id == freshness.node;
        let is_known_up = answers || reached_by_leader;
        // These figures change constantly, and would date from before the link failed.
        let (applied, round_trip_us) =
            if reached_by_leader { (None, None) } else { (applied, round_trip_us) };
        let state = match heard_ms {
            _ if answers && freshness.halted.is_some() => "halted",
            _ if !member => "joining",
            Some(ms) if !is_known_up && ms >= UNREACHABLE_MS_MIN => "silent",
            None if !is_known_up && applied.is_none() => "unknown",
            _ if went_back => "went-back",
            // A node without a quorum may still remember this node as the leader.
            _ if !freshness.has_recent_leader() => "leaderless",
            _ if leads => "leading",
            _ => "following",
        };
        let applied = applied.or(answers.then_some(freshness.applied));
        Self {
            id,
            site,
            address,
            role: match (voter, intended) {
                (true, stored::NodeRole::Witness) => "witness",
                (true, _) => "voter",
                (false, _) => "learner",
            },
            wished: labels::node_role(intended),
            leaving,
            state,
            applied,
            lag: applied.map(|applied| freshness.committed().saturating_sub(applied)),
            heard_ms: heard_ms.filter(|_| !answers),
            round_trip_us: round_trip_us.filter(|_| state != "silent"),
            clock_offset_ms,
            clock_error_ms: clock_offset_ms,
            is_spare: false,
            rules_known,
            program: Some(program).filter(|program| !program.is_empty()),
            disk_free_bytes: (disk_size > 0).then_some(disk_free),
            disk_size_bytes: (disk_size > 0).then_some(disk_size),
            certificate_until_ms,
            records_missing_from_ms,
            records_missing_to_ms,
        }
    }

    pub(crate) fn table(nodes: &[Self], now_ms: u64) -> String {
        let mut table = Table::new([
            right("NODE"),
            left("SITE"),
            left("ADDRESS"),
            left("ROLE"),
            left("STATE"),
            right("APPLIED"),
            right("LAG"),
            right("SEEN"),
            right("ROUND TRIP"),
            right("CLOCK"),
            left("VERSION"),
            right("LEVEL"),
            right("DISK FREE"),
            right("CERTIFICATE"),
        ]);
        for node in nodes {
            let number = |n: Option<u64>| n.map(|n| n.to_string()).unwrap_or_default();
            table.row([
                node.id.to_string(),
                node.site.clone(),
                node.address.clone(),
                node.role_text(),
                localise_static(node.state).into(),
                number(node.applied),
                number(node.lag),
                node.last_seen_text(),
                node.round_trip_text(),
                node.clock_text(),
                node.version_text(),
                number(node.rules_known.map(u64::from)),
                node.disk_text(),
                node.certificate_text(now_ms),
            ]);
        }
        table.text("no nodes")
    }

    /// Returns a progress line for each node that is still fetching records from peers, which it
    /// does newest first.
    pub(crate) fn fetch_progress(nodes: &[Self]) -> String {
        let line = |row: &Self| {
            let (from, to) = row.records_missing_from_ms.zip(row.records_missing_to_ms)?;
            let (node, to) = (format_node(row.id, Some(&sanitise(&row.site))), time(to));
            let line = match from {
                0 => tr!("node-fetching-records-before", node, to),
                _ => {
                    tr!("node-fetching-records-between", node, from = time(from), to)
                }
            };
            Some(line + "\n")
        };
        nodes.iter().filter_map(line).collect()
    }

    /// Formats the current role, and the intended role if it differs. A node that is eligible to
    /// vote but is not a voter is shown as a spare.
    pub fn role_text(&self) -> String {
        let votes_as_meant = self.role == self.wished || self.wished == labels::UNKNOWN;
        let role = localise_static(self.role);
        match (self.leaving, votes_as_meant) {
            (true, _) => format!("{role} → {}", tr!("word-none")),
            _ if self.is_spare => tr!("node-role-spare").into(),
            (false, true) => role.into(),
            (false, false) => format!("{role} → {}", localise_static(self.wished)),
        }
    }

    pub(crate) fn is_voting(&self) -> bool {
        matches!(self.role, "voter" | "witness")
    }

    /// Returns whether the node does not count towards the quorum.
    pub(crate) fn is_lost(&self) -> bool {
        self.is_unreachable() || self.state == "went-back"
    }

    /// Returns whether the node is unreachable, in which case its version is unknown.
    pub(crate) fn is_unreachable(&self) -> bool {
        matches!(self.state, "silent" | "unknown")
    }

    pub(crate) fn version_text(&self) -> String {
        self.program.as_deref().map(|program| sanitise(program).into_owned()).unwrap_or_default()
    }

    /// Formats the percentage of free disk space.
    pub fn disk_text(&self) -> String {
        let room = self.disk_free_bytes.zip(self.disk_size_bytes);
        room.map(|(free, size)| percent(Ratio::new(free, size))).unwrap_or_default()
    }

    /// Formats the remaining validity of the certificate.
    pub(crate) fn certificate_text(&self, now_ms: u64) -> String {
        let left = |until: u64| match until.saturating_sub(now_ms) {
            0 => tr!("token-state-expired").into(),
            left => duration(left),
        };
        self.certificate_until_ms.map(left).unwrap_or_default()
    }

    pub(crate) fn last_seen_text(&self) -> String {
        let text = |ms| tr!("time-ago", duration = duration(ms));
        self.heard_ms.map(text).unwrap_or_default()
    }

    pub(crate) fn round_trip_text(&self) -> String {
        self.round_trip_us.map(format_round_trip).unwrap_or_default()
    }

    pub fn clock_text(&self) -> String {
        self.clock_error_ms
            .map(|ms| format!("{ms:+}{}", tr!("unit-milliseconds")))
            .unwrap_or_default()
    }
}

/// Formats a round-trip time given in microseconds, such as `0.35ms`.
pub(super) fn format_round_trip(us: u64) -> String {
    let hundredths = format!("{:02}", us % 1_000 / 10);
    tr!("duration-fractional-milliseconds", whole = us / 1_000, hundredths)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn freshness() -> Freshness {
        let (leader, age_ms) = (Some(1), Some(100));
        let reported = api::Freshness { leader, age_ms, ..api::Freshness::default() };
        let stored = api::Freshness { node: 1, applied: 100, lag: 5, ..reported };
        Freshness::of(Some(stored)).expect("complete")
    }

    fn row(node: api::NodeStatus) -> NodeRow {
        NodeRow::of(node, &freshness())
    }

    #[test]
    fn node_state_follows_last_report() {
        let node_seen = |heard_ms| api::NodeStatus {
            node: 2,
            member: true,
            voter: true,
            applied: Some(80),
            heard_ms: Some(heard_ms),
            ..api::NodeStatus::default()
        };
        let following = row(node_seen(200));
        assert_eq!((following.state, following.role), ("following", "voter"));
        assert_eq!((following.applied, following.lag), (Some(80), Some(25)));
        assert_eq!(row(api::NodeStatus { leads: true, ..node_seen(200) }).state, "leading");
        // An isolated node may still remember this node as the leader.
        assert_eq!(row(api::NodeStatus { leads: true, ..node_seen(3_000) }).state, "silent");
        let remote = row(api::NodeStatus { reached_by_leader: true, ..node_seen(60_000) });
        assert_eq!((remote.state, remote.lag), ("following", None));
        let unknown = row(api::NodeStatus { node: 3, member: true, ..api::NodeStatus::default() });
        assert_eq!((unknown.state, unknown.role, unknown.lag), ("unknown", "learner", None));
    }

    #[test]
    fn clock_error_uses_median_and_extra_voters_are_spares() {
        let node = |node, site: &str, voter, clock_offset_ms| api::NodeStatus {
            node,
            site: site.into(),
            member: true,
            voter,
            role: stored::NodeRole::Voter.into(),
            clock_offset_ms,
            ..api::NodeStatus::default()
        };
        // Node 1 responds, and has the wrong clock.
        let mut nodes = vec![
            node(1, "kyiv", true, None),
            node(2, "lviv", true, Some(180_003)),
            node(3, "dnipro", true, Some(180_001)),
            node(4, "kyiv", false, Some(180_002)),
        ];
        let texts = |nodes: &[api::NodeStatus]| -> Vec<_> {
            let rows = NodeRow::build_all(nodes.to_vec(), &freshness());
            rows.iter().map(|row| (row.role_text(), row.clock_text())).collect()
        };
        let text = |role: &str, clock: &str| (role.to_owned(), clock.to_owned());
        assert_eq!(
            texts(&nodes),
            [
                text("voter", "-180002ms"),
                text("voter", "+1ms"),
                text("voter", "-1ms"),
                text("spare", "+0ms"),
            ]
        );
        nodes.push(node(5, "odesa", false, None));
        assert_eq!(texts(&nodes)[3].0, "learner → voter", "five voters are now possible");
        assert_eq!(
            texts(&nodes[..2])[1],
            text("voter", "+180003ms"),
            "the faulty clock cannot be identified"
        );
    }

    #[test]
    fn node_shows_free_disk_and_certificate_validity() {
        let now_ms = 1_000;
        let node = row(api::NodeStatus {
            disk_free: 250,
            disk_size: 1_000,
            certificate_until_ms: Some(now_ms + 3 * 86_400_000),
            ..api::NodeStatus::default()
        });
        assert_eq!((&*node.disk_text(), &*node.certificate_text(now_ms)), ("25.0 %", "3d"));
        assert_eq!(node.certificate_text(u64::MAX), "expired");
        // A full disk differs from an unknown one.
        let full = row(api::NodeStatus { disk_size: 1_000, ..api::NodeStatus::default() });
        assert_eq!((full.disk_free_bytes, &*full.disk_text()), (Some(0), "0.0 %"));
        let unknown = row(api::NodeStatus::default());
        assert_eq!((unknown.disk_free_bytes, &*unknown.disk_text()), (None, ""));
        assert_eq!(unknown.certificate_text(now_ms), "");
    }

    #[test]
    fn unreachable_node_has_no_round_trip() {
        let round_trip = |heard_ms| {
            let (heard_ms, round_trip_us) = (Some(heard_ms), Some(830));
            let member = api::NodeStatus { node: 2, member: true, ..Default::default() };
            row(api::NodeStatus { heard_ms, round_trip_us, ..member }).round_trip_us
        };
        assert_eq!([100, UNREACHABLE_MS_MIN].map(round_trip), [Some(830), None]);
    }

    #[test]
    fn responding_node_reports_its_own_state() {
        let own = row(api::NodeStatus {
            node: 1,
            member: true,
            leads: true,
            ..api::NodeStatus::default()
        });
        assert_eq!((own.state, own.applied, own.lag), ("leading", Some(100), Some(5)));
        let isolated = Freshness { age_ms: Some(8_000), ..freshness() };
        let old = api::NodeStatus { node: 1, member: true, leads: true, ..Default::default() };
        assert_eq!(
            NodeRow::of(old, &isolated).state,
            "leaderless",
            "a leader without a quorum is shown as leaderless"
        );
        let halted = Freshness { halted: Some("diverged".into()), ..freshness() };
        let own = api::NodeStatus { node: 1, leads: true, ..api::NodeStatus::default() };
        assert_eq!(NodeRow::of(own, &halted).state, "halted");
    }
}
