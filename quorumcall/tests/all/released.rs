//! Compatibility tests: opens data stored by earlier releases and replays their commands.
//!
//! `tests/released` holds an archive for each release, named by commit. It has the data directories
//! of a three-node cluster in `cluster`, and the release's CLI output in `said`. The `-island`
//! archives hold the same clusters, stopped in island mode. `ask-again` records more output.
//!
//! Output must equal the release's, except for the fields in `tests/released/exemptions`. The tests
//! run at a fixed date (see [`environment`]), so the fixtures do not expire.

mod backup;
mod campaigns;
mod cli_output;
mod cluster;
mod columns;
mod customer_data;
mod daemon_output;
mod environment;
mod exemptions;
mod facts;
mod files;
mod formats;
mod http;
mod http_clients;
mod islands;
mod json_diff;
mod keys;
mod level_2;
mod level_3;
mod level_4;
mod level_5;
mod level_6;
mod normalise;
mod provider;
mod recordings;
mod replies;
mod rollback;
mod s3;
mod served;

pub use self::columns::has_columns;
pub use self::keys::check_keys;

const DIR: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released");

fn read_fixture(name: &str) -> String {
    std::fs::read_to_string(format!("{DIR}/{name}")).expect("a list")
}
