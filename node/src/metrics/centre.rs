//! Contact centre metrics, read from this replica.

use std::collections::BTreeMap;
use std::fmt;

use acd::board::Board;
use acd::census::{Census, QueueCensus};
use acd::metrics::QueueCounters;
use acd::time::LogTime;
use monitoring::{MetricsWriter, seconds};

use super::drills::write_drills;
use crate::api::{StateGauge, state_gauges};
use crate::node::Node;
use crate::replica::RollingWindow;
use crate::runtime::TokioRuntime;

/// Label values for site states.
const SITE_STATES: [&str; 6] = ["active", "suspect", "lost", "returning", "draining", "drained"];

/// A per-queue daily count exported as a metric: its name, help text and accessor.
type DailyCounter = (&'static str, &'static str, fn(&QueueCounters) -> u32);
/// A per-queue daily duration exported as a metric: its name, help text and an accessor for the
/// value in milliseconds.
type DailyDuration = (&'static str, &'static str, fn(&QueueCounters) -> u64);

const DAILY_COUNTERS: [DailyCounter; 15] = [
    (
        "quorumcall_queue_offered_today",
        "Number of contacts offered today, counted when their wait ends with any outcome. For \
         offers in progress, see `quorumcall_queue_offered`.",
        |c| c.offered,
    ),
    (
        "quorumcall_queue_offered_while_open_today",
        "Number of contacts offered today, excluding arrivals while the queue was closed. The \
         service level is based on it.",
        QueueCounters::served,
    ),
    ("quorumcall_queue_answered_today", "Number of contacts answered today.", |c| c.answered),
    (
        "quorumcall_queue_answered_in_target_today",
        "Number of contacts answered today within the service level threshold.",
        |c| c.answered_in_target,
    ),
    ("quorumcall_queue_abandoned_today", "Number of contacts abandoned today.", |c| c.abandoned),
    (
        "quorumcall_queue_abandoned_in_target_today",
        "Number of contacts abandoned today within the service level threshold.",
        |c| c.abandoned_in_target,
    ),
    (
        "quorumcall_queue_short_abandons_today",
        "Number of short abandons today: contacts abandoned so early that they count as \
         misdialled.",
        |c| c.short_abandons,
    ),
    (
        "quorumcall_queue_overflowed_today",
        "Number of contacts that overflowed today, to another destination or to a callback, \
         because of queue length, wait time, closure or drain.",
        |c| c.overflowed,
    ),
    ("quorumcall_queue_rejected_today", "Number of contacts rejected today.", |c| c.rejected),
    ("quorumcall_queue_callbacks_today", "Number of contacts converted to callbacks today.", |c| {
        c.callbacks
    }),
    (
        "quorumcall_queue_lost_today",
        "Number of contacts dropped today because their ingress was lost, or because they were \
         removed or withdrawn.",
        |c| c.lost,
    ),
    (
        "quorumcall_queue_transferred_today",
        "Number of contacts answered and then transferred today.",
        |c| c.transferred,
    ),
    ("quorumcall_queue_declined_today", "Number of offers declined today.", |c| c.declined),
    ("quorumcall_queue_rona_today", "Number of offers missed today (ring on no answer).", |c| {
        c.rona
    }),
    ("quorumcall_queue_handled_today", "Number of contacts handled to completion today.", |c| {
        c.handled
    }),
];

const DAILY_DURATIONS: [DailyDuration; 5] = [
    (
        "quorumcall_queue_wait_today_seconds",
        "Total wait time of contacts answered today. Divide by `quorumcall_queue_answered_today` \
         for the average speed of answer.",
        |c| c.wait_ms,
    ),
    (
        "quorumcall_queue_wait_max_today_seconds",
        "Longest completed wait today, whether or not the contact was answered.",
        |c| c.wait_max_ms,
    ),
    (
        "quorumcall_queue_talk_today_seconds",
        "Total talk time today, excluding hold. Add hold and wrap-up time and divide by \
         `quorumcall_queue_handled_today` for the average handling time.",
        |c| c.talk_ms,
    ),
    ("quorumcall_queue_hold_today_seconds", "Total hold time today.", |c| c.hold_ms),
    ("quorumcall_queue_wrap_up_today_seconds", "Total wrap-up time today.", |c| c.wrap_up_ms),
];

pub(super) fn write(page: &mut MetricsWriter<'_>, node: &Node<TokioRuntime>) -> fmt::Result {
    // Hold the state lock only while copying, not while counting.
    let freshness = node.freshness();
    let (roll, board, now) = {
        let view = node.state().view();
        let centre = view.centre();
        (centre.roll(), centre.board(), node.current_as_of(freshness, centre))
    };
    let census = roll.count(now);
    drop(roll);
    write_contacts(page, &census)?;
    write_queues(page, &census.queues, now)?;
    let board = board.at(now);
    write_waits(page, &board)?;
    write_rescue(page, &board)?;
    write_rolling(page, &board, &node.state().samples().window(&board))?;
    write_sites(page, &census)?;
    write_drills(page, node)?;
    write_features(page, node)
}

fn write_rescue(page: &mut MetricsWriter<'_>, board: &Board) -> fmt::Result {
    let callbacks = board.customers().map(|contact| contact.callback());
    let pending = callbacks.filter(|callback| callback.rescued && !callback.on_the_line).count();
    page.write_gauge(
        "quorumcall_rescue_callbacks",
        "Number of callers from lost sites who are waiting to be called back.",
        i64::try_from(pending).ok(),
    )
}

fn write_features(page: &mut MetricsWriter<'_>, node: &Node<TokioRuntime>) -> fmt::Result {
    for StateGauge { name, help, read } in state_gauges() {
        let value = read(node.state().view().centre());
        page.write_gauge(name, help, i64::try_from(value).ok())?;
    }
    Ok(())
}

fn write_contacts(page: &mut MetricsWriter<'_>, census: &Census) -> fmt::Result {
    page.gauges(
        "quorumcall_contacts",
        "Number of active contacts by stage: `scheduled`, `queued`, `stranded`, `offered`, \
         `accepted`, `connected`, `held`, `wrap-up`.",
        |out| {
            for (stage, count) in census.contacts.by_word() {
                out.put([("stage", stage)], count)?;
            }
            Ok(())
        },
    )
}

fn write_queues(page: &mut MetricsWriter<'_>, queues: &[QueueCensus], now: LogTime) -> fmt::Result {
    let mut each = |name, help, count: fn(&QueueCensus) -> u32| {
        page.gauges(name, help, |out| {
            for queue in queues {
                out.put([("queue", queue.id.as_str())], count(queue))?;
            }
            Ok(())
        })
    };
    each("quorumcall_queue_waiting", "Number of contacts waiting in the queue.", |q| {
        q.contacts.queued
    })?;
    each(
        "quorumcall_queue_offered",
        "Number of contacts being offered or connected to an agent.",
        |q| q.contacts.before_agents(),
    )?;
    each(
        "quorumcall_queue_connected",
        "Number of contacts with an agent: in conversation, on hold or in wrap-up.",
        |q| q.contacts.with_agents(),
    )?;
    each(
        "quorumcall_queue_stranded",
        "Number of contacts that keep their queue position while their ingress is disconnected.",
        |q| q.contacts.stranded,
    )?;
    each(
        "quorumcall_queue_scheduled",
        "Number of scheduled callbacks that are not yet due.",
        |q| q.contacts.scheduled,
    )?;
    page.gauges(
        "quorumcall_queue_oldest_wait_seconds",
        "Longest current wait, measured from entry into the queue; 0 if the queue is empty.",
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
        "Number of agents serving the queue, by state: `ready` (no contact), `busy` (with a \
         contact or an offer), `not-ready`, `unreachable` (session lost), `offline`, \
         `out-of-service` (ready at a site that receives no offers). An agent is counted in \
         every queue served.",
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

fn write_waits(page: &mut MetricsWriter<'_>, board: &Board) -> fmt::Result {
    let rows = board.queues_lately();
    let queues: BTreeMap<_, _> = rows.iter().map(|row| (row.queue.id(), row)).collect();
    page.gauges(
        "quorumcall_queue_unserved",
        "Number of waiting calls, chats and due callbacks that no agent on duty can take now or \
         within a minute.",
        |out| {
            for (queue, row) in &queues {
                out.put([("queue", queue.as_str())], row.unserved)?;
            }
            Ok(())
        },
    )?;
    page.gauges(
        "quorumcall_queue_overdue_seconds",
        "Longest time by which a current wait exceeds the service level threshold of its channel.",
        |out| {
            for (queue, row) in &queues {
                let waits = row.channel_waits.iter();
                let overdue = waits.map(|it| it.wait.0.saturating_sub(it.threshold.0)).max();
                out.put([("queue", queue.as_str())], seconds(overdue.unwrap_or(0)))?;
            }
            Ok(())
        },
    )
}

fn write_rolling(
    page: &mut MetricsWriter<'_>,
    board: &Board,
    window: &RollingWindow,
) -> fmt::Result {
    let queues = board.queues_lately().into_iter();
    let queues: BTreeMap<_, _> =
        queues.map(|row| (row.queue.id(), window.queue_counters(row.queue))).collect();
    let mut each = |name, help, count: fn(&QueueCounters) -> u32| {
        page.gauges(name, help, |out| {
            for (queue, counters) in &queues {
                out.put([("queue", queue.as_str())], count(counters))?;
            }
            Ok(())
        })
    };
    each(
        "quorumcall_queue_rolling_offered",
        "Number of contacts whose wait ended in the last 15 minutes, excluding arrivals while the \
         queue was closed.",
        QueueCounters::served,
    )?;
    each(
        "quorumcall_queue_rolling_answered_in_target",
        "Number of contacts answered within the service level threshold in the last 15 minutes. \
         Divide by `quorumcall_queue_rolling_offered` for the service level.",
        |counters| counters.answered_in_target,
    )
}

fn write_sites(page: &mut MetricsWriter<'_>, census: &Census) -> fmt::Result {
    page.gauges(
        "quorumcall_site_state",
        "1 for the site's current state (`active`, `suspect`, `lost`, `returning`, `draining` or \
         `drained`); 0 for all other states.",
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
        "1 if the site is down because it was drained and then shut down.",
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
        "Number of agents at the site, by the states of `quorumcall_queue_agents`. Offline \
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
        "Number of contacts and offers assigned to agents at the site.",
        |out| {
            for site in &census.sites {
                out.put([("site", site.id.as_str())], site.engaged)?;
            }
            Ok(())
        },
    )?;
    page.gauges(
        "quorumcall_site_waiting",
        "Number of waiting contacts whose media is at the site.",
        |out| {
            for site in &census.sites {
                out.put([("site", site.id.as_str())], site.waiting)?;
            }
            Ok(())
        },
    )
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
