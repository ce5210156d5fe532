//! The rules for the destination and for nodes' reports, and the scopes of encrypted values.

use alloc::format;
use alloc::string::String;

use super::limits::{
    GATEWAY_TOML_BYTES_MAX, KEEP_MAX, KEEP_MIN, SERVE_TOML_BYTES_MAX, TEXT_BYTES_MAX,
};
use super::{BackupReport, BackupSettings, SiteLaunchOptions};
use crate::apply::check_range;
use crate::config::{WebUrl, limit};
use crate::features::channels::require;
use crate::ids::SiteId;
use crate::rejection::Rejection;
use crate::text::Label;
use crate::time::Millis;

/// Validates an off-site destination.
///
/// # Errors
///
/// Returns the first violated rule.
pub fn validate_settings(settings: &BackupSettings) -> Result<(), Rejection> {
    let BackupSettings { destination, endpoint, region, access_key_id, keep_ms, recordings: _ } =
        settings;
    let bucket = destination.strip_prefix("s3://");
    require(
        destination.len() <= TEXT_BYTES_MAX
            && bucket.map_or_else(
                || destination.strip_prefix('/').is_some_and(is_plain_path),
                |path| is_plain_path(path) && path.split('/').next().is_some_and(is_name),
            ),
        "the destination must be an absolute directory or s3://BUCKET[/PREFIX]",
    )?;
    require(
        bucket.is_some() || [endpoint, region, access_key_id].iter().all(|it| it.is_none()),
        "endpoint, region and access_key_id apply only to an s3:// destination",
    )?;
    // Exports and the audit log show the endpoint, so it must hold no credentials.
    require(
        endpoint.iter().all(|url| WebUrl::new(url).is_ok() && !url.contains(['@', '?', '#'])),
        "the endpoint must be a URL without credentials, such as https://s3.example",
    )?;
    require(
        region.as_deref().is_none_or(is_name),
        "the region must be a name such as eu-central-1",
    )?;
    let is_key_id =
        |id: &str| Label::new(id).is_ok() && id.bytes().all(|byte| byte.is_ascii_graphic());
    require(
        access_key_id.as_deref().is_none_or(is_key_id),
        "access_key_id must be at most 200 ASCII characters without spaces",
    )?;
    check_range("`keep` in ms", Millis(*keep_ms), KEEP_MIN, KEEP_MAX)
}

/// Returns whether `path` is relative, and has no empty, `.` or `..` segment. It may end with `/`.
fn is_plain_path(path: &str) -> bool {
    let mut segments = path.strip_suffix('/').unwrap_or(path).split('/');
    !path.contains(char::is_control) && segments.all(|it| !matches!(it, "" | "." | ".."))
}

fn is_name(name: &str) -> bool {
    (1..=255).contains(&name.len())
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._".contains(&byte))
}

/// Identifies the destination and key id for which a secret is valid. `None` for a directory, and
/// with workload identity.
pub fn secret_scope(settings: &BackupSettings) -> Option<String> {
    let BackupSettings { destination, endpoint, access_key_id, .. } = settings;
    let (endpoint, key_id) = (endpoint.as_deref().unwrap_or_default(), access_key_id.as_ref()?);
    // No channel's scope starts with a bracket.
    Some(format!("[backup]\n{destination}\n{endpoint}\n{key_id}"))
}

/// Identifies the site for which an encrypted `gateway.toml` is valid.
pub fn gateway_toml_scope(site: &str) -> String {
    format!("[gateway.toml]\n{site}")
}

/// Shortens an error to the size that a report accepts.
pub fn clip_detail(text: &str) -> String {
    text.split_at(text.floor_char_boundary(TEXT_BYTES_MAX)).0.into()
}

pub(super) fn validate_report(report: &BackupReport) -> Result<(), Rejection> {
    let failures = [&report.failure, &report.list_failure, &report.check_skipped];
    let failures = failures.into_iter().flatten().map(|it| &it.detail);
    let texts = failures.chain(report.check.iter().flat_map(|check| &check.error));
    let texts = texts.chain(report.recordings.iter().flat_map(|copies| &copies.error));
    let longest = texts.chain([&report.directory]).map(String::len).max().unwrap_or_default();
    limit("bytes of a text in a backup report", longest, TEXT_BYTES_MAX)
}

pub(super) fn validate_site_options(options: &SiteLaunchOptions) -> Result<(), Rejection> {
    /// Allows for base64, a nonce and a tag.
    const SEALED_BYTES_MAX: usize = GATEWAY_TOML_BYTES_MAX / 3 * 4 + 64;
    let SiteLaunchOptions { site, profile, serve_toml, sealed_gateway_toml } = options;
    SiteId::new(site)?;
    profile.as_deref().map(Label::new).transpose()?;
    limit("bytes of a site's options", serve_toml.len(), SERVE_TOML_BYTES_MAX)?;
    let sealed_bytes = sealed_gateway_toml.as_ref().map_or(0, String::len);
    limit("bytes of a site's options", sealed_bytes, SEALED_BYTES_MAX)
}
