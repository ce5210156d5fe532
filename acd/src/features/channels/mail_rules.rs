//! The rules by which a mailbox routes new conversations. Gateways evaluate them.

use alloc::vec::Vec;

use super::validation::require;
use super::{ChannelConfig, ChannelKind, MailRule, limits};
use crate::config::queue::normalise_requirements;
use crate::config::{Priority, Requirement, Requirements, SkillLevel, limit};
use crate::ids::{QueueId, SkillId};
use crate::rejection::Rejection;
use crate::text::Label;

/// The effect of a [`MailRule`]. The default changes nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct MailRouting {
    /// The queue, or `None` for the mailbox's.
    pub queue: Option<QueueId>,
    /// The contact's priority.
    pub priority: Priority,
    /// The skills that the agent needs.
    pub requirements: Requirements,
}

/// Validates a mailbox's rules, apart from their references, and returns the effect of each.
///
/// # Errors
///
/// Returns the first violation.
pub fn validate_mail_rules(rules: &[MailRule]) -> Result<Vec<MailRouting>, Rejection> {
    limit("rules of a mailbox", rules.len(), limits::MAIL_RULES_MAX)?;
    let bytes = rules.iter().map(prost::Message::encoded_len).sum();
    limit("bytes of a mailbox's rules", bytes, limits::MAIL_RULES_BYTES_MAX)?;
    rules.iter().map(validate_rule).collect()
}

fn validate_rule(
    MailRule { to, from, subject, queue, priority, skills }: &MailRule,
) -> Result<MailRouting, Rejection> {
    for text in [to, from, subject].into_iter().flatten() {
        Label::new(text)?;
    }
    let is_pattern = |text: &str| {
        text.contains('@') && !text.ends_with('@') && !text.contains(['*', ' ', ',', '<'])
    };
    require(
        to.iter().chain(from).all(|text| is_pattern(text)),
        "a rule's to and from must be one address, or a domain such as @example.com",
    )?;
    let skills = skills.iter().map(|(skill, level)| {
        Ok(Requirement { skill: SkillId::new(skill)?, level: SkillLevel::new(*level)? })
    });
    Ok(MailRouting {
        queue: queue.as_deref().map(QueueId::new).transpose()?,
        priority: Priority::new(*priority)?,
        requirements: normalise_requirements(skills.collect::<Result<_, Rejection>>()?)?,
    })
}

fn rules_of(config: &ChannelConfig) -> &[MailRule] {
    match &config.kind {
        Some(ChannelKind::Mailbox(mailbox)) => &mailbox.rules,
        _ => &[],
    }
}

/// Iterates over a channel's queue and those of its rules.
pub(super) fn queues_of(config: &ChannelConfig) -> impl Iterator<Item = &str> {
    let of_rules = rules_of(config).iter().filter_map(|rule| rule.queue.as_deref());
    [config.queue.as_str()].into_iter().chain(of_rules)
}

/// Iterates over the skills that a channel's rules require.
pub(super) fn skills_of(config: &ChannelConfig) -> impl Iterator<Item = &str> {
    rules_of(config).iter().flat_map(|rule| rule.skills.keys()).map(|skill| skill.as_str())
}
