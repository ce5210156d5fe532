//! Contact centre metrics, read from this replica.

use std::collections::BTreeMap;
use std::fmt;

use acd::board::Board;
use acd::census::{Census, QueueCensus};
use acd::metrics::QueueCounters;
use acd::time::LogTime;

use super::page::{Page, seconds};
use crate::{Node, TokioRuntime};

/// Label values for site states.
const SITE_STATES: [&str; 6] = ["active", "suspect", "lost", "returning", "draining", "drained"];

/// A daily counter: name, help text and accessor.
type DailyCounter = (&'static str, &'static str, fn(&QueueCounters) -> u32);
/// A daily duration: name, help text and accessor for the value in milliseconds.
type DailyDuration = (&'static str, &'static str, fn(&QueueCounters) -> u64);

const DAILY_COUNTERS: [DailyCounter; 14] = [
    (
        "quorumcall_queue_offered_today",
        "Contacts whose waiting ended today, in any way. `quorumcall_queue_offered` has \
         those that are offered now.",
        |c| c.offered,
    ),
    ("quorumcall_queue_answered_today", "Contacts answered today.", |c| c.answered),
    (
        "quorumcall_queue_answered_in_target_today",
        "Contacts answered today within the service target.",
        |c| c.answered_in_target,
    ),
    (
        "quorumcall_queue_abandoned_today",
        "Contacts that left today before they were answered.",
        |c| c.abandoned,
    ),
    (
        "quorumcall_queue_abandoned_in_target_today",
        "Contacts that left today before they were answered, within the service target.",
        |c| c.abandoned_in_target,
    ),
    (
        "quorumcall_queue_short_abandons_today",
        "Contacts that left today so early that they count as misdialled.",
        |c| c.short_abandons,
    ),
    (
        "quorumcall_queue_overflowed_today",
        "Contacts that went elsewhere today without an agent, or became callbacks, \
         because of length, wait, closure or drain.",
        |c| c.overflowed,
    ),
    ("quorumcall_queue_rejected_today", "Contacts turned away today.", |c| c.rejected),
    ("quorumcall_queue_callbacks_today", "Contacts that became callbacks today.", |c| c.callbacks),
    (
        "quorumcall_queue_lost_today",
        "Contacts given up today: ingress lost, removed, withdrawn.",
        |c| c.lost,
    ),
    (
        "quorumcall_queue_transferred_today",
        "Contacts that an agent answered and passed on today.",
        |c| c.transferred,
    ),
    ("quorumcall_queue_declined_today", "Offers declined today.", |c| c.declined),
    ("quorumcall_queue_rona_today", "Offers not answered today.", |c| c.rona),
    ("quorumcall_queue_handled_today", "Contacts whose handling ended today.", |c| c.handled),
];

const DAILY_DURATIONS: [DailyDuration; 5] = [
    (
        "quorumcall_queue_wait_today_seconds",
        "Total wait of the contacts answered today; divided by \
         `quorumcall_queue_answered_today` it is the average speed of answer.",
        |c| c.wait_ms,
    ),
    (
        "quorumcall_queue_wait_max_today_seconds",
        "Longest wait that ended today, answered or not.",
        |c| c.wait_max_ms,
    ),
    (
        "quorumcall_queue_talk_today_seconds",
        "Conversation today, without hold; with hold and wrap-up, divided by \
         `quorumcall_queue_handled_today`, it is the average handling time.",
        |c| c.talk_ms,
    ),
    ("quorumcall_queue_hold_today_seconds", "Hold today.", |c| c.hold_ms),
    ("quorumcall_queue_wrap_up_today_seconds", "Wrap-up today.", |c| c.wrap_up_ms),
];

pub(super) fn write(page: &mut Page<'_>, node: &Node<TokioRuntime>) -> fmt::Result {
    // Hold the state lock only while copying, not while counting.
    let known = node.freshness();
    let (roll, board, now) = {
        let view = node.state().view();
        let centre = view.centre();
        (centre.roll(), centre.board(), node.current_as_of(known, centre))
    };
    let census = roll.count(now);
    drop(roll);
    contacts(page, &census)?;
    queues(page, &census.queues, now)?;
    unserved(page, &board.at(now))?;
    sites(page, &census)
}

fn contacts(page: &mut Page<'_>, census: &Census) -> fmt::Result {
    page.gauges(
        "quorumcall_contacts",
        "Live contacts by stage: `scheduled`, `queued`, `stranded`, `offered`, \
         `accepted`, `connected`, `held`, `wrap-up`.",
        |out| {
            for (stage, count) in census.contacts.by_word() {
                out.put([("stage", stage)], count)?;
            }
            Ok(())
        },
    )
}

fn queues(page: &mut Page<'_>, queues: &[QueueCensus], now: LogTime) -> fmt::Result {
    let mut each = |name, help, count: fn(&QueueCensus) -> u32| {
        page.gauges(name, help, |out| {
            for queue in queues {
                out.put([("queue", queue.id.as_str())], count(queue))?;
            }
            Ok(())
        })
    };
    each("quorumcall_queue_waiting", "Contacts that wait in their place.", |q| q.contacts.queued)?;
    each(
        "quorumcall_queue_offered",
        "Contacts that are offered to an agent, or being connected.",
        |q| q.contacts.before_agents(),
    )?;
    each(
        "quorumcall_queue_connected",
        "Contacts with an agent: in conversation, on hold, in wrap-up.",
        |q| q.contacts.with_agents(),
    )?;
    each(
        "quorumcall_queue_stranded",
        "Contacts that keep their place and whose ingress is gone.",
        |q| q.contacts.stranded,
    )?;
    each("quorumcall_queue_scheduled", "Callbacks whose time has not come.", |q| {
        q.contacts.scheduled
    })?;
    page.gauges(
        "quorumcall_queue_oldest_wait_seconds",
        "Longest present wait, since the contact entered the queue; 0 if nobody waits.",
        |out| {
            for queue in queues {
                let waited = queue.waiting_since.map_or(0, |since| now.since(since).0);
                out.put([("queue", queue.id.as_str())], seconds(waited))?;
            }
            Ok(())
        },
    )?;
    page.gauges(
        "quorumcall_queue_agents",
        "Agents who serve the queue: `ready` without a contact, `busy` with one or an \
         offer, `not-ready`, `unreachable` (session lost), `offline`, `out-of-service` \
         (ready in a city that gets no offers). An agent who serves two queues is \
         counted in both.",
        |out| {
            for queue in queues {
                for (state, count) in queue.agents.by_word() {
                    out.put([("queue", queue.id.as_str()), ("state", state)], count)?;
                }
            }
            Ok(())
        },
    )?;
    for (name, help, count) in DAILY_COUNTERS {
        page.gauges(name, help, |out| {
            for queue in queues {
                out.put([("queue", queue.id.as_str())], count(&queue.today))?;
            }
            Ok(())
        })?;
    }
    for (name, help, time) in DAILY_DURATIONS {
        page.gauges(name, help, |out| {
            for queue in queues {
                out.put([("queue", queue.id.as_str())], seconds(time(&queue.today)))?;
            }
            Ok(())
        })?;
    }
    Ok(())
}

fn unserved(page: &mut Page<'_>, board: &Board) -> fmt::Result {
    page.gauges(
        "quorumcall_queue_unserved",
        "Customers on the line, in a chat or due for a callback whom nobody on duty can take now or \
         within a minute.",
        |out| {
            let queues = board.queues_lately().into_iter();
            for (queue, count) in queues.map(|row| (row.queue.id(), row.unserved)).collect::<BTreeMap<_, _>>() {
                out.put([("queue", queue.as_str())], count)?;
            }
            Ok(())
        },
    )
}

fn sites(page: &mut Page<'_>, census: &Census) -> fmt::Result {
    page.gauges(
        "quorumcall_site_state",
        "1 for the state that the site is in: `active`, `suspect`, `lost`, `returning`, \
         `draining`, `drained`; 0 for the others.",
        |out| {
            for site in &census.sites {
                for state in SITE_STATES {
                    let is_in = u32::from(site.state.word() == state);
                    out.put([("site", site.id.as_str()), ("state", state)], is_in)?;
                }
            }
            Ok(())
        },
    )?;
    page.gauges(
        "quorumcall_site_off_as_planned",
        "1 if the site is lost because it was drained and then switched off.",
        |out| {
            for site in &census.sites {
                let is_off = u32::from(site.off_as_planned);
                out.put([("site", site.id.as_str())], is_off)?;
            }
            Ok(())
        },
    )?;
    page.gauges(
        "quorumcall_site_agents",
        "Agents who work there, by the states of `quorumcall_queue_agents`; offline \
         agents are counted at their home site.",
        |out| {
            for site in &census.sites {
                for (state, count) in site.agents.by_word() {
                    out.put([("site", site.id.as_str()), ("state", state)], count)?;
                }
            }
            Ok(())
        },
    )?;
    page.gauges(
        "quorumcall_site_engaged",
        "Contacts and offers of agents who work there.",
        |out| {
            for site in &census.sites {
                out.put([("site", site.id.as_str())], site.engaged)?;
            }
            Ok(())
        },
    )?;
    page.gauges("quorumcall_site_waiting", "Contacts that wait with their media there.", |out| {
        for site in &census.sites {
            out.put([("site", site.id.as_str())], site.waiting)?;
        }
        Ok(())
    })
}

#[cfg(test)]
mod tests {
    use acd::event::SiteState;

    use super::*;

    #[test]
    fn every_site_state_has_a_sample() {
        for state in [
            SiteState::Active,
            SiteState::Suspect,
            SiteState::Lost,
            SiteState::Returning { until: None },
            SiteState::Draining,
            SiteState::Drained,
        ] {
            assert!(SITE_STATES.contains(&state.word()), "{state:?}");
        }
    }
}
