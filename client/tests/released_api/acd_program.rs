//! Embeds the state machine: routes one call, and replicates it through the log and a snapshot.

use acd::channel::Channel;
use acd::command::{
    AgentCommand, ClusterCommand, Command, ConfigCommand, ContactCommand, Enqueue, Submission,
};
use acd::config::{AgentConfig, Assignment, Grade, QueueConfig};
use acd::event::{ContactEvent, Event};
use acd::ids::{AgentId, ContactId, NodeId, PrincipalId, QueueId, SiteId};
use acd::record::{self, Record};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::text::Label;
use acd::time::{LogTime, Millis};
use acd::{Centre, codec, level};

struct Replica {
    centre: Centre,
    log: Vec<Vec<u8>>,
    events: Vec<Event>,
    records: Vec<Record>,
}

impl Replica {
    fn submit(&mut self, sender: &str, command: impl Into<Command>) -> Result<Reply, Rejection> {
        let submission = Submission::new(PrincipalId::new(sender)?, command.into());
        let index = self.log.len() as u64 + 1;
        let (stamp, mut events) = (LogTime(1_000 * index), Vec::new());
        self.log.push(codec::encode_entry(stamp, [codec::encode_submission(&submission)]));
        let outcome = self.centre.apply(index, stamp, submission, &mut events);
        self.records.extend(record::of_entry(&self.centre, &events));
        self.events.extend(events);
        outcome
    }
}

fn configure(replica: &mut Replica, queue: &QueueId, agent: &AgentId) -> Result<(), Rejection> {
    let kyiv = SiteId::new("kyiv")?;
    let init = ClusterCommand::Init {
        cluster: Label::new("example")?,
        site: kyiv.clone(),
        admin: PrincipalId::new("olena")?,
        replay: false,
        rules: Some(level::LATEST),
    };
    replica.submit("olena", init)?;
    let grant = ConfigCommand::PutPrincipal {
        principal: PrincipalId::new("edge")?,
        roles: Roles::of(&[Role::Ingress]),
        site: Some(kyiv.clone()),
        expected: None,
    };
    replica.submit("olena", grant)?;
    let config = QueueConfig::new(queue.clone(), Label::new("Billing")?);
    let config = QueueConfig { wrap_up: Millis::minutes(1), ..config };
    replica.submit("olena", ConfigCommand::PutQueue { config, expected: None })?;
    let queues = vec![Assignment { queue: queue.clone(), grade: Grade::new(1)? }];
    let config =
        AgentConfig { queues, ..AgentConfig::new(agent.clone(), Label::new("Anna")?, kyiv) };
    replica.submit("olena", ConfigCommand::PutAgent { config, expected: None })?;
    Ok(())
}

fn replay(log: Vec<Vec<u8>>) -> Result<Centre, Rejection> {
    let (mut centre, mut events) = (Centre::new(), Vec::new());
    for (index, entry) in (1..).zip(log) {
        let entry = codec::decode_entry(entry.into())?;
        centre.begin(index, entry.stamp);
        for submission in &entry.submissions {
            centre.execute(codec::decode_submission(submission)?, &mut events)?;
        }
        centre.end(&mut events);
    }
    Ok(centre)
}

pub fn main() -> Result<(), Rejection> {
    let (log, events, records) = Default::default();
    let mut replica = Replica { centre: Centre::new(), log, events, records };
    let (billing, anna) = (QueueId::new("billing")?, AgentId::new("anna")?);
    configure(&mut replica, &billing, &anna)?;

    let log_in = AgentCommand::LogIn { agent: anna.clone(), node: NodeId(1) };
    let epoch = match replica.submit("anna", log_in)? {
        Reply::LoggedIn { epoch, .. } => epoch,
        other => panic!("unexpected reply: {other:?}"),
    };
    replica.submit("anna", AgentCommand::Ready { agent: anna.clone(), epoch })?;
    let call = ContactId::new("call-1")?;
    let enqueue = Enqueue::new(call.clone(), billing.clone(), Channel::Voice);
    replica.submit("edge", ContactCommand::Enqueue(enqueue))?;

    let Replica { centre, log, events, records } = replica;
    let offered_to = events.iter().find_map(|event| match event {
        Event::Contact { what: ContactEvent::Offered { agent, .. }, .. } => Some(agent),
        _ => None,
    });
    assert_eq!(offered_to, Some(&anna));
    assert!(records.iter().any(|record| match record {
        Record::Audit(entry) => entry.principal.as_str() == "olena",
        _ => false,
    }));
    assert!(centre.contact(&call).is_some_and(|contact| contact.id == call));
    assert!(centre.agent(&anna).is_some_and(|agent| agent.session.is_some()));
    assert!(centre.tables().queues().any(|queue| queue.config.id == billing));
    assert!(centre.next_deadline().is_some());

    let mut snapshot = Vec::new();
    centre.snapshot().write(&mut |chunk| snapshot.extend_from_slice(chunk));
    assert_eq!(Centre::restore(&snapshot)?.state_hash(), centre.state_hash());
    assert_eq!(replay(log)?.state_hash(), centre.state_hash());
    Ok(())
}
