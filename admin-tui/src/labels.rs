//! Labels for states, kinds and reasons.

pub(crate) use client::labels::site_state;
use language::{fixed, in_context, text, tr};
use proto::stored::v1 as stored;
use serde::Serialize;
use stored::{Channel, Medium, NodeRole, OfferEnd, Outcome, Role, SiteChoice, Strategy};

/// The label for a value introduced by a later release.
pub(crate) const UNKNOWN: &str = "unknown";

/// Maps the `unspecified` label of [`client::record`] to `UNKNOWN`.
pub(crate) fn known(word: String) -> String {
    if word == "unspecified" { UNKNOWN.to_owned() } else { word }
}

pub(crate) fn channel(channel: Channel) -> &'static str {
    match channel {
        Channel::Voice => "voice",
        Channel::Chat => "chat",
        Channel::Email => "email",
        Channel::Message => "message",
        Channel::Callback => "callback",
        Channel::Outgoing => "outgoing",
        Channel::Unspecified => UNKNOWN,
    }
}

pub(crate) fn role(role: Role) -> &'static str {
    match role {
        Role::Viewer => "viewer",
        Role::Supervisor => "supervisor",
        Role::Operator => "operator",
        Role::Admin => "admin",
        Role::Node => "node",
        Role::Ingress => "ingress",
        Role::Agent => "agent",
        Role::Gateway => "gateway",
        Role::Listener => "listener",
        Role::Wallboard => "wallboard",
        Role::Unspecified => UNKNOWN,
    }
}

pub(crate) fn medium(medium: Medium) -> &'static str {
    match medium {
        Medium::Voice => "voice",
        Medium::Chat => "chat",
        Medium::Email => "email",
        Medium::Message => "message",
        Medium::Unspecified => UNKNOWN,
    }
}

/// The reason why an agent is not ready.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct NotReady {
    /// One of `logged-in`, `rona`, `phone-off`, `other-call`, `said` or `supervisor`.
    pub kind: &'static str,
    /// The reason given by the agent or supervisor.
    pub said: Option<String>,
}

impl NotReady {
    pub(crate) fn of(stored: &stored::NotReadyReason) -> Self {
        let (kind, said) = client::labels::not_ready(stored).unwrap_or((UNKNOWN, None));
        Self { kind, said: said.map(str::to_owned) }
    }

    /// Returns the human-readable text.
    pub(crate) fn words(&self) -> String {
        match (self.kind, &self.said) {
            ("logged-in", _) => tr!("just logged in").into(),
            ("rona", _) => tr!("let a call ring").into(),
            ("phone-off", _) => tr!("the phone is off").into(),
            ("other-call", _) => tr!("on another call").into(),
            ("supervisor", Some(said)) => tr!("{said} (supervisor)", said),
            (_, Some(said)) => said.clone(),
            (kind, None) => fixed(kind).into(),
        }
    }
}

/// Returns the machine-readable and human-readable labels for an outcome.
pub(crate) fn outcome(outcome: Outcome) -> (&'static str, &'static str) {
    match outcome {
        Outcome::Handled => ("handled", tr!("handled")),
        Outcome::Abandoned => ("abandoned", tr!("the customer left before an answer")),
        Outcome::WaitedTooLong => ("waited-too-long", tr!("turned away after waiting too long")),
        Outcome::TurnedAwayClosed => {
            ("turned-away-closed", tr!("turned away, the queue was closed"))
        }
        Outcome::TurnedAwayFull => ("turned-away-full", tr!("turned away, the queue was full")),
        Outcome::Flushed => ("flushed", tr!("turned away when the queue closed")),
        Outcome::LostIngress => ("lost-ingress", tr!("its ingress did not come back in time")),
        Outcome::Orphaned => ("orphaned", tr!("its agent or ingress was gone for too long")),
        Outcome::Removed => ("removed", tr!("a supervisor removed it")),
        Outcome::ConsultOver => {
            ("consult-over", tr!("the contact it was a consultation for ended first"))
        }
        Outcome::Cut => ("cut", tr!("a drain cut it")),
        Outcome::Unreached => ("unreached", tr!("called, and not reached")),
        Outcome::NoAnswer => ("no-answer", tr!("an agent called, and the customer did not answer")),
        Outcome::Busy => ("busy", tr!("an agent called, and the customer was busy")),
        Outcome::WrongNumber => ("wrong-number", tr!("an agent called a number that is wrong")),
        Outcome::PassedOut => ("passed-out", tr!("passed on to a number outside")),
        Outcome::Withdrawn => {
            ("withdrawn", tr!("the customer did not want to be called back any more"))
        }
        Outcome::Unspecified => (UNKNOWN, fixed(UNKNOWN)),
    }
}

/// Returns the machine-readable and human-readable labels for how an offer ended.
pub(crate) fn offer_end(end: OfferEnd) -> (&'static str, &'static str) {
    match end {
        OfferEnd::Declined => ("declined", tr!("declined")),
        OfferEnd::Rona => ("rona", tr!("rang in vain")),
        OfferEnd::AgentLost => ("agent-lost", tr!("the agent was gone")),
        OfferEnd::BridgeFailed => ("bridge-failed", tr!("the two could not be connected")),
        OfferEnd::BridgeTimeout => ("bridge-timeout", tr!("the two were not connected in time")),
        OfferEnd::Abandoned => ("abandoned", tr!("the customer left")),
        OfferEnd::IngressLost => ("ingress-lost", tr!("its ingress was gone")),
        OfferEnd::Withdrawn => ("withdrawn", tr!("taken back")),
        OfferEnd::Transferred => ("transferred", tr!("answered, and passed on")),
        OfferEnd::Unspecified => (UNKNOWN, fixed(UNKNOWN)),
    }
}

/// Returns the machine-readable and human-readable labels for how a site was chosen.
pub(crate) fn site_choice(choice: SiteChoice) -> (&'static str, &'static str) {
    match choice {
        SiteChoice::Any => ("any", tr!("any site would do")),
        SiteChoice::Local => ("local", tr!("at the contact's own site")),
        SiteChoice::Spilled => ("spilled", tr!("at another site, for its own had its time")),
        SiteChoice::Share => ("share", tr!("at the site furthest behind its share")),
        SiteChoice::FreeCapacity => ("free-capacity", tr!("at the site with the most free agents")),
        SiteChoice::Unspecified => (UNKNOWN, fixed(UNKNOWN)),
    }
}

pub(crate) fn strategy(strategy: Strategy) -> &'static str {
    match strategy {
        Strategy::LongestIdle => "longest-idle",
        Strategy::LeastOccupied => "least-occupied",
        Strategy::MostSkilled => "most-skilled",
        Strategy::RoundRobin => "round-robin",
        Strategy::Unspecified => UNKNOWN,
    }
}

/// Returns the label for a node's intended role.
pub(crate) fn node_role(role: NodeRole) -> &'static str {
    match role {
        NodeRole::Voter => "voter",
        NodeRole::Learner => "learner",
        NodeRole::Witness => "witness",
        NodeRole::Unspecified => UNKNOWN,
    }
}

/// Returns a short form of [`rule`], as in `4 without english`. `about` may also be the site whose
/// agents are excluded.
pub(crate) fn short_rule(rule: &str, about: &str) -> String {
    match rule {
        "offline" => tr!("offline").into(),
        "unreachable" if !about.is_empty() => tr!("unreachable in {site}", site = about),
        "unreachable" => tr!("unreachable").into(),
        "not-ready" => in_context("several: not ready").into(),
        "busy" => in_context("several: busy").into(),
        "site-out-of-service" if !about.is_empty() => tr!("in {site} out of service", site = about),
        "site-out-of-service" => tr!("in a city out of service").into(),
        "waits-for-another" => tr!("not {about}, whom it waits for", about),
        "site-unreachable" => tr!("in {about} out of reach", about),
        "site-not-allowed" => tr!("in another city").into(),
        "queue-not-served" => tr!("not of this queue").into(),
        "skill-missing" => tr!("without {about}", about),
        "medium-not-taken" | "medium-closed" => tr!("closed for its kind").into(),
        "cooling-down" => tr!("who passed it on").into(),
        other => text(other).into_owned(),
    }
}

/// Returns the description of the agents that a rule excludes, to follow their count, as in
/// `21 are not logged in`.
pub(crate) fn rule(rule: &str, about: &str) -> String {
    match rule {
        "offline" => tr!("not logged in").into(),
        "unreachable" => tr!("session lost").into(),
        "not-ready" => in_context("several: not ready").into(),
        "site-out-of-service" => tr!("at a site that gets no offers now").into(),
        "waits-for-another" => tr!("not the one it waits for, {about}", about),
        "site-unreachable" => {
            tr!("at {about}, whose phones cannot be reached from here now", about)
        }
        "site-not-allowed" => tr!("at a site that may not take it in this step, or not yet").into(),
        "queue-not-served" => tr!("serving neither this queue nor one that may help").into(),
        "skill-missing" => tr!("without the skill {about}, or with too little of it", about),
        "medium-not-taken" => tr!("taking none of its kind").into(),
        "medium-closed" => tr!("closed for its kind, after one that rang in vain").into(),
        "busy" => tr!("with as much as they can handle at once").into(),
        "cooling-down" => tr!("who did not take it a short while ago").into(),
        "none" => tr!("who could take it: it is about to be offered").into(),
        // A rule introduced by a later release.
        other if about.is_empty() => other.into(),
        other => format!("{other} ({about})"),
    }
}
