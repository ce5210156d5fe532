//! `quorumcall customer export`.

use clap::Args;
use client::customer_export::{CustomerExport, ExportGap};
use i18n::tr;
use serde::Serialize;

use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::options::values::parse_customer;
use crate::options::{Options, ReadArgs};
use crate::output::{Freshness, to_json};
use crate::terminal::Terminal;

/// Arguments of `quorumcall customer export`.
#[derive(Debug, Args)]
pub struct CustomerExportArgs {
    /// Phone number (+380441234567), or the customer id assigned by the ingress.
    #[arg(value_name = "CUSTOMER", value_parser = parse_customer)]
    pub customer: String,
    /// Export even if some data is missing.
    #[arg(long)]
    pub allow_incomplete: bool,
    /// Read options.
    #[command(flatten)]
    pub read: ReadArgs,
}

/// An export, with the fields that every list of contacts has.
#[derive(Serialize)]
struct ExportOutput {
    freshness: Freshness,
    deleted_before_ms: Option<u64>,
    more: bool,
    #[serde(flatten)]
    export: CustomerExport,
}

pub(super) fn run(
    options: &Options,
    CustomerExportArgs { customer, allow_incomplete, read }: &CustomerExportArgs,
    terminal: &mut dyn Terminal,
) -> Result<String, Failure> {
    let mut export = ClusterConnection::open(options)?.request(|client| async move {
        CustomerExport::read(&client, None, customer, read.linearizable).await
    })?;
    let gaps: Vec<_> = export.gaps.iter().copied().map(describe_gap).collect();
    if export.incomplete && !allow_incomplete {
        return Err(Failure::new(
            ErrorCode::ExportIncomplete,
            tr!("export-not-written"),
            gaps.join("; "),
            tr!("export-gaps-remedy"),
        ));
    }
    for gap in gaps {
        terminal.say(gap);
    }
    if !export.unverified.contacts.is_empty() || !export.unverified.live.is_empty() {
        terminal.say(tr!("export-has-unverified"));
    }
    let freshness = Freshness::of(export.freshness.take())?;
    to_json(&ExportOutput { freshness, deleted_before_ms: None, more: false, export })
}

fn describe_gap(gap: ExportGap) -> &'static str {
    match gap {
        ExportGap::Records => tr!("export-gap-records"),
        ExportGap::Scope => tr!("export-gap-scope"),
        ExportGap::Transcripts => tr!("export-gap-transcripts"),
        ExportGap::CampaignRows => tr!("export-gap-campaign-rows"),
        ExportGap::ReviewComments => tr!("export-gap-review-comments"),
        ExportGap::CountryCode => tr!("export-gap-country-code"),
        ExportGap::Files => tr!("export-gap-files"),
    }
}

#[cfg(test)]
mod tests {
    use test_node::TestNode;

    use crate::testing::RunCli;

    #[test]
    fn empty_export_of_a_national_number_fails_without_a_country() {
        let node = TestNode::start();
        for national in ["0671234567", "(067) 123-45-67", "380671234567"] {
            let failed = node.run(&["customer", "export", national]);
            assert_eq!(failed.error(), "E-EXPORT-INCOMPLETE");
            assert!(failed.err.contains("country code"), "{}", failed.err);
        }
        let accepted = node.run(&["customer", "export", "0671234567", "--allow-incomplete"]);
        assert_eq!(accepted.assert_ok().json()["gaps"], serde_json::json!(["country-code"]));
        for exact in ["+380671234567", "C-1234567", "1234"] {
            node.run(&["customer", "export", exact]).assert_ok();
        }
    }
}
