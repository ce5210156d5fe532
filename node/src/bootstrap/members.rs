//! The member list in `founding.toml` and `joined.toml`. These files are generated and should not
//! be edited by hand.

use acd::ids::NodeId;
use serde::{Deserialize, Serialize};
use toml::Spanned;

use super::InitialMember;
use crate::config::{ConfigError, ConfigSource};
use crate::identity::parse_hex;

#[derive(Serialize)]
pub(crate) struct MemberTomlRef<'a> {
    node: u64,
    site: &'a str,
    address: &'a str,
    incarnation: String,
}

impl<'a> MemberTomlRef<'a> {
    pub(crate) fn new(node: u64, site: &'a str, address: &'a str, incarnation: u128) -> Self {
        Self { node, site, address, incarnation: format_hex_id(incarnation) }
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct MemberToml {
    pub(crate) node: Spanned<u64>,
    site: Spanned<String>,
    address: Spanned<String>,
    incarnation: Spanned<String>,
}

impl MemberToml {
    /// Validates the member. `remedy` is the repair advice included in errors.
    pub(crate) fn validate(
        &self,
        source: &ConfigSource<'_>,
        remedy: &str,
    ) -> Result<InitialMember, ConfigError> {
        Ok(InitialMember {
            node: NodeId(*self.node.as_ref()),
            site: source.site(&self.site)?,
            address: source.address("address", &self.address, false)?,
            incarnation: read_hex_id(source, "incarnation", &self.incarnation, remedy)?,
        })
    }
}

/// Formats a 128-bit id as 32 hex digits.
pub(crate) fn format_hex_id(number: u128) -> String {
    format!("{number:032x}")
}

pub(crate) fn read_hex_id(
    source: &ConfigSource<'_>,
    key: &'static str,
    text: &Spanned<String>,
    remedy: &str,
) -> Result<u128, ConfigError> {
    parse_hex(text.as_ref())
        .map_err(|error| source.refuse(Some(text.span()), key, error.to_string(), remedy))
}
