use quorumcall_proto::{island_authority, island_of};

#[test]
fn island_authority_round_trips_and_others_do_not_parse() {
    for epoch in [1, 0x0123_4567_89ab_cdef, u64::MAX] {
        assert_eq!(island_of(&island_authority(epoch)), Some(epoch));
    }
    let node = "kyiv-1.example:7400";
    let others =
        [node, "nodes.12ab.quorumcall.internal", "island-x.quorumcall.internal", "island-1", ""];
    assert!(others.iter().all(|authority| island_of(authority).is_none()));
}
