//! The operator's procedures, as the manual describes them. No other fault needs a command.

use std::fs;
use std::time::Duration;

use chaos_tests::layer3::ledger::Restore;
use chaos_tests::layer3::plan::Site;
use chaos_tests::layer3::reports::items;
use rustix::process::Signal;

use super::config::{self, HTTP_PORT, endpoint};
use super::http::{self, Response};
use super::workload::Workload;
use super::{TEST_TIMEOUT, now_ms, poll_for, sleep_ms, wait_until};

const ARCHIVE: &str = "s3://backups/centre";
/// How long the operator reviews restored work, during which none of it may reach a customer.
const REVIEW_MS: u64 = 5_000;
/// The default of `orphan_after`.
const ORPHAN_AFTER: Duration = Duration::from_secs(600);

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
        for site in [first].into_iter().chain(first.others()) {
            fs::remove_dir_all(centre.dir.join(format!("{site}/data"))).unwrap();
            let command = if site == first {
                format!("snapshot restore {} --site {site} --profile wan", backups.older_url)
            } else {
                let token = centre.run(&format!("cluster join-token --site {site} --role voter"));
                format!("node join --token {token} --no-run")
            };
            let location = format!("--listen {} --data {site}/data", endpoint(site));
            centre.run_at(site, &format!("{command} {location}")).unwrap();
            centre.start_node(site);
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
        let sites = [first].into_iter().chain(first.others());
        for site in sites.clone() {
            centre[site].node.stop(Signal::TERM);
            centre.start_node(site);
            centre.run("node wait --timeout 2m");
        }
        for site in sites {
            centre[site].gateway.stop(Signal::TERM);
            centre.start_gateway(site);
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
        let centre = self.centre;
        centre.change(&format!("site failover {site} --unplanned"));
        let node_ids = || {
            let status = centre.query("cluster status --linearizable");
            let nodes =
                status["nodes"].as_array()?.iter().filter(|it| it["site"] == site.to_string());
            Some(nodes.map(|node| node["id"].to_string()).collect::<Vec<_>>())
        };
        for id in wait_until("the list of nodes", node_ids) {
            centre.change(&format!("node remove {id} --fewer"));
        }
        wait_until("the node's removal", || node_ids().filter(Vec::is_empty));
        centre.change(&format!("agent log-out --site {site}"));
        // An interrupted outbound call is not rescued, so it stays open until its timeout.
        let has_ended = poll_for(ORPHAN_AFTER + TEST_TIMEOUT, || {
            let list = centre.query("contact list --linearizable");
            let mut open = list["contacts"].as_array()?.iter().filter(|it| {
                it["stage"] == "wrap-up" || it["channel"] == "outgoing" && it["orphaned"] == true
            });
            let name = site.to_string();
            open.all(|it| it["site"] != name && it["with"]["site"] != name).then_some(())
        });
        has_ended.expect("the site's wrap-ups and interrupted calls end");
        centre.write("centre.toml", &config::centre(&site.others()));
        centre.change("apply -f centre.toml --prune");
    }
}
