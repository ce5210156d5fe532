//! Writes `node.toml`.

use std::fmt::{self, Write};

use super::{EventSettings, Limits, LogSettings, MetricsSettings, NodeConfig, Timing};

/// Formats `text` as a TOML string.
fn to_toml_string(text: &str) -> String {
    toml::Value::String(text.to_owned()).to_string()
}

pub(super) fn to_toml(config: &NodeConfig) -> String {
    let mut text = String::new();
    // Writing to a string cannot fail.
    write(config, &mut text).expect("writing to a String cannot fail");
    text
}

fn write(config: &NodeConfig, out: &mut String) -> fmt::Result {
    writeln!(out, "# Node configuration. Restart the node after changing this file.")?;
    writeln!(out, "node = {} # node id; must not be changed", config.node.0)?;
    writeln!(out, "site = {}", to_toml_string(config.site.as_str()))?;
    writeln!(out, "listen = {} # address to listen on", to_toml_string(&config.listen))?;
    writeln!(
        out,
        "address = {} # address advertised to peers and clients",
        to_toml_string(&config.address)
    )?;
    if let Some(source) = config.source {
        let source = to_toml_string(&source.to_string());
        writeln!(out, "source = {source} # source address for outgoing connections")?;
    }
    if let Some(data) = config.data.to_str().filter(|data| !data.is_empty()) {
        writeln!(out, "data = {}", to_toml_string(data))?;
    }
    if let Some(dir) = config.recordings_dir.as_ref().and_then(|dir| dir.to_str()) {
        writeln!(out, "recordings_dir = {}", to_toml_string(dir))?;
    }
    if !config.default_holder {
        writeln!(out, "default_holder = false")?;
    }
    if let Some(dir) = config.backups_dir.as_ref().and_then(|dir| dir.to_str()) {
        writeln!(out, "backups_dir = {}", to_toml_string(dir))?;
    }
    if let Some(threads) = config.threads {
        writeln!(out, "threads = {threads}")?;
    }
    let Timing { rtt_ms, heartbeat_ms, election_ms: (shortest, longest) } = config.timing;
    match config.timing.profile() {
        Some(profile) => writeln!(
            out,
            "profile = {} # for round-trip times of up to {rtt_ms} ms; must be the same on all \
             nodes",
            to_toml_string(profile.keyword())
        )?,
        None => writeln!(
            out,
            "\n[timing]\nrtt_ms = {rtt_ms}\nheartbeat_ms = {heartbeat_ms}\n\
             election_ms = [{shortest}, {longest}]"
        )?,
    }
    let LogSettings { snapshot_after_bytes, kept_entries } = config.log;
    if config.log != LogSettings::default() {
        writeln!(out, "\n[log]")?;
        writeln!(out, "snapshot_after_bytes = {snapshot_after_bytes}")?;
        writeln!(out, "kept_entries = {kept_entries}")?;
    }
    if config.events != EventSettings::default() {
        let EventSettings { keep_hours, keep_bytes } = config.events;
        writeln!(out, "\n[events]\nkeep_hours = {keep_hours}\nkeep_bytes = {keep_bytes}")?;
    }
    if config.limits != Limits::default() {
        let Limits {
            inbound_commands,
            inbound_bytes,
            batch_commands,
            batch_bytes,
            batches_in_flight,
            watch_events,
        } = config.limits;
        writeln!(out, "\n[limits]")?;
        writeln!(out, "inbound_commands = {inbound_commands}")?;
        writeln!(out, "inbound_bytes = {inbound_bytes}")?;
        writeln!(out, "batch_commands = {batch_commands}")?;
        writeln!(out, "batch_bytes = {batch_bytes}")?;
        writeln!(out, "batches_in_flight = {batches_in_flight}")?;
        writeln!(out, "watch_events = {watch_events}")?;
    }
    if let Some(MetricsSettings { listen }) = &config.metrics {
        writeln!(out, "\n[metrics]\nlisten = {}", to_toml_string(listen))?;
    }
    Ok(())
}
