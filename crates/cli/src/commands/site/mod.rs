//! `quorumcall site`: shows, drains, fails over and returns sites.
//!
//! ```text
//! read (linearizable) → plan: preconditions, impact, consequences → confirmation → command, with
//!                       the plan's expected revision → outcome → (--wait) until drained
//! ```

mod execute;
mod impact;
mod overload;
mod plan;
mod remove;
mod replace;
mod wait;

use std::io::Write;

use acd::ids::SiteId;
use acd::time::Millis;
use clap::{Args, Subcommand};
use i18n::tr;
use serde::Serialize;

use self::impact::DrainProgress;
use self::plan::SiteAction;
use crate::change::consent::Consent;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::noun::{Effect, Noun};
use crate::options::values::{parse_duration, parse_site};
use crate::options::{Options, ReadArgs};
use crate::output::{
    Freshness, Printable, PropertyList, format_future, mean_duration, percent, print,
};
use crate::status::{IslandRow, SiteRow, StatusReport, Unreachable};
use crate::terminal::Terminal;

pub(super) use self::impact::{ImpactReport, ImpactScenario, format_load, read as read_impact};

/// How long offers may keep ringing during a planned failover: enough for agents to answer.
const FAILOVER_DEADLINE: Millis = Millis::seconds(30);
/// The default duration of a drained site's cordon: one shift.
const DEFAULT_CORDON_EXPIRY: Millis = Millis::hours(8);

/// Site subcommands.
#[derive(Debug, Subcommand)]
pub enum SiteVerb {
    /// List sites by id.
    List(ReadArgs),
    /// Show a site and the progress of its drain.
    Show(SiteShowArgs),
    /// Take a site's servers out of service for maintenance.
    ///
    /// Sessions move to other sites, and the site's agents keep working unless you add --off-duty.
    /// The drain continues after this command exits. Conversations are never disconnected without
    /// --force.
    Drain(SiteDrainArgs),
    /// Cancel a site's drain.
    CancelDrain(SitePlanArgs),
    /// Move a site's work to the other sites, as a planned switchover or after a failure.
    Failover(SiteFailoverArgs),
    /// Return a drained or recovering site to service.
    Return(SitePlanArgs),
    /// Print the command with which a machine takes a site's place.
    ///
    /// Run it on a new machine, or on the old one after damage, a recovery or a restore. The old
    /// node is removed once the new one has joined.
    Replace(replace::SiteReplaceArgs),
    /// Remove a site for good, and give its agents to another site.
    ///
    /// Drains the site, removes its nodes, and deletes it. Repeat the command to resume.
    Remove(remove::SiteRemoveArgs),
}

/// Arguments of `quorumcall site show`.
#[derive(Debug, Args)]
pub struct SiteShowArgs {
    /// Site id.
    #[arg(value_name = "SITE", value_parser = parse_site)]
    pub site: SiteId,
    /// Read options.
    #[command(flatten)]
    pub read: ReadArgs,
}

/// Arguments common to the commands that change a site.
#[derive(Debug, Args)]
pub struct SitePlanArgs {
    /// Site id.
    #[arg(value_name = "SITE", value_parser = parse_site)]
    pub site: SiteId,
    /// Revision of the plan that you reviewed. The command is rejected if the object has changed
    /// since.
    #[arg(long, value_name = "REVISION")]
    pub expected: Option<u64>,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

/// Arguments of `quorumcall site drain`.
#[derive(Debug, Args)]
pub struct SiteDrainArgs {
    /// Site, confirmation and reason.
    #[command(flatten)]
    pub plan: SitePlanArgs,
    /// Also stop offering contacts to the site's agents, wherever they are logged in.
    #[arg(long)]
    pub off_duty: bool,
    /// Time until pending offers at the site are withdrawn and their contacts requeued: 1s to 400d.
    #[arg(long, value_name = "DURATION", default_value = "10m", value_parser = parse_duration)]
    pub deadline: Millis,
    /// Time until the drain expires automatically, if the site is healthy: 1s to 400d.
    #[arg(long, value_name = "DURATION", default_value = "8h", value_parser = parse_duration)]
    pub expiry: Millis,
    /// At the deadline, convert calls and chats waiting with media at the site to callbacks.
    #[arg(long)]
    pub callback: bool,
    /// Disconnect conversations at the deadline.
    #[arg(long)]
    pub force: bool,
    /// Show progress until the site is drained. Ctrl-C stops waiting but does not cancel the drain.
    #[arg(long)]
    pub wait: bool,
}

/// Arguments of `quorumcall site failover`.
#[derive(Debug, Args)]
pub struct SiteFailoverArgs {
    /// Site, confirmation and reason.
    #[command(flatten)]
    pub plan: SitePlanArgs,
    /// Also stop offering contacts to the site's agents, wherever they are logged in.
    #[arg(long, conflicts_with = "unplanned")]
    pub off_duty: bool,
    /// Declare a site lost when none of its nodes is reachable, so that offers to its agents are
    /// withdrawn immediately.
    #[arg(long)]
    pub unplanned: bool,
    /// Call the lost site's waiting and talking callers back from another site, in their queue
    /// positions. This is the default.
    #[arg(long, requires = "unplanned")]
    pub callback: bool,
    /// Do not call the lost site's callers back.
    #[arg(long, requires = "unplanned", conflicts_with = "callback")]
    pub no_callback: bool,
    /// Show progress until the site is drained. Ctrl-C stops waiting but does not cancel the drain.
    #[arg(long, conflicts_with = "unplanned")]
    pub wait: bool,
}

impl Noun for SiteVerb {
    fn effect(&self) -> Effect {
        match self {
            Self::List(_) | Self::Show(_) => Effect::Read,
            Self::Replace(args) => Effect::for_dry_run(args.dry_run),
            Self::Remove(args) => Effect::for_dry_run(args.consent.dry_run),
            Self::Drain(args) => Effect::for_dry_run(args.plan.consent.dry_run),
            Self::Failover(args) => Effect::for_dry_run(args.plan.consent.dry_run),
            Self::CancelDrain(args) | Self::Return(args) => {
                Effect::for_dry_run(args.consent.dry_run)
            }
        }
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let (plan, action, wait) = match self {
            Self::List(read) => {
                let status = StatusReport::read(options, *read)?;
                let freshness = status.freshness().clone();
                let list = SiteList { freshness, sites: status.sites };
                return print(&list, options.output).map(CommandOutput::from);
            }
            Self::Show(args) => {
                return print(&SiteDetails::read(options, args)?, options.output)
                    .map(CommandOutput::from);
            }
            Self::Drain(args) => {
                let SiteDrainArgs { plan, off_duty, deadline, expiry, callback, force, wait } =
                    args;
                let (deadline, expiry) = (*deadline, *expiry);
                let action = SiteAction::Drain {
                    deadline,
                    expiry,
                    callback: *callback,
                    force: *force,
                    off_duty: *off_duty,
                };
                (plan, action, *wait)
            }
            Self::CancelDrain(plan) => (plan, SiteAction::CancelDrain, false),
            Self::Failover(SiteFailoverArgs { plan, unplanned: true, no_callback, .. }) => {
                (plan, SiteAction::DeclareLost { rescue: !no_callback }, false)
            }
            Self::Failover(SiteFailoverArgs { plan, unplanned: false, off_duty, wait, .. }) => {
                let action = SiteAction::Failover {
                    deadline: FAILOVER_DEADLINE,
                    expiry: DEFAULT_CORDON_EXPIRY,
                    off_duty: *off_duty,
                };
                (plan, action, *wait)
            }
            Self::Return(plan) => (plan, SiteAction::Return, false),
            Self::Replace(args) => return replace::run(options, args, terminal),
            Self::Remove(args) => return remove::run(options, args, terminal, out),
        };
        execute::run_action(options, plan, action, wait, terminal, out)
    }
}

fn not_found(site: &SiteId) -> Failure {
    Failure::new(
        ErrorCode::NotFound,
        tr!("site-not-found", site),
        tr!("site-not-found-cause"),
        tr!("site-show-not-found-remedy"),
    )
}

#[derive(Debug, Serialize)]
struct SiteList {
    freshness: Freshness,
    sites: Vec<SiteRow>,
}

impl Printable for SiteList {
    fn table(&self) -> String {
        format!("{}\n{}", SiteRow::table(&self.sites), self.freshness.footer())
    }
}

#[derive(Debug, Serialize)]
struct SiteDetails {
    freshness: Freshness,
    site: SiteRow,
    /// The remaining work. `None` if the site has no drain.
    progress: Option<DrainProgress>,
    /// The site's island. `None` if it has none or none of its nodes responds.
    island: Option<IslandRow>,
}

impl SiteDetails {
    fn read(options: &Options, args: &SiteShowArgs) -> Result<Self, Failure> {
        let status = StatusReport::read_with_islands(options, args.read)?;
        let freshness = status.freshness().clone();
        let island = status.islands.into_iter().find(|island| island.site == args.site.as_str());
        let row = status.sites.into_iter().find(|row| row.id == args.site.as_str());
        let site = row.ok_or_else(|| not_found(&args.site))?;
        let progress = match site.drain {
            Some(_) => {
                let conversation = ClusterConnection::open(options)?;
                let (_, impact) = impact::read(&conversation, &args.site, args.read.linearizable)?;
                Some(impact.progress())
            }
            None => None,
        };
        Ok(Self { freshness, site, progress, island })
    }
}

impl Printable for SiteDetails {
    fn table(&self) -> String {
        let site = &self.site;
        let now_ms = self.freshness.now_ms;
        let today = site.metrics.today();
        let level = percent(today.service_level().negative);
        let answered =
            tr!("count-answered-of-offered", answered = today.answered, offered = today.offered);
        let mut facts = PropertyList::default();
        facts.fact("site", &site.id).fact("name", &site.name).fact("state", site.state_text());
        if let Some(island) = &self.island {
            facts.fact("island", island.describe());
        }
        if site.state == "returning" {
            let returns = match site.returns_ms {
                Some(at) => format_future(at, now_ms),
                None => tr!("site-return-manual").into(),
            };
            facts.fact("in service", returns);
        }
        if let Some(drain) = &site.drain {
            facts.fact("drain", drain.describe(now_ms));
        }
        if let Some(progress) = &self.progress {
            facts
                .fact("remaining", progress.remaining_text())
                .fact("leader", progress.describe_leader());
        }
        for Unreachable { site, until_ms } in &site.unreachable {
            let again = format_future(*until_ms, now_ms);
            facts.fact("cannot reach", tr!("site-phones-unreachable", site, again));
        }
        let nodes: Vec<_> = site.nodes.iter().map(|node| tr!("node-numbered", node)).collect();
        facts
            .fact("nodes", nodes.join(", "))
            .fact("leader priority", site.leader_priority.to_string())
            .fact("agents", site.agents_by_state.describe())
            .fact("being handled", tr!("site-engaged-count", count = site.engaged))
            .fact("waiting", tr!("site-waiting-count", count = site.waiting))
            .fact("occupancy today", percent(site.load))
            .fact("answered today", answered)
            .fact("within SL today", tr!("site-service-level", level))
            .fact("longest wait today", mean_duration(today.wait_max_ms))
            .fact("revision", site.revision.to_string());
        format!("{}\n{}", facts.text(), self.freshness.footer())
    }
}

#[cfg(test)]
mod tests;
