//! Counts the keystrokes needed for five routine tasks, each started from the overview screen in a
//! real terminal.

use acd::channel::Channel;
use acd::command::{ContactCommand, Enqueue};
use acd::ids::{ContactId, QueueId, SiteId};
use acd::text::Attributes;
use test_support::ClusterPermit;

use super::{execute_as, set_up_centre};
use crate::pane::Pane;
use crate::sites::{SITES, bootstrap_sites};

/// Configuration that enables the voice channel. Unlike e-mails, calls count as unserved while no
/// agent is ready.
const VOICE_CONFIG: &str =
    "[[queue]]\nid = \"post\"\nname = \"Post\"\nchannels = [\"email\", \"voice\"]\n";

/// Performs a task from the overview screen and returns the number of keystrokes. Each step pairs
/// keys with the expected screen text.
fn count_keystrokes(pane: &mut Pane, steps: &[(&str, &str)]) -> usize {
    pane.press("1");
    pane.wait_for_text(&["Service level"]);
    for (keys, then) in steps {
        match *keys {
            "y" => pane.confirm_plan(),
            keys => pane.press(keys),
        }
        pane.wait_for_text(&[then]);
    }
    steps.iter().map(|(keys, _)| keys.chars().count()).sum()
}

#[test]
fn five_routine_tasks_take_few_keystrokes() {
    let _turn = ClusterPermit::acquire_idle();
    let (cluster, operator) = bootstrap_sites(&SITES, "tasks", "wan");
    set_up_centre(&cluster, &operator);
    let file = cluster.dir().join("calls.toml");
    std::fs::write(&file, VOICE_CONFIG).expect("a file");
    let file = file.to_str().expect("UTF-8");
    operator.run_ok(&["apply", "-f", file, "--yes", "--reason", "calls"]);
    let (id, post) =
        (ContactId::new("call-7").expect("a valid ID"), QueueId::new("post").expect("a slug"));
    let call = Enqueue {
        site: Some(SiteId::new("kyiv").expect("a slug")),
        attributes: Attributes::default().with_prepended("from", "+380441230138").expect("room"),
        ..Enqueue::new(id, post, Channel::Voice)
    };
    execute_as(&cluster, "desk", vec![ContactCommand::Enqueue(call).into()]);
    let alarm = "queue-unserved:post";
    let take = ["alarm", "acknowledge", alarm, "--note", "I ring round"];
    operator.retry_until(&take, |output| output.status.success());
    let mut pane = Pane::open(&cluster.operator_path());
    pane.wait_for_text(&["Service level"]);

    let find = [("/0138\r", "+380441230138"), ("\r", "contact call-7")];
    assert_eq!(count_keystrokes(&mut pane, &find), 7);

    let take_over =
        [("7", ": I ring round"), ("a", "Note for the next shift"), ("mine now\r", ": mine now")];
    assert_eq!(count_keystrokes(&mut pane, &take_over), 2 + "mine now\r".len());

    pane.press("Enight shift\r");
    pane.wait_for_text(&["READ-WRITE"]);
    let mend =
        [("7", "agent ready --queue post"), ("d", "Set 6 agents to ready?"), ("y", "v details")];
    assert_eq!(count_keystrokes(&mut pane, &mend), 3);
    operator.watch_until(&["alarm", "list"], |json| !json.to_string().contains(alarm));

    let move_and_back = [
        // The list loads asynchronously. Wait for a name, since the overview also shows agent IDs.
        ("4", "Agent 5"),
        ("*mb\t2h\r", "Move 6 agents to billing for 2h?"),
        ("y", "in 1h 59m"),
        ("b", "Move 6 agents back to their usual queues?"),
        ("y", "v details"),
    ];
    assert_eq!(count_keystrokes(&mut pane, &move_and_back), 11);
    operator.watch_until(&["agent", "list"], |json| !json.to_string().contains("billing"));

    let close = [("3", "Рахунки"), ("c18:00\r", "Close billing until "), ("y", "v details")];
    assert_eq!(count_keystrokes(&mut pane, &close), 9);
    let listed = operator.run_ok(&["queue", "list"]);
    assert!(listed.contains(" 18:00:00"), "{listed}");
    assert!(pane.quit());
}
