//! Automatic backups: the off-site destination, the recovery key's confirmation, and the results
//! that nodes report.
//!
//! Nodes take the backups themselves. The state tells them where to upload and which node uploads,
//! and holds what the alarms and a restore need. Only the recovery key's fingerprint is
//! replicated. The destination's secret is encrypted like a channel's.

mod apply;
mod command;
mod former;
pub mod limits;
mod object_kind;
mod problems;
mod validation;

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::sync::Arc;

use proto::stored::v1::BackupState;
pub use proto::stored::v1::backup_failure::Kind as FailureKind;
use proto::stored::v1::snapshot_item::Item;
pub use proto::stored::v1::{
    BackupFailure, BackupReport, BackupSettings, NodeBackups, OffSiteBackups, RecordingCopies,
    RecoveryKeyState, RestoreCheck, SavedBackup, SiteLaunchOptions,
};

use crate::apply::Outcome;
use crate::codec::stored::Stored;
use crate::collections::digest::Digest;
use crate::command::metadata::{centre_wide_metadata, node_only_metadata};
use crate::command::{Command, CommandMetadata, Subject};
use crate::config::limit;
use crate::event::ObjectKind;
use crate::features::dispatch::{hash_items, misrouted};
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{ContactId, NodeId, PrincipalId, SiteId};
use crate::island::Island;
use crate::level::AUTOMATIC_BACKUPS;
use crate::rejection::Rejection;
use crate::roles::Role::{Admin, Operator};
use crate::site::NodeRole;
use crate::state::centre::Centre;
use crate::table::HashMode;
use crate::time::{LogTime, Millis};

pub use self::command::BackupCommand;
pub use self::problems::BackupProblem;
pub use self::validation::{clip_detail, gateway_toml_scope, secret_scope, validate_settings};

/// The id of the off-site destination, of which a centre has at most one.
pub const DESTINATION_ID: &str = "off-site";

const ITEM_KINDS: [ItemKind; 3] =
    [ItemKind::BackupState, ItemKind::NodeBackups, ItemKind::SiteLaunchOptions];

/// The state of automatic backups.
#[derive(Clone, Default)]
pub(crate) struct Backups {
    state: BackupState,
    nodes: BTreeMap<NodeId, NodeBackups>,
    sites: BTreeMap<String, Arc<SiteLaunchOptions>>,
    /// The hash of the other fields, which change rarely.
    hash: u128,
}

impl Backups {
    fn update(&mut self, change: impl FnOnce(&mut Self)) {
        change(self);
        self.hash = hash_items::<Self>(self, &ITEM_KINDS, &mut Digest::default());
    }

    fn clear_reports(&mut self) {
        self.update(|it| {
            it.nodes.clear();
            it.state.uploader = None;
            it.state.off_site.iter_mut().for_each(|off_site| off_site.report = None);
        });
    }
}

impl Centre {
    /// Returns the off-site destination with its secret and backups.
    pub fn off_site_backups(&self) -> Option<&OffSiteBackups> {
        self.features.backups.state.off_site.as_ref()
    }

    /// Returns the settings of the off-site destination.
    pub fn backup_settings(&self) -> Option<&BackupSettings> {
        self.off_site_backups()?.settings.as_ref()
    }

    /// Returns what `node` has reported about its own backups.
    pub fn node_backups(&self, node: NodeId) -> Option<&NodeBackups> {
        self.features.backups.nodes.get(&node)
    }

    /// Iterates over the reports of all locations.
    pub fn backup_reports(&self) -> impl Iterator<Item = &BackupReport> {
        let own = self.features.backups.nodes.values().flat_map(|it| &it.report);
        own.chain(self.off_site_backups().and_then(|it| it.report.as_ref()))
    }

    /// Returns about two backups of each day, and the restore checks, both oldest first.
    pub fn backup_history(&self) -> (&[SavedBackup], &[RestoreCheck]) {
        let state = &self.features.backups.state;
        (&state.history, &state.checks)
    }

    /// Returns the number of the latest request for a backup, or 0.
    pub fn backup_request(&self) -> u64 {
        self.features.backups.state.request
    }

    /// Returns the recovery key's fingerprint and confirmation.
    pub fn recovery_key(&self) -> Option<&RecoveryKeyState> {
        self.features.backups.state.key.as_ref()
    }

    /// Returns the options from which a restore rebuilds `site`.
    pub fn site_launch_options(&self, site: &SiteId) -> Option<&SiteLaunchOptions> {
        self.features.backups.sites.get(site.as_str()).map(|options| &**options)
    }

    /// Returns the node that writes the off-site backups.
    pub fn backup_uploader(&self) -> Option<NodeId> {
        self.features.backups.state.uploader.map(NodeId)
    }

    /// Chooses the uploader among the reachable nodes that have the recovery key.
    ///
    /// Each node has its own record files, so a change can upload the whole history again. The
    /// author of the newest off-site backup is therefore preferred, and then the current uploader.
    pub fn choose_backup_uploader(&self, is_reachable: impl Fn(NodeId) -> bool) -> Option<NodeId> {
        let author = self.off_site_backups().and_then(|it| Some(it.report.as_ref()?.newest?.node));
        let candidates = self.members().map(|(node, _)| node).filter(|node| {
            !node.leaving
                && is_reachable(node.id)
                && self.node_backups(node.id).is_some_and(|it| it.has_key)
        });
        let best = candidates.min_by_key(|node| {
            let is_current = self.backup_uploader() == Some(node.id);
            (author != Some(node.id.0), !is_current, node.role == NodeRole::Witness)
        });
        best.map(|node| node.id)
    }

    /// Returns the time by which all automatic backups that were taken until `now` will have been
    /// rotated out, or `None` if no node takes any.
    pub fn backups_expire_by(&self, now: LogTime) -> Option<LogTime> {
        self.backup_reports().next()?;
        let off_site = Millis(self.backup_settings().map_or(0, |it| it.keep_ms));
        // An expired backup is deleted when the next one is taken, also at a former destination.
        let current = now.plus(off_site.max(limits::LOCAL_KEEP));
        let former = self.former_backup_destinations().iter().map(former::retention_end);
        Some(former.fold(current, Ord::max).plus(limits::INTERVAL))
    }
}

impl Feature for Backups {
    type Fork = Self;

    fn metadata(command: &Command) -> CommandMetadata<'_> {
        use BackupCommand as C;
        let Command::Backup(command) = command else { misrouted() };
        let for_admins = |name| centre_wide_metadata(name, AUTOMATIC_BACKUPS, &[Admin]);
        let destination = Subject::Other(DESTINATION_ID);
        match command {
            C::DeleteDestination { .. } => for_admins("backup delete").with_subject(destination),
            C::AbandonDestination { settings } => {
                for_admins("snapshot abandon").with_subject(Subject::Other(&settings.destination))
            }
            C::TestDestination => for_admins("snapshot test")
                .with_subject(destination)
                .nodes_only("this command must be sent with AutomaticBackups.TestDestination"),
            C::SetSecret { .. } => for_admins("snapshot secret")
                .with_subject(destination)
                .nodes_only("this command must be sent with AutomaticBackups.SetSecret"),
            C::ExportKey { .. } => for_admins("snapshot key")
                .nodes_only("this command must be sent with AutomaticBackups.ExportKey"),
            C::ConfirmKey { .. } => for_admins("snapshot key confirm"),
            C::Start => centre_wide_metadata("snapshot now", AUTOMATIC_BACKUPS, &[Operator, Admin]),
            C::ReportLocal { .. }
            | C::ReportOffSite { .. }
            | C::AdoptKey { .. }
            | C::AssignUploader { .. }
            | C::RecordSiteOptions { .. } => {
                node_only_metadata(AUTOMATIC_BACKUPS, "only nodes send this command")
            }
        }
    }

    fn apply(centre: &mut Centre, sender: Sender<'_>, command: Command) -> Outcome {
        let Command::Backup(command) = command else { misrouted() };
        centre.apply_backup_command(sender.principal, command)
    }

    fn undo(_: &Centre, _: &Command) -> Option<Command> {
        // The core undoes a deletion, and the audit log must not hold an earlier secret.
        None
    }

    fn redact(command: &mut Command, _: u32) {
        if let Command::Backup(BackupCommand::SetSecret { sealed, .. }) = command {
            *sealed = None;
        }
    }

    #[cfg(test)]
    fn samples() -> alloc::vec::Vec<Command> {
        command::samples()
    }

    fn hash(&self, mode: HashMode, digest: &mut Digest) -> u128 {
        match mode {
            HashMode::Recompute => hash_items::<Self>(self, &ITEM_KINDS, digest),
            HashMode::Cached => self.hash,
        }
    }

    fn fork(&self) -> Self {
        self.clone()
    }

    fn write(fork: &Self, kind: ItemKind, out: &mut impl FnMut(Item)) {
        if kind == ItemKind::NodeBackups {
            fork.nodes.values().cloned().map(Item::NodeBackups).for_each(out);
        } else if kind == ItemKind::SiteLaunchOptions {
            fork.sites.values().for_each(|it| out(Item::SiteLaunchOptions((**it).clone())));
        } else if fork.state != BackupState::default() {
            out(Item::BackupState(fork.state.clone()));
        }
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        match item {
            Item::BackupState(state) => {
                limit("backups", state.former.len(), limits::FORMER_MAX)?;
                for off_site in state.off_site.iter().chain(&state.former) {
                    BackupSettings::from_stored(
                        off_site.settings.clone(),
                        "OffSiteBackups.settings",
                    )?;
                }
                limit("backups", state.history.len(), limits::HISTORY_MAX)?;
                limit("backups", state.checks.len(), limits::CHECKS_MAX)?;
                centre.features.backups.update(|it| it.state = state);
                Ok(ItemKey::Number(0))
            }
            Item::NodeBackups(own) => {
                let node = NodeId(own.node);
                centre.find_node_site(node)?;
                BackupReport::from_stored(own.report.clone(), "NodeBackups.report")?;
                centre.features.backups.update(|it| drop(it.nodes.insert(node, own)));
                Ok(ItemKey::Number(node.0))
            }
            Item::SiteLaunchOptions(options) => {
                validation::validate_site_options(&options)?;
                centre.find_site(&SiteId::new(&options.site)?)?;
                let site = options.site.clone();
                centre.features.backups.update(|it| {
                    it.sites.insert(site.clone(), Arc::new(options));
                });
                Ok(ItemKey::Text(site))
            }
            _ => misrouted(),
        }
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        let backups = &centre.features.backups;
        let mut nodes = backups.nodes.keys().copied().chain(centre.backup_uploader());
        let is_valid = nodes.all(|node| centre.node(node).is_some())
            && backups.sites.keys().all(|site| centre.sites.find(site).is_some());
        match is_valid {
            true => Ok(()),
            false => Err("the backups' state names a removed node or site".into()),
        }
    }

    fn is_allowed_on_island(_: &Command) -> bool {
        // Nodes back up the cluster's state, never an island's.
        false
    }

    fn on_island_start(centre: &mut Centre) {
        // The reports would become outdated, and raise alarms.
        centre.features.backups.clear_reports();
    }

    fn on_island_merge(_: &mut Centre, _: &Island, _: Merged<'_>) {
        // An island changes nothing about backups.
    }

    fn on_erasure(_: &mut Centre, _: &[u128], _: &[ContactId]) {
        // The state holds no customer data. Backups that do are rotated out.
    }

    fn on_recovery(centre: &mut Centre, _: NodeId) {
        // The new epoch has no backups yet. After a change of the CA, the first report replaces the
        // key's fingerprint, and the uploader reports that it cannot decrypt the secret.
        centre.features.backups.clear_reports();
    }

    fn on_deletion(centre: &mut Centre, kind: ObjectKind, id: &str) {
        if kind == ObjectKind::Site {
            centre.features.backups.update(|it| drop(it.sites.remove(id)));
        }
    }

    fn on_revocation(_: &mut Centre, _: &PrincipalId) -> bool {
        // A confirmation keeps the name of its principal.
        false
    }
}
