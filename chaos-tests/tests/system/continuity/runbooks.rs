//! The operator's procedures, as the manual describes them. No other fault needs a command.

use std::fs;

use chaos_tests::layer3::ledger::Restore;
use chaos_tests::layer3::plan::Site;
use chaos_tests::layer3::reports::items;

use super::config::HTTP_PORT;
use super::http::{self, Response};
use super::workload::Workload;
use super::{now_ms, sleep_ms, wait_until};

const ARCHIVE: &str = "s3://backups/centre";
/// How long the operator reviews restored work, during which none of it may reach a customer.
const REVIEW_MS: u64 = 5_000;

/// An older backup to restore, and a newer one that has saved the list of objections.
pub struct Backups {
    older_url: String,
    older_ms: u64,
    older_done_ms: u64,
    newer_ms: u64,
}

impl Workload<'_, '_> {
    /// Takes a backup, and returns its URL.
    pub fn back_up(self) -> String {
        self.centre.run(&format!("snapshot save {ARCHIVE}"));
        let list = self.centre.query(&format!("snapshot list {ARCHIVE}"));
        let urls = items(&list["backups"]).iter().filter_map(|backup| backup["url"].as_str());
        // A backup's name starts with its time.
        urls.max().expect("a backup").to_owned()
    }

    /// Takes two backups, between which customers are served, opt out and are erased.
    pub fn take_backups(self, site: Site) -> Backups {
        let objector = self.request_callback(site, 10);
        self.request_callback(site, 5);
        let (older_ms, older_url, older_done_ms) = (now_ms(), self.back_up(), now_ms());
        self.object(&objector, false);
        self.object(&self.upcoming_campaign_row(), false);
        self.write_mail();
        let erasure = self.scope.spawn(move || self.write_then_erase());
        wait_until("an answered and erased e-mail", || erasure.is_finished().then_some(()));
        let newer_ms = now_ms();
        self.back_up();
        Backups { older_url, older_ms, older_done_ms, newer_ms }
    }

    /// Follows "Restore" and "After a restore" in `docs/operate/backups.md`.
    pub fn restore(self, first: Site, backups: Backups, lost_ms: u64) {
        let centre = self.centre;
        for site in Site::ALL {
            fs::remove_dir_all(centre.dir.join(format!("{site}/data"))).unwrap();
        }
        centre.start_site_until_ready(
            first,
            &format!("--restore {} --site {first}", backups.older_url),
        );
        for site in first.others() {
            let replacement = centre.query(&format!("site replace {site}"));
            let command = replacement["command"].as_str().expect("a command");
            centre.start_site_until_ready(site, command.strip_prefix("quorumcall serve").unwrap());
            centre.run("node wait --timeout 2m");
        }
        sleep_ms(REVIEW_MS);
        self.ledger().restore = Some(Restore {
            backup_ms: backups.older_ms,
            backup_done_ms: backups.older_done_ms,
            list_saved_ms: backups.newer_ms,
            lost_ms,
            released_ms: now_ms(),
        });
        centre.run("snapshot held");
        centre.change("snapshot resume");
        centre.change("campaign resume offers");
    }

    /// Follows `docs/upgrade.md`. Without a previous release, this is a rolling restart.
    pub fn upgrade(self, first: Site) {
        let centre = self.centre;
        let was_released = centre.released.lock().unwrap().take().is_some();
        for site in [first].into_iter().chain(first.others()) {
            centre.restart_site(site);
            wait_until("a ready gateway", || {
                let (request, body) = ("GET /readyz", serde_json::Value::Null);
                http::send(site, HTTP_PORT, request, "Accept: */*", &body)
                    .filter(Response::is_success)
            });
        }
        if was_released {
            centre.change("cluster finalize-upgrade");
        }
    }

    /// Follows `docs/operate/site-removal.md`, for a destroyed site.
    pub fn remove_site(self, site: Site) {
        self.centre.change(&format!("site remove {site} --fewer"));
    }
}
