//! A queue's waiting contacts in queue order, each with the reason it is waiting.

use api::explain_contact_response::Exclusion;
use cli::output::duration;
use cli::text::labels;
use i18n::{localise_static, tr};
use proto::api::v1 as api;

use super::local_list::{Columns, EXTRA_WIDTH, NO_MATCH, localised_columns};
use crate::components::columns::{Column, number, text, wide};
use crate::components::list::{ListState, Listing, cell};
use crate::data::dashboard::{Dashboard, Site};
use crate::state::columns::CONTACT_COLUMNS;
use crate::state::model::Model;

const COLUMNS: Columns = [&columns(0), &columns(EXTRA_WIDTH)];

const fn columns(more: u16) -> [Column; 8] {
    [
        number("POS", 5, 0),
        text("CONTACT", 20, 0),
        text("KIND", 8 + more, 4),
        number("PRIORITY", 8, 5),
        number("WAITED", 7 + more, 0),
        number("STEP", 4, 6),
        text("FROM", 10, 3),
        wide("WAIT REASON", 34, 1),
    ]
}

/// Exclusion rules, most informative first: lost agents, then mismatches between contact and agent,
/// then reasons why an agent is unavailable anyway.
const RULES_BY_RELEVANCE: [&str; 11] = [
    "unreachable",
    "site-out-of-service",
    "site-unreachable",
    "waits-for-another",
    "busy",
    "skill-missing",
    "site-not-allowed",
    "medium-closed",
    "medium-not-taken",
    "cooling-down",
    "not-ready",
];
/// The routing exclusion rules that never apply to an available agent of the queue.
const UNAVAILABILITY_RULES: [&str; 5] =
    ["offline", "unreachable", "not-ready", "busy", "queue-not-served"];
/// The maximum number of reasons shown for why a contact is waiting.
pub(crate) const REASONS_MAX: usize = 3;

/// Returns the site whose agents `rule` excludes, or `None` unless the rule concerns the loss of
/// exactly one site.
fn excluded_site<'a>(rule: &str, sites: &'a [Site]) -> Option<&'a str> {
    let has_excluded = |site: &&Site| {
        let agents = &site.agents_by_state;
        match rule {
            "unreachable" => agents.unreachable > 0,
            "site-out-of-service" => {
                site.state != "active" && agents.free + agents.busy + agents.out_of_service > 0
            }
            _ => false,
        }
    };
    let mut found = sites.iter().filter(has_excluded);
    let first = found.next()?;
    found.next().is_none().then_some(first.id.as_str())
}

/// Returns the reason why available agents are not offered a contact.
///
/// Returns `None` if no agent is available, or if there are several candidate reasons, since the
/// node does not say which agents each applies to.
fn available_exclusion(excluded: &[Exclusion], available_agents: u32) -> Option<&Exclusion> {
    let mut others =
        excluded.iter().filter(|other| !UNAVAILABILITY_RULES.contains(&other.rule.as_str()));
    match (others.next(), others.next()) {
        (Some(only), None)
            if available_agents > 0 && RULES_BY_RELEVANCE.contains(&only.rule.as_str()) =>
        {
            Some(only)
        }
        _ => None,
    }
}

/// Formats up to `max_reasons` reasons why a contact is waiting. The reason that excludes the
/// queue's available agents comes first, then the most informative ones.
pub(crate) fn why(
    stage: &str,
    excluded: &[Exclusion],
    sites: &[Site],
    available_agents: u32,
    max_reasons: usize,
) -> String {
    if stage == "stranded" {
        return stranded_text();
    }
    if excluded.is_empty() {
        return tr!("console-wait-reason-hint").into();
    }
    let described = RULES_BY_RELEVANCE
        .iter()
        .flat_map(|rule| excluded.iter().filter(move |excluded| excluded.rule == *rule));
    let of_free = available_exclusion(excluded, available_agents);
    let described =
        of_free.into_iter().chain(described.filter(|excluded| Some(*excluded) != of_free));
    let describe = |(at, excluded): (usize, &Exclusion)| {
        let Exclusion { rule, about, agents } = excluded;
        let about: &str = match about.as_str() {
            "" => excluded_site(rule, sites).unwrap_or_default(),
            about => about,
        };
        let why = labels::short_rule(rule, about);
        match at {
            0 if of_free.is_some() => {
                tr!("console-wait-reason-available", agents = available_agents.min(*agents), why)
            }
            0 => format_excluded_count(*agents, &why),
            _ => tr!("console-wait-reason-count", agents, why),
        }
    };
    let described: Vec<_> = described.take(max_reasons).enumerate().map(describe).collect();
    match described.is_empty() {
        true => no_agents_text(),
        false => described.join(", "),
    }
}

/// Returns every possible text for why a contact is waiting, keyed by the node's exclusion rule
/// name. The texts omit the skill, agent or site unless the console itself adds it.
pub(crate) fn reasons(sites: &[Site]) -> Vec<(&'static str, String)> {
    let rule = |rule| {
        let why = labels::short_rule(rule, excluded_site(rule, sites).unwrap_or_default());
        // Include every plural form of "agent", without the count.
        let form =
            |agents: u32| format_excluded_count(agents, &why).replacen(&agents.to_string(), "", 1);
        (rule, [1, 2, 5].map(form).join(" "))
    };
    let others = [("stranded", stranded_text()), ("nobody", no_agents_text())];
    RULES_BY_RELEVANCE.map(rule).into_iter().chain(others).collect()
}

fn format_excluded_count(agents: u32, why: &str) -> String {
    tr!("console-wait-reason-agents", agents, why)
}

fn stranded_text() -> String {
    tr!("console-wait-reason-stranded").into()
}

fn no_agents_text() -> String {
    tr!("console-wait-reason-no-agents").into()
}

pub(crate) fn listing<'a>(
    model: &'a Model,
    dashboard: &'a Dashboard,
    place: &ListState,
) -> Listing<'a> {
    let now_ms = dashboard.extrapolation_limit_ms(model.now);
    let id =
        |row: &api::WaitingContact| row.contact.as_ref().map_or_else(String::new, |c| c.id.clone());
    Listing {
        columns: localised_columns(COLUMNS).to_vec(),
        variable_heading: None,
        ids: dashboard.contacts.iter().map(id).collect(),
        skipped: dashboard.skipped,
        total: dashboard.total,
        row: Box::new(move |at| {
            let row = &dashboard.contacts[at];
            let Some(contact) = &row.contact else { return Vec::new() };
            vec![
                cell(row.place.to_string()),
                cell(&contact.id),
                cell(localise_static(labels::channel(contact.channel()))),
                cell(contact.priority.to_string()),
                cell(duration(now_ms.saturating_sub(contact.arrived_ms))),
                cell((contact.step + 1).to_string()),
                cell(&contact.site),
                // The column is narrow, so lead with the main reasons rather than with available
                // agents.
                cell(why(&contact.stage, &row.excluded, &dashboard.sites, 0, REASONS_MAX)),
            ]
        }),
        empty_text: if place.filter.is_empty() { "queue is empty" } else { NO_MATCH },
        order: (place.sort_column, place.descending),
        sortable_columns: CONTACT_COLUMNS,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reason_text(stage: &str, excluded: &[(&str, &str, u32)]) -> String {
        reason_with_available(0, stage, excluded)
    }

    fn reason_with_available(free: u32, stage: &str, excluded: &[(&str, &str, u32)]) -> String {
        let excluded = excluded.iter().map(|(rule, about, agents)| Exclusion {
            rule: (*rule).into(),
            about: (*about).into(),
            agents: *agents,
        });
        why(stage, &excluded.collect::<Vec<_>>(), &[], free, REASONS_MAX)
    }

    #[test]
    fn lost_agents_are_listed_before_busy_agents() {
        let excluded = [
            ("busy", "", 25),
            ("skill-missing", "english", 4),
            ("skill-missing", "gold", 6),
            ("unreachable", "", 20),
        ];
        let why = "20 agents unreachable, 25 busy, 4 lacking english";
        assert_eq!(reason_text("queued", &excluded), why);
        assert_eq!(reason_text("queued", &[("busy", "", 1)]), "1 agent busy");
    }

    #[test]
    fn reason_excluding_available_agents_comes_first_if_known() {
        let mut excluded =
            vec![("offline", "", 9), ("skill-missing", "english", 4), ("busy", "", 25)];
        let described = |free, excluded: &[_]| reason_with_available(free, "queued", excluded);
        assert_eq!(described(2, &excluded), "2 idle lacking english, 25 busy");
        assert_eq!(described(0, &excluded), "25 agents busy, 4 lacking english");
        // With two candidate reasons, it is unknown which applies to the available agents.
        excluded.push(("skill-missing", "gold", 6));
        assert_eq!(described(2, &excluded), "25 agents busy, 4 lacking english, 6 lacking gold");
        assert_eq!(described(1, &[("none", "", 1), ("busy", "", 3)]), "3 agents busy");
    }

    #[test]
    fn most_informative_reasons_come_first() {
        let excluded = [
            ("offline", "", 90),
            ("not-ready", "", 2),
            ("skill-missing", "english", 4),
            ("busy", "", 12),
        ];
        assert_eq!(
            reason_text("queued", &excluded),
            "12 agents busy, 4 lacking english, 2 not ready"
        );
        let no_agents = "no logged-in agent serves this queue";
        assert_eq!(reason_text("queued", &[("offline", "", 9)]), no_agents);
        assert!(reason_text("stranded", &[]).contains("position held"));
    }
}
