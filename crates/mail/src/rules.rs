//! Routes new conversations by recipient, sender and subject.

use std::collections::BTreeMap;

use acd::features::channels::{MailRouting, MailRule, validate_mail_rules};
use i18n::fold;
use proto::stored::v1::MessageContent;
use serde::Deserialize;

use crate::MailboxConfig;
use crate::thread::address_key;

/// A `[[mailbox.rule]]` table, before validation.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct RuleToml {
    to: Option<String>,
    from: Option<String>,
    subject: Option<String>,
    queue: Option<String>,
    priority: u32,
    skills: BTreeMap<String, u32>,
}

impl From<RuleToml> for MailRule {
    fn from(RuleToml { to, from, subject, queue, priority, skills }: RuleToml) -> Self {
        Self { to, from, subject, queue, priority, skills }
    }
}

/// A valid rule, with its conditions in the form in which they are compared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RoutingRule {
    to: Option<String>,
    from: Option<String>,
    subject: Option<String>,
    routing: MailRouting,
}

impl MailboxConfig {
    /// Iterates over the effects of the mailbox's rules.
    pub fn routings(&self) -> impl Iterator<Item = &MailRouting> {
        self.rules.iter().map(|rule| &rule.routing)
    }
}

pub(crate) fn compile(rules: &[MailRule]) -> Result<Vec<RoutingRule>, String> {
    let effects = validate_mail_rules(rules).map_err(|error| format!("`rule`: {error}"))?;
    let compiled = rules.iter().zip(effects).map(|(rule, routing)| RoutingRule {
        to: rule.to.as_deref().map(address_key),
        from: rule.from.as_deref().map(address_key),
        subject: rule.subject.as_deref().map(fold),
        routing,
    });
    Ok(compiled.collect())
}

/// Returns the effect of the first rule that matches `mail`.
pub(crate) fn routing_of(
    rules: &[RoutingRule],
    mail: &MessageContent,
    delivered_to: &[String],
) -> MailRouting {
    let recipients: Vec<_> =
        mail.to.iter().chain(&mail.cc).chain(delivered_to).map(|it| address_key(it)).collect();
    let (sender, subject) = (address_key(&mail.from), fold(&mail.subject));
    let covers = |pattern: &str, address: &str| {
        address == pattern || pattern.starts_with('@') && address.ends_with(pattern)
    };
    let found = rules.iter().find(|rule| {
        rule.to.as_ref().is_none_or(|to| recipients.iter().any(|it| covers(to, it)))
            && rule.from.as_ref().is_none_or(|from| covers(from, &sender))
            && rule.subject.as_ref().is_none_or(|text| subject.contains(text))
    });
    found.map(|rule| rule.routing.clone()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(tables: &[&str]) -> Result<Vec<RoutingRule>, String> {
        compile(&Vec::from_iter(
            tables.iter().map(|it| toml::from_str::<RuleToml>(it).unwrap().into()),
        ))
    }

    #[test]
    fn first_rule_whose_conditions_all_match_applies() {
        let rules = parse(&[
            "from = '@Bank.test'\nsubject = 'рахунок'\npriority = 9",
            "to = 'billing@shop.test'\npriority = 5",
        ])
        .unwrap();
        let priority = |from: &str, subject: &str, to: &str| {
            let mail =
                MessageContent { from: from.into(), subject: subject.into(), ..Default::default() };
            routing_of(&rules, &mail, &[to.into()]).priority.get()
        };
        assert_eq!(priority("a@bank.test", "Re: РАХУНОК 7", "billing@shop.test"), 9);
        assert_eq!(priority("a@bank.test", "Hello", "Billing@shop.test"), 5);
        assert_eq!(priority("a@notbank.test", "рахунок", "ebilling@shop.test"), 0);
    }

    #[test]
    fn rule_that_could_never_match_is_rejected() {
        for rule in ["from = 'bank.test'", "to = '*@shop.test'", "subject = ''", "priority = 10"] {
            assert!(parse(&[rule]).is_err(), "{rule}");
        }
    }
}
