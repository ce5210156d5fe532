//! `quorumcall webhook lookup-secret`.

use proto::api::v1 as api;
use serde::Serialize;

use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::options::Options;
use crate::output::{Printable, print};

#[derive(Serialize)]
struct LookupSecret {
    secret: String,
}

impl Printable for LookupSecret {
    fn table(&self) -> String {
        format!("{}\n", self.secret)
    }
}

pub(super) fn run(
    options: &Options,
    connection: &ClusterConnection,
) -> Result<CommandOutput, Failure> {
    let api::LookupSecret { secret } = connection
        .request(|client| async move { client.ask(api::GetLookupSecretRequest {}).await })?;
    print(&LookupSecret { secret }, options.output).map(CommandOutput::from)
}
