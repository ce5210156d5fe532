//! Tests of the wallboard's ordering and layout.

use std::time::Duration;

use i18n::Language;
use proto::api::v1 as api;
use proto::api::v1::follow_request::Rows;
use proto::stored::v1 as stored;

use super::screens::{APPEARANCE, events_message, screen};
use super::{Session, sample};
use crate::data::views::View;
use crate::state::message::{Effect, Message};

#[test]
fn welcome_text_stays_on_wallboard() {
    let mut session = Session::new(APPEARANCE, (80, 24));
    session.model.welcome = vec!["Wallboard: http://127.0.0.1:40123/wall".into()];
    session.deliver_snapshot(sample::snapshot());
    for (keys, is_first) in [("", true), ("2", false), ("1", true)] {
        session.press(keys);
        assert_eq!(session.shows(&session.model.welcome[0]), is_first, "{}", session.text());
        assert_eq!(session.shows("New here?"), is_first, "{}", session.text());
    }
}

#[test]
fn large_wallboard_requests_enough_agents() {
    let mut session = Session::new(APPEARANCE, (200, 50));
    session.deliver_snapshot(sample::snapshot());
    let rows = session.model.last_subscription.rows.clone();
    assert!(matches!(rows, Some(Rows::Agents(window)) if window.size >= 46));
}

#[test]
fn wallboard_shows_who_carries_out_of_service_site() {
    let mut session = Session::with_sample();
    let words = "contacts via lviv: 14 handled at lviv, 3 at kyiv, 2 at dnipro, 1 waiting";
    assert!(session.shows(words), "{}", session.text());
    let mut answer = sample::snapshot();
    let sites = &mut answer.cluster.as_mut().expect("a cluster").sites;
    sites[2].carried_by = Some(api::Carriers::default());
    session.deliver_snapshot(answer.clone());
    assert!(session.shows("contacts via lviv: 1 waiting"), "{}", session.text());
    // A node of an earlier release does not report where the contacts are handled.
    answer.cluster.as_mut().expect("a cluster").sites[2].carried_by = None;
    session.deliver_snapshot(answer);
    assert!(!session.shows("contacts via lviv"), "{}", session.text());
}

#[test]
fn lost_site_shows_duration_and_former_contacts() {
    let mut session = Session::new(APPEARANCE, (80, 24));
    session.deliver_snapshot(sample::snapshot());
    let alarm = "✖ lviv went down 57s ago: 20 agents are unreachable · petro, 50s ago\n";
    assert!(session.shows(alarm), "{}", session.text());
    let text = session.text();
    let row = text.lines().find(|line| line.contains("✖ lost")).expect("a row");
    assert!(row.contains("  was 18  "), "{text}");
    // The smallest screen has no room for the time.
    session.deliver(Message::Resized(40, 10));
    assert!(session.shows("✖ site lviv is down: no contact… · petro\n"), "{}", session.text());
}

#[test]
fn queue_without_answers_sorts_first() {
    let mut session = Session::with_sample();
    let mut answer = sample::snapshot();
    let support = &mut answer.queues[1];
    (support.waiting, support.oldest_wait_ms, support.metrics) = (40, Some(900_000), None);
    session.deliver_snapshot(answer);
    let text = session.text();
    let line = |queue: &str| text.lines().position(|line| line.trim_start().starts_with(queue));
    assert!(line("support") < line("billing"), "{text}");
    assert!(line("billing") < line("vip"), "{text}");
}

#[test]
fn waiting_threshold_is_independent_of_queue_size() {
    let mut session = Session::with_sample();
    let mut answer = sample::snapshot();
    let small = |number: u64| {
        let mut queue = sample::snapshot().queues.remove(1);
        queue.config.as_mut().expect("a configuration").id = format!("small-{number}");
        // Per 15 minutes. At this rate, each queue's own threshold is below one caller.
        let previous = &mut queue.metrics.as_mut().expect("metrics").previous;
        previous.as_mut().expect("counters").answered = 40;
        queue.waiting = u32::from(number < 3);
        queue
    };
    answer.queues = (0..20).map(small).collect();
    session.deliver_snapshot(answer);
    assert!(session.shows("● waiting"), "{}", session.text());
}

#[test]
fn waiting_counts_agree_across_sites_queues_and_kpi() {
    let mut session = Session::new(APPEARANCE, (80, 24));
    let answer = sample::snapshot();
    let sites = &answer.cluster.as_ref().expect("a cluster").sites;
    assert_eq!(sites.iter().map(|site| site.waiting).sum::<u32>(), 12);
    // One contact is stranded, and keeps its queue position.
    assert_eq!((answer.queues[0].waiting, answer.queues[0].stranded), (9, 1));
    session.deliver_snapshot(answer);
    let text = session.text();
    let line = |what: &str| text.lines().find(|line| line.contains(what)).expect("a line");
    assert!(line("▲ waiting").ends_with(" 12"), "{text}");
    assert!(line("  billing  ").contains(" 10   1m 20s"), "{text}");
}

#[test]
fn centre_service_level_uses_same_rule_as_queues() {
    let mut session = Session::new(APPEARANCE, (80, 24));
    // The previous interval had a higher service level.
    let mut answer = sample::snapshot();
    answer.queues.truncate(1);
    session.deliver_snapshot(answer);
    let text = session.text();
    assert!(text.contains("▲ service level  61.0 %"), "{text}");
    let row = text.lines().find(|line| line.starts_with("  billing ")).expect("a row");
    assert!(row.contains(" ▲ 61.0 % "), "{text}");
}

#[test]
fn lost_site_sorts_first_and_overflow_is_counted() {
    let mut session = Session::new(APPEARANCE, (80, 24));
    let mut answer = sample::snapshot();
    let sites = &mut answer.cluster.as_mut().expect("a cluster").sites;
    let well = sites[0].clone();
    let other = |number| api::SiteStatus { id: format!("city-{number}"), ..well.clone() };
    let mut all: Vec<_> = (1..=6).map(other).collect();
    all.append(sites);
    *sites = all;
    session.deliver_snapshot(answer);
    session.deliver(events_message());
    let text = session.text();
    let line = |what: &str| text.lines().position(|line| line.contains(what));
    assert_eq!(line("2 SITE").map(|y| y + 1), line("✖ lost"), "{text}");
    assert!(text.contains("\n  6 more\n"), "{text}");
}

#[test]
fn degraded_site_sorts_before_healthy_sites() {
    let mut session = Session::new(APPEARANCE, (80, 24));
    let mut answer = sample::snapshot();
    let nodes = &mut answer.cluster.as_mut().expect("a cluster").nodes;
    // The other node in Kyiv responds.
    (nodes[0].leads, nodes[0].heard_ms) = (false, Some(60_000));
    session.deliver_snapshot(answer);
    let text = session.text();
    let rows = text.lines().skip_while(|line| !line.starts_with("2 SITE")).skip(1);
    let sites: Vec<_> = rows.filter_map(|row| row.split_whitespace().next()).take(3).collect();
    assert_eq!(sites, ["lviv", "kyiv", "dnipro"], "{text}");
    assert!(text.contains("1 of 2"), "{text}");
}

#[test]
fn standard_terminal_shows_events_and_problems_of_large_centre() {
    let mut answer = sample::snapshot();
    let sites = &mut answer.cluster.as_mut().expect("a cluster").sites;
    let well = sites[0].clone();
    let site = |number| api::SiteStatus { id: format!("a-{number}"), ..well.clone() };
    sites.extend((1..=9).map(site));
    let well = answer.queues[1].clone();
    answer.queues.extend((1..=20).map(|number| {
        let mut queue = well.clone();
        queue.config.as_mut().expect("a configuration").id = format!("a-{number}");
        queue
    }));
    for language in Language::ALL {
        language.scope(|| {
            let mut session = Session::new(APPEARANCE, (80, 24));
            session.deliver_snapshot(answer.clone());
            session.deliver(events_message());
            session.deliver(Message::WaitReason(Some(sample::wait_reason())));
            let text = session.text();
            let below = |heading: &str, rows: usize| -> Vec<_> {
                let heading = format!("{heading} ");
                text.lines()
                    .skip_while(|line| !line.starts_with(&heading))
                    .skip(1)
                    .take(rows)
                    .collect()
            };
            assert!(below("2", 1)[0].contains("  lviv  "), "{text}");
            assert!(below("3", 1)[0].contains("  billing  "), "{text}");
            let events = below("t", 3);
            for (event, site) in events.iter().zip(["lviv", "lviv", "dnipro"]) {
                assert!(event.contains(site) && !event.ends_with('…'), "{text}");
            }
            assert_eq!(events.len(), 3, "{text}");
        });
    }
}

#[test]
fn wallboard_shows_links_between_all_sites() {
    let mut session = Session::with_sample();
    let lines = "network, 1s ago: dnipro × lviv, kyiv × lviv, dnipro – 2ms – kyiv";
    assert!(session.shows(lines), "{}", session.text());
    let mut answer = sample::draining_snapshot();
    session.deliver_snapshot(answer.clone());
    let lines = "network, 1s ago: dnipro – 5ms – lviv, dnipro – 2ms – kyiv, kyiv – 1ms – lviv";
    assert!(session.shows(lines), "{}", session.text());
    let lines = &mut answer.cluster.as_mut().expect("a cluster").lines;
    let link = lines.iter_mut().find(|line| line.from == "lviv" && line.to == "dnipro");
    link.expect("a line").round_trip_us = None;
    session.deliver_snapshot(answer);
    let lines = "network, 1s ago: lviv cannot reach dnipro, dnipro – 2ms – kyiv";
    assert!(session.shows(lines), "node 2 in kyiv reaches both: {}", session.text());
}

#[test]
fn broken_link_is_visible_at_every_screen_size() {
    let mut answer = sample::draining_snapshot();
    let cluster = answer.cluster.as_mut().expect("a cluster");
    (cluster.sites[2].state, cluster.sites[2].drain) = (cluster.sites[1].state, None);
    for size in [(40, 10), (80, 24), (130, 40), (200, 50)] {
        let mut session = Session::new(APPEARANCE, size);
        session.deliver_snapshot(answer.clone());
        assert!(session.shows("● sites"), "{}", session.text());
        let mut answer = answer.clone();
        answer.cluster.as_mut().expect("a cluster").lines[1].round_trip_us = None;
        session.deliver_snapshot(answer);
        assert!(session.shows("▲ sites"), "{}", session.text());
        let has_room = size.0 == 200;
        assert_eq!(session.shows("a link between sites is down"), has_room, "{}", session.text());
    }
}

#[test]
fn many_links_are_summarised_in_few_rows() {
    let mut answer = sample::snapshot();
    let cluster = answer.cluster.as_mut().expect("a cluster");
    let (site, node) = (cluster.sites[0].clone(), cluster.nodes[0].clone());
    let name = |number: u64| format!("city-{number}");
    cluster.sites = (1..=12).map(|n| api::SiteStatus { id: name(n), ..site.clone() }).collect();
    cluster.nodes =
        (1..=12).map(|n| api::NodeStatus { node: n, site: name(n), ..node.clone() }).collect();
    let (from, to) = (name(3), name(7));
    cluster.lines = vec![api::LineStatus { from, to, round_trip_us: None, age_ms: 2_100 }];
    let mut session = Session::new(APPEARANCE, (130, 40));
    session.deliver_snapshot(answer);
    let text = session.text();
    let rows = text.lines().skip_while(|line| !line.contains("network, 3s ago"));
    let rows: Vec<_> = rows.take_while(|line| !line.is_empty()).collect();
    assert!(rows[0].starts_with("  network, 3s ago: city-3 × city-7, city-1 ? city-10,"), "{text}");
    let shown = rows.concat().matches(" ? ").count() + 1;
    let rest = format!(", {} more", 12 * 11 / 2 - shown);
    assert!(rows.len() <= 3 && rows.concat().ends_with(&rest), "{text}");
    assert!(!rows.concat().contains('…'), "{text}");
}

#[test]
fn healthy_links_take_no_rows_from_sites() {
    let mut answer = sample::draining_snapshot();
    let cluster = answer.cluster.as_mut().expect("a cluster");
    let (site, node) = (cluster.sites[0].clone(), cluster.nodes[0].clone());
    let names = ["dnipro", "kharkiv", "kyiv", "lviv", "odesa"];
    let sites = names.map(|name| api::SiteStatus { id: name.into(), ..site.clone() });
    let nodes = (1..).zip(names).map(|(number, name)| api::NodeStatus {
        node: number,
        site: name.into(),
        ..node.clone()
    });
    (cluster.nodes, cluster.sites) = (nodes.collect(), sites.into());
    let ends = names.into_iter().flat_map(|from| names.map(|to| (from, to)));
    let line = |(from, to): (&str, &str)| api::LineStatus {
        from: from.into(),
        to: to.into(),
        round_trip_us: Some(9_000),
        age_ms: 800,
    };
    cluster.lines = ends.filter(|(from, to)| from != to).map(line).collect();
    let mut session = Session::new(APPEARANCE, (80, 24));
    session.deliver_snapshot(answer.clone());
    let site_names = |session: &Session| {
        let text = session.text();
        let rows = text.lines().skip_while(|line| !line.starts_with("2 SITE")).skip(1);
        rows.take_while(|line| line.contains(" active ")).count()
    };
    assert_eq!(site_names(&session), 5, "{}", session.text());
    // A broken link is still shown, and the rest are counted.
    answer.cluster.as_mut().expect("a cluster").lines[0].round_trip_us = None;
    session.deliver_snapshot(answer);
    let text = session.text();
    let rows = text.lines().skip_while(|line| !line.contains("dnipro cannot reach kharkiv"));
    let rows: Vec<_> = rows.take_while(|line| !line.starts_with("3 QUEUE")).collect();
    assert!(rows.last().is_some_and(|row| row.ends_with(" more")), "{text}");
}

#[test]
fn bars_count_all_agents_of_large_centre() {
    let bars = |session: &Session| {
        let text = session.text();
        let line = text.lines().find(|line| line.starts_with('4')).expect("bars").to_owned();
        let words: Vec<_> = line.split_whitespace().filter(|word| !word.contains('█')).collect();
        words.join(" ")
    };
    let mut session = Session::new(APPEARANCE, (80, 24));
    let mut answer = sample::snapshot();
    // No agent rows are loaded.
    answer.agents.clear();
    session.deliver_snapshot(answer.clone());
    let all = "4 AGENTS 28 talking, 3 ringing, 4 wrap-up, 2 ready, 3 not ready, 20 unreachable";
    assert_eq!(bars(&session), all);
    let busy = &mut answer.cluster.as_mut().expect("a cluster").sites[0].busy;
    busy.as_mut().expect("counts").wrapping_up = 40_000;
    session.deliver_snapshot(answer.clone());
    assert!(
        bars(&session).starts_with("4: 28 talking, 3 ringing, 40002 wrap-up, "),
        "{}",
        session.text()
    );
    // A node of an earlier release does not break down busy agents.
    answer.cluster.as_mut().expect("a cluster").sites[0].busy = None;
    answer.queues[0].offered = 3;
    session.deliver_snapshot(answer);
    let all = "4 AGENTS 32 talking or wrap-up, 3 ringing, 2 ready, 3 not ready, 20 unreachable";
    assert_eq!(bars(&session), all);
}

#[test]
fn large_wallboard_gives_each_bar_a_line() {
    let mut session = Session::new(APPEARANCE, (200, 50));
    session.deliver_snapshot(sample::snapshot());
    // Deliver the agents that the first snapshot lacked.
    let mut answer = sample::snapshot();
    session.deliver_snapshot(answer.clone());
    let states =
        ["28 talking", "3 ringing", "4 wrap-up", "2 ready", "3 not ready", "20 unreachable"];
    let text = session.text();
    let cells = states.map(|state| {
        let line = text.lines().find(|line| line.contains(state)).expect("a line");
        line.chars().filter(|c| *c == '█').count()
    });
    assert_eq!(cells, [34, 3, 4, 2, 3, 24], "{text}");
    // The list below does not move when a state has no agents.
    let agents = |text: &str| text.lines().position(|line| line.contains("  AGENT  "));
    for site in &mut answer.cluster.as_mut().expect("a cluster").sites {
        site.busy.as_mut().expect("counts").ringing = 0;
    }
    session.deliver_snapshot(answer);
    let without = session.text();
    assert!(without.contains(" 0 ringing") && agents(&text).is_some(), "{without}");
    assert_eq!(agents(&text), agents(&without), "{without}");
}

#[test]
fn wallboard_requests_agents_only_if_they_fit() {
    for (size, has_room) in [((80, 24), false), ((130, 40), true)] {
        let mut session = Session::new(APPEARANCE, size);
        session.deliver_snapshot(sample::snapshot());
        assert_eq!(session.model.last_subscription.rows.is_some(), has_room, "{size:?}");
    }
}

#[test]
fn only_wallboard_is_throttled_to_one_update_per_second() {
    let mut session = Session::with_sample();
    for (keys, is_patient) in [("", true), ("4", false), ("1", true)] {
        session.press(keys);
        assert_eq!(session.model.last_subscription.patient, is_patient, "{keys}");
    }
}

#[test]
fn wallboard_explains_wait_and_enter_lists_contacts() {
    let mut session = Session::with_sample();
    session.wait(Duration::from_secs(1));
    let read =
        |effect: &Effect| matches!(effect, Effect::ReadWaitReason(queue) if queue == "billing");
    assert!(session.effects.iter().any(read), "{:?}", session.effects);
    session.deliver(Message::WaitReason(Some(sample::wait_reason())));
    let why = "billing wait reason: 2 idle lacking english, 20 unreachable at lviv, 33 busy";
    assert!(session.shows(why), "{}", session.text());
    assert!(session.shows("Enter waiting in billing"), "{}", session.text());
    session.press("<enter>");
    assert_eq!(session.model.view(), &View::Contacts("billing".into()));
    // The queue is now empty.
    session.press("<esc>");
    let mut answer = sample::snapshot();
    (answer.queues[0].waiting, answer.queues[0].stranded) = (0, 0);
    session.deliver_snapshot(answer);
    assert!(!session.shows("billing wait reason") && session.shows("waiting in vip"));
    // There is no room for lists, but the hint still fits.
    session.deliver(Message::Resized(40, 10));
    assert!(session.shows("Enter waiting in vip"), "{}", session.text());
}

#[test]
fn wallboard_cursor_traverses_all_lists() {
    let mut session = Session::with_sample();
    let opens = |session: &mut Session, keys: &str| {
        session.press(keys);
        session.press("<enter>");
        let title = session.model.view().title();
        session.press("<esc>");
        title
    };
    assert_eq!(opens(&mut session, "j"), "support");
    assert_eq!(opens(&mut session, "kk"), "site show kyiv");
    assert_eq!(opens(&mut session, "<tab>"), "billing");
    assert_eq!(opens(&mut session, "g"), "loss of lviv", "an alarm is a row, too");
    assert_eq!(opens(&mut session, "<tab>"), "site show lviv");
}

#[test]
fn collapsed_lists_are_reachable_by_arrows_and_tab() {
    let mut session = Session::new(APPEARANCE, (80, 24));
    let mut answer = sample::snapshot();
    let cluster = answer.cluster.as_mut().expect("a cluster");
    let service_level_alarm = cluster.alarms[0].clone();
    for queue in ["support", "vip"] {
        let id = format!("queue-behind:{queue}");
        cluster.alarms.push(stored::Alarm { id, ..service_level_alarm.clone() });
    }
    session.deliver_snapshot(answer);
    assert!(session.shows("3 more alarms: 7"), "{}", session.text());
    // The second line represents the remaining alarms, and the next the agents, which have no list
    // at this size.
    for (keys, hint, view) in
        [("gj", "Enter open alarms", View::Alarms), ("<tab>", "Enter open agents", View::Agents)]
    {
        session.press(keys);
        assert!(session.shows(hint), "{}", session.text());
        session.press("<enter>");
        assert_eq!(session.model.view(), &view);
        session.press("<esc>");
        assert_eq!(session.model.view(), &View::Wallboard);
    }
}

#[test]
fn layout_is_stable_as_alarms_and_numbers_change() {
    for size in [(80, 24), (130, 40), (200, 50)] {
        let mut session = Session::new(APPEARANCE, size);
        let places = |session: &Session| {
            let text = session.text();
            ["2 SITE", "3 QUEUE", "  support", "  vip"]
                .map(|prefix| text.lines().position(|line| line.starts_with(prefix)).expect(prefix))
        };
        let mut answer = sample::snapshot();
        answer.cluster.as_mut().expect("a cluster").alarms.clear();
        session.deliver_snapshot(answer.clone());
        let before = places(&session);
        // A different queue is longest in each snapshot, as happens under load.
        for (at, waiting) in [(0, 7), (2, 9), (1, 30), (2, 31)] {
            answer.queues[at].waiting = waiting;
            answer.queues[at].oldest_wait_ms = Some(u64::from(waiting) * 1_000);
            session.deliver_snapshot(answer.clone());
            assert_eq!(places(&session), before, "{}", session.text());
        }
        answer.cluster = sample::snapshot().cluster;
        answer.cluster.as_mut().expect("a cluster").alarms[0].id = "node-silent:3".into();
        session.deliver_snapshot(answer);
        assert_eq!(places(&session), before, "{}", session.text());
    }
}

#[test]
fn recovered_queue_keeps_its_row_for_a_minute() {
    let mut session = Session::with_sample();
    let mut answer = sample::snapshot();
    answer.queues[1].unserved = 2;
    let is_first = |session: &Session| {
        let text = session.text();
        let line = |queue: &str| text.lines().position(|line| line.starts_with(queue));
        line("  support") < line("  billing")
    };
    session.deliver_snapshot(answer);
    assert!(is_first(&session), "{}", session.text());
    for (seconds, stays) in [(0, true), (59, true), (2, false)] {
        session.now += Duration::from_secs(seconds);
        session.deliver_snapshot(sample::snapshot());
        assert_eq!(is_first(&session), stays, "{seconds}: {}", session.text());
    }
}

#[test]
fn wallboard_row_is_copied_by_name() {
    let mut session = Session::new(APPEARANCE, (130, 40));
    session.deliver_snapshot(sample::snapshot());
    session.deliver(events_message());
    // Deliver the agents that the first snapshot lacked.
    session.deliver_snapshot(sample::snapshot());
    // The worst queue, the first alarm, the first site, the third event and the first agent.
    for (keys, name) in [
        ("", "billing"),
        ("g", "site-lost:lviv"),
        ("<tab>", "lviv"),
        ("<tab><tab>jj", "dnipro"),
        ("<tab>", "anna"),
    ] {
        session.press(keys);
        session.press("y");
        let copied = session.effects.iter().rev().find_map(|effect| match effect {
            Effect::Copy(text) => Some(text.as_str()),
            _ => None,
        });
        assert_eq!(copied, Some(name), "{}", session.text());
    }
}

#[test]
fn site_loss_and_return_appear_in_recent_events() {
    let mut session = Session::new(APPEARANCE, (130, 40));
    session.deliver_snapshot(sample::snapshot());
    session.wait(Duration::from_secs(1));
    let day = |effect: &Effect| match effect {
        Effect::ReadEventRange { from_ms, to_ms, .. } => to_ms - from_ms == 24 * 3_600_000,
        _ => false,
    };
    assert!(session.effects.iter().any(day), "{:?}", session.effects);
    session.deliver(events_message());
    let text = session.text();
    assert!(text.contains("dnipro is lost") && text.contains("dnipro is in service"), "{text}");
    // The last event names the leader at the time.
    session.press("<tab>jjjj<enter>");
    assert_eq!(session.model.view().title(), "node show 1");
}

#[test]
fn spare_room_shows_large_charts() {
    let mut session = Session::new(APPEARANCE, (200, 50));
    let few = || api::FollowResponse { agents: sample::one_per_state(), ..sample::snapshot() };
    session.deliver_snapshot(few());
    // Deliver the rows that the first snapshot lacked.
    session.deliver_snapshot(few());
    let text = session.text();
    assert!(text.contains("the line marks the target"), "{text}");
    // The columns shown at 130 cells are also shown at 200.
    for column in ["NAME", "ASA", "ABANDONED", "LAST 8 HOURS"] {
        assert!(text.contains(column), "{column}: {text}");
    }
    assert!(!screen("1", (130, 40), APPEARANCE).contains("the line marks the target"));
}

#[test]
fn unserved_queue_sorts_first_and_alarm_counts_contacts() {
    let mut session = Session::with_sample();
    let mut answer = sample::snapshot();
    let support = &mut answer.queues[1];
    (support.waiting, support.oldest_wait_ms, support.unserved) = (3, Some(4_000), 2);
    let alarms = &mut answer.cluster.as_mut().expect("a cluster").alarms;
    (alarms[0].id, alarms[0].critical) = ("queue-unserved:support".into(), true);
    session.deliver_snapshot(answer);
    let text = session.text();
    assert!(session.shows("✖ support: 2 waiting, nobody on duty: set agents ready"), "{text}");
    let line = |queue: &str| text.lines().position(|line| line.trim_start().starts_with(queue));
    assert!(line("support") < line("billing"), "{text}");
    assert!(session.shows("✖ 3 ") && !session.shows("NO AGENTS FOR"), "{text}");
    // The warning is visible in other views too.
    session.press("4");
    assert!(session.shows("NO AGENTS FOR support"), "{}", session.text());
}
