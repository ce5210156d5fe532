//! List and do-not-call assets.

use std::collections::BTreeMap;

use acd::asset::Asset;
use acd::command::ClusterCommand;
use acd::features::do_not_call::{DoNotCallCommand, hash_number};
use acd::ids::ImportId;
use dialler::do_not_call::{DoNotCallIndex, encode_archive, encode_part};
use dialler::list::{Eraser, validate};
use proto::erased::hashed;
use proto::stored::v1::{CallListRows, DialMode};

use crate::simulation::{ASSET, Simulation, list, settings};

#[test]
fn part_with_an_undiallable_row_is_rejected() {
    assert_eq!(validate(&list(2)), Ok(()));
    let damage: [fn(&mut CallListRows); 4] = [
        |part| part.rows[0].number = "112".into(),
        |part| part.rows[0].time_zone = "Kyiv".into(),
        |part| part.rows[0].values.push("surplus".into()),
        |part| (part.columns, part.rows[0].values) = (vec!["callback".into()], vec!["112".into()]),
    ];
    for damage in damage {
        let mut part = list(1);
        damage(&mut part);
        assert!(validate(&part).is_err(), "{part:?}");
    }
}

#[test]
fn rows_are_erased_by_number_or_customer_id() {
    let mut rows = CallListRows { columns: vec!["customer".into()], ..list(3) };
    rows.rows.iter_mut().for_each(|row| row.values.push(format!("crm-{}", row.line)));
    let mut sim = Simulation::new(1, 1, settings(DialMode::Preview), &rows);
    let customers = vec![hashed(7, &rows.rows[0].number), hashed(7, "crm-2")];
    sim.apply(
        "admin",
        ClusterCommand::Erase { key: 7, customers, recordings: vec![], contacts: vec![] },
    )
    .unwrap();
    assert!(Eraser::new(&sim.centre, sim.campaign()).apply(&mut rows));
    let left: Vec<_> = rows.rows.iter().map(|row| row.number.clone() + &row.values[0]).collect();
    assert_eq!(left, ["", "+380320000001crm-1", ""]);
}

#[test]
fn archiving_changes_no_lookup() {
    let mut sim = Simulation::new(1, 1, settings(DialMode::Preview), &list(1));
    let numbers = ["+380320000001", "+380320000002", "+380320000003", "+380320000004"];
    let [reimported, removed, added, _] = numbers.map(|number| hash_number(7, number));
    let mut contents =
        BTreeMap::from([(ASSET, encode_part(7, &[380_320_000_002, 380_320_000_001]).unwrap())]);
    sim.apply("node-1", DoNotCallCommand::SetKey { key: 7 }).unwrap();
    for command in [
        DoNotCallCommand::Remove { hash: reimported },
        DoNotCallCommand::Import { list: ImportId::new("registry").unwrap(), parts: vec![ASSET] },
        DoNotCallCommand::Remove { hash: removed },
        DoNotCallCommand::Add { hash: added },
    ] {
        sim.apply("admin", command).unwrap();
    }
    let look_up = |sim: &Simulation, contents: &BTreeMap<_, _>| {
        let index =
            DoNotCallIndex::new(sim.centre.do_not_call().unwrap().clone(), contents.clone())
                .unwrap();
        let rejected =
            numbers.map(|it| sim.centre.screen_number(it, Some(index.screen(it, false))).is_err());
        let found = numbers.map(|number| index.check(number, sim.centre.recent_do_not_call()));
        assert_eq!(
            [rejected, found.each_ref().map(|it| it.listed)],
            [[true, false, true, false]; 2]
        );
        found
    };
    let before = look_up(&sim, &contents);
    let (content, through) = encode_archive(sim.centre.recent_do_not_call());
    let (archive, assets_revision) =
        (Asset { bytes: 1, ..ASSET }, sim.centre.do_not_call().unwrap().assets_revision);
    contents.insert(archive, content);
    sim.apply("node-1", DoNotCallCommand::Archive { assets_revision, through, archive }).unwrap();
    assert!(sim.centre.recent_do_not_call().is_empty());
    assert_eq!(look_up(&sim, &contents), before);
}
