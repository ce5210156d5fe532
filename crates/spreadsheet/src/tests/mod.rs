//! Tests of the reader, on files that the tests write.

mod strikes;
mod text;
mod workbooks;
mod writers;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use crate::{Mapping, Row, TableFile};

fn open(bytes: &[u8]) -> Result<TableFile<'_>, String> {
    let mut file = TableFile::open(bytes, &Mapping::default(), &[])?;
    file.choose_separator(|sample| Some(sample.first()?.cells.len()));
    Ok(file)
}

fn rows(bytes: impl AsRef<[u8]>) -> Result<Vec<Row>, String> {
    open(bytes.as_ref())?.sample(0)
}

/// Returns each row of the first sheet as `NUMBER: CELL|CELL`, followed by its flags.
fn lines(bytes: impl AsRef<[u8]>) -> Vec<String> {
    let line = |row: &Row| {
        let flags =
            row.damage.map(|it| it.id()).into_iter().chain(row.is_hidden.then_some("hidden"));
        flags.fold(format!("{}: {}", row.number, row.cells.join("|")), |line, flag| {
            line + " !" + flag
        })
    };
    rows(bytes).unwrap().iter().map(line).collect()
}

fn seeded(cases: u32) -> ProptestConfig {
    ProptestConfig {
        cases,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..Default::default()
    }
}

#[test]
fn one_table_is_read_alike_in_every_format() {
    let cell = "[a-zа-я0-9+\"<&]([a-zа-я0-9 ,;|\t\n\"<&]{0,10}[a-z\"])?";
    proptest!(seeded(64), |(body in vec(vec(cell, 3), 1..8))| {
        let mut table = vec![["Номер телефону", "Прізвище клієнта", "Примітка"].map(String::from).to_vec()];
        table.extend(body);
        for (form, bytes) in writers::all_forms(&table).iter().enumerate() {
            let rows = rows(bytes).unwrap();
            prop_assert!(rows.iter().all(|row| row.damage.is_none()), "form {}", form);
            prop_assert_eq!(&rows.into_iter().map(|row| row.cells).collect::<Vec<_>>(), &table, "form {}", form);
        }
    });
}

#[test]
fn invalid_mapping_lists_the_choices() {
    let error = |mapping| TableFile::open(&writers::ods(""), &mapping, &["number"]).err().unwrap();
    assert!(
        error(Mapping { columns: vec!["a=phone".into()], ..Mapping::default() })
            .ends_with("number, ignored")
    );
    assert!(
        error(Mapping { sheets: vec!["3".into()], ..Mapping::default() }).ends_with("Main, Draft")
    );
    assert!(
        error(Mapping { encoding: Some("ansi".into()), ..Mapping::default() })
            .contains("windows-1251")
    );
}
