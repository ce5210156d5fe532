//! Agent scripts. They are changed with configuration commands.

use proto::api::v1 as api;
use proto::api::v1::scripts_client::ScriptsClient;

use super::level_5::unary_calls;
use crate::connection::response_freshness::Fresh;
use crate::secrets::bearer::on_behalf_of;

unary_calls! {
    ScriptsClient;
    read_fresh list_scripts(api::ListScriptsRequest, 0) -> api::ListScriptsResponse;
}

impl Fresh for api::ListScriptsResponse {
    fn freshness(&self) -> Option<&api::Freshness> {
        self.freshness.as_ref()
    }
}
