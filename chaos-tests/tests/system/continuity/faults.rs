//! Injects and repairs faults, with customers in every stage at the failing site.

use std::fs::{self, File};
use std::io::{self, Read};
use std::sync::atomic::Ordering::SeqCst;

use chaos_tests::layer3::checks::matrix_row_kind;
use chaos_tests::layer3::ledger::{Ending, InjectedFault, Line};
use chaos_tests::layer3::plan::{Fault, FaultKind, Site, arrivals};
use phone_lab::{AutoResponse, network};

use super::callers::Caller;
use super::config::{AGENT_QUEUES, address};
use super::workload::Workload;
use super::{now_ms, poll, sleep_ms, sleep_until, wait_until};

/// The time from the staged customers' arrival to the fault.
const LEAD_MS: u64 = 4_000;
/// The time from the staged customers' arrival until the failure matrix is read.
const MATRIX_DELAY_MS: u64 = 2_500;
/// The time from the fault until the expert logs in. A dead site's calls must no longer be offered
/// after 5 s.
const EXPERT_DELAY_MS: u64 = 5_500;

impl Workload<'_, '_> {
    /// Runs one fault, from the arrival of its customers until the cluster has recovered.
    pub fn inject(self, fault: Fault) {
        let (centre, Fault { kind, site, .. }) = (self.centre, fault);
        // A link fault spares only the third site.
        let safe_site = if kind == FaultKind::Restore { site } else { site.next().next() };
        *centre.safe_site.lock().unwrap() = safe_site;
        let backups = (kind == FaultKind::Restore).then(|| self.take_backups(site));
        self.state.is_desk_paused.store(true, SeqCst);
        self.set_expert(None).expect("the experts take a break");
        let matrix = matrix_row_kind(kind).map(|_| {
            self.scope.spawn(move || {
                sleep_ms(MATRIX_DELAY_MS);
                // Null if the release has no such command.
                centre.query("resilience")
            })
        });
        self.stage_customers(fault);

        centre.log(&format!("fault {fault}"));
        let started_ms = self.break_site(fault);
        let expert = self.scope.spawn(move || {
            sleep_until(started_ms + EXPERT_DELAY_MS);
            self.set_expert(Some(safe_site))
        });
        self.start_call(Caller::patient(safe_site, Line::Expert));
        if matrix.is_some() {
            self.start_call(Caller::patient(fault.probe_site(), Line::Support));
            // The staged chat may be answered too soon to show that chats continue.
            self.scope.spawn(move || {
                sleep_until(started_ms + EXPERT_DELAY_MS);
                self.chat(safe_site);
            });
            // The staged callback moves to another site only after 30 s, and random ones are rare.
            self.scope.spawn(move || self.request_callback(safe_site, EXPERT_DELAY_MS / 1_000));
        }
        let due_ms = started_ms + fault.seconds * 1_000;
        self.scope.spawn(move || self.keep_calling(fault, due_ms));
        // A partitioned site's chat waits throughout the partition.
        let keeps_pause = matches!(kind, FaultKind::Partition | FaultKind::Restore);
        self.state.is_desk_paused.store(keeps_pause, SeqCst);
        let backup = (kind == FaultKind::S3).then(|| self.scope.spawn(move || self.back_up()));
        sleep_until(due_ms);

        centre.log(&format!("repair {fault}"));
        let repair_ms = now_ms();
        let probe =
            backups.is_some().then(|| self.start_call(Caller::patient(site, Line::Support)));
        match backups {
            Some(backups) => self.restore(site, backups, started_ms),
            None => self.repair_site(fault),
        }
        let probe = probe.unwrap_or_else(|| self.start_call(Caller::patient(site, Line::Support)));
        if let Some(backup) = backup {
            centre.run(&format!("snapshot check {}", backup.join().unwrap()));
        }
        self.state.is_desk_paused.store(false, SeqCst);
        centre.wait_until_in_service();
        probe.join().unwrap();
        let (expert_ready_ms, recovered_ms) = (expert.join().unwrap(), now_ms());
        let matrix = matrix.map(|reader| (started_ms, reader.join().unwrap()));
        self.ledger().matrices.extend(matrix);
        self.ledger().faults.push(InjectedFault {
            fault,
            started_ms,
            repair_ms,
            recovered_ms,
            expert_ready_ms,
        });
        poll(|| {
            let ledger = self.ledger();
            let mut calls = ledger.calls().map(|(_, call)| call);
            calls.all(|it| it.line != Line::Expert || it.ending != Ending::Open).then_some(())
        });
    }

    /// Makes only the expert of `site` ready, and returns when the experts' lamps showed it.
    fn set_expert(self, site: Option<Site>) -> Option<u64> {
        *self.state.expert_site.lock().unwrap() = site;
        let expert = AGENT_QUEUES.iter().position(|queue| *queue == "expert").unwrap();
        let is_shown =
            |it| self.state.lamps[it as usize][expert].load(SeqCst) == (Some(it) == site);
        poll(|| Site::ALL.into_iter().all(is_shown).then(now_ms))
    }

    /// Gives the site a conversation, a caller in the IVR, two waiting callers, a waiting chat and a
    /// scheduled callback. An e-mail waits too.
    fn stage_customers(self, Fault { site, seconds, .. }: Fault) {
        let redial_ms = Some(500 + (self.state.seed.wrapping_add(seconds) % 5) * 500);
        self.start_call(Caller { talk_ms: 2 * LEAD_MS, ..Caller::patient(site, Line::Support) });
        self.start_call(Caller { menu_ms: 2 * LEAD_MS, ..Caller::patient(site, Line::Ivr) });
        self.start_call(Caller { redial_ms, ..Caller::patient(site, Line::Expert) });
        self.start_call(Caller::patient(site, Line::Expert));
        sleep_ms(1_000);
        self.scope.spawn(move || self.chat(site));
        self.scope.spawn(move || self.write_mail());
        self.scope.spawn(move || self.request_callback(site, 10));
        sleep_ms(LEAD_MS - 1_000);
    }

    /// Keeps a caller waiting at the failed site, so that the ledger shows when service resumes.
    fn keep_calling(self, fault: Fault, until_ms: u64) {
        for arrival in arrivals(self.state.seed, &fault.to_string()) {
            if !self.pause(2_000 + arrival.after_ms) || now_ms() > until_ms {
                break;
            }
            if self.centre[fault.site].takes_calls.load(SeqCst) {
                self.start_call(Caller { site: fault.site, ..Caller::new(arrival, Line::Support) });
            }
        }
    }

    /// Starts a fault, and returns when it took effect.
    fn break_site(self, Fault { kind, site, .. }: Fault) -> u64 {
        let (centre, lab) = (self.centre, &self.centre[site]);
        match kind {
            FaultKind::PowerCut | FaultKind::Removal => {
                network::cut_routes(address(site), &site.others().map(address));
                lab.host.block("tcp, udp, icmp");
            }
            FaultKind::Partition => network::cut_routes(address(site), &site.others().map(address)),
            FaultKind::Link => network::cut_routes(address(site), &[address(site.next())]),
            FaultKind::Mail => network::block_ports("465, 993"),
            FaultKind::S3 => {
                network::block_ports(centre.storage.address.rsplit(':').next().unwrap())
            }
            FaultKind::Carrier => {
                lab.takes_calls.store(false, SeqCst);
                lab.trunk.set_auto_response(AutoResponse::Reject(503));
            }
            FaultKind::FullDisk => {
                let mut ballast = File::create(centre.dir.join(format!("{site}/ballast"))).unwrap();
                let error = io::copy(&mut io::repeat(0).take(1 << 29), &mut ballast).unwrap_err();
                assert_eq!(error.kind(), io::ErrorKind::StorageFull);
                wait_until("the site's exit", || (!lab.serve.is_running()).then_some(()));
            }
            FaultKind::Restore => Site::ALL.iter().for_each(|it| centre[*it].serve.kill()),
            FaultKind::PbxHost | FaultKind::Pbx | FaultKind::Gateway | FaultKind::Upgrade => {}
        }
        let started_ms = now_ms();
        match kind {
            FaultKind::PowerCut | FaultKind::Removal => lab.serve.kill(),
            FaultKind::PbxHost | FaultKind::Gateway => lab.serve.kill_gateway(),
            _ => {}
        }
        if kind.kills_pbx() {
            lab.kill_pbx();
        }
        started_ms
    }

    fn repair_site(self, Fault { kind, site, .. }: Fault) {
        let (centre, lab) = (self.centre, &self.centre[site]);
        match kind {
            FaultKind::PowerCut => {
                lab.host.destroy_orphaned_sockets();
                lab.host.unblock();
                network::heal();
                centre.start_site(site, "");
                lab.boot_pbx();
            }
            FaultKind::PbxHost => {
                centre.start_site(site, "");
                lab.boot_pbx();
            }
            FaultKind::Pbx => lab.boot_pbx(),
            FaultKind::Gateway => centre.start_site(site, ""),
            FaultKind::Partition | FaultKind::Link | FaultKind::Mail | FaultKind::S3 => {
                network::heal()
            }
            FaultKind::Carrier => {
                lab.trunk.set_auto_response(AutoResponse::Answer);
                lab.takes_calls.store(true, SeqCst);
            }
            FaultKind::FullDisk => {
                fs::remove_file(centre.dir.join(format!("{site}/ballast"))).unwrap();
                centre.start_site(site, "");
            }
            FaultKind::Upgrade => self.upgrade(site),
            FaultKind::Removal => self.remove_site(site),
            FaultKind::Restore => unreachable!("a restore needs its backups"),
        }
    }
}
