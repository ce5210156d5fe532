//! Explanations of alarms, with a suggested first command for each.
//!
//! The console and the supervisor web app show them next to each alarm, and `quorumcall explain`
//! prints them.

use crate::tr;

/// The placeholders in a suggested command that are replaced by the id of the alarm's site, node,
/// queue, webhook, drill or campaign.
const OBJECT_PLACEHOLDERS: [&str; 6] = ["SITE", "NODE", "QUEUE", "WEBHOOK", "DRILL", "CAMPAIGN"];

/// An explanation of an alarm, with a suggested command for the operator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Advice {
    /// An explanation of what caused the alarm and what clears it.
    pub explanation: &'static str,
    /// The first command that the operator should run, without the leading `quorumcall`. A trailing
    /// ` _` stands for an argument that the operator must fill in.
    pub line: String,
    /// For queue alarms, the command to suggest instead if no agent is on a break.
    pub fallback_command: Option<String>,
}

impl Advice {
    /// Returns the kinds of alarm that have advice.
    pub fn alarm_kinds() -> impl Iterator<Item = &'static str> {
        ALARM_EXPLANATIONS.iter().flat_map(|(kinds, _)| kinds.iter().copied())
    }

    /// Returns the advice for an alarm id such as `site-lost:lviv`, or for an alarm kind. Returns
    /// `None` if this release does not know the kind.
    pub fn for_alarm(alarm: &str) -> Option<Self> {
        let (kind, object) = match alarm.split_once(':') {
            Some((kind, object)) => (kind, Some(object)),
            None => (alarm, None),
        };
        let explanation = ALARM_EXPLANATIONS.iter().find(|(kinds, _)| kinds.contains(&kind))?.1();
        let (line, otherwise) = suggested_commands(kind);
        let about = |line: &str| match object {
            Some(object) => OBJECT_PLACEHOLDERS
                .iter()
                .fold(line.to_owned(), |line, any| line.replace(any, object)),
            None => line.to_owned(),
        };
        Some(Self { explanation, line: about(line), fallback_command: otherwise.map(about) })
    }

    /// Returns the advice for `alarm`, pointing to the running drill if that drill caused the
    /// alarm.
    ///
    /// `drilled` holds the deliberately partitioned site and the drill's id.
    pub fn for_alarm_in_drill(drilled: Option<(&str, u64)>, alarm: &str) -> Option<Self> {
        let (kind, object) = alarm.split_once(':').unwrap_or_default();
        let is_out = matches!(kind, "site-lost" | "site-silent");
        let drilled = drilled.filter(|(site, _)| is_out && *site == object);
        let Some((_, drill)) = drilled else { return Self::for_alarm(alarm) };
        Some(Self {
            explanation: tr!("advice-drill"),
            line: format!("drill show {drill}"),
            fallback_command: None,
        })
    }

    /// Formats the advice as plain text.
    pub fn text(&self) -> String {
        let lines = [Some(&self.line), self.fallback_command.as_ref()].into_iter().flatten();
        let lines: String = lines.map(|line| format!("  quorumcall {line}\n")).collect();
        format!(
            "{}\n\n{}\n{}",
            self.explanation,
            tr!("advice-first-steps"),
            lines.replace(" _\n", " …\n")
        )
    }
}

/// Returns whether `quorumcall serve` runs this machine's site, and so probably the other sites.
fn is_served() -> bool {
    crate::Installation::current().is_serve()
}

/// A function that returns an alarm's explanation in the current language.
type AlarmExplanation = fn() -> &'static str;

/// The explanations of all alarm kinds.
const ALARM_EXPLANATIONS: &[(&[&str], AlarmExplanation)] = &[
    (&["no-quorum"], || tr!("advice-no-quorum")),
    (&["site-lost"], || tr!("advice-site-lost")),
    (&["island"], || tr!("advice-island")),
    (&["callers-interrupted"], || tr!("advice-callers-interrupted")),
    (&["site-silent"], || tr!("advice-site-unreachable")),
    (&["site-link-down"], || tr!("advice-link-down")),
    (&["site-link-unstable"], || tr!("advice-link-unstable")),
    (&["site-returning-by-hand"], || tr!("advice-site-returning")),
    (&["drill-overdue"], || tr!("advice-drill-overdue")),
    (&["campaign-suspended"], || tr!("advice-campaign-suspended")),
    (&["old-nodes"], || match is_served() {
        true => tr!("advice-old-nodes-serve"),
        false => tr!("advice-old-nodes"),
    }),
    (&["site-without-nodes"], || tr!("advice-site-without-nodes")),
    (&["restore-held"], || tr!("advice-restore-held")),
    (&["retention-resumes"], || tr!("advice-retention-resumes")),
    (&["backup-missing", "backup-old"], || tr!("advice-backup-overdue")),
    (&["backup-skipped"], || tr!("advice-backup-skipped")),
    (&["backup-former-failed"], || tr!("advice-backup-former-failed")),
    (&["backup-failed"], || tr!("advice-backup-failed")),
    (&["backup-unrestorable", "backup-unchecked", "backup-check-skipped"], || {
        tr!("advice-backup-unproven")
    }),
    (&["backup-list-stale"], || tr!("advice-backup-list-stale")),
    (&["backup-one-machine"], || tr!("advice-backup-one-machine")),
    (&["recovery-key-unconfirmed"], || tr!("advice-recovery-key-unconfirmed")),
    (&["drill-failed"], || tr!("advice-drill-failed")),
    (&["drain-expired"], || tr!("advice-drain-expired")),
    (&["node-silent"], || match is_served() {
        true => tr!("advice-node-unreachable-serve"),
        false => tr!("advice-node-unreachable"),
    }),
    (&["node-unreachable"], || match is_served() {
        true => tr!("advice-node-address-serve"),
        false => tr!("advice-node-inbound-blocked"),
    }),
    (&["address-differs"], || match is_served() {
        true => tr!("advice-node-address-serve"),
        false => tr!("advice-node-address-mismatch"),
    }),
    (&["profile-too-fast"], || tr!("advice-node-high-latency")),
    (&["clock-off"], || tr!("advice-clock-skew")),
    (&["disk-full"], || tr!("advice-disk-full")),
    (&["ssh-unavailable"], || tr!("advice-ssh-unavailable")),
    (&["files-lost"], || tr!("advice-files-lost")),
    (&["files-filling"], || tr!("advice-files-filling")),
    (&["recordings-filling"], || tr!("advice-recordings-filling")),
    (&["recordings-damaged"], || tr!("advice-recordings-damaged")),
    (&["recordings-last-copy"], || tr!("advice-recordings-last-copy")),
    (&["recordings-backup-failed"], || tr!("advice-recordings-backup-failed")),
    (&["disk-went-back"], || tr!("advice-disk-rollback")),
    (&["disk-runs-twice"], || tr!("advice-node-cloned")),
    (&["certificate-ends"], || tr!("advice-node-certificate")),
    (&["certificate-expires"], || tr!("advice-client-certificate")),
    (&["https-certificate-expires"], || tr!("advice-https-certificate")),
    (&["https-name-failing"], || tr!("advice-https-name-failing")),
    (&["api-key-expires", "ssh-key-expires", "join-token-expires", "credentials-expire"], || {
        tr!("advice-credential-expiry")
    }),
    (&["ca-certificate-expires"], || tr!("advice-ca-certificate")),
    (&["connector-gone"], || match is_served() {
        true => tr!("advice-connector-down-serve"),
        false => tr!("advice-connector-down"),
    }),
    (&["gateway-silent"], || match is_served() {
        true => tr!("advice-gateway-silent-serve"),
        false => tr!("advice-gateway-silent"),
    }),
    (&["pbx-failing"], || tr!("advice-pbx-failing")),
    (&["trunk-failing"], || tr!("advice-trunk-failing")),
    (&["site-trunk-failing"], || tr!("advice-site-trunk-failing")),
    (&["inbox-receive-failing"], || tr!("advice-inbox-receive-failing")),
    (&["inbox-send-failing"], || tr!("advice-inbox-send-failing")),
    (&["inbox-routing-failing"], || tr!("advice-inbox-routing-failing")),
    (&["inbox-rerouted"], || tr!("advice-inbox-rerouted")),
    (&["inbox-import-offered"], || tr!("advice-inbox-import-offered")),
    (&["webhook-rejected"], || tr!("advice-webhook-rejected")),
    (&["sent-folder-failing"], || tr!("advice-sent-folder-failing")),
    (&["pbx-feature-failing"], || tr!("advice-pbx-feature-failing")),
    (&["conversations-overdue"], || tr!("advice-conversations-overdue")),
    (&["queue-exit-missing"], || tr!("advice-queue-exit-missing")),
    (&["crm-failing"], || tr!("advice-crm-failing")),
    (&["webhook-failing"], || tr!("advice-webhook-failing")),
    (&["transcription-failing"], || tr!("advice-transcription-failing")),
    (&["recording-files-failing"], || tr!("advice-recording-files-failing")),
    (&["no-spare-city"], || tr!("advice-no-site-redundancy")),
    (&["calendar-ends", "calendar-outdated", "days-end", "days-outdated"], || {
        tr!("advice-schedule-expiring")
    }),
    (&["webhook-behind"], || tr!("advice-webhook-behind")),
    (&["webhook-missed"], || tr!("advice-webhook-missed-events")),
    (&["queue-unserved"], || tr!("advice-queue-unserved")),
    (&["queue-behind"], || tr!("advice-queue-below-target")),
    (&["queue-waiting"], || tr!("advice-queue-long-wait")),
];

/// Returns the command suggested for an alarm of this `kind`. For a queue alarm, also returns the
/// command to suggest if no agent is on a break.
fn suggested_commands(kind: &str) -> (&'static str, Option<&'static str>) {
    const END_BREAKS_COMMAND: &str = "agent ready --queue QUEUE --presence not-ready";
    match kind {
        "no-quorum" | "site-link-down" | "site-link-unstable" => ("cluster status", None),
        "site-lost" | "island" => ("site show SITE", None),
        "site-silent" | "callers-interrupted" => ("site failover SITE --unplanned", None),
        "site-returning-by-hand" | "drain-expired" => ("site return SITE", None),
        "recordings-damaged" => ("recording check", None),
        "recordings-filling" => ("queue list", None),
        "recordings-last-copy" => ("node list", None),
        "recordings-backup-failed" => ("snapshot status", None),
        "drill-overdue" => ("drill schedule", None),
        "campaign-suspended" => ("campaign show CAMPAIGN", None),
        "old-nodes" => ("node list", None),
        "site-without-nodes" => ("site replace SITE", None),
        "restore-held" => ("snapshot held", None),
        _ if kind.starts_with("backup-") => ("snapshot status", None),
        "recovery-key-unconfirmed" => ("snapshot key", None),
        "conversations-overdue" | "queue-exit-missing" => ("queue list", None),
        "drill-failed" => ("drill show DRILL", None),
        "connector-gone" => ("contact list --stage stranded", None),
        "gateway-silent"
        | "pbx-failing"
        | "trunk-failing"
        | "site-trunk-failing"
        | "inbox-receive-failing"
        | "inbox-send-failing"
        | "inbox-routing-failing"
        | "sent-folder-failing"
        | "pbx-feature-failing"
        | "crm-failing"
        | "https-name-failing"
        | "webhook-failing"
        | "recording-files-failing"
        | "transcription-failing" => ("service list", None),
        "no-spare-city" | "profile-too-fast" => ("node list", None),
        "node-unreachable" | "address-differs" if !is_served() => ("node address NODE _", None),
        "calendar-ends" | "calendar-outdated" | "days-end" | "days-outdated" => {
            ("apply -f _", None)
        }
        "webhook-behind" => ("webhook test WEBHOOK", None),
        "api-key-expires" => ("identity key list", None),
        "join-token-expires" => ("cluster tokens", None),
        "ssh-key-expires" => ("identity ssh-key list", None),
        "certificate-expires"
        | "https-certificate-expires"
        | "ca-certificate-expires"
        | "credentials-expire" => ("identity list", None),
        "webhook-missed" => ("webhook list", None),
        "webhook-rejected" => ("webhook replay WEBHOOK", None),
        "inbox-import-offered" | "inbox-rerouted" => ("inbox list", None),
        "queue-waiting" => (END_BREAKS_COMMAND, Some("contact list --queue QUEUE")),
        "queue-unserved" | "queue-behind" => {
            (END_BREAKS_COMMAND, Some("agent move --to QUEUE --for 1h _"))
        }
        // All remaining alarms concern nodes.
        _ => ("node show NODE", None),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn alarm_kind_without_object_has_advice() {
        let lost = Advice::for_alarm("site-lost").expect("a kind");
        assert!(lost.text().ends_with("\n  quorumcall site show SITE\n"), "{}", lost.text());
        assert_eq!(Advice::for_alarm("site-lots"), None);
    }

    #[test]
    fn advice_during_drill_points_to_drill() {
        let line =
            |alarm| Advice::for_alarm_in_drill(Some(("lviv", 3)), alarm).expect("advice").line;
        assert_eq!(line("site-lost:lviv"), "drill show 3");
        assert_eq!(line("site-lost:kyiv"), "site show kyiv");
        assert_eq!(line("node-silent:3"), "node show 3");
        assert_eq!(
            Advice::for_alarm_in_drill(None, "site-lost:lviv"),
            Advice::for_alarm("site-lost:lviv")
        );
    }
}
