//! `quorumcall site remove`: removes a site with its nodes, gateways and configuration.

use std::io::Write;
use std::time::Duration;

use acd::ids::SiteId;
use acd::text::Label;
use acd::time::Millis;
use centre_file::reconcile::{
    Cluster, RemovalInputs, RemovalObstacle, RemovalProgress, SiteRemoval,
};
use clap::Args;
use i18n::tr;
use serde::Serialize;
use tokio::time::{Instant, sleep};

use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, Proposal};
use crate::change::plan::format_outline;
use crate::connection::{ClusterConnection, configuration_failure};
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::options::values::{parse_duration, parse_site};
use crate::output::Printable;
use crate::process::StopSignals;
use crate::terminal::Terminal;
use crate::text::sanitise;

const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// Longer, because each rejected deletion is audited.
const IN_USE_INTERVAL: Duration = Duration::from_secs(10);

/// Arguments of `quorumcall site remove`.
#[derive(Debug, Args)]
pub struct SiteRemoveArgs {
    /// Site id.
    #[arg(value_name = "SITE", value_parser = parse_site)]
    pub site: SiteId,
    /// Site that takes over its agents and routing. Default: a site in service.
    #[arg(long, value_name = "SITE", value_parser = parse_site)]
    pub to: Option<SiteId>,
    /// Accept that the centre will not survive the loss of every remaining site.
    #[arg(long)]
    pub fewer: bool,
    /// Time to wait for the site's conversations and for the copying of its data.
    #[arg(long, value_name = "DURATION", default_value = "15m", value_parser = parse_duration)]
    pub wait: Millis,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

#[derive(Debug, Serialize)]
struct RemovalReport {
    site: String,
    successor: String,
    consequences: Vec<String>,
    removed: bool,
}

impl Printable for RemovalReport {
    fn table(&self) -> String {
        match self.removed {
            true => format!("{}: {}\n", self.site, RemovalProgress::Removed.describe()),
            false => String::new(),
        }
    }
}

pub(super) fn run(
    options: &Options,
    args: &SiteRemoveArgs,
    terminal: &mut dyn Terminal,
    out: &mut dyn Write,
) -> Result<CommandOutput, Failure> {
    let (connection, site) = (&ClusterConnection::open(options)?, &args.site);
    let removal = connection.request(|client| async move {
        plan(connection, &Cluster::new(client), site, args.to.as_ref()).await
    })?;
    let (consequences, successor) = (removal.consequences(), removal.successor.clone());
    let title = tr!("plan-title", plan = tr!("site-removal-plan", site));
    let proposal = Proposal {
        text: format!("{title}\n{}", format_outline(&[], &consequences)),
        failed_precondition: (removal.loses_tolerance && !args.fewer && !args.consent.dry_run)
            .then(|| blocked(site, tr!("site-removal-fewer"), tr!("site-removal-fewer-remedy"))),
        confirmation: Confirmation::Name {
            name: site.to_string(),
            action: tr!("site-removal-confirm"),
        },
        needs_reason: true,
        report: RemovalReport {
            site: site.to_string(),
            successor: successor.to_string(),
            consequences,
            removed: false,
        },
    };
    let flow = ChangeFlow { options, consent: &args.consent, terminal, out };
    flow.execute(proposal, |report, reason, terminal| {
        let ended = connection.request(|client| async move {
            let cluster = Cluster::new(client.for_one_act());
            follow(connection, &cluster, args, &successor, reason, terminal).await
        });
        report.removed = ended.is_ok();
        Ok(ended.err())
    })
}

async fn plan(
    connection: &ClusterConnection,
    cluster: &Cluster,
    site: &SiteId,
    successor: Option<&SiteId>,
) -> Result<SiteRemoval, Failure> {
    let inputs = RemovalInputs::read(cluster).await.map_err(configuration_failure)?;
    SiteRemoval::plan(inputs, site, successor, connection.principal()).map_err(|why| match why {
        RemovalObstacle::UnknownSite => super::not_found(site),
        RemovalObstacle::Blocked { why, remedy } => blocked(site, why, remedy),
    })
}

/// Advances the removal until the site is gone, the time is up, or the user interrupts.
async fn follow(
    connection: &ClusterConnection,
    cluster: &Cluster,
    SiteRemoveArgs { site, wait, .. }: &SiteRemoveArgs,
    successor: &SiteId,
    reason: Option<Label>,
    terminal: &mut dyn Terminal,
) -> Result<(), Failure> {
    let unfinished = |why: String| {
        let what = tr!("site-removal-unfinished", site);
        Failure::new(ErrorCode::Precondition, what, why, tr!("site-removal-unfinished-remedy"))
    };
    let stop =
        StopSignals::listen().map_err(|error| unfinished(tr!("signal-handler-failed", error)))?;
    let (deadline, mut shown) = (Instant::now() + Duration::from_millis(wait.0), String::new());
    loop {
        let removal = plan(connection, cluster, site, Some(successor)).await?;
        let progress = removal.advance(cluster, reason.as_ref()).await?;
        let pause = match progress {
            RemovalProgress::Removed => return Ok(()),
            RemovalProgress::InUse { .. } => IN_USE_INTERVAL,
            _ => POLL_INTERVAL,
        };
        let line = sanitise(&progress.describe()).into_owned();
        if Instant::now() >= deadline {
            return Err(unfinished(line));
        }
        if line != shown {
            terminal.say(&format!("{site}: {line}"));
            shown = line;
        }
        tokio::select! {
            () = stop.requested() => return Err(unfinished(shown)),
            () = sleep(pause) => {}
        }
    }
}

fn blocked(site: &SiteId, why: impl Into<String>, remedy: impl Into<String>) -> Failure {
    Failure::new(ErrorCode::Precondition, tr!("site-removal-blocked", site), why, remedy)
}
