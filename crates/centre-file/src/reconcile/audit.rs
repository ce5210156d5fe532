//! Describes audited changes in terms of `centre.toml` fields.

use std::mem;

use acd::command::{Command, ConfigCommand as C, SiteCommand};
use acd::config::{
    AgentConfig, Assignment, CalendarOptions, Object as Whole, PrincipalOptions, QueueConfig,
    SkillOptions, WholeAgent, WholeCalendar, WholeChoice, WholePrincipal, WholeQueue,
    WholeSettings, WholeSite, WholeSkill,
};
use acd::ids::{AgentId, PrincipalId, QueueId, Revision, SiteId};
use acd::roles::Roles;
use acd::scope::Scope;
use acd::text::Label;
use acd::time::LogTime;
use acd::webhook::WebhookConfig;
use toml::Value;

use super::difference::{FieldChange, Fields, added, changed, diff_fields};
use super::object::Object;

/// Returns the fields that `command` changed. `inverse` is the command that undoes it or that
/// created the previous state. `format_time` formats a log time for display.
pub fn fields_changed(
    command: &Command,
    inverse: &Command,
    at: LogTime,
    format_time: fn(u64) -> String,
) -> Vec<FieldChange> {
    if let Command::Config(C::PutWebhook { .. } | C::DeleteWebhook { .. }) = command {
        return diff_fields(webhook_fields(inverse), webhook_fields(command));
    }
    if let Command::Config(C::MoveAgent { .. } | C::EndMove { .. }) = command {
        let (mut before, after) = (move_fields(inverse), move_fields(command));
        // Fields that a move omits are unchanged.
        before.retain(|field, _| after.is_empty() || after.contains_key(field));
        return diff_fields(before, after);
    }
    if opens_or_closes(inverse) && opens_or_closes(command) {
        let [before, after] = [inverse, command].map(|it| closed_until(it).map(format_time));
        return vec![FieldChange { field: "closed_until".to_owned(), before, after }];
    }
    let change = match (object_from_command(inverse), object_from_command(command)) {
        (Some(before), Some(after)) => {
            changed(&Object::of(&after), Revision(0), &before, &after, at)
        }
        (None, Some(after)) => Some(added(&Object::of(&after), &after)),
        (Some(before), None) => {
            let mut change = added(&Object::of(&before), &before);
            change
                .fields
                .iter_mut()
                .for_each(|field| mem::swap(&mut field.before, &mut field.after));
            Some(change)
        }
        (None, None) => None,
    };
    change.map(|change| change.fields).unwrap_or_default()
}

/// Returns the fields of the webhook that `command` creates or updates. Empty for a deletion.
fn webhook_fields(command: &Command) -> Fields {
    let Command::Config(C::PutWebhook { config, .. }) = command else { return Fields::new() };
    let WebhookConfig { id: _, url, events, queues, addresses } = config;
    let lists =
        [("events", texts(events)), ("queues", texts(queues)), ("addresses", texts(addresses))];
    let lists = lists.into_iter().filter(|(_, all)| !all.is_empty());
    let lists = lists.map(|(name, all)| (name, Value::from(all)));
    let fields = lists.chain([("url", Value::from(url.as_str()))]);
    fields.map(|(name, value)| (name.to_owned(), value.to_string())).collect()
}

/// Returns the agent fields that a temporary reassignment sets. Empty if the command ends a
/// reassignment.
fn move_fields(command: &Command) -> Fields {
    let Command::Config(C::MoveAgent { queues, home_site, .. }) = command else {
        return Fields::new();
    };
    let grade = |served: &Assignment| (served.queue.to_string(), Value::from(served.grade.get()));
    let queues = ("queues", Value::Table(queues.iter().map(grade).collect()));
    let site = home_site.iter().map(|site| ("home_site", Value::from(site.as_str())));
    site.chain([queues]).map(|(name, value)| (name.to_owned(), value.to_string())).collect()
}

fn texts<T: ToString>(all: &[T]) -> Vec<String> {
    all.iter().map(ToString::to_string).collect()
}

/// Returns whether a command manually closes or reopens a queue.
fn opens_or_closes(command: &Command) -> bool {
    matches!(command, Command::Config(C::CloseQueue { .. } | C::ReopenQueue { .. }))
}

/// Returns the time until which a command closes a queue, if it does.
fn closed_until(command: &Command) -> Option<u64> {
    match command {
        Command::Config(C::CloseQueue { until, .. }) => Some(until.0),
        _ => None,
    }
}

/// Returns the configuration object that `command` creates or updates, if any, with defaults for
/// the fields it leaves unchanged.
pub(super) fn object_from_command(command: &Command) -> Option<Whole> {
    let command = match command {
        Command::Site(SiteCommand::Put { config, .. }) => {
            return Some(WholeSite::from(config.clone()).into());
        }
        Command::Config(command) => command.clone(),
        _ => return command.stored_object(),
    };
    Some(match command {
        C::Put(put) => put.object,
        C::PutSkill { skill: id, name, .. } => {
            WholeSkill { id, name, options: SkillOptions::default() }.into()
        }
        C::PutChoice { config, .. } => WholeChoice::from(config).into(),
        C::PutCalendar { config, .. } => {
            WholeCalendar { config, rules: None, options: CalendarOptions::default() }.into()
        }
        C::PutQueue { config, .. } => WholeQueue::from(config).into(),
        C::PutCallbacks { queue, rules, .. } => {
            WholeQueue { callbacks: rules, ..default_queue(queue)? }.into()
        }
        C::PutRecording { queue, rules, .. } => {
            WholeQueue { recording: rules, ..default_queue(queue)? }.into()
        }
        C::PutCard { queue, rules, .. } => {
            WholeQueue { card: rules, ..default_queue(queue)? }.into()
        }
        C::PutAgent { config, .. } => WholeAgent::from(config).into(),
        C::PutPhone { agent, phone, .. } => WholeAgent { phone, ..default_agent(agent)? }.into(),
        C::PutTeams { agent, teams, .. } => WholeAgent { teams, ..default_agent(agent)? }.into(),
        C::PutPrincipal { principal, roles, site, .. } => {
            WholePrincipal { roles, site, ..default_principal(principal) }.into()
        }
        C::PutScope { principal, scope, .. } => {
            WholePrincipal { scope, ..default_principal(principal) }.into()
        }
        C::PutSettings { settings: config, .. } => {
            WholeSettings { config, ..WholeSettings::default() }.into()
        }
        C::PutRetention { keep, .. } => WholeSettings { keep, ..WholeSettings::default() }.into(),
        C::PutProvider { provider, .. } => {
            WholeSettings { provider, ..WholeSettings::default() }.into()
        }
        C::PutCustomerAttributes { attributes: customer_attributes, .. } => {
            WholeSettings { customer_attributes, ..WholeSettings::default() }.into()
        }
        _ => return None,
    })
}

fn default_queue(id: QueueId) -> Option<WholeQueue> {
    let name = Label::new(id.as_str()).ok()?;
    Some(QueueConfig::new(id, name).into())
}

fn default_agent(id: AgentId) -> Option<WholeAgent> {
    let (name, site) = (Label::new(id.as_str()).ok()?, SiteId::new("site").ok()?);
    Some(AgentConfig::new(id, name, site).into())
}

fn default_principal(id: PrincipalId) -> WholePrincipal {
    let (scope, options) = (Scope::default(), PrincipalOptions::default());
    WholePrincipal { id, roles: Roles::NONE, site: None, scope, options }
}

#[cfg(test)]
mod tests {
    use acd::command::Put;
    use acd::config::{Grade, Retention, WebUrl};
    use acd::ids::{EventName, WebhookId};
    use acd::time::Millis;

    use super::*;

    fn describe_changes(command: impl Into<Command>, inverse: impl Into<Command>) -> Vec<String> {
        let fields =
            fields_changed(&command.into(), &inverse.into(), LogTime(0), |ms| ms.to_string());
        let describe = |field: FieldChange| {
            let [before, after] =
                [field.before, field.after].map(|value| value.unwrap_or_default());
            format!("{} {before} → {after}", field.field)
        };
        fields.into_iter().map(describe).collect()
    }

    #[test]
    fn audit_entry_shows_old_and_new_field_values() {
        let queue = |wrap_up: u64| -> WholeQueue {
            let (id, name) = (QueueId::new("billing").unwrap(), Label::new("Billing").unwrap());
            let wrap_up = Millis::seconds(wrap_up);
            WholeQueue::from(QueueConfig { wrap_up, ..QueueConfig::new(id, name) })
        };
        let (old, new) = (C::Put(Put::new(queue(20))), C::Put(Put::new(queue(45))));
        assert_eq!(describe_changes(new.clone(), old), ["wrap_up \"20s\" → \"45s\""]);
        let delete = || {
            let queue = QueueId::new("billing").unwrap();
            C::DeleteQueue { queue, successor: None, expected: None }
        };
        assert_eq!(
            describe_changes(new.clone(), delete()),
            ["name  → \"Billing\"", "wrap_up  → \"45s\""]
        );
        assert_eq!(describe_changes(delete(), new), ["name \"Billing\" → ", "wrap_up \"45s\" → "]);
        let keep = |days: Option<u64>| {
            let keep = Retention { audit: days.map(Millis::days), ..Retention::default() };
            C::PutRetention { keep, expected: None }
        };
        assert_eq!(describe_changes(keep(Some(30)), keep(None)), ["keep  → { audit = \"30d\" }"]);
        let reopen = || C::ReopenQueue { queue: queue(1).config.id, expected: None };
        let until = LogTime(1_801_476_000_000);
        let queue = queue(1).config.id;
        let close = C::CloseQueue { queue, until, flush: false, expected: None };
        assert_eq!(describe_changes(close.clone(), reopen()), ["closed_until  → 1801476000000"]);
        assert_eq!(describe_changes(reopen(), close), ["closed_until 1801476000000 → "]);
        assert!(describe_changes(reopen(), delete()).is_empty());
    }

    #[test]
    fn move_shows_queues_before_and_after() {
        let agent = || AgentId::new("olha").unwrap();
        let to = |queue: &str, site: Option<&str>| C::MoveAgent {
            agent: agent(),
            queues: vec![Assignment {
                queue: QueueId::new(queue).unwrap(),
                grade: Grade::new(1).unwrap(),
            }],
            home_site: site.map(|site| SiteId::new(site).unwrap()),
            duration: None,
            expected: None,
        };
        let before = || to("billing", Some("kyiv"));
        assert_eq!(
            describe_changes(to("sales", None), before()),
            ["queues { billing = 1 } → { sales = 1 }"]
        );
        assert_eq!(
            describe_changes(to("billing", Some("lviv")), before()),
            ["home_site \"kyiv\" → \"lviv\""]
        );
        let ended = describe_changes(C::EndMove { agent: agent(), expected: None }, before());
        assert_eq!(ended, ["home_site \"kyiv\" → ", "queues { billing = 1 } → "]);
    }

    #[test]
    fn webhook_change_shows_old_and_new_values() {
        let put = |events: &[&str]| C::PutWebhook {
            config: WebhookConfig {
                id: WebhookId::new("crm").unwrap(),
                url: WebUrl::new("https://crm.example").unwrap(),
                events: events.iter().map(|event| EventName::new(event).unwrap()).collect(),
                queues: Vec::new(),
                addresses: Vec::new(),
            },
            secret: None,
            expected: None,
        };
        let (all, some) = (put(&[]), put(&["agent", "contact.closed"]));
        let events = "[\"agent\", \"contact.closed\"]";
        assert_eq!(describe_changes(some.clone(), all), [format!("events  → {events}")]);
        let delete = C::DeleteWebhook { webhook: WebhookId::new("crm").unwrap(), expected: None };
        let url = "url \"https://crm.example\" → ".to_owned();
        assert_eq!(describe_changes(delete, some), [format!("events {events} → "), url]);
    }
}
