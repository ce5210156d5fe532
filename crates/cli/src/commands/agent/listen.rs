//! `quorumcall agent listen`: monitor, whisper or barge from a phone.

use acd::command::{ContactCommand, MonitorMode};
use acd::config::{Phone, PhoneName};
use acd::ids::{AgentId, ContactId, SiteId};
use acd::text::Label;
use clap::Args;
use i18n::tr;
use proto::api::v1 as api;
use serde::Serialize;

use crate::change::flow::SentCommand;
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::options::Options;
use crate::options::values::{parse_agent, parse_contact, parse_phone, parse_reason, parse_site};
use crate::output::{Printable, missing_field_failure, print};
use crate::status::agent::{AgentRow, WorkRow};

/// Arguments of `quorumcall agent listen`.
#[derive(Debug, Args)]
pub struct AgentListenArgs {
    /// Agent to monitor.
    #[arg(value_name = "AGENT", value_parser = parse_agent)]
    pub agent: AgentId,
    /// Phone to monitor from: its name on the site's PBX, or a number starting with `+`.
    #[arg(long, value_name = "PHONE", value_parser = parse_phone)]
    pub phone: PhoneName,
    /// Site of the monitoring phone. Default: the agent's current site.
    #[arg(long, value_name = "SITE", value_parser = parse_site)]
    pub site: Option<SiteId>,
    /// Contact to monitor, if the agent has several.
    #[arg(long, value_name = "CONTACT", value_parser = parse_contact)]
    pub contact: Option<ContactId>,
    /// Whisper mode: only the agent can hear you.
    #[arg(long, conflicts_with = "barge")]
    pub whisper: bool,
    /// Barge mode: both the agent and the customer can hear you.
    #[arg(long)]
    pub barge: bool,
    /// Reason to record in the audit log: 1 to 200 bytes.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub reason: Label,
}

/// The result of a monitoring request.
#[derive(Debug, Serialize)]
struct MonitorResult {
    agent: String,
    contact: String,
    phone: String,
    site: String,
    /// The monitoring mode: `listen`, `whisper` or `barge`.
    how: &'static str,
}

impl Printable for MonitorResult {
    fn table(&self) -> String {
        let Self { agent, contact, phone, site, how } = self;
        let mut text = match *how {
            "whisper" => tr!("agent-monitor-ringing-whisper", phone, site, contact, agent),
            "barge" => tr!("agent-monitor-ringing-barge", phone, site, contact, agent),
            _ => tr!("agent-monitor-ringing-listen", phone, site, contact, agent),
        };
        text.push('\n');
        text
    }
}

pub(super) fn run(options: &Options, args: &AgentListenArgs) -> Result<String, Failure> {
    let conversation = ClusterConnection::open(options)?;
    let request = api::GetAgentRequest { linearizable: true, agent: args.agent.to_string() };
    let answer = conversation.read(request)?;
    let agent = answer.agent.ok_or_else(|| missing_field_failure(tr!("response-missing-agent")))?;
    let agent = AgentRow::of(agent)?;
    let contact = conversation_of(&agent, args.contact.as_ref())?;
    let site = match (&args.site, &agent.site) {
        (Some(site), _) => site.clone(),
        (None, Some(site)) => {
            SiteId::new(site).map_err(|_| missing_field_failure(tr!("response-invalid-site-id")))?
        }
        (None, None) => {
            return Err(missing_field_failure(tr!("response-agent-without-site")));
        }
    };
    let (how, word) = match (args.whisper, args.barge) {
        (true, _) => (MonitorMode::Whisper, "whisper"),
        (_, true) => (MonitorMode::Barge, "barge"),
        _ => (MonitorMode::Listen, "listen"),
    };
    let listens = MonitorResult {
        agent: agent.id,
        contact: contact.to_string(),
        phone: args.phone.to_string(),
        site: site.to_string(),
        how: word,
    };
    let phone = Phone { name: args.phone.clone(), site };
    let command = ContactCommand::Overhear { contact, phone, how }.into();
    let sent = SentCommand::command(&conversation, &command, Some(&args.reason))?;
    sent.committed(tr!("phone-ring-outcome-unknown"), "quorumcall audit list")?;
    print(&listens, options.output)
}

/// Selects which of the agent's contacts to monitor. The cluster command names the contact rather
/// than the agent, so that the next caller cannot be monitored by accident.
fn conversation_of(agent: &AgentRow, requested: Option<&ContactId>) -> Result<ContactId, Failure> {
    let is_talking = |work: &&WorkRow| matches!(&*work.stage, "connected" | "held");
    let all: Vec<&str> = agent.work.iter().filter(is_talking).map(|work| &*work.contact).collect();
    let found = match (requested, &all[..]) {
        (Some(requested), all) if all.contains(&requested.as_str()) => return Ok(requested.clone()),
        (None, [one]) => {
            return ContactId::new(one)
                .map_err(|_| missing_field_failure(tr!("response-invalid-contact-id")));
        }
        (_, []) => tr!("agent-monitor-no-conversation", agent = agent.id),
        (Some(requested), all) => tr!(
            "agent-monitor-wrong-contact",
            agent = agent.id,
            contact = requested,
            others = all.join(", ")
        ),
        (None, all) => tr!(
            "agent-monitor-ambiguous",
            agent = agent.id,
            count = all.len(),
            contacts = all.join(", ")
        ),
    };
    Err(Failure::new(
        ErrorCode::Precondition,
        tr!("agent-monitor-failed"),
        found,
        tr!("agent-monitor-failed-remedy"),
    ))
}

#[cfg(test)]
mod tests {
    use acd::command::{Command, ContactCommand, MonitorMode, WorkCommand};
    use acd::ids::ContactId;
    use test_node::TestNode;

    use crate::commands::tests::assert_documented;
    use crate::testing::RunCli;

    /// Returns a node and the agent who is connected to `c-1`.
    fn connected_node() -> (TestNode, String) {
        let node = TestNode::with_live_work();
        let agent = {
            let mut inside = node.state();
            let contact = ContactId::new("c-1").expect("a valid ID");
            let stage = inside.centre.contact(&contact).expect("live").stage;
            let with = stage.engagement().expect("an offer");
            let agent = inside.centre.tables().agent(with.agent).id().to_string();
            let token = with.token;
            inside.must_apply(&agent, WorkCommand::Accept { contact: contact.clone(), token });
            inside.must_apply("edge", ContactCommand::Bridged { contact, token });
            agent
        };
        node.refresh_dashboard();
        (node, agent)
    }

    #[test]
    fn supervisor_monitors_current_conversation() {
        let (node, agent) = connected_node();
        let listen = ["agent", "listen", &agent, "--phone", "7001", "--reason", "training"];
        let output = node.run(&listen).assert_ok();
        assert_eq!(
            output.out,
            format!("calling 7001 at kyiv: answer to monitor {agent} on contact c-1\n")
        );
        let output = node.run(&[&listen[..], &["--whisper", "-o", "json"]].concat()).assert_ok();
        assert_documented(&output.json());
        let how: Vec<_> = node
            .sent_commands()
            .into_iter()
            .map(|command| match command {
                Command::Contact(ContactCommand::Overhear { how, .. }) => how,
                other => panic!("{other:?}"),
            })
            .collect();
        assert_eq!(how, [MonitorMode::Listen, MonitorMode::Whisper]);
    }

    #[test]
    fn monitoring_requires_the_named_conversation() {
        let (node, agent) = connected_node();
        let listen = ["agent", "listen", &agent, "--phone", "7001", "--reason", "training"];
        let other = node.run(&[&listen[..], &["--contact", "c-2"]].concat());
        assert_eq!(other.error(), "E-PRECONDITION");
        assert!(other.err.contains("c-1"), "{}", other.err);
        let unknown_agent = ["agent", "listen", "olha", "--phone", "7001", "--reason", "training"];
        assert!(node.run(&unknown_agent).err.contains("olha is not in a conversation"));
        assert_eq!(node.sent_commands(), []);
    }
}
