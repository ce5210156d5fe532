//! The console's views, which [`view`](crate::view) renders.

use cli::audit_log::shell_join;
use i18n::{localise_static, tr};

use super::failover::{LAST_DRILL, Loss};
use super::format::capitalise;
use super::services::is_service_alarm;

/// A selectable row of the overview: the view that it belongs to, and its id there. An empty id
/// stands for the whole view. Events belong to the overview itself, and remedies to the help.
pub(crate) type OverviewRow = (View, String);

/// The option that makes a command only print its plan.
const DRY_RUN: &str = "--dry-run";

/// The command that lists the unserved customers.
pub(crate) const UNSERVED_COMMAND: &str = "report contacts --call-back";

/// Index of the agent state column, the default sort order. Within a state, the longest duration
/// comes first.
pub(crate) const BY_STATE: usize = 4;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum View {
    Overview,
    /// The dashboard for a large, unattended screen.
    WallDisplay,
    Sites,
    Queues,
    /// A queue's waiting contacts, with the reasons they are waiting.
    Contacts(String),
    Agents,
    Nodes,
    Operations,
    Alarms,
    Audit,
    Rebalance,
    Incidents,
    /// The predicted effect of each failure.
    Resilience,
    /// The gateways, external services, recordings and backups.
    Services,
    /// The overview at a past moment, with the preceding events.
    Timeline,
    /// The phases of a drill or a failover.
    Failover(Loss),
    Help,
    /// The results of a search command.
    Found(Vec<String>),
    /// Command output, refreshed while displayed.
    Page(Vec<Vec<String>>),
    /// The outcome of a command run in this console, by task number.
    Outcome(u64),
}

/// Returns whether a search command lists the unserved customers.
pub(crate) fn is_unserved_list(line: &[String]) -> bool {
    line.iter().any(|word| word == "--call-back")
}

impl View {
    /// The tabs, in order.
    pub(crate) const MAIN: [Self; 12] = [
        Self::Overview,
        Self::Sites,
        Self::Queues,
        Self::Agents,
        Self::Nodes,
        Self::Operations,
        Self::Alarms,
        Self::Audit,
        Self::Rebalance,
        Self::Incidents,
        Self::Resilience,
        Self::Services,
    ];

    /// Returns the name that opens the view at the `:` prompt.
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Self::Overview => "overview",
            Self::WallDisplay => "wall",
            Self::Sites => "sites",
            Self::Queues => "queues",
            Self::Contacts(_) => "contacts",
            Self::Agents => "agents",
            Self::Nodes => "nodes",
            Self::Operations => "operations",
            Self::Alarms => "alarms",
            Self::Audit => "audit",
            Self::Rebalance => "rebalance",
            Self::Incidents => "incidents",
            Self::Resilience => "resilience",
            Self::Services => "services",
            Self::Timeline => "timeline",
            Self::Failover(_) => "failover",
            Self::Found(line) if is_unserved_list(line) => "unserved",
            Self::Found(_) => "found",
            Self::Help => "help",
            Self::Page(_) => "page",
            Self::Outcome(_) => "outcome",
        }
    }

    /// Returns the view's breadcrumb title.
    pub(crate) fn title(&self) -> String {
        match self {
            Self::Contacts(queue) => queue.clone(),
            Self::Found(line) => shell_join(line),
            Self::Page(lines) => {
                let words = lines.first().into_iter().flatten().filter(|word| *word != "--");
                shell_join(&words.cloned().collect::<Vec<_>>())
            }
            Self::Outcome(number) => tr!("console-title-outcome", number),
            Self::Failover(Loss::Drill(LAST_DRILL)) => tr!("console-title-last-drill").to_owned(),
            Self::Failover(Loss::Drill(number)) => tr!("console-title-drill", drill = number),
            Self::Failover(Loss::Site(site)) => tr!("console-title-site-loss", site),
            Self::Failover(Loss::Drain(site)) => tr!("console-title-drain", site),
            other => capitalise(localise_static(other.name())),
        }
    }

    /// Returns the list whose actions apply to this detail view, and the id of its object.
    pub(crate) fn subject(&self) -> Option<(&'static str, &str)> {
        let words: Vec<&str> = match self {
            Self::Page(lines) => lines.first()?.iter().map(String::as_str).collect(),
            Self::Failover(Loss::Site(site)) => return Some(("sites", site)),
            _ => return None,
        };
        Some(match words[..] {
            ["site", "show", id] => ("sites", id),
            ["queue", "show", id] => ("queues", id),
            ["agent", "show", id] => ("agents", id),
            ["campaign", "show", id] => ("campaigns", id),
            ["node", "show", id] => ("nodes", id),
            ["contact", "explain" | "show", id] | ["contact", "explain" | "show", "--", id] => {
                ("contacts", id)
            }
            ["audit", "list", "--request", id] => ("audit", id),
            ["incident", "show" | "report", id] => ("incidents", id),
            _ => return None,
        })
    }

    /// Creates the page with an incident's post-mortem. The provisional incident has the number 0.
    pub(crate) fn for_incident_report(number: &str) -> Self {
        let id = if number == "0" { "last" } else { number };
        Self::Page(vec![["incident", "report", id].map(str::to_owned).to_vec()])
    }

    /// Creates a view of a command's dry-run plan.
    pub(crate) fn for_plan(mut line: Vec<String>) -> Self {
        // Options must precede `--`.
        let at = line.iter().position(|word| word == "--").unwrap_or(line.len());
        line.insert(at, DRY_RUN.to_owned());
        Self::Page(vec![line])
    }

    /// Returns the command whose plan this view shows, if any.
    pub(crate) fn planned_command(&self) -> Option<Vec<String>> {
        let Self::Page(lines) = self else { return None };
        let mut line = lines.first()?.clone();
        let at = line.iter().take_while(|word| *word != "--").position(|word| word == DRY_RUN)?;
        line.remove(at);
        Some(line)
    }

    /// Creates a contact's detail page: its queue position, its history, and why it is waiting or
    /// which agent took it.
    pub(crate) fn for_contact(id: &str) -> Self {
        // A contact id may look like an option.
        let lines = [["contact", "explain", "--", id], ["contact", "show", "--", id]];
        Self::Page(lines.map(|line| line.map(str::to_owned).to_vec()).to_vec())
    }

    /// Creates an object's detail page.
    pub(crate) fn for_object(noun: &str, id: &str) -> Self {
        Self::Page(vec![[noun, "show", id].map(str::to_owned).to_vec()])
    }

    /// Returns the view of the object named in an alarm id such as `site-lost:lviv`.
    pub(crate) fn for_alarm(id: &str) -> Option<Self> {
        let (kind, object) = id.split_once(':')?;
        match kind.split('-').next()? {
            "site" | "drain" | "no" | "island" => Some(Self::for_object("site", object)),
            "node" | "clock" | "disk" | "certificate" => Some(Self::for_object("node", object)),
            "queue" => Some(Self::Contacts(object.into())),
            // Webhooks have no detail page.
            "webhook" => Some(Self::Page(vec![["webhook", "list"].map(str::to_owned).to_vec()])),
            _ => is_service_alarm(id).then_some(Self::Services),
        }
    }

    /// Returns whether this is a text view, which is filtered line by line.
    pub(crate) fn is_text(&self) -> bool {
        matches!(self, Self::Help | Self::Page(_) | Self::Outcome(_))
    }

    /// Returns whether this is a list with a selectable row.
    pub(crate) fn is_list(&self) -> bool {
        !matches!(self, Self::Overview | Self::WallDisplay) && !self.is_text()
    }
}
