//! Raises an alarm for a trunk that lacks the options of `gateway setup`, such as one added later.

use std::collections::HashMap;

use acd::features::service_health::ServiceKind;
use serde_json::Value;
use upstream::service_health::{FailureKind, ServiceHandle};

use super::Connector;
use super::background_requests::BackgroundResult;
use crate::ari::{Channel, ari_get, encode_segment, phone_of};

/// The endpoints from which calls have arrived, each with its alarm if it is an unsafe trunk.
#[derive(Default)]
pub(super) struct TrunkOptions(HashMap<String, Option<ServiceHandle>>);

/// Returns whether an endpoint's `options` are those of a trunk whose customers can transfer agents.
fn is_unsafe_trunk(options: &Value) -> bool {
    let value = |name: &str| {
        let option = options.as_array()?.iter().find(|option| option["attribute"] == name);
        option?["value"].as_str().filter(|value| !matches!(*value, "" | "<unknown>"))
    };
    // As in `gateway setup`, an endpoint in doubt is a phone.
    let is_trunk = value("auth").is_none()
        && value("context") != Some("from-internal")
        && (value("outbound_auth").is_some() || value("callerid").is_none());
    is_trunk && value("allow_transfer") == Some("true")
}

impl Connector {
    /// Checks the endpoint of a caller's `channel`, on its first call.
    pub(super) fn check_caller_endpoint(&mut self, channel: &Channel) {
        let checked = &mut self.trunk_options.0;
        if let Some(endpoint) = phone_of(&channel.name)
            && endpoint != crate::softphone::ENDPOINT
            && !checked.contains_key(endpoint)
        {
            checked.insert(endpoint.to_owned(), None);
            self.check_endpoint(endpoint.to_owned());
        }
    }

    /// Checks the trunks with an alarm again, and the other endpoints on their next call.
    pub(super) fn recheck_trunks(&mut self) {
        self.trunk_options.0.retain(|_, alarm| alarm.is_some());
        self.trunk_options.0.keys().for_each(|endpoint| self.check_endpoint(endpoint.clone()));
    }

    fn check_endpoint(&self, endpoint: String) {
        let login = self.context.config.asterisk.clone();
        self.spawn_request(async move {
            let name = encode_segment(&endpoint);
            let path = format!("/asterisk/config/dynamic/res_pjsip/endpoint/{name}");
            // An unreachable PBX has its own alarm.
            let options = ari_get(&login, &path).await.ok()?;
            let is_unsafe = options.as_ref().is_some_and(is_unsafe_trunk);
            Some(BackgroundResult::EndpointChecked { endpoint, is_unsafe })
        });
    }

    pub(super) fn on_endpoint_checked(&mut self, endpoint: &str, is_unsafe: bool) {
        let alarm = self.trunk_options.0.entry(endpoint.to_owned()).or_default();
        if !is_unsafe {
            *alarm = None;
        } else if alarm.is_none() {
            let why = "the trunk lets customers transfer agents; run `gateway setup` again";
            tracing::warn!(endpoint, "{why}");
            let name = format!("trunk-options:{endpoint}");
            let new = self.context.config.services.register(ServiceKind::PbxFeature, &name);
            new.report_failure(FailureKind::Rejected, why);
            new.confirm_failure();
            *alarm = Some(new);
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_a_trunk_that_allows_transfers_is_unsafe() {
        let names = ["auth", "outbound_auth", "callerid", "context", "allow_transfer"];
        for (values, expected) in [
            (["", "", "<unknown>", "from-pstn", "true"], true),
            (["", "carrier", "<0441234567>", "from-pstn", "true"], true),
            (["", "", "<unknown>", "from-pstn", "false"], false),
            (["201-auth", "201-auth", "<unknown>", "phones", "true"], false),
            (["", "", "\"Anna\" <201>", "phones", "true"], false),
            (["", "", "<unknown>", "from-internal", "true"], false),
        ] {
            let options = names.iter().zip(values);
            let options = options.map(|(name, value)| json!({ "attribute": name, "value": value }));
            assert_eq!(is_unsafe_trunk(&options.collect()), expected, "{values:?}");
        }
    }
}
