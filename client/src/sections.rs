//! Session sections: the parts of an agent's desktop state that features contribute.

use std::collections::BTreeMap;

use bytes::Bytes;
use prost::{DecodeError, Message};
use proto::api::v1::desktop_event::Section;

/// The protobuf message of a session section.
pub trait SessionSection: Message + Default {
    /// The section's name in the session.
    const NAME: &'static str;
}

impl SessionSection for proto::api::v1::Availability {
    const NAME: &'static str = "availability";
}

/// The current sections of an agent's session.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sections(BTreeMap<String, Bytes>);

impl Sections {
    /// Decodes a section. One that the node has not sent is the default message.
    ///
    /// # Errors
    ///
    /// Fails if the node sent a value that is not an `S`.
    pub fn get<S: SessionSection>(&self) -> Result<S, DecodeError> {
        S::decode(self.0.get(S::NAME).cloned().unwrap_or_default())
    }

    pub(crate) fn insert(&mut self, Section { name, value }: Section) {
        self.0.insert(name, value);
    }
}

impl FromIterator<Section> for Sections {
    fn from_iter<I: IntoIterator<Item = Section>>(sections: I) -> Self {
        Self(sections.into_iter().map(|Section { name, value }| (name, value)).collect())
    }
}
