//! Quotas for the table of first answers ([`crate::dedup`]), from feature level 5.
//!
//! The table must be bounded, and it must not forget an answer while a retry could repeat the
//! action. A single shared limit lets one busy client lock out all administration. So each answer
//! is charged to an *account*:
//!
//! - Each principal has two accounts, for routine and for urgent commands. Bulk work therefore blocks neither other
//!   principals nor the same principal's failover, revocation or backup.
//! - A successful change that names the revision it replaces is *evictable*: the revision already prevents a second
//!   execution, so a retry after eviction is merely rejected as stale. An account evicts its own oldest such answer instead
//!   of rejecting a request, which lets `apply` send any number of changes.

use alloc::collections::{BTreeMap, BTreeSet};

use crate::command::{
    ClusterCommand, Command, ConfigCommand, IdentityCommand, OperationsCommand, Put, Request,
    SiteCommand,
};
use crate::features::dispatch;
use crate::features::object_kind;
use crate::ids::{PrincipalId, RequestId};
use crate::limits;
use crate::time::LogTime;

/// The quota account to which the reply to an administrative request is charged while it is stored
/// for deduplicating retries. Each principal has one account for urgent commands and one for
/// routine commands.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RequestAccount {
    pub(crate) principal: PrincipalId,
    pub(crate) urgent: bool,
}

impl RequestAccount {
    pub(crate) fn of(principal: &PrincipalId, command: &Command) -> Self {
        Self { principal: principal.clone(), urgent: is_urgent(command) }
    }

    /// Returns how many replies may be stored for this account while the deduplication table holds
    /// `total` replies.
    fn quota(&self, total: usize) -> usize {
        let (usual, ceiling) = match self.urgent {
            true => (limits::REQUESTS_MAX, limits::REQUESTS_TOTAL_MAX),
            false => (limits::ROUTINE_REQUESTS_MAX, limits::ROUTINE_REQUESTS_TOTAL_MAX),
        };
        match total {
            total if total < limits::REQUESTS_SHARED => usual,
            total if total < ceiling => limits::REQUESTS_RESERVED,
            _ => 0,
        }
    }
}

/// The quota account that is charged for storing an administrative request's reply in the
/// deduplication table, and whether that reply may be evicted early.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RequestCharge {
    pub(crate) account: RequestAccount,
    /// Whether the reply may be evicted from the deduplication table before the retry window ends.
    /// This is safe if the request names the revision that it replaces, because a retry is then
    /// rejected as stale.
    pub(crate) evictable: bool,
}

/// Returns whether operators need `command` during an incident, so that its stored reply is charged
/// to a separate quota that bulk work cannot exhaust. Non-urgent commands are those that bulk
/// operations send once per configuration object.
fn is_urgent(command: &Command) -> bool {
    match command {
        _ if dispatch::is_feature_command(command) => dispatch::is_urgent(command),
        Command::Cluster(command) => !matches!(command, ClusterCommand::Erase { .. }),
        Command::Site(command) => {
            !matches!(command, SiteCommand::Put { .. } | SiteCommand::Delete { .. })
        }
        Command::Config(command) => {
            matches!(command, ConfigCommand::CloseQueue { .. } | ConfigCommand::ReopenQueue { .. })
        }
        Command::Identity(command) => matches!(command, IdentityCommand::Revoke { .. }),
        Command::Duty(command) => !matches!(command, OperationsCommand::Read { .. }),
        _ => false,
    }
}

/// Returns whether `command` writes or deletes a configuration object and names the revision that
/// it expects. Such a command cannot be applied twice, because a retry is rejected as stale.
pub(crate) fn is_fenced(command: &Command) -> bool {
    use ConfigCommand as C;
    match command {
        Command::Site(SiteCommand::Put { expected, .. } | SiteCommand::Delete { expected, .. })
        | Command::Config(
            C::Put(Put { expected, .. })
            | C::PutQueue { expected, .. }
            | C::DeleteQueue { expected, .. }
            | C::PutCalendar { expected, .. }
            | C::DeleteCalendar { expected, .. }
            | C::PutSkill { expected, .. }
            | C::DeleteSkill { expected, .. }
            | C::PutAgent { expected, .. }
            | C::DeleteAgent { expected, .. }
            | C::PutPhone { expected, .. }
            | C::PutTeams { expected, .. }
            | C::PutPrincipal { expected, .. }
            | C::DeletePrincipal { expected, .. }
            | C::PutChoice { expected, .. }
            | C::DeleteChoice { expected, .. },
        ) => expected.is_some(),
        _ => object_kind::is_fenced_deletion(command),
    }
}

/// The replies in the request deduplication table that are charged to one principal's quota
/// account.
#[derive(Clone, Default)]
struct AccountUsage {
    /// Number of replies that this account has in the request deduplication table, evictable or
    /// not.
    reply_count: usize,
    /// Issue time and id of this account's requests whose replies may be evicted early from the
    /// deduplication table, oldest first.
    evictable: BTreeSet<(LogTime, RequestId)>,
}

/// Each account's usage of its quota of stored replies in the deduplication table. Derived from the
/// stored replies, so it is neither hashed nor written to snapshots.
#[derive(Clone, Default)]
pub(crate) struct RequestQuotas {
    accounts: BTreeMap<RequestAccount, AccountUsage>,
}

impl RequestQuotas {
    /// Returns the account's quota if it is used up and no stored reply can be evicted. `total` is
    /// the number of replies in the deduplication table.
    pub(crate) fn exhausted_quota(&self, account: &RequestAccount, total: usize) -> Option<usize> {
        let quota = account.quota(total);
        let is_exhausted = match self.accounts.get(account) {
            Some(usage) => usage.reply_count >= quota && usage.evictable.is_empty(),
            None => quota == 0,
        };
        is_exhausted.then_some(quota)
    }

    /// Returns the request whose reply must be evicted from the deduplication table to make room in
    /// the quota for a new reply with `charge`, if any. `total` is the number of replies in the
    /// table.
    pub(crate) fn eviction_candidate(
        &self,
        charge: &RequestCharge,
        total: usize,
    ) -> Option<RequestId> {
        let usage = self.accounts.get(&charge.account)?;
        let is_full = usage.reply_count >= charge.account.quota(total)
            || (charge.evictable && usage.evictable.len() >= limits::REQUESTS_MAX);
        usage.evictable.first().filter(|_| is_full).map(|(_, id)| *id)
    }

    pub(crate) fn add(&mut self, charge: &RequestCharge, request: &Request) {
        let usage = self.accounts.entry(charge.account.clone()).or_default();
        usage.reply_count += 1;
        if charge.evictable {
            usage.evictable.insert((request.issued_at, request.id));
        }
    }

    pub(crate) fn remove(&mut self, charge: &RequestCharge, request: &Request) {
        let Some(usage) = self.accounts.get_mut(&charge.account) else { return };
        usage.reply_count -= 1;
        usage.evictable.remove(&(request.issued_at, request.id));
        if usage.reply_count == 0 {
            self.accounts.remove(&charge.account);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn charge(principal: &str, urgent: bool, evictable: bool) -> RequestCharge {
        let principal = PrincipalId::new(principal).unwrap();
        RequestCharge { account: RequestAccount { principal, urgent }, evictable }
    }

    fn fill(quotas: &mut RequestQuotas, charge: &RequestCharge, count: usize) {
        for number in 0..count as u64 {
            let id = RequestId(number.into());
            quotas.add(charge, &Request { id, issued_at: LogTime(number), elevation: None });
        }
    }

    #[test]
    fn exhausted_account_blocks_no_other_account() {
        let (mut quotas, bulk) = (RequestQuotas::default(), charge("script", false, false));
        fill(&mut quotas, &bulk, limits::AGENTS_MAX);
        assert_eq!(quotas.exhausted_quota(&bulk.account, limits::AGENTS_MAX), None);
        fill(&mut quotas, &bulk, limits::ROUTINE_REQUESTS_MAX - limits::AGENTS_MAX);
        let total = limits::ROUTINE_REQUESTS_MAX;
        assert_eq!(quotas.exhausted_quota(&bulk.account, total), Some(total));
        for other in [charge("script", true, false), charge("olena", false, false)] {
            assert_eq!(quotas.exhausted_quota(&other.account, total), None);
        }
    }

    #[test]
    fn crowded_table_keeps_a_reserve_for_each_account() {
        let total = limits::REQUESTS_SHARED;
        let mut quotas = RequestQuotas::default();
        let (pinned, fenced) = (charge("a", false, false), charge("b", false, true));
        assert_eq!(quotas.exhausted_quota(&pinned.account, total), None);
        fill(&mut quotas, &pinned, limits::REQUESTS_RESERVED);
        fill(&mut quotas, &fenced, limits::REQUESTS_RESERVED);
        assert_eq!(quotas.exhausted_quota(&pinned.account, total), Some(limits::REQUESTS_RESERVED));
        assert_eq!(quotas.exhausted_quota(&fenced.account, total), None);
        assert_eq!(quotas.eviction_candidate(&fenced, total), Some(RequestId(0)));
    }

    #[test]
    fn urgent_requests_outlast_routine_ones_and_are_bounded() {
        let quotas = RequestQuotas::default();
        let is_admitted = |urgent, total| {
            quotas.exhausted_quota(&charge("a", urgent, false).account, total).is_none()
        };
        assert!(!is_admitted(false, limits::ROUTINE_REQUESTS_TOTAL_MAX));
        assert!(is_admitted(true, limits::ROUTINE_REQUESTS_TOTAL_MAX));
        assert!(!is_admitted(true, limits::REQUESTS_TOTAL_MAX));
    }
}
