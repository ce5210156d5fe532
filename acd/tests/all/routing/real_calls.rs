//! Replays a bank's real calls with their recorded wait and service times, and checks that reports
//! match plain sums over the file's columns.
//!
//! `QUORUMCALL_CALLS` names the file, which is the *Anonymous Bank* data set described in
//! `docs/replay.md`.

use std::collections::BTreeMap;
use std::{env, fs};

use acd::command::Enqueue;
use acd::config::{AgentConfig, QueueConfig, ServiceTarget, SkillLevel};
use acd::record::Record;
use acd::report::{Report, ReportSpec, Row, Subject};
use acd::time::{LogTime, Millis};

use crate::scene::*;

const TARGET_S: u64 = 20;
const HALF_HOUR_S: u64 = 1_800;
/// A skill that no agent has. When real call-centre data is replayed, calls that were originally
/// abandoned require this skill, so that they go unanswered again.
const UNSTAFFED_SKILL: &str = "nobody";

/// A queued call from the real bank call-centre data that the test replays. Its times are in
/// seconds, and its arrival is relative to midnight.
struct Call {
    queue: String,
    arrived: u64,
    waited: u64,
    /// The agent who answered the call and the talk time in seconds, or `None` if the call was
    /// abandoned.
    served: Option<(String, u64)>,
}

impl Call {
    fn waited_until(&self) -> u64 {
        self.arrived + self.waited
    }

    fn ended(&self) -> u64 {
        self.waited_until() + self.served.as_ref().map_or(0, |(_, served)| *served)
    }
}

/// Parses a tab-separated log of a real call centre's calls and groups them by date. Calls that
/// never reached a queue are skipped.
fn parse_calls(file: &str) -> BTreeMap<String, Vec<Call>> {
    let mut lines = file.lines().map(|line| line.split('\t').collect::<Vec<_>>());
    let header = lines.next().expect("a header");
    let at = |name: &str| {
        header.iter().position(|column| *column == name).unwrap_or_else(|| panic!("no {name}"))
    };
    let [date, kind, outcome, server] = ["date", "type", "outcome", "server"].map(at);
    let [q_start, q_time, ser_start, ser_time] =
        ["q_start", "q_time", "ser_start", "ser_time"].map(at);
    let clock = |text: &str| {
        text.split(':').fold(0, |sum, part| sum * 60 + part.parse::<u64>().expect("a time"))
    };
    let mut days = BTreeMap::<String, Vec<Call>>::new();
    for fields in lines {
        let waited: u64 = fields[q_time].parse().expect("seconds");
        let is_answered = fields[outcome] == "AGENT";
        if !is_answered && (fields[outcome] != "HANG" || waited == 0) {
            continue; // The call never reached a queue.
        }
        let arrived = clock(fields[if waited > 0 { q_start } else { ser_start }]);
        let served = is_answered.then(|| {
            let served = fields[ser_time].parse().expect("seconds");
            (fields[server].to_lowercase().replace('_', "-"), served)
        });
        let queue = fields[kind].to_lowercase();
        days.entry(fields[date].to_owned()).or_default().push(Call {
            queue,
            arrived,
            waited,
            served,
        });
    }
    days
}

/// Returns the agent who is to answer each of `calls` when they are replayed, or `None` for an
/// abandoned call.
///
/// In the real call-centre data, some agents answer a call before their previous call ends, which
/// the centre would route differently. Each real agent is therefore split into enough virtual
/// agents that no calls overlap.
fn assign_agents(calls: &[Call]) -> Vec<Option<String>> {
    let mut order: Vec<usize> = (0..calls.len()).collect();
    order.sort_by_key(|at| calls[*at].arrived);
    let mut busy_until = BTreeMap::<&str, Vec<u64>>::new();
    let mut agents = vec![None; calls.len()];
    for at in order {
        let call = &calls[at];
        let Some((server, _)) = &call.served else { continue };
        let each = busy_until.entry(server).or_default();
        let free = each.iter().position(|until| *until < call.arrived).unwrap_or_else(|| {
            each.push(0);
            each.len() - 1
        });
        each[free] = call.ended();
        agents[at] = Some(format!("{server}.{free}"));
    }
    agents
}

/// Replays one day of a real call centre's `calls` in a test centre. Returns the resulting interval
/// statistics records and the time at which the simulated day starts.
fn replay(calls: &[Call]) -> (Vec<Record>, LogTime) {
    enum ReplayStep {
        Arrival,
        Answer,
        End,
    }

    let mut s = Scene::new();
    let target =
        ServiceTarget { percent: 80, within: seconds(TARGET_S), short_abandon: seconds(5) };
    let queues: BTreeMap<&str, u32> = calls.iter().map(|call| (&*call.queue, 1)).collect();
    for id in queues.keys() {
        let (wrap_up, cool_down) = (seconds(0), seconds(0));
        s.put_queue(QueueConfig { target, wrap_up, cool_down, ..queue_config(id) });
    }
    let queues: Vec<_> = queues.into_iter().collect();
    let agents = assign_agents(calls);
    s.put_skill(UNSTAFFED_SKILL);
    let mut hired: Vec<_> = agents.iter().flatten().collect();
    hired.sort();
    hired.dedup();
    for id in hired {
        // Give each agent a unique skill, so that no other agent gets their calls.
        s.put_skill(id);
        let skills = vec![(skill(id), SkillLevel::new(1).unwrap())];
        s.add_ready_agent_with(AgentConfig { skills, ..roster_entry(id, "kyiv", &queues) });
        s.not_ready(id, "another call");
    }
    let mut steps = Vec::new();
    for (at, call) in calls.iter().enumerate() {
        steps.push((call.arrived, 0, at, ReplayStep::Arrival));
        if call.served.is_some() {
            steps.push((call.waited_until(), 1, at, ReplayStep::Answer));
        }
        steps.push((call.ended(), 2, at, ReplayStep::End));
    }
    steps.sort_by_key(|(time, order, at, _)| (*time, *order, *at));
    let day = Millis::days(1).0;
    let midnight = LogTime((s.now / day + 1) * day);
    for (time, _, at, step) in steps {
        let now = midnight.plus(seconds(time));
        s.advance(now.since(LogTime(s.now)));
        let (id, agent) = (format!("call-{at}"), agents[at].as_deref());
        match step {
            ReplayStep::Arrival => {
                let requirements = requires(&[(agent.unwrap_or(UNSTAFFED_SKILL), 1)]);
                s.enqueue(Enqueue { requirements, ..call(&id, &calls[at].queue) }, "kyiv");
            }
            ReplayStep::Answer => {
                s.set_ready(agent.unwrap());
                s.connect(&id);
            }
            ReplayStep::End => {
                s.hang_up(&id, "kyiv");
                if let Some(agent) = agent {
                    s.not_ready(agent, "another call");
                }
            }
        }
    }
    let is_stats = |record: &&Record| matches!(record, Record::Tally(_));
    let mut tallies: Vec<_> = s.records.iter().filter(is_stats).cloned().collect();
    tallies.push(Record::Tally(Box::new((**s.centre.interval_stats()).clone())));
    (tallies, midnight)
}

fn report(
    tallies: &[Record],
    subject: Subject,
    from: LogTime,
    every: Option<Millis>,
) -> Vec<(u64, String, Row)> {
    let scale = ReportSpec { every, ..ReportSpec::default() };
    let mut report = Report::new(subject, from..from.plus(Millis::days(2)), scale);
    tallies.iter().for_each(|stats| report.add(stats));
    let rows = report.into_rows().into_iter();
    rows.map(|((at, id), row)| (at.since(from).0 / 1_000, id, row)).collect()
}

/// A day's KPIs, in this order: offered, answered, answered in target, abandoned, total wait of
/// answered calls, longest wait, and talk time. Times are in seconds.
type Figures = [u64; 7];

#[test]
#[ignore = "needs the Anonymous Bank data set in QUORUMCALL_CALLS"]
fn reports_match_real_call_data() {
    let path = env::var_os("QUORUMCALL_CALLS").expect("QUORUMCALL_CALLS is set");
    let file = fs::read_to_string(path).expect("the file named by QUORUMCALL_CALLS is readable");
    assert!(file.starts_with("vru+line\t"), "the file is not in the Anonymous Bank format");
    let days = parse_calls(&file);
    for (date, calls) in &days {
        assert!(calls.len() > 100, "{date}");
        let (tallies, midnight) = replay(calls);

        let mut expected = BTreeMap::<(u64, &str), Figures>::new();
        let half_hour = |time: u64| time / HALF_HOUR_S * HALF_HOUR_S;
        for call in calls {
            // The arrival's interval has a row even if the wait ends in the next interval.
            expected.entry((half_hour(call.arrived), &call.queue)).or_default();
            let of_wait =
                expected.entry((half_hour(call.waited_until()), &call.queue)).or_default();
            of_wait[0] += 1;
            match call.served {
                Some(_) => {
                    of_wait[1] += 1;
                    of_wait[2] += u64::from(call.waited <= TARGET_S);
                    of_wait[4] += call.waited;
                }
                None => of_wait[3] += 1,
            }
            of_wait[5] = of_wait[5].max(call.waited);
            if let Some((_, served)) = call.served {
                expected.entry((half_hour(call.ended()), &call.queue)).or_default()[6] += served;
            }
        }
        let queues = report(&tallies, Subject::Queue, midnight, Some(seconds(HALF_HOUR_S)));
        let reported = queues.iter().map(|(from, id, row)| {
            let is = &row.contacts;
            let counts = [is.offered, is.answered, is.answered_in_target, is.abandoned];
            let [offered, answered, in_target, abandoned] = counts.map(u64::from);
            let times = [is.wait_ms, is.wait_max_ms, is.talk_ms].map(|ms| ms / 1_000);
            let [waited, longest, talked] = times;
            let figures = [offered, answered, in_target, abandoned, waited, longest, talked];
            ((*from, id.as_str()), figures)
        });
        assert_eq!(reported.collect::<BTreeMap<_, _>>(), expected, "{date}");

        let mut expected = BTreeMap::<&str, (u64, u64)>::new();
        for (server, served) in calls.iter().filter_map(|call| call.served.as_ref()) {
            let sum = expected.entry(server).or_default();
            *sum = (sum.0 + 1, sum.1 + served);
        }
        let agents = report(&tallies, Subject::Agent, midnight, None);
        let mut reported = BTreeMap::<&str, (u64, u64)>::new();
        for (_, id, row) in agents.iter().filter(|(_, _, row)| row.contacts.answered > 0) {
            let sum = reported.entry(id.split_once('.').unwrap().0).or_default();
            let is = &row.contacts;
            *sum = (sum.0 + u64::from(is.answered), sum.1 + is.talk_ms / 1_000);
            assert_eq!(row.time.handling.0, is.talk_ms, "{date}: {id} had one call at a time");
        }
        assert_eq!(reported, expected, "{date}");
    }
}
