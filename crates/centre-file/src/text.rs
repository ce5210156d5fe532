//! Scalar values in a centre file: ids, labels, keywords and instants.

use acd::PromptId;
use acd::channel::{Channel, Medium};
use acd::config::{ChoiceKey, Language, PastFor, PhoneName, Strategy, WebUrl};
use acd::features::channels::ChannelId;
use acd::features::ivr::{AttributeName, Extension, FlowId, StepId};
use acd::features::quality::{PhraseListId, ScoreCardId, ScoreItemId};
use acd::features::scripts::{ScriptId, ScriptText};
use acd::ids::{
    AgentId, CalendarId, CampaignId, ChoiceId, PrincipalId, QueueId, SiteId, SkillId, TeamId,
};
use acd::rejection::Rejection;
use acd::roles::Role;
use acd::text::Label;
use acd::time::LogTime;
use i18n::{format_rejection, localise_static, tr};
use serde::de::{Deserialize, Deserializer, Error as _};
use serde::ser::{Error as _, Serialize, Serializer};

/// A value parsed with the state machine's own validation rules.
pub trait Parsed: Sized {
    /// A description of the valid syntax, for error messages.
    const FORM: &'static str;

    fn parse(text: &str) -> Result<Self, Rejection>;

    fn text(&self) -> &str;
}

const SLUG_FORM: &str =
    "up to 63 characters from a-z, 0-9, '.', '_' and '-', starting with a letter or digit";

macro_rules! parsed {
    ($form:expr => $($name:ident),*) => {
        $(impl Parsed for $name {
            const FORM: &'static str = $form;

            fn parse(text: &str) -> Result<Self, Rejection> {
                Self::new(text)
            }

            fn text(&self) -> &str {
                self.as_str()
            }
        })*
    };
}
parsed!(SLUG_FORM => AgentId, CalendarId, ChoiceId, PrincipalId, QueueId, SiteId, SkillId, TeamId);
parsed!(SLUG_FORM => FlowId, StepId);
parsed!(SLUG_FORM => CampaignId, ChannelId, ScriptId);
parsed!("up to 2,000 bytes of plain text" => ScriptText);
parsed!("a link such as https://wiki.example.com/refunds" => WebUrl);
parsed!("1 to 64 characters from A-Z, a-z, 0-9, '.', '_' and '-'" => AttributeName);
parsed!("1 to 32 characters from 0-9, '+', '*' and '#'" => Extension);
parsed!(SLUG_FORM => PromptId);
parsed!(SLUG_FORM => PhraseListId, ScoreCardId, ScoreItemId);
parsed!("1 to 4 digits" => ChoiceKey);
parsed!("a language code, such as \"uk\" or \"pt-BR\"" => Language);
parsed!("1 to 200 bytes without control characters" => Label);
parsed!("1 to 64 characters from A-Z, a-z, 0-9, '.', '_', '-', '+', '*' and '#'" => PhoneName);

/// An id or label that is read from a string and validated.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Text<T>(pub T);

impl<T: Parsed> Serialize for Text<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.0.text())
    }
}

impl<'de, T: Parsed> Deserialize<'de> for Text<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        T::parse(&text).map(Self).map_err(|why| {
            let (why, form) = (format_rejection(&why), localise_static(T::FORM));
            D::Error::custom(tr!("config-invalid-format", why, form))
        })
    }
}

/// An enum whose values are written as keywords.
pub trait Keyword: Copy + PartialEq + 'static {
    /// The name of this kind of value, for error messages.
    const KIND: &'static str;
    /// All keywords and their values.
    const KEYWORDS: &'static [(&'static str, Self)];
}

impl Keyword for Channel {
    const KIND: &'static str = "channel";
    const KEYWORDS: &'static [(&'static str, Self)] = &[
        ("voice", Self::Voice),
        ("chat", Self::Chat),
        ("email", Self::Email),
        ("message", Self::Message),
        ("callback", Self::Callback),
    ];
}

impl Keyword for Medium {
    const KIND: &'static str = "medium";
    const KEYWORDS: &'static [(&'static str, Self)] = &[
        ("voice", Self::Voice),
        ("chat", Self::Chat),
        ("email", Self::Email),
        ("message", Self::Message),
    ];
}

impl Keyword for Strategy {
    const KIND: &'static str = "strategy";
    const KEYWORDS: &'static [(&'static str, Self)] = &[
        ("longest-idle", Self::LongestIdle),
        ("least-occupied", Self::LeastOccupied),
        ("most-skilled", Self::MostSkilled),
        ("round-robin", Self::RoundRobin),
    ];
}

impl Keyword for PastFor {
    const KIND: &'static str = "agent group";
    const KEYWORDS: &'static [(&'static str, Self)] =
        &[("queue", Self::Queue), ("everybody", Self::Everybody), ("nobody", Self::Nobody)];
}

impl Keyword for Role {
    const KIND: &'static str = "assignable role";
    /// The keyword of each assignable role. Excludes `node` and `agent`, which are implied by
    /// cluster membership and by the roster.
    const KEYWORDS: &'static [(&'static str, Self)] = &[
        ("viewer", Self::Viewer),
        ("supervisor", Self::Supervisor),
        ("operator", Self::Operator),
        ("admin", Self::Admin),
        ("ingress", Self::Ingress),
        ("gateway", Self::Gateway),
        ("listener", Self::Listener),
        ("wallboard", Self::Wallboard),
    ];
}

/// A value serialised as its keyword.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Named<T>(pub T);

impl<T: Keyword> Serialize for Named<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let word = T::KEYWORDS.iter().find(|(_, value)| *value == self.0);
        let (word, _) = word.ok_or_else(|| S::Error::custom(format!("not a {}", T::KIND)))?;
        serializer.serialize_str(word)
    }
}

impl<'de, T: Keyword> Deserialize<'de> for Named<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        let found = T::KEYWORDS.iter().find(|(word, _)| *word == text);
        found.map(|(_, value)| Self(*value)).ok_or_else(|| {
            let keywords: Vec<_> = T::KEYWORDS.iter().map(|(word, _)| *word).collect();
            let (text, kind, keywords) =
                (format!("{text:?}"), localise_static(T::KIND), keywords.join(", "));
            D::Error::custom(tr!("config-invalid-keyword", text, kind, words = keywords))
        })
    }
}

/// An instant, written as RFC 3339 in UTC: `1999-02-01T07:00:00Z`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Instant(pub LogTime);

impl Serialize for Instant {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let ms = i64::try_from(self.0.0).map_err(S::Error::custom)?;
        let at = jiff::Timestamp::from_millisecond(ms).map_err(S::Error::custom)?;
        serializer.collect_str(&at)
    }
}

impl<'de> Deserialize<'de> for Instant {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        let at = text.parse::<jiff::Timestamp>().ok();
        let ms = at.and_then(|at| u64::try_from(at.as_millisecond()).ok());
        ms.map(|ms| Self(LogTime(ms))).ok_or_else(|| {
            D::Error::custom(tr!("config-invalid-timestamp", text = format!("{text:?}")))
        })
    }
}
