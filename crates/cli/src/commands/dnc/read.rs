//! `quorumcall dnc check` and `quorumcall dnc list`.

use clap::Args;
use i18n::tr;
use proto::api::v1 as api;
use proto::stored::v1::DoNotCallChange;
use serde::Serialize;

use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::output::{Freshness, Printable, PropertyList, Table, left, right, time, whole};

/// The size of one number in an imported list's assets.
const HASH_BYTES: u64 = 8;

/// Arguments of `quorumcall dnc check`.
#[derive(Debug, Args)]
pub struct DncCheckArgs {
    /// Telephone number in international or national format.
    #[arg(value_name = "NUMBER")]
    pub(super) number: String,
}

/// Who changed the list, when and why.
#[derive(Debug, Serialize)]
struct ChangeRow {
    by: String,
    at_ms: u64,
    reason: Option<String>,
}

impl From<DoNotCallChange> for ChangeRow {
    fn from(DoNotCallChange { by, at_ms, reason, .. }: DoNotCallChange) -> Self {
        Self { by, at_ms, reason }
    }
}

/// The result of looking up a number.
#[derive(Debug, Serialize)]
pub(super) struct Lookup {
    /// The number in E.164.
    pub number: String,
    listed: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    marketing: bool,
    import: Option<String>,
    change: Option<ChangeRow>,
}

impl Printable for Lookup {
    fn table(&self) -> String {
        let mut facts = PropertyList::default();
        facts.fact(
            &self.number,
            if self.listed { tr!("dnc-listed") } else { tr!("dnc-not-listed") },
        );
        if self.marketing {
            facts.fact(tr!("dnc-fact-scope"), tr!("dnc-marketing-only"));
        }
        if let Some(list) = &self.import {
            facts.fact(tr!("dnc-fact-list"), list);
        }
        if let Some(ChangeRow { by, at_ms, reason }) = &self.change {
            let name = if self.listed { tr!("dnc-fact-added") } else { tr!("dnc-fact-removed") };
            facts.fact(name, format!("{}, {by}", time(*at_ms)));
            facts.fact("reason", reason.as_deref().unwrap_or("–"));
        }
        facts.text()
    }
}

pub(super) fn check(connection: &ClusterConnection, number: &str) -> Result<Lookup, Failure> {
    let api::CheckDoNotCallResponse {
        number,
        listed,
        change,
        import,
        is_marketing_only: marketing,
    } = connection.read(api::CheckDoNotCallRequest { number: number.to_owned() })?;
    if change.is_some() {
        // This response names the centre's time zone. If it fails, the time is shown in UTC.
        _ = list(connection, false);
    }
    Ok(Lookup { number, listed, marketing, import, change: change.map(Into::into) })
}

#[derive(Debug, Serialize)]
struct ImportRow {
    id: String,
    numbers: u64,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    marketing: bool,
    change: ChangeRow,
}

/// The imported lists.
#[derive(Debug, Serialize)]
pub(super) struct Imports {
    freshness: Freshness,
    imports: Vec<ImportRow>,
}

impl Imports {
    /// Returns the size of the list `id`, if it exists.
    pub fn numbers_in(&self, id: &str) -> Option<u64> {
        self.imports.iter().find(|list| list.id == id).map(|list| list.numbers)
    }
}

impl Printable for Imports {
    fn table(&self) -> String {
        let reason = left("REASON").wrappable();
        let mut table =
            Table::new([whole("ID"), right("NUMBERS"), left("CHANGED"), left("BY"), reason]);
        for ImportRow { id, numbers, marketing, change: ChangeRow { by, at_ms, reason } } in
            &self.imports
        {
            let scope = marketing.then_some(tr!("dnc-marketing-only"));
            let reason = Vec::from_iter(scope.into_iter().chain(reason.as_deref())).join(": ");
            table.row([id.clone(), numbers.to_string(), time(*at_ms), by.clone(), reason]);
        }
        format!(
            "{}{}\n\n{}",
            table.text("no imported lists"),
            tr!("dnc-list-hint"),
            self.freshness.footer()
        )
    }
}

pub(super) fn list(connection: &ClusterConnection, linearizable: bool) -> Result<Imports, Failure> {
    let response = connection.read(api::ListDoNotCallImportsRequest { linearizable })?;
    let rows = response.imports.into_iter().map(|list| ImportRow {
        id: list.id,
        marketing: list.is_marketing_only,
        numbers: list.parts.iter().map(|part| part.bytes / HASH_BYTES).sum(),
        change: list.change.unwrap_or_default().into(),
    });
    Ok(Imports { freshness: Freshness::of(response.freshness)?, imports: rows.collect() })
}
