//! Audit log names and equivalent command lines for cluster commands.

use acd::command::{
    AgentCommand as A, ClusterCommand as L, Command, ConfigCommand as C, ContactCommand as K,
    DrillCommand, IdentityCommand as I, LeaderChoice, OperationsCommand as D, Put,
    SiteCommand as S, Subject,
};
use acd::config::{Assignment, Object};
use acd::drill::{DrillPlan, Scenario, StopRule};
use acd::features::announcements::AnnouncementCommand;
use acd::features::campaigns::CampaignCommand;
use acd::features::conversations::ConversationCommand;
use acd::features::do_not_call::DoNotCallCommand;
use acd::features::holders::HolderCommand;
use acd::features::incidents::IncidentCommand;
use acd::features::prompts::{PromptAudio, PromptCommand};
use acd::features::quality::QualityCommand as Q;
use acd::features::restores::RestoreCommand;
use acd::features::workforce::WorkforceCommand;
use acd::site::NodeRole;
use acd::ssh_key::PublicKey;
use acd::time::{LogTime, Millis};
use centre_file::Duration;
use i18n::{localise_static, tr};

use crate::output::{duration, estimate, time};
use crate::text::campaign::setting_options;
use crate::text::labels::UNKNOWN;

/// Returns a command's name in the audit log, and its target.
pub(crate) fn name_of(command: &Command) -> (&'static str, String) {
    // Only a later release could audit a command that has no name here.
    (command.metadata().name.unwrap_or(UNKNOWN), describe_target(command))
}

/// Returns the equivalent command line without the binary name, if there is one.
///
/// The expected revision and the reason are omitted, because running the line produces a new plan.
pub(super) fn line_of(command: &Command) -> Option<Vec<String>> {
    build_line(command).map(CommandLine::arguments)
}

/// Formats `arguments` as a shell command, including the binary name.
pub fn shell_line(arguments: &[String]) -> String {
    format!("quorumcall {}", shell_join(arguments))
}

/// Joins `arguments` with shell quoting.
pub fn shell_join(arguments: &[String]) -> String {
    arguments.iter().map(|argument| shell_quote(argument)).collect::<Vec<_>>().join(" ")
}

/// Quotes an argument for the shell if necessary.
pub fn shell_quote(argument: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_./:=,@%+".contains(c);
    match !argument.is_empty() && argument.chars().all(is_plain) {
        true => argument.to_owned(),
        false => format!("'{}'", argument.replace('\'', r"'\''")),
    }
}

/// A command line under construction.
struct CommandLine {
    verb: &'static str,
    /// The command's target, if the subcommand takes one.
    subject: Option<String>,
    options: Vec<String>,
}

impl CommandLine {
    /// Starts a line with the command's name and target. Returns `None` for non-administrative
    /// commands.
    fn for_command(command: &Command) -> Option<Self> {
        let terms = command.metadata();
        let subject = (terms.subject != Subject::Centre).then(|| terms.subject.to_string());
        Some(Self { verb: terms.name?, subject, options: Vec::new() })
    }

    fn verb(self, verb: &'static str) -> Self {
        Self { verb, ..self }
    }

    fn subject(self, subject: impl ToString) -> Self {
        Self { subject: Some(subject.to_string()), ..self }
    }

    fn option(mut self, name: &str, value: impl ToString) -> Self {
        // Use `--name=value`, because the value may begin with a hyphen.
        self.options.push(format!("--{name}={}", value.to_string()));
        self
    }

    /// Adds an option if `value` is set.
    fn option_if_set(self, name: &str, value: Option<impl ToString>) -> Self {
        match value {
            Some(value) => self.option(name, value),
            None => self,
        }
    }

    /// Adds a positional argument.
    fn positional(mut self, argument: impl ToString) -> Self {
        self.options.push(argument.to_string());
        self
    }

    fn flag(mut self, name: &str, is_set: bool) -> Self {
        self.options.extend(is_set.then(|| format!("--{name}")));
        self
    }

    fn arguments(self) -> Vec<String> {
        let Self { verb, subject, options } = self;
        let verb = verb.split(' ').map(str::to_owned);
        match subject {
            // A contact id may begin with a hyphen.
            Some(subject) if subject.starts_with('-') => {
                verb.chain(options).chain(["--".to_owned(), subject]).collect()
            }
            subject => verb.chain(subject).chain(options).collect(),
        }
    }
}

/// Converts a duration for the command line, rounding up to at least one second.
fn cli_duration(duration: Millis) -> Duration {
    Duration(duration.max(Millis::seconds(1)))
}

/// Converts a log time to a timestamp. Returns `None` if it is out of range.
fn to_timestamp(at: LogTime) -> Option<jiff::Timestamp> {
    jiff::Timestamp::from_millisecond(i64::try_from(at.0).ok()?).ok()
}

/// Describes the period of a schedule, a change of routing, or an automatic move with its prediction
/// and outcome.
fn describe_workforce_command(command: &WorkforceCommand) -> String {
    let record = match command {
        WorkforceCommand::ImportSchedule { part } => {
            return format!(
                "{} – {} ({}/{})",
                time(part.from_ms),
                time(part.to_ms),
                part.number + 1,
                part.count
            );
        }
        WorkforceCommand::Reroute { queue, helper, duration: length, .. } => {
            let helper = helper.as_ref().map(|helper| format!(" → {helper}")).unwrap_or_default();
            return format!(
                "{queue}{helper} {}",
                tr!("duration-for", duration = duration(length.0))
            );
        }
        WorkforceCommand::RestoreRouting { queue } => return queue.to_string(),
        WorkforceCommand::StartMove { record }
        | WorkforceCommand::AssessMove { record }
        | WorkforceCommand::RevertMove { record } => record,
    };
    let level = |per_mille: Option<u32>| estimate(per_mille.map(|it| f64::from(it) / 1_000.0));
    let effects = record.effects.iter().map(|effect| {
        let (before, after) = (level(effect.before_per_mille), level(effect.after_per_mille));
        let predicted = format!("{} {before} → {after}", effect.queue);
        match effect.measured_per_mille {
            Some(_) => tr!(
                "rebalance-audit-measured",
                predicted,
                measured = level(effect.measured_per_mille)
            ),
            None => predicted,
        }
    });
    let (agents, effects) =
        (tr!("agent-count", count = record.agents.len()), effects.collect::<Vec<_>>().join("; "));
    tr!("rebalance-audit-move", id = record.id, agents, queue = record.queue, effects)
}

/// Describes a command's target for the audit log: its id plus distinguishing details.
fn describe_target(command: &Command) -> String {
    match command {
        Command::Cluster(command) => cluster_command_object(command),
        Command::Contact(K::Move { contact, to }) => {
            tr!("audit-target-contact-queue", contact, queue = to)
        }
        Command::Contact(K::Overhear { contact, phone, .. }) => {
            let (phone, site) = (&phone.name, &phone.site);
            tr!("audit-target-contact-from-phone", contact, phone, site)
        }
        Command::Contact(K::PlayRecording { contact, phone, .. }) => {
            let (phone, site) = (&phone.name, &phone.site);
            tr!("audit-target-contact-to-phone", contact, phone, site)
        }
        Command::Site(S::IssueToken { site, role, .. }) => {
            format!("{site}, {}", localise_static(role.word()))
        }
        Command::Site(S::IssueReplacementToken { node, .. }) => {
            tr!("audit-target-node-replacement", node = node.0)
        }
        Command::Site(S::RevokeToken { token }) => token.0.to_string(),
        Command::Site(S::IssueSiteToken { site, role, .. }) => {
            format!("{site}, {}, {}", localise_static(role.word()), tr!("token-reusable"))
        }
        Command::Site(S::RedeemSiteToken { address, replaces: Some(node), .. }) => {
            format!("{address}, {}", tr!("audit-target-node-replacement", node = node.0))
        }
        Command::Site(S::RedeemToken { address, .. } | S::RedeemSiteToken { address, .. }) => {
            address.as_str().to_owned()
        }
        Command::Site(S::SetNodeRole { node, role, .. }) => {
            tr!("audit-target-node-role", node = node.0, role = localise_static(role.word()))
        }
        Command::Site(S::RetireNode { node, .. } | S::KeepNode { node, .. })
        | Command::Holder(HolderCommand::Abandon { node }) => {
            tr!("node-numbered", node = node.0)
        }
        Command::Site(S::MoveNode { node, address, .. } | S::AnnounceAddress { node, address }) => {
            tr!("audit-target-node-address", node = node.0, address)
        }
        Command::Config(C::MoveAgent { agent, queues, duration: span_ms, .. }) => {
            let queues: Vec<_> = queues.iter().map(|served| served.queue.as_str()).collect();
            let queues = queues.join(", ");
            match span_ms {
                Some(ms) => {
                    let duration = duration(ms.0);
                    tr!("audit-target-agent-temporary-move", agent, queues, duration)
                }
                None => tr!("audit-target-agent-move", agent, queues),
            }
        }
        Command::Config(C::PutTimetable { of: None, .. }) => {
            tr!("audit-target-reporting-days").to_owned()
        }
        Command::Config(C::PutPrincipal { principal, roles, .. }) => {
            format!("{principal}: {roles}")
        }
        Command::Config(C::Put(Put { object: Object::Principal(principal), .. })) => {
            format!("{}: {}", principal.id, principal.roles)
        }
        Command::Identity(I::PutSshKey { principal, name, .. }) => format!("{principal}: {name}"),
        Command::Identity(I::DeleteSshKey { key }) if key.is_api_key() => key_id(key).to_owned(),
        Command::Identity(
            I::Issue { principal, serial, .. }
            | I::Renew { principal, serial, .. }
            | I::Revoke { principal, serial: Some(serial), .. },
        ) => {
            let serial = format!("{serial:032x}");
            tr!("audit-target-certificate", principal, serial)
        }
        Command::Announcement(AnnouncementCommand::Post { id, audience, duration: ms, .. }) => {
            let period = tr!("duration-for", duration = duration(ms.0));
            format!("{id}: {} {} {period}", localise_static(audience.kind()), audience.id())
        }
        Command::Conversation(ConversationCommand::Close { contacts }) => {
            Vec::from_iter(contacts.iter().map(|id| id.as_str())).join(", ")
        }
        Command::Conversation(ConversationCommand::Assign { contacts, agent }) => {
            format!("{agent}: {}", Vec::from_iter(contacts.iter().map(|id| id.as_str())).join(", "))
        }
        // The keyed hash links the entries about one number without revealing it.
        Command::DoNotCall(
            DoNotCallCommand::Add { hash }
            | DoNotCallCommand::AddMarketing { hash }
            | DoNotCallCommand::Remove { hash },
        ) => {
            format!("{hash:016x}")
        }
        Command::Drill(DrillCommand::Abort { drill, .. }) => drill.to_string(),
        Command::Restore(RestoreCommand::Restored { taken, .. }) => time(taken.0),
        Command::Restore(RestoreCommand::CheckFailed { why }) => why.to_string(),
        Command::Restore(RestoreCommand::Discard { contacts }) => {
            contacts.iter().map(|contact| contact.as_str()).collect::<Vec<_>>().join(", ")
        }
        Command::Drill(DrillCommand::Record { drill }) => drill.id.to_string(),
        Command::Drill(DrillCommand::SkipScheduled { schedule, why, .. }) => {
            format!("{schedule}: {}", i18n::localise_received(why.as_str()))
        }
        Command::Incident(IncidentCommand::Note { incident, .. }) => incident.to_string(),
        Command::Incident(IncidentCommand::Record { incident, .. }) => incident.id.to_string(),
        Command::Prompt(command) => describe_prompt_command(command),
        Command::Quality(Q::Score { review, .. } | Q::Close { review }) => review.to_string(),
        Command::Quality(Q::Dispute { review, item, .. } | Q::Resolve { review, item, .. }) => {
            format!("{review}: {item}")
        }
        Command::Workforce(command) => describe_workforce_command(command),
        Command::Duty(D::Elevate { duration: ms }) => {
            tr!("duration-for", duration = duration(ms.0))
        }
        Command::Duty(D::StepDown { elevation }) => {
            tr!("audit-target-elevation", elevation = elevation.0)
        }
        Command::Duty(D::BackupVerified { index, .. }) => tr!("audit-target-backup-index", index),
        Command::Duty(D::SignIn { way, .. }) => way.to_string(),
        Command::Duty(D::ShelveAlarm { alarm, duration: ms }) if *ms != Millis::ZERO => {
            tr!("audit-target-alarm-shelved", alarm, duration = duration(ms.0))
        }
        _ => command.metadata().subject.to_string(),
    }
}

fn cluster_command_object(command: &L) -> String {
    match command {
        L::Init { cluster, .. } => cluster.to_string(),
        L::SetTime { to } => time(to.0),
        L::RaiseVersion { to } => tr!("feature-level-numbered", version = to),
        L::TransferLeader { to, .. } => match to {
            LeaderChoice::Node(node) => tr!("node-numbered", node = node.0),
            LeaderChoice::Site(site) => site.to_string(),
            LeaderChoice::NotNode(node) => tr!("audit-target-leader-except-node", node = node.0),
            LeaderChoice::NotSite(site) => tr!("audit-target-leader-except-site", site),
        },
        L::Recovered { node, site, .. } => tr!("audit-target-node-at-site", node = node.0, site),
        // The cluster does not know where the backup was stored.
        L::BackUp { node, with_authority: true } => {
            tr!("audit-target-with-ca-key", node = node.0)
        }
        L::BackUp { node, with_authority: false } => {
            tr!("audit-target-without-ca-key", node = node.0)
        }
        // The names of erased customers must not appear.
        L::Erase { customers, .. } => {
            let hashes = customers.iter().map(|customer| format!("{customer:032x}"));
            hashes.collect::<Vec<_>>().join(", ")
        }
        L::Isolated { node, .. } => tr!("node-numbered", node = node.0),
        L::EndIsland { site } => site.to_string(),
        L::Adopt { island, .. } => island.site.to_string(),
        L::Tick
        | L::TermStarted { .. }
        | L::AdvanceTo { .. }
        | L::Checkpoint { .. }
        | L::ExtendCalendar { .. }
        | L::ExtendDays { .. } => String::new(),
    }
}

/// Builds the command line for a command.
///
/// Returns `None` for configuration (which belongs in a file), for tokens, keys and certificates
/// (each has a new secret), and for commands without a CLI equivalent.
fn build_line(command: &Command) -> Option<CommandLine> {
    let plain = CommandLine::for_command(command)?;
    Some(match command {
        Command::Cluster(L::RaiseVersion { .. })
        | Command::Contact(K::Remove { .. })
        | Command::Agent(A::SetReady { .. } | A::ForceLogOut { .. })
        | Command::Site(S::CancelDrain { .. } | S::Return { .. })
        | Command::Config(C::ReopenQueue { .. } | C::EndMove { .. } | C::DeleteWebhook { .. })
        | Command::Identity(I::DeletePassword { .. } | I::Revoke { serial: None, .. })
        | Command::Identity(I::UnbindSso { .. })
        | Command::Announcement(AnnouncementCommand::Withdraw { .. })
        | Command::Campaign(CampaignCommand::SetStatus { .. } | CampaignCommand::Delete { .. })
        | Command::Conversation(ConversationCommand::DeleteInbox { .. })
        | Command::Conversation(ConversationCommand::Release { .. })
        | Command::Conversation(ConversationCommand::UnlinkCustomer { .. })
        | Command::DoNotCall(DoNotCallCommand::DeleteImport { .. })
        | Command::ServiceHealth(_)
        | Command::Workforce(WorkforceCommand::RestoreRouting { .. })
        | Command::Duty(D::AcknowledgeAlarm { .. })
        | Command::Duty(D::ShelveAlarm { duration: Millis::ZERO, .. }) => plain,
        Command::Cluster(L::TransferLeader { to, .. }) => match to {
            LeaderChoice::Node(node) => plain.option("to", node.0),
            LeaderChoice::Site(site) => plain.option("to-site", site),
            // Without `--to`, the line would move leadership away from whichever node leads when it
            // is run.
            LeaderChoice::NotNode(_) | LeaderChoice::NotSite(_) => return None,
        },
        Command::Holder(HolderCommand::Abandon { node }) => plain.subject(node.0),
        Command::Contact(K::Move { to, .. }) => plain.option("to", to),
        Command::Contact(K::Dismiss { contacts, .. }) if contacts.len() == 1 => plain,
        Command::Agent(A::SetNotReady { reason, .. }) => plain.option("for-reason", reason),
        Command::Campaign(CampaignCommand::Configure { settings, .. }) => setting_options(settings)
            .iter()
            .fold(plain, |line, (name, value)| line.option(name, value)),
        Command::Campaign(CampaignCommand::ResetRows { result, .. }) => {
            plain.option("result", call_list::result_code(*result))
        }
        Command::Prompt(command) => prompt_command_line(plain, command)?,
        Command::Site(command) => site_command_line(plain, command)?,
        Command::Config(C::CloseQueue { until, flush, .. }) => {
            plain.option("until", to_timestamp(*until)?).flag("flush", *flush)
        }
        // The command line cannot express that an agent serves no queue.
        Command::Config(C::MoveAgent { queues, home_site, duration, .. }) if !queues.is_empty() => {
            let serve =
                queues.iter().map(|Assignment { queue, grade }| format!("{queue}={}", grade.get()));
            let moved = plain.option("serve", serve.collect::<Vec<_>>().join(","));
            moved
                .option_if_set("to-site", home_site.as_ref())
                .option_if_set("for", duration.map(cli_duration))
        }
        Command::Identity(I::PutSshKey { principal, key, name, .. }) if !key.is_api_key() => {
            plain.subject(principal).option("key", key.as_str()).option("name", name)
        }
        Command::Identity(I::DeleteSshKey { .. }) => plain.subject(describe_target(command)),
        Command::Identity(I::Revoke { serial: Some(serial), .. }) => {
            plain.option("serial", format!("{serial:032x}"))
        }
        Command::Drill(DrillCommand::Start { plan, .. }) => drill_command_line(plan),
        Command::Drill(DrillCommand::Isolate { plan, .. }) => {
            drill_command_line(plan).flag("island", true)
        }
        Command::Drill(DrillCommand::StartScheduled { plan, island, .. }) => {
            drill_command_line(plan).flag("island", *island)
        }
        Command::Drill(DrillCommand::Abort { drill, .. }) => plain.subject(drill),
        Command::Duty(D::ShelveAlarm { duration: ms, .. }) => plain.option("for", Duration(*ms)),
        _ => return None,
    })
}

fn language_name(language: Option<&acd::Language>) -> &str {
    language.map_or("default", acd::Language::as_str)
}

fn describe_prompt_command(command: &PromptCommand) -> String {
    match command {
        PromptCommand::Put { prompt, audio } => {
            let languages = audio.iter().map(|audio| language_name(audio.language.as_ref()));
            format!("{prompt} ({})", languages.collect::<Vec<_>>().join(", "))
        }
        PromptCommand::DeleteAudio { prompt, language } => {
            format!("{prompt} ({})", language_name(language.as_ref()))
        }
        PromptCommand::StartCall { prompt, language, phone, .. } => {
            format!(
                "{prompt} ({}): {}@{}",
                language_name(language.as_ref()),
                phone.name,
                phone.site
            )
        }
        PromptCommand::Delete { prompt } | PromptCommand::SetEmergency { prompt: Some(prompt) } => {
            prompt.to_string()
        }
        PromptCommand::SetEmergency { prompt: None } => "--off".to_owned(),
        PromptCommand::ReportCall { .. } | PromptCommand::SaveRecording { .. } => String::new(),
    }
}

fn prompt_command_line(plain: CommandLine, command: &PromptCommand) -> Option<CommandLine> {
    Some(match command {
        PromptCommand::Put { audio, .. } => audio.iter().fold(
            plain.verb("prompt restore"),
            |line, PromptAudio { language, asset }| {
                let language = language_name(language.as_ref());
                line.option("audio", format!("{language}:{}:{}", asset.id, asset.bytes))
            },
        ),
        PromptCommand::Delete { .. } => plain,
        PromptCommand::DeleteAudio { language, .. } => {
            plain.option("language", language_name(language.as_ref()))
        }
        PromptCommand::SetEmergency { prompt } => plain.flag("off", prompt.is_none()),
        PromptCommand::StartCall { language, phone, .. } => plain
            .option("phone", &phone.name)
            .option("site", &phone.site)
            .option_if_set("language", language.as_ref()),
        PromptCommand::ReportCall { .. } | PromptCommand::SaveRecording { .. } => return None,
    })
}

fn site_command_line(plain: CommandLine, command: &S) -> Option<CommandLine> {
    Some(match command {
        S::RevokeToken { token } => plain.subject(token.0),
        S::SetNodeRole { node, role: NodeRole::Voter, .. } => {
            plain.verb("node promote").subject(node.0)
        }
        S::SetNodeRole { node, role: NodeRole::Witness, .. } => {
            plain.verb("node witness").subject(node.0)
        }
        S::SetNodeRole { node, role: NodeRole::Learner, fewer, .. } => {
            plain.verb("node demote").subject(node.0).flag("fewer", *fewer)
        }
        S::RetireNode { node, fewer, .. } => plain.subject(node.0).flag("fewer", *fewer),
        S::KeepNode { node, .. } => plain.subject(node.0),
        S::MoveNode { node, address, .. } => plain.subject(node.0).positional(address),
        S::Rescue { .. } => {
            plain.verb("site failover").flag("unplanned", true).flag("callback", true)
        }
        S::DeclareLost { .. } => {
            plain.verb("site failover").flag("unplanned", true).flag("no-callback", true)
        }
        S::Drain { deadline, expiry, callback, force, .. } => plain
            .option("deadline", cli_duration(*deadline))
            .option("expiry", cli_duration(*expiry))
            .flag("callback", *callback)
            .flag("force", *force),
        S::DrainOffDuty { deadline, expiry, callback, force, .. } => plain
            .verb("site drain")
            .flag("off-duty", true)
            .option("deadline", cli_duration(*deadline))
            .option("expiry", cli_duration(*expiry))
            .flag("callback", *callback)
            .flag("force", *force),
        _ => return None,
    })
}

fn drill_command_line(plan: &DrillPlan) -> CommandLine {
    let verb = match plan.scenario {
        Scenario::SiteLoss { .. } => "drill run site-loss",
        Scenario::PbxLoss { .. } => "drill run pbx-loss",
        Scenario::LinkLoss { .. } => "drill run link-loss",
    };
    let call = plan.test_call.as_ref();
    let number = call.and_then(|call| call.number.as_ref());
    let StopRule { longest_wait, service_level } = plan.stop;
    let wait = longest_wait.map(|wait| format!("longest-wait={}", cli_duration(wait)));
    let level = service_level.map(|percent| format!("service-level={percent}%"));
    CommandLine { verb, subject: None, options: Vec::new() }
        .option("site", plan.site())
        .option_if_set("other", plan.scenario.other())
        .option("duration", cli_duration(plan.duration))
        .option_if_set("objective", plan.objective.as_ref())
        .option_if_set("abort-if", wait)
        .option_if_set("abort-if", level)
        .option_if_set("test-call", call.map(|call| &call.queue))
        .option_if_set("test-number", number.map(|number| number.as_str()))
        .flag("accept-load", plan.overload)
}

/// The number of hash digits in a key's short id.
const ID_DIGITS: usize = 12;

/// Returns the short id of an API key.
pub(crate) fn key_id(key: &PublicKey) -> &str {
    let digits = key.as_str().split(' ').next_back().unwrap_or_default();
    digits.get(..ID_DIGITS).unwrap_or(digits)
}

#[cfg(test)]
mod tests;
