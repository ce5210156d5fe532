//! Tests for plan rendering in every language.

use language::{Language, tr};
use unicode_width::UnicodeWidthStr;

use super::{Session, sample, terminals};
use crate::console::model::{Answer, Question};
use crate::console::text_input::TextInput;
use crate::console::update::Message;
use crate::testing::Node;

/// Returns the plan of a command, from a dry run against `node`.
fn plan(node: &Node, line: &str) -> String {
    let args: Vec<_> = line.split(' ').chain(["--dry-run"]).collect();
    let plan = node.run(&args).ok().out;
    // Drop the last line, because the data age varies.
    let (plan, _) = plan.trim_end().rsplit_once('\n').expect("a plan");
    plan.to_owned()
}

#[test]
fn a_plan_at_every_size() {
    let node = Node::start();
    for (terminal, language, look, size) in terminals() {
        language.within(|| {
            let plan = plan(&node, "site drain kyiv");
            let queue = plan.lines().find(|line| line.starts_with("billing ")).expect("a queue");
            assert!(queue.width() < 80, "{queue}");
            // The second prompt is scrolled to the end.
            for (name, answer, scrolled) in [
                ("text", Answer::Text(TextInput::new("ky")), 0),
                ("yes-or-no", Answer::YesOrNo, usize::MAX),
            ] {
                let mut session = Session::new(look, size);
                session.tell(sample::draining());
                session.elevate();
                session.press("2jd");
                let question = Question {
                    text: plan.clone(),
                    question: tr!(
                        "confirm-type-name",
                        name = "kyiv",
                        deed = tr!("site-confirm-drain")
                    ),
                    scrolled,
                    ..sample::question(1, answer)
                };
                session.happens(Message::Asked(question));
                let text = session.text();
                assert!(look.unicode || text.is_ascii(), "{text}");
                insta::assert_snapshot!(format!("plan-{name}-{terminal}"), text);
            }
        });
    }
}

#[test]
fn the_plan_of_a_move_fits_a_usual_terminal() {
    let node = Node::at_work();
    let serve = "agent move anna --serve billing=1,general=2,post=3 --reason mail --yes";
    node.run(&serve.split(' ').collect::<Vec<_>>()).ok();
    node.show();
    for language in Language::ALL {
        let plan = language.within(|| plan(&node, "agent move anna olha petro --to general"));
        assert!(plan.lines().all(|line| line.width() < 80), "{plan}");
        insta::assert_snapshot!(format!("move-{}", language.code()), plan);
    }
}
