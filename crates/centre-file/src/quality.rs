//! `[[score_card]]` and `[[quality_policy]]`: how contacts are reviewed and transcribed.

use std::collections::BTreeMap;
use std::mem::take;
use std::ops::Not;

use acd::config::Object;
use acd::features::quality::{
    PhraseList, PhraseListId, PhraseSpeaker, QualityPolicy, ScoreCard, ScoreCardId, ScoreChoice,
    ScoreItem, ScoreItemId, default_policy, validate_card, validate_policy,
};
use acd::ids::{QueueId, Revision};
use acd::rejection::Rejection;
use acd::text::Label;
use acd::time::Millis;
use proto::api::v1::GetQualityConfigRequest;
use serde::{Deserialize, Serialize};

use crate::kinds::FeatureKind;
use crate::plan::refused;
use crate::reconcile::VersionedObject;
use crate::{Duration, Parsed, Text};

const WEIGHT_DEFAULT: u32 = 1;

pub(crate) const SCORE_CARD: FeatureKind = FeatureKind {
    since: acd::level::QUALITY,
    to_objects: |file| {
        let entries = file.score_cards.iter();
        entries
            .map(|it| it.to_object().map(Object::from).map_err(refused("score_card", &it.id)))
            .collect()
    },
    to_entry: |object| {
        let Object::ScoreCard(it) = object else { return None };
        toml::Table::try_from(ScoreCardEntry::from_object(it)?).ok()
    },
    conflict: |_, _| None,
    read: |cluster, linearizable| {
        Box::pin(async move {
            let cards = cluster.query(GetQualityConfigRequest { linearizable }).await?.cards;
            Ok(cards.into_iter().map(|mut it| versioned(take(&mut it.revision), it)).collect())
        })
    },
};

pub(crate) const QUALITY_POLICY: FeatureKind = FeatureKind {
    since: acd::level::QUALITY,
    to_objects: |file| {
        let entries = file.quality_policies.iter();
        entries
            .map(|it| {
                it.to_object().map(Object::from).map_err(refused("quality_policy", &it.queue))
            })
            .collect()
    },
    to_entry: |object| {
        let Object::QualityPolicy(it) = object else { return None };
        toml::Table::try_from(QualityPolicyEntry::from_object(it)?).ok()
    },
    conflict: |_, _| None,
    read: |cluster, linearizable| {
        Box::pin(async move {
            let policies = cluster.query(GetQualityConfigRequest { linearizable }).await?.policies;
            Ok(policies.into_iter().map(|mut it| versioned(take(&mut it.revision), it)).collect())
        })
    },
};

/// Pairs an object with its revision, which must not take part in a comparison with a file.
fn versioned(revision: u64, object: impl Into<Object>) -> VersionedObject {
    VersionedObject { revision: Revision(revision), whole: object.into() }
}

/// A `[[score_card]]` entry: the form on which reviewers score a contact.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ScoreCardEntry {
    pub id: Text<ScoreCardId>,
    name: Text<Label>,
    #[serde(rename = "item")]
    items: Vec<ItemEntry>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct ItemEntry {
    id: Text<ScoreItemId>,
    name: Text<Label>,
    #[serde(skip_serializing_if = "Option::is_none")]
    weight: Option<u32>,
    #[serde(default, skip_serializing_if = "Not::not")]
    critical: bool,
    #[serde(default, skip_serializing_if = "Not::not")]
    optional: bool,
    /// The points of each choice, by name. Empty means no or yes.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    points: BTreeMap<String, u32>,
}

impl ScoreCardEntry {
    pub(crate) fn to_object(&self) -> Result<ScoreCard, Rejection> {
        let items = self.items.iter().cloned().map(|item| {
            let ItemEntry { id, name, weight, critical, optional, points } = item;
            let mut choices: Vec<_> =
                points.into_iter().map(|(name, points)| ScoreChoice { name, points }).collect();
            choices.sort_by_key(|choice| choice.points);
            let (id, name, weight) = (owned(&id), owned(&name), weight.unwrap_or(WEIGHT_DEFAULT));
            ScoreItem { id, name, weight, critical, optional, choices }
        });
        let (id, name) = (owned(&self.id), owned(&self.name));
        let card = ScoreCard { id, name, items: items.collect(), revision: 0 };
        validate_card(&card).map(|()| card)
    }

    /// Returns `None` if the card has an invalid id or name, as a rejected command's may.
    pub(crate) fn from_object(card: &ScoreCard) -> Option<Self> {
        let items = card.items.iter().map(|item| {
            Some(ItemEntry {
                id: parsed(&item.id)?,
                name: parsed(&item.name)?,
                weight: non_default(item.weight, &WEIGHT_DEFAULT),
                critical: item.critical,
                optional: item.optional,
                points: item.choices.iter().map(|it| (it.name.clone(), it.points)).collect(),
            })
        });
        let items = items.collect::<Option<_>>()?;
        Some(Self { id: parsed(&card.id)?, name: parsed(&card.name)?, items })
    }
}

/// A `[[quality_policy]]` entry: the sampling, disputes and transcription of one queue.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct QualityPolicyEntry {
    pub queue: Text<QueueId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    card: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    per_agent: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    period: Option<Duration>,
    #[serde(skip_serializing_if = "Option::is_none")]
    dispute_window: Option<Duration>,
    #[serde(skip_serializing_if = "Option::is_none")]
    csat_below: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    transcript_share: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    transcript_language: Option<String>,
    #[serde(default, rename = "phrase_list", skip_serializing_if = "Vec::is_empty")]
    phrase_lists: Vec<PhraseListEntry>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct PhraseListEntry {
    id: Text<PhraseListId>,
    phrases: Vec<String>,
    /// `None` means either side.
    #[serde(skip_serializing_if = "Option::is_none")]
    speaker: Option<SpeakerEntry>,
    #[serde(default, skip_serializing_if = "Not::not")]
    missing: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum SpeakerEntry {
    Customer,
    Agent,
}

impl QualityPolicyEntry {
    pub(crate) fn to_object(&self) -> Result<QualityPolicy, Rejection> {
        let lists = self.phrase_lists.iter().cloned().map(|list| {
            let PhraseListEntry { id, phrases, speaker, missing } = list;
            let speaker = match speaker {
                None => PhraseSpeaker::Unspecified,
                Some(SpeakerEntry::Customer) => PhraseSpeaker::Customer,
                Some(SpeakerEntry::Agent) => PhraseSpeaker::Agent,
            };
            PhraseList { id: owned(&id), phrases, speaker: speaker.into(), missing }
        });
        let (default, ms) = (default_policy(), |Duration(Millis(ms))| ms);
        let policy = QualityPolicy {
            queue: owned(&self.queue),
            card: self.card.clone(),
            per_agent: self.per_agent.unwrap_or(default.per_agent),
            period_ms: self.period.map_or(default.period_ms, ms),
            dispute_window_ms: self.dispute_window.map_or(default.dispute_window_ms, ms),
            csat_below: self.csat_below,
            transcript_share: self.transcript_share.unwrap_or(default.transcript_share),
            transcript_language: self.transcript_language.clone(),
            phrase_lists: lists.collect(),
            revision: 0,
        };
        validate_policy(&policy).map(|()| policy)
    }

    /// Returns `None` if the policy has an invalid id, as a rejected command's may.
    pub(crate) fn from_object(policy: &QualityPolicy) -> Option<Self> {
        let lists = policy.phrase_lists.iter().map(|list| {
            let speaker = match list.speaker() {
                PhraseSpeaker::Unspecified => None,
                PhraseSpeaker::Customer => Some(SpeakerEntry::Customer),
                PhraseSpeaker::Agent => Some(SpeakerEntry::Agent),
            };
            let (id, phrases) = (parsed(&list.id)?, list.phrases.clone());
            Some(PhraseListEntry { id, phrases, speaker, missing: list.missing })
        });
        let (default, duration) = (default_policy(), |ms| Duration(Millis(ms)));
        Some(Self {
            queue: parsed(&policy.queue)?,
            card: policy.card.clone(),
            per_agent: non_default(policy.per_agent, &default.per_agent),
            period: non_default(policy.period_ms, &default.period_ms).map(duration),
            dispute_window: non_default(policy.dispute_window_ms, &default.dispute_window_ms)
                .map(duration),
            csat_below: policy.csat_below,
            transcript_share: non_default(policy.transcript_share, &default.transcript_share),
            transcript_language: policy.transcript_language.clone(),
            phrase_lists: lists.collect::<Option<_>>()?,
        })
    }
}

fn owned<T: Parsed>(text: &Text<T>) -> String {
    text.0.text().to_owned()
}

fn parsed<T: Parsed>(text: &str) -> Option<Text<T>> {
    T::parse(text).ok().map(Text)
}

fn non_default<T: PartialEq>(value: T, default: &T) -> Option<T> {
    (value != *default).then_some(value)
}
