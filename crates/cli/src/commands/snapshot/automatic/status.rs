//! `quorumcall snapshot status`.

use client::backups::{
    BackupLocation, BackupOverview, OffSiteBackups, RecordingCopies, RecoveryKeyStatus,
};
use i18n::backups::{describe_problem, describe_remedy};
use i18n::{localise_received, tr};
use proto::api::v1 as api;
use serde::Serialize;

use crate::failure::Failure;
use crate::options::Options;
use crate::output::{
    Freshness, Printable, Table, duration, left, print, right, round_for_display, time, whole,
};
use crate::text::sanitise;

#[derive(Serialize)]
struct StatusReport {
    freshness: Freshness,
    #[serde(flatten)]
    overview: BackupOverview,
    #[serde(skip)]
    status: api::BackupStatus,
}

pub(super) fn format(status: api::BackupStatus, options: &Options) -> Result<String, Failure> {
    let (freshness, overview) = (Freshness::of(status.freshness.clone())?, (&status).into());
    print(&StatusReport { freshness, overview, status }, options.output)
}

/// Names a node's directory, as in `node 1 at kyiv`.
pub(super) fn node_location(node: u64, site: &str) -> String {
    tr!("backup-location-node", node, site = sanitise(site))
}

/// Names a destination, with its endpoint if it has one.
pub(super) fn describe_location(destination: &str, endpoint: Option<&str>) -> String {
    let endpoint = endpoint.map(|url| format!(" ({})", sanitise(url))).unwrap_or_default();
    format!("{}{endpoint}", sanitise(destination))
}

fn describe_errors<'a>(name: &'a str, backups: &'a BackupLocation) -> impl Iterator<Item = String> {
    let errors =
        [&backups.error, &backups.list_error, &backups.check_error, &backups.check_skipped];
    errors.into_iter().flatten().map(move |error| location_error(name, error))
}

fn describe_recordings(copies: &RecordingCopies) -> impl Iterator<Item = String> {
    let compared = copies.parts.zip(copies.compared_ms);
    let compared =
        compared.map(|(count, at_ms)| tr!("backup-status-recordings", count, time = time(at_ms)));
    let name = tr!("backup-location-recordings");
    compared.into_iter().chain(copies.error.as_ref().map(|error| location_error(name, error)))
}

/// Describes an error of a location.
pub(super) fn location_error(location: &str, error: &str) -> String {
    format!("{location}: {}", sanitise(&localise_received(error)))
}

impl StatusReport {
    /// Lists each location's name, whether it is inactive, and its backups.
    fn locations(&self) -> Vec<(String, bool, &BackupLocation)> {
        let BackupOverview { nodes, off_site, .. } = &self.overview;
        let nodes =
            nodes.iter().map(|it| (node_location(it.node, &it.site), it.is_inactive, &it.backups));
        let name = tr!("backup-location-off-site");
        nodes.chain(off_site.iter().map(|it| (name.to_owned(), false, &it.backups))).collect()
    }

    fn age(&self, at_ms: Option<u64>) -> String {
        let age = |at_ms| duration(round_for_display(self.freshness.now_ms.saturating_sub(at_ms)));
        at_ms.map_or_else(|| "–".to_owned(), age)
    }
}

fn describe_state(backups: &BackupLocation, is_inactive: bool) -> &'static str {
    match backups.state {
        _ if is_inactive => tr!("backup-state-inactive"),
        "ok" if backups.is_incomplete => tr!("backup-state-incomplete"),
        "ok" => tr!("backup-state-ok"),
        "pending" => tr!("backup-state-pending"),
        "skipped" => tr!("backup-state-skipped"),
        _ => tr!("backup-state-failed"),
    }
}

fn describe_destination(off_site: Option<&OffSiteBackups>) -> String {
    let Some(off_site) = off_site else { return tr!("backup-status-no-destination").to_owned() };
    tr!(
        "backup-status-destination",
        destination = sanitise(&off_site.destination),
        keep = duration(off_site.keep_ms),
        node = off_site.uploader.map_or_else(|| "–".to_owned(), |node| node.to_string()),
    )
}

fn describe_key(key: &RecoveryKeyStatus) -> String {
    let fingerprint = sanitise(&key.fingerprint);
    match key.confirmed_by.as_deref().zip(key.confirmed_ms) {
        Some((by, at_ms)) => {
            tr!("backup-status-key-confirmed", fingerprint, by = sanitise(by), time = time(at_ms))
        }
        None => tr!("backup-status-key-unconfirmed", fingerprint),
    }
}

impl Printable for StatusReport {
    fn table(&self) -> String {
        let mut table = Table::new([
            whole("LOCATION"),
            left("STATE"),
            right("BACKUPS"),
            right("NEWEST"),
            right("OLDEST"),
            right("CHECKED"),
        ]);
        let mut lines = vec![describe_destination(self.overview.off_site.as_ref())];
        let copies = self.overview.off_site.iter().flat_map(|it| &it.recording_copies);
        lines.extend(copies.flat_map(describe_recordings));
        for former in &self.overview.former {
            let name = describe_location(&former.destination, former.endpoint.as_deref());
            let expiry = time(former.expire_by_ms);
            lines.push(tr!("backup-status-former", destination = name.as_str(), time = expiry));
            lines.extend(describe_errors(&name, &former.backups));
        }
        lines.extend(self.overview.key.as_ref().map(describe_key));
        for (name, is_inactive, backups) in self.locations() {
            lines.extend(describe_errors(&name, backups));
            table.row([
                name,
                describe_state(backups, is_inactive).to_owned(),
                backups.count.map_or_else(|| "–".to_owned(), |count| count.to_string()),
                self.age(backups.newest_ms),
                self.age(backups.oldest_ms),
                self.age(backups.checked_ms),
            ]);
        }
        let mut problems = Table::new([whole("PROBLEM").wrappable(), whole("REMEDY").wrappable()]);
        for problem in &self.status.problems {
            problems.row([describe_problem(problem), describe_remedy(problem)]);
        }
        let problems = (!self.status.problems.is_empty()).then(|| problems.text("") + "\n");
        let (lines, footer) = (lines.join("\n"), self.freshness.footer());
        format!("{}\n{lines}\n\n{}{footer}", table.text(""), problems.unwrap_or_default())
    }
}
