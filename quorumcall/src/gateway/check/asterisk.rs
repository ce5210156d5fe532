//! Checks of the running Asterisk. They use no ARI websocket, which would displace the connector.

use std::net::IpAddr;

use i18n::tr;
use serde_json::Value;
use softphone::{ENDPOINT, SoftphoneConfig};
use telephony::{AriLogin, ari_get};

use super::network::is_local;
use super::{Finding, Status};

const SRTP_MODULE: &str = "res_srtp.so";

pub(super) async fn check(login: &AriLogin, softphone: Option<&SoftphoneConfig>) -> Vec<Finding> {
    let finding = |check, target: &str, result: Result<String, String>| {
        let result = result.map_or_else(|why| (Status::Failed, why), |found| (Status::Ok, found));
        Finding::new(check, target, result)
    };
    let version = check_version(login).await;
    let softphone = softphone.filter(|_| version.is_ok());
    let mut findings = vec![finding("asterisk", &login.address, version)];
    if let Some(softphone) = softphone {
        findings.push(finding("srtp", SRTP_MODULE, check_srtp(login).await));
        findings.push(finding("endpoint", ENDPOINT, check_endpoint(login, softphone).await));
    }
    findings
}

async fn get(login: &AriLogin, path: &str) -> Result<Option<Value>, String> {
    ari_get(login, path).await.map_err(|error| tr!("gateway-check-ari-failed", error))
}

async fn check_version(login: &AriLogin) -> Result<String, String> {
    let info = get(login, "/asterisk/info").await?;
    let info = info.ok_or_else(|| tr!("gateway-check-ari-failed", error = 404))?;
    Ok(tr!("gateway-check-ari-ok", version = info["system"]["version"].as_str().unwrap_or("?")))
}

async fn check_srtp(login: &AriLogin) -> Result<String, String> {
    match get(login, &format!("/asterisk/modules/{SRTP_MODULE}")).await? {
        Some(module) if module["status"] == "Running" => Ok(tr!("gateway-check-srtp-ok").into()),
        _ => Err(tr!("gateway-check-srtp-missing").into()),
    }
}

async fn check_endpoint(login: &AriLogin, config: &SoftphoneConfig) -> Result<String, String> {
    let mut options = Vec::new();
    for kind in ["endpoint", "aor"] {
        let path = format!("/asterisk/config/dynamic/res_pjsip/{kind}/{ENDPOINT}");
        let Some(Value::Array(found)) = get(login, &path).await? else {
            return Err(tr!("gateway-check-endpoint-missing").into());
        };
        options.extend(found);
    }
    let require = |option: &str, expected: &str, is_valid: &dyn Fn(&str) -> bool| {
        let found = options.iter().find(|found| found["attribute"] == option);
        let found = found.and_then(|found| found["value"].as_str()).unwrap_or_default();
        let mismatch = || tr!("gateway-check-endpoint-mismatch", option, found, expected);
        is_valid(found).then_some(()).ok_or_else(mismatch)
    };
    require("webrtc", "yes", &|found| matches!(found, "yes" | "true"))?;
    let contact = format!("sip:{}", config.listen);
    require("contact", &contact, &|found| found.split(';').next() == Some(&contact))?;
    // Behind NAT, the endpoint has the private address instead.
    if is_local(config.media_address) {
        let is_same = |found: &str| found.parse::<IpAddr>() == Ok(config.media_address);
        require("media_address", &config.media_address.to_string(), &is_same)?;
    }
    Ok(tr!("gateway-check-endpoint-ok", contact))
}
