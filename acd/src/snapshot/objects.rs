//! Snapshot encoding of globals, sites, ingress streams and configured objects.

use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;

use proto::stored::v1;

use super::{Globals, decode_optional_unbounded_time, decode_unbounded_time, members};
use crate::audit_log::AuditTrail;
use crate::catalogue::{CalendarEntry, Skill};
use crate::codec::command::{limited_contact_ids, limited_recordings};
use crate::codec::stored::{Stored, malformed, missing_oneof, required, stored_messages};
use crate::config::{
    Calendar, CallbackRules, Provider, QueueConfig, RecordingRules, Retention, ScreenPopRules,
    Settings, SiteConfig, limit, normalise_customer_attributes,
};
use crate::erasure::Erasure;
use crate::event::SiteState;
use crate::ids::{NodeId, PrincipalId, Revision, Seq};
use crate::limits;
use crate::queue::{Closure, Queue, SiteCredit, config_hash};
use crate::rejection::Rejection;
use crate::roles::Principal;
use crate::scope::Scope;
use crate::site::{CutOff, Drain, Rescue, Site};
use crate::text::Label;
use crate::time::{Clocks, LogTime, Millis};

// -- Globals --------------------------------------------------------------------------------------

impl Stored<v1::Centre> for Globals {
    fn to_stored(&self) -> v1::Centre {
        let Self {
            cluster,
            feature_level,
            replay,
            clocks: Clocks { now, gaps },
            last_seq,
            last_node,
            members_revision,
            tokens,
            recovery,
            settings,
            settings_revision,
            retention,
            provider,
            customer_attributes,
            settings_options,
            audit_trail,
            erasure_key,
            lookup_key,
            checkpoint,
            island,
        } = self;
        v1::Centre {
            cluster: cluster.to_stored(),
            version: *feature_level,
            replay: *replay,
            now_ms: now.0,
            gaps_ms: gaps.0,
            last_seq: last_seq.0,
            last_node: *last_node,
            settings: settings.to_stored(),
            settings_revision: settings_revision.0,
            checkpoint: checkpoint
                .map(|(index, hash)| v1::Checkpoint { index, hash: hash.to_stored() }),
            tokens: tokens.values().map(Stored::to_stored).collect(),
            members_revision: members_revision.0,
            recovery: recovery.to_stored(),
            retention: (*retention != Retention::default()).then(|| retention.to_stored()),
            erasure_key: erasure_key.to_stored(),
            lookup_key: lookup_key.to_stored(),
            provider: provider.to_stored(),
            customer_attributes: customer_attributes.to_stored(),
            settings_options: settings_options.to_stored(),
            trail: (*audit_trail != AuditTrail::default()).then(|| audit_trail.to_stored()),
            island: island.to_stored(),
        }
    }

    fn from_stored(stored: v1::Centre, at: &'static str) -> Result<Self, Rejection> {
        let v1::Centre {
            cluster,
            version: feature_level,
            replay,
            now_ms,
            gaps_ms,
            last_seq,
            last_node,
            settings,
            settings_revision,
            checkpoint,
            tokens,
            members_revision,
            recovery,
            retention,
            erasure_key,
            lookup_key,
            provider,
            customer_attributes,
            settings_options,
            trail: audit_trail,
            island,
        } = stored;
        let checkpoint = match checkpoint {
            None => None,
            Some(v1::Checkpoint { index, hash }) => {
                Some((index, u128::from_stored(hash, "Checkpoint.hash")?))
            }
        };
        if feature_level > limits::CLUSTER_VERSION_MAX {
            let supported = limits::CLUSTER_VERSION_MAX;
            return Err(Rejection::RulesUnknown { version: feature_level, known: supported });
        }
        let settings: Settings = Stored::from_stored(settings, "Centre.settings")?;
        let retention: Option<Retention> = Stored::from_stored(retention, "Centre.retention")?;
        let provider: Option<Provider> = Stored::from_stored(provider, "Centre.provider")?;
        let audit_trail: Option<AuditTrail> = Stored::from_stored(audit_trail, "Centre.trail")?;
        let customer_attributes: Vec<Label> =
            Stored::from_stored(customer_attributes, "Centre.customer_attributes")?;
        Ok(Self {
            cluster: Stored::from_stored(cluster, at)?,
            feature_level,
            replay,
            clocks: Clocks { now: LogTime(now_ms), gaps: Millis(gaps_ms) },
            last_seq: Seq(last_seq),
            last_node,
            members_revision: Revision(members_revision),
            tokens: members::read_tokens(tokens, Seq(last_seq), NodeId(last_node))?,
            recovery: Stored::from_stored(recovery, "Centre.recovery")?,
            settings: settings.normalise()?,
            settings_revision: Revision(settings_revision),
            retention: retention.unwrap_or_default().normalise()?,
            provider: provider.map(Provider::normalise).transpose()?,
            customer_attributes: normalise_customer_attributes(customer_attributes)?,
            settings_options: Stored::from_stored(settings_options, "Centre.settings_options")?,
            audit_trail: audit_trail.unwrap_or_default(),
            erasure_key: Stored::from_stored(erasure_key, "Centre.erasure_key")?,
            lookup_key: Stored::from_stored(lookup_key, "Centre.lookup_key")?,
            checkpoint,
            island: Stored::from_stored(island, "Centre.island")?,
        })
    }
}

stored_messages! {
    Erasure { customer, index, recordings => limited_recordings, contacts => limited_contact_ids }
}

// -- Sites ----------------------------------------------------------------------------------------

stored_messages! {
    Drain {
        callback, force, deadline_passed, expired, off_duty, finished, has_pbx;
        deadline as deadline_ms => decode_unbounded_time,
        expiry as expiry_ms => decode_unbounded_time,
    }
    CutOff { site; until as until_ms => decode_unbounded_time }
    Rescue {
        started;
        until as until_ms => decode_unbounded_time,
        due as due_ms => decode_optional_unbounded_time,
    }
}

impl Stored<v1::Site> for Site {
    fn to_stored(&self) -> v1::Site {
        // No `..` here or below, so that a new field must be explicitly stored or rebuilt.
        let Self {
            config,
            seq,
            revision,
            state,
            silent,
            drain,
            cut_off,
            calls_over,
            island_until,
            rescue,
            metrics,
            options,
            engaged: _,
        } = self;
        v1::Site {
            config: config.to_stored(),
            seq: seq.0,
            revision: revision.0,
            state: state.to_stored(),
            silent: *silent,
            drain: drain.to_stored(),
            cut_off: cut_off.to_stored(),
            calls_over_ms: calls_over.map(|at| at.0),
            island_until_ms: island_until.map(|at| at.0),
            rescue: rescue.to_stored(),
            metrics: metrics.to_stored(),
            options: options.to_stored(),
        }
    }

    fn from_stored(stored: v1::Site, at: &'static str) -> Result<Self, Rejection> {
        let v1::Site {
            config,
            seq,
            revision,
            state,
            silent,
            drain,
            cut_off,
            calls_over_ms,
            island_until_ms,
            rescue,
            metrics,
            options,
        } = stored;
        let config: SiteConfig = Stored::from_stored(config, "Site.config")?;
        Ok(Self {
            config: config.normalise()?,
            seq: Seq(seq),
            revision: Revision(revision),
            state: Stored::from_stored(state, "Site.state")?,
            silent,
            drain: Stored::from_stored(drain, at)?,
            cut_off: checked_link_failures(Stored::from_stored(cut_off, "Site.cut_off")?)?,
            calls_over: calls_over_ms.map(LogTime),
            island_until: island_until_ms.map(LogTime),
            rescue: Stored::from_stored(rescue, at)?,
            metrics: Stored::from_stored(metrics, "Site.metrics")?,
            options: Stored::from_stored(options, "Site.options")?,
            engaged: 0,
        })
    }
}

fn checked_link_failures(list: Vec<CutOff>) -> Result<Vec<CutOff>, Rejection> {
    limit("sites that cannot be reached", list.len(), limits::SITES_MAX)?;
    match list.is_sorted_by(|a, b| a.site < b.site) {
        true => Ok(list),
        false => Err(malformed("Site.cut_off is not in the order of sites".into())),
    }
}

impl Stored<v1::SiteState> for SiteState {
    fn to_stored(&self) -> v1::SiteState {
        use v1::site_state as wire;
        let state = match self {
            Self::Active => wire::State::Active(wire::Active {}),
            Self::Suspect => wire::State::Suspect(wire::Suspect {}),
            Self::Lost => wire::State::Lost(wire::Lost {}),
            Self::Returning { until } => {
                wire::State::Returning(wire::Returning { until_ms: until.map(|t| t.0) })
            }
            Self::Draining => wire::State::Draining(wire::Draining {}),
            Self::Drained => wire::State::Drained(wire::Drained {}),
        };
        v1::SiteState { state: Some(state) }
    }

    fn from_stored(stored: v1::SiteState, _: &'static str) -> Result<Self, Rejection> {
        use v1::site_state as wire;
        Ok(match stored.state.ok_or_else(|| missing_oneof("SiteState.state"))? {
            wire::State::Active(wire::Active {}) => Self::Active,
            wire::State::Suspect(wire::Suspect {}) => Self::Suspect,
            wire::State::Lost(wire::Lost {}) => Self::Lost,
            wire::State::Returning(wire::Returning { until_ms }) => {
                Self::Returning { until: until_ms.map(LogTime) }
            }
            wire::State::Draining(wire::Draining {}) => Self::Draining,
            wire::State::Drained(wire::Drained {}) => Self::Drained,
        })
    }
}
required!(SiteState);

pub(super) fn write_ingress(principal: &PrincipalId, nodes: &[NodeId]) -> v1::Ingress {
    let nodes = nodes.iter().map(|node| node.0).collect();
    v1::Ingress { principal: principal.to_stored(), nodes }
}

pub(super) fn read_ingress(stored: v1::Ingress) -> Result<(PrincipalId, Vec<NodeId>), Rejection> {
    let v1::Ingress { principal, nodes } = stored;
    if !nodes.is_sorted_by(|a, b| a < b) {
        return Err(malformed("Ingress.nodes do not rise".into()));
    }
    Ok((PrincipalId::new(&principal)?, nodes.into_iter().map(NodeId).collect()))
}

// -- Configured objects ---------------------------------------------------------------------------

stored_messages! {
    Skill { id, name, revision, options }
    CalendarEntry {
        config => Calendar::normalise, seq, revision, options;
        alarm as alarm_ms => decode_optional_unbounded_time
    }
    Principal { id, roles, site, revision, scope => normalised_scope, options }
    Closure { ; until as until_ms => decode_unbounded_time }
    SiteCredit { site, credit }
}

fn normalised_scope(scope: Option<Box<Scope>>) -> Result<Option<Box<Scope>>, Rejection> {
    let scope = scope.map(|scope| scope.normalise()).transpose()?;
    Ok(scope.filter(|scope| !scope.is_everything()).map(Box::new))
}

impl Stored<i64> for i64 {
    fn to_stored(&self) -> i64 {
        *self
    }

    fn from_stored(stored: i64, _: &'static str) -> Result<Self, Rejection> {
        Ok(stored)
    }
}

impl Stored<v1::Queue> for Queue {
    fn to_stored(&self) -> v1::Queue {
        let Self {
            config,
            config_hash: _,
            seq,
            revision,
            closure,
            credits,
            current_site,
            callbacks,
            recording,
            card: screen_pop,
            options,
            treatment,
            metrics,
            outgoing,
            length: _,
            contacts: _,
        } = self;
        v1::Queue {
            config: (**config).to_stored(),
            seq: seq.0,
            revision: revision.0,
            closure: closure.to_stored(),
            credits: credits.to_stored(),
            current_site: current_site.to_stored(),
            metrics: metrics.to_stored(),
            callbacks: (*callbacks != CallbackRules::default()).then(|| callbacks.to_stored()),
            recording: recording.to_stored(),
            outgoing: outgoing.to_stored(),
            card: (*screen_pop != ScreenPopRules::default()).then(|| screen_pop.to_stored()),
            options: options.to_stored(),
            treatment: treatment.to_stored(),
        }
    }

    fn from_stored(stored: v1::Queue, at: &'static str) -> Result<Self, Rejection> {
        let v1::Queue {
            config,
            seq,
            revision,
            closure,
            credits,
            current_site,
            metrics,
            callbacks,
            recording,
            outgoing,
            card: screen_pop,
            options,
            treatment,
        } = stored;
        let screen_pop: Option<ScreenPopRules> = Stored::from_stored(screen_pop, "Queue.card")?;
        let recording: Option<RecordingRules> = Stored::from_stored(recording, "Queue.recording")?;
        let callbacks: Option<CallbackRules> = Stored::from_stored(callbacks, "Queue.callbacks")?;
        let config: QueueConfig = Stored::from_stored(config, "Queue.config")?;
        let config = config.normalise()?;
        let credits: Vec<SiteCredit> = Stored::from_stored(credits, "Queue.credits")?;
        limit("credits of a queue", credits.len(), limits::SITES_MAX)?;
        if !credits.is_sorted_by(|a, b| a.site < b.site) {
            return Err(malformed("Queue.credits are not in the order of sites".into()));
        }
        Ok(Self {
            config_hash: config_hash(&config),
            config: Arc::new(config),
            seq: Seq(seq),
            revision: Revision(revision),
            closure: Stored::from_stored(closure, at)?,
            credits,
            current_site: Stored::from_stored(current_site, at)?,
            callbacks: callbacks.unwrap_or_default().normalise()?,
            recording: recording.map(RecordingRules::normalise).transpose()?,
            card: screen_pop.unwrap_or_default().normalise()?,
            options: Stored::from_stored(options, "Queue.options")?,
            treatment: Stored::from_stored(treatment, "Queue.treatment")?,
            metrics: Stored::from_stored(metrics, "Queue.metrics")?,
            outgoing: Stored::from_stored(outgoing, "Queue.outgoing")?,
            length: 0,
            contacts: 0,
        })
    }
}
