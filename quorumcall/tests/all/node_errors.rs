//! A real node's errors appear in the user's language.

use test_support::ClusterPermit;

use crate::world::{World, text};

#[test]
fn command_line_translates_errors_by_id() {
    let _turn = ClusterPermit::acquire_idle();
    let world = World::bootstrap_single("node-errors");
    for (language, expected) in [
        ("en", "a what-if has at most 16 changes"),
        ("uk", "змін у сценарії може бути не більше 16"),
        ("ru", "изменений в сценарии может быть не больше 16"),
    ] {
        let args = [vec!["plan", "--lang", language], ["--aht", "+1%"].repeat(17)].concat();
        let output = world.run_as_operator(&args);
        let stderr = text(&output.stderr);
        assert!(stderr.contains(expected), "{stderr}");
    }
}
