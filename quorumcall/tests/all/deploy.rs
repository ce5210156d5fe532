//! Checks that `deploy/centre.toml` applies cleanly, behaves as its comments describe, and matches
//! the Asterisk samples.

use acd::Centre;
use acd::command::{ClusterCommand, Submission};
use acd::ids::{PrincipalId, SiteId};
use acd::text::Label;
use acd::time::LogTime;
use centre_file::CentreFile;

const SAMPLE: &str = include_str!("../../../deploy/centre.toml");
/// The fixed current time for the tests: 2027-02-01T10:00:00Z.
const NOW: LogTime = LogTime(1_801_476_000_000);

#[test]
fn sample_centre_applies_idempotently() {
    let file = CentreFile::parse(SAMPLE).unwrap();
    let mut centre = Centre::new();
    let mut index = 0;
    let mut must = |centre: &mut Centre, command| {
        index += 1;
        let operator = PrincipalId::new("operator").unwrap();
        let submission = Submission::new(operator, command);
        let reply = centre.apply(index, NOW, submission, &mut Vec::new());
        centre.check_invariants().unwrap();
        reply.unwrap_or_else(|rejection| panic!("{rejection}"));
    };
    let init = ClusterCommand::Init {
        cluster: Label::new("Three cities").unwrap(),
        site: SiteId::new("kyiv").unwrap(),
        admin: PrincipalId::new("operator").unwrap(),
        replay: false,
        rules: Some(acd::limits::CLUSTER_VERSION_MAX),
    };
    must(&mut centre, init.into());
    for _ in 0..2 {
        for command in file.to_commands(NOW).unwrap() {
            must(&mut centre, command);
        }
    }
    assert_eq!(file.sites.len(), 3);
    for queue in &file.queues {
        let is_served = file.agents.iter().any(|agent| agent.queues.contains_key(&queue.id));
        assert!(is_served, "no route serves {:?}", queue.id);
    }
}

#[test]
fn asterisk_calls_and_transfers_use_same_queues() {
    let dial_plan = include_str!("../../../deploy/asterisk/extensions-quorumcall.conf");
    let connector = include_str!("../../../deploy/asterisk/gateway.toml");
    let centre = CentreFile::parse(SAMPLE).unwrap();
    let (_, queues) = connector.split_once("\n[queues]\n").unwrap();
    let queues: Vec<_> = queues.lines().take_while(|line| !line.is_empty()).collect();
    assert!(!queues.is_empty());
    for line in queues {
        // Commented-out lines are examples in both files.
        let (mark, line) = line.strip_prefix('#').map_or(("", line), |line| (";", line));
        let (number, queue) = line.split_once(" = ").unwrap();
        let queue = queue.trim_matches('"');
        assert!(centre.queues.iter().any(|candidate| candidate.id.0.as_str() == queue), "{queue}");
        let line =
            format!("{mark}exten => {number},1,Gosub(quorumcall-queue,${{EXTEN}},1({queue}))");
        assert!(dial_plan.lines().any(|candidate| candidate == line), "{line}");
    }
}

#[test]
fn first_file_of_each_guide_is_valid() {
    let (calls, http_guide) =
        (include_str!("../../../docs/asterisk.md"), include_str!("../../../docs/http.md"));
    for page in [calls, http_guide] {
        let (_, file) = page.split_once("cat >first.toml <<'END'\n").unwrap();
        let (file, _) = file.split_once("\nEND\n").unwrap();
        CentreFile::parse(file).unwrap().to_commands(NOW).unwrap();
    }
}
