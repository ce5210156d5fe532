//! `quorumcall recording play`.

use acd::config::PhoneName;
use acd::ids::{ContactId, SiteId};
use acd::text::Label;
use clap::Args;
use i18n::tr;
use serde::Serialize;

use crate::change::flow::SentCommand;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::options::Options;
use crate::options::values::{parse_contact, parse_phone, parse_reason, parse_site};
use crate::output::{Printable, print};

/// Arguments of `quorumcall recording play`.
#[derive(Debug, Args)]
pub struct RecordingPlayArgs {
    /// Contact id (live or closed).
    #[arg(value_name = "CONTACT", value_parser = parse_contact)]
    pub contact: ContactId,
    /// Phone to ring: its name on the site's PBX, or a number starting with `+`.
    #[arg(long, value_name = "PHONE", value_parser = parse_phone)]
    pub phone: PhoneName,
    /// Site of the phone. Default: the site that stores the recording.
    #[arg(long, value_name = "SITE", value_parser = parse_site)]
    pub site: Option<SiteId>,
    /// Reason to record in the audit log: 1 to 200 bytes.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub reason: Label,
}

/// The result of playing a recording to a phone.
#[derive(Debug, Serialize)]
struct PlaybackResult {
    contact: String,
    phone: String,
    /// The phone's site. `None` means the site that holds the recording.
    site: Option<String>,
}

impl Printable for PlaybackResult {
    fn table(&self) -> String {
        let Self { contact, phone, site } = self;
        let text = match site {
            Some(site) => tr!("recording-playing-at-site", phone, site, contact),
            None => tr!("recording-playing", phone, contact),
        };
        text + "\n"
    }
}

pub(super) fn run(
    options: &Options,
    connection: &ClusterConnection,
    args: &RecordingPlayArgs,
) -> Result<CommandOutput, Failure> {
    let RecordingPlayArgs { contact, phone, site, reason } = args;
    let sent = SentCommand::send_with(connection, |client, request| async move {
        client.play_recording(contact, phone, site.as_ref(), request, reason.as_str()).await
    })?;
    sent.committed(tr!("phone-ring-outcome-unknown"), "quorumcall audit list")?;
    let played = PlaybackResult {
        contact: contact.to_string(),
        phone: phone.to_string(),
        site: site.as_ref().map(SiteId::to_string),
    };
    print(&played, options.output).map(CommandOutput::from)
}

#[cfg(test)]
mod tests {
    use acd::command::{Command, ConfigCommand, ContactCommand};
    use acd::ids::{ContactId, NodeId, SiteId};
    use acd::roles::{Role, Roles};
    use acd::text::Label;
    use test_node::{ADMIN, TestNode, principal};

    use crate::commands::tests::assert_documented;
    use crate::testing::RunCli;

    #[test]
    fn recording_is_played_to_phone_if_it_exists() {
        let node = TestNode::with_live_work();
        let play = ["recording", "play", "c-1", "--phone", "7001", "--reason", "complaint"];
        let none = node.run(&play);
        assert!(none.err.contains("recording of c-1 not found"), "{}", none.err);
        {
            let mut inside = node.state();
            let kyiv = SiteId::new("kyiv").expect("a valid ID");
            let mut grant = |who, roles, site| {
                let (principal, roles) = (principal(who), Roles::of(roles));
                let expected = None;
                inside
                    .configure(ConfigCommand::PutPrincipal { principal, roles, site, expected })
                    .expect("the operation is permitted");
            };
            grant("pbx", &[Role::Ingress, Role::Gateway], Some(kyiv));
            grant(ADMIN, &[Role::Admin, Role::Operator, Role::Supervisor, Role::Listener], None);
            let attach = ContactCommand::Attach { ingress: principal("pbx"), node: NodeId(1) };
            inside.must_apply("pbx", attach);
            let contact = ContactId::new("c-1").expect("a valid ID");
            let reference = Label::new("kyiv:2026-12-21/c-1-*").expect("a label");
            inside.must_apply("edge", ContactCommand::SetRecording { contact, reference });
        }
        let output = node.run(&play).assert_ok();
        assert_eq!(output.out, "ringing 7001 to play the recording of c-1\n");
        let output = node.run(&[&play[..], &["--site", "kyiv", "-o", "json"]].concat()).assert_ok();
        assert_documented(&output.json());
        let at: Vec<_> = node
            .sent_commands()
            .into_iter()
            .map(|command| match command {
                Command::Contact(ContactCommand::PlayRecording { phone, .. }) => phone.site,
                other => panic!("{other:?}"),
            })
            .collect();
        assert_eq!(at.iter().map(|site| site.as_str()).collect::<Vec<_>>(), ["kyiv"; 2]);
    }
}
