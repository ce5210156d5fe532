//! Explanations of alarms, with a suggested first command for each.
//!
//! The console and the supervisor web app show them next to each alarm, and `quorumcall explain`
//! prints them.

use crate::tr;

/// The placeholders for an alarm's object in a command.
const OBJECT_PLACEHOLDERS: [&str; 4] = ["SITE", "NODE", "QUEUE", "WEBHOOK"];

/// The meaning of an alarm and the suggested response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Advice {
    /// What happened, and what clears the alarm.
    pub meaning: &'static str,
    /// The suggested first command, without `quorumcall`. A trailing ` _` marks an argument for the
    /// user to fill in.
    pub line: String,
    /// For queue alarms, the alternative command if no agent is on a break.
    pub otherwise: Option<String>,
}

impl Advice {
    /// Returns the kinds of alarm that have advice.
    pub fn kinds() -> impl Iterator<Item = &'static str> {
        ALARM_EXPLANATIONS.iter().flat_map(|(kinds, _)| kinds.iter().copied())
    }

    /// Returns the advice for an alarm id such as `site-lost:lviv`, or for an alarm kind. Returns
    /// `None` if this release does not know the kind.
    pub fn on(alarm: &str) -> Option<Self> {
        let (kind, object) = match alarm.split_once(':') {
            Some((kind, object)) => (kind, Some(object)),
            None => (alarm, None),
        };
        let meaning = ALARM_EXPLANATIONS.iter().find(|(kinds, _)| kinds.contains(&kind))?.1();
        let (line, otherwise) = suggested_commands(kind);
        let about = |line: &str| match object {
            Some(object) => OBJECT_PLACEHOLDERS
                .iter()
                .fold(line.to_owned(), |line, any| line.replace(any, object)),
            None => line.to_owned(),
        };
        Some(Self { meaning, line: about(line), otherwise: otherwise.map(about) })
    }

    /// Like `on`, but accounts for a drill. `drilled` is the deliberately partitioned site and the
    /// drill's id.
    pub fn during(drilled: Option<(&str, u64)>, alarm: &str) -> Option<Self> {
        let (kind, object) = alarm.split_once(':').unwrap_or_default();
        let is_out = matches!(kind, "site-lost" | "site-silent");
        let drilled = drilled.filter(|(site, _)| is_out && *site == object);
        let Some((_, drill)) = drilled else { return Self::on(alarm) };
        Some(Self {
            meaning: tr!(
                "A drill keeps the city out on purpose. Its nodes come back by themselves."
            ),
            line: format!("drill show {drill}"),
            otherwise: None,
        })
    }

    /// Formats the advice as plain text.
    pub fn text(&self) -> String {
        let lines = [Some(&self.line), self.otherwise.as_ref()].into_iter().flatten();
        let lines: String = lines.map(|line| format!("  quorumcall {line}\n")).collect();
        format!("{}\n\n{}\n{}", self.meaning, tr!("Begin with:"), lines.replace(" _\n", " …\n"))
    }
}

/// Returns an alarm's explanation in the current language.
type AlarmExplanation = fn() -> &'static str;

/// The explanations of all alarm kinds.
const ALARM_EXPLANATIONS: &[(&[&str], AlarmExplanation)] = &[
    (&["no-quorum"], || {
        tr!(
            "This node reaches no leader with a quorum, so it routes nothing and its figures and other \
             alarms are frozen. Start the stopped nodes or repair the network. Do not wipe any node."
        )
    }),
    (&["site-lost"], || {
        tr!(
            "No node there answers. Callers keep their places, and its agents can work in other cities. \
             Start its nodes: it comes back by itself, or when you return it."
        )
    }),
    (&["island"], || {
        tr!(
            "The city is cut off from the majority and serves its own callers. It hands them back when the \
             line is mended. If it is gone for good, declare it lost, so that its calls are given up."
        )
    }),
    (&["site-silent"], || {
        tr!(
            "No node there answers at present. If it comes and goes, its line is bad: declare it lost, so \
             that its agents can work in other cities."
        )
    }),
    (&["site-returning-by-hand"], || {
        tr!("Its nodes are back and know everything. It gets work as soon as you return it.")
    }),
    (&["drain-expired"], || {
        tr!(
            "Its drain was to end by itself, and the city was not well then. It gets work as soon as you \
             return it."
        )
    }),
    (&["node-silent"], || {
        tr!(
            "The node does not answer, and others of its city do. Start it on its machine: `systemctl \
             start quorumcall-node`."
        )
    }),
    (&["node-unreachable"], || {
        tr!(
            "The node calls others, and none of them gets through to it. Open its port in every firewall and \
             NAT on the way, or tell the others where they reach it."
        )
    }),
    (&["address-differs"], || {
        tr!(
            "The others call the node elsewhere than its node.toml says. Tell them where it is now, or correct \
             that file and restart it."
        )
    }),
    (&["profile-too-fast"], || {
        tr!(
            "Its line is slower than the profile allows, so it falls behind. Choose a slower profile in the \
             node.toml of every node, and restart one after the other."
        )
    }),
    (&["clock-off"], || {
        tr!(
            "The clock of its machine is wrong, so the node does not lead. Repair the time service there."
        )
    }),
    (&["disk-full"], || {
        tr!(
            "Once the disk is full, the node ends. Remove what else is on it, or keep records for a \
             shorter time."
        )
    }),
    (&["disk-went-back"], || {
        tr!(
            "The node started with an older disk than it had, and counts as lost until it has caught up. \
             Restart and drain nothing until then."
        )
    }),
    (&["disk-runs-twice"], || {
        tr!(
            "The folder of the node was copied, and both run. Stop the copy, and delete its folder."
        )
    }),
    (&["certificate-ends"], || {
        tr!(
            "The others refuse the node once its certificate has ended. Its log says why it gets no new \
             one."
        )
    }),
    (&["certificate-expires"], || {
        tr!(
            "Nodes reject an expired certificate. Gateways renew theirs at feature level 5 while a voter \
             holds the CA key; their log says why a renewal fails. Otherwise install a new identity, \
             reload its service, and revoke the old serial number."
        )
    }),
    (&["https-certificate-expires"], || {
        tr!(
            "Browsers and integrations reject an expired HTTPS certificate. Replace the files named in \
             gateway.toml; the gateway needs no restart."
        )
    }),
    (&["api-key-expires", "ssh-key-expires", "credentials-expire"], || {
        tr!("An expired credential no longer works. Issue a new one, then revoke the old one.")
    }),
    (&["ca-certificate-expires"], || {
        tr!(
            "The first identities of the cluster expire with its CA certificate. Take a backup, and \
             restore it with a new CA as docs/recovery.md describes."
        )
    }),
    (&["connector-gone"], || {
        tr!("Nobody takes new calls at the Asterisk there. Start its connector: `systemctl start \
             quorumcall-gateway`.")
    }),
    (&["no-spare-city"], || {
        tr!(
            "If this city is lost, everything stops. Start the nodes that are silent, or add some in \
             other cities."
        )
    }),
    (&["calendar-ends", "calendar-outdated", "days-end", "days-outdated"], || {
        tr!("The cluster cannot extend these times by itself. Apply the centre file again.")
    }),
    (&["webhook-behind"], || {
        tr!(
            "Its receiver takes no events. They are kept for three days, and sent in order once it takes \
             them."
        )
    }),
    (&["webhook-missed"], || {
        tr!("Its receiver did not take some events for three days. They are not sent again.")
    }),
    (&["queue-unserved"], || {
        tr!(
            "Customers wait, and no agent who may take them is on duty. It ends as soon as one is: get \
             agents back from their breaks, or move some there."
        )
    }),
    (&["queue-behind"], || {
        tr!(
            "Too few customers are answered in time. It ends once the last minutes are well: get agents \
             back from their breaks, or move some there."
        )
    }),
    (&["queue-waiting"], || {
        tr!(
            "Somebody waits ten times as long as they should. Perhaps nobody has the skills, or all who \
             have them are on a break."
        )
    }),
];

/// Returns the suggested first command, and the alternative for a queue with no agent on a break.
fn suggested_commands(kind: &str) -> (&'static str, Option<&'static str>) {
    const END_BREAKS_COMMAND: &str = "agent ready --queue QUEUE --presence not-ready";
    match kind {
        "no-quorum" => ("cluster status", None),
        "site-lost" | "island" => ("site show SITE", None),
        "site-silent" => ("site failover SITE --unplanned", None),
        "site-returning-by-hand" | "drain-expired" => ("site return SITE", None),
        "connector-gone" => ("contact list --stage stranded", None),
        "no-spare-city" | "profile-too-fast" => ("node list", None),
        "node-unreachable" | "address-differs" => ("node address NODE _", None),
        "calendar-ends" | "calendar-outdated" | "days-end" | "days-outdated" => {
            ("apply -f _", None)
        }
        "webhook-behind" => ("webhook test WEBHOOK", None),
        "api-key-expires" => ("identity key list", None),
        "ssh-key-expires" => ("identity ssh-key list", None),
        "certificate-expires"
        | "https-certificate-expires"
        | "ca-certificate-expires"
        | "credentials-expire" => ("identity list", None),
        "webhook-missed" => ("webhook list", None),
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
        let lost = Advice::on("site-lost").expect("a kind");
        assert!(lost.text().ends_with("\n  quorumcall site show SITE\n"), "{}", lost.text());
        assert_eq!(Advice::on("site-lots"), None);
    }

    #[test]
    fn advice_during_drill_points_to_drill() {
        let line = |alarm| Advice::during(Some(("lviv", 3)), alarm).expect("advice").line;
        assert_eq!(line("site-lost:lviv"), "drill show 3");
        assert_eq!(line("site-lost:kyiv"), "site show kyiv");
        assert_eq!(line("node-silent:3"), "node show 3");
        assert_eq!(Advice::during(None, "site-lost:lviv"), Advice::on("site-lost:lviv"));
    }
}
