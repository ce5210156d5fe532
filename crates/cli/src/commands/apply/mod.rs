//! `quorumcall diff` and `quorumcall apply`: display a [`Plan`], confirm it and send it.
//!
//! A plan records each object's revision. If an object's configuration changes concurrently, its
//! command is rejected as stale and the plan stops at the first rejection. The next run starts from
//! the current state and does not repeat completed changes.
//!
//! Revisions also advance on state changes; a site's does when another site is lost. A command
//! rejected only for that reason is retried with the current revision.

pub(super) mod args;
mod report;
mod shared_phones;
mod size;

use std::io::{self, Write};
use std::path::Path;

use acd::command::Command;
use acd::config::Object as Whole;
use acd::level;
use acd::roles::{Role, Roles};
use centre_file::reconcile::{
    Cluster, ObjectChange, Outcome, OverflowCycle, Plan, PlanError, Removal, Wave, WebChanges,
    commands, send,
};
use centre_file::{CentreFile, CentreFileError};
use client::ClientError;
use i18n::tr;
use proto::api::v1::ListPromptsRequest;

use self::args::{ApplyArgs, DiffArgs, STANDARD_INPUT};
use self::report::ApplyReport;
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, Proposal};
use crate::change::preview::{Preview, preview_caveat};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::noun::{Effect, Noun};
use crate::options::Options;
use crate::output::{Freshness, Printable, print};
use crate::terminal::Terminal;
use crate::text::sanitise;

/// The maximum size of a configuration file in bytes, ample for the maximum number of agents.
const FILE_BYTES_MAX: u64 = 64 << 20;

impl Noun for DiffArgs {
    fn effect(&self) -> Effect {
        Effect::Read
    }

    fn touches_files(&self) -> bool {
        self.file != Path::new(STANDARD_INPUT)
    }

    fn reads_standard_input(&self) -> bool {
        proto::files::is_stdin(&self.file)
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        _out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        diff(options, self, terminal)
    }
}

impl Noun for ApplyArgs {
    fn effect(&self) -> Effect {
        Effect::for_dry_run(self.dry_run)
    }

    fn touches_files(&self) -> bool {
        self.file != Path::new(STANDARD_INPUT)
    }

    fn reads_standard_input(&self) -> bool {
        proto::files::is_stdin(&self.file)
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        _out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        apply(options, self, terminal)
    }
}

fn diff(
    options: &Options,
    args: &DiffArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let file = read_file(&args.file, args.prune, terminal)?;
    let conversation = ClusterConnection::open(options)?;
    let plan = ApplyPlan::make(&conversation, &args.file, &file, args.prune, true)?;
    let text = print(&plan.report, options.output)?;
    let drift = args.check && plan.report.has_drifted();
    let failure = drift.then(|| {
        Failure::new(
            ErrorCode::Drift,
            tr!("diff-found"),
            plan.report.summary(),
            tr!("diff-found-remedy", file = args.file.display()),
        )
    });
    Ok(CommandOutput { text, failure })
}

fn apply(
    options: &Options,
    args: &ApplyArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let file = read_file(&args.file, args.prune, terminal)?;
    let conversation = ClusterConnection::open(options)?;
    let ApplyPlan { report, removal, feature_level, changes, waves } =
        ApplyPlan::make(&conversation, &args.file, &file, args.prune, !args.yes)?;
    if changes.is_empty() {
        return print(&report, options.output).map(CommandOutput::from);
    }
    let consent = Consent { reason: args.reason.clone(), yes: args.yes, dry_run: args.dry_run };
    if !consent.dry_run {
        check_removal(&removal, args.removes, consent.yes)?;
        size::check_size(feature_level, changes.len())?;
        // Fail early: the flow would print the whole plan, which may list every agent.
        if !consent.yes && !terminal.is_attended() {
            return Err(Failure::new(
                ErrorCode::NeedsYes,
                tr!("error-nothing-changed"),
                tr!("confirm-no-terminal"),
                tr!("apply-unconfirmed-remedy"),
            ));
        }
    }
    // An operator who passed the number of removals has already reviewed them.
    let most = Some(&removal).filter(|removal| removal.is_mass_removal() && args.removes.is_none());
    let proposal = Proposal {
        text: report.table(),
        failed_precondition: None,
        confirmation: confirmation(&report, most),
        needs_reason: false,
        report,
    };
    let flow = ChangeFlow { options, consent: &consent, terminal, out: &mut io::sink() };
    let answer = flow.execute(proposal, |report, reason, terminal| {
        let outcomes = conversation.request(|client| async {
            let progress = |done, all| terminal.progress(done, all);
            let cluster = Cluster::new(client);
            let sent =
                send(&cluster, &changes, feature_level, waves, reason.as_ref(), progress).await;
            Ok::<_, Failure>(sent)
        })?;
        report.record_outcomes(&outcomes);
        Ok(partial_apply_failure(&changes, &outcomes))
    });
    answer.map_err(|failure| match failure.code {
        ErrorCode::NotConfirmed => {
            let remedy = tr!("apply-not-confirmed-remedy").into();
            Failure { remedy, ..failure }
        }
        _ => failure,
    })
}

/// The changes that make a running centre match a configuration file.
struct ApplyPlan {
    report: ApplyReport,
    removal: Removal,
    /// The cluster's feature level.
    feature_level: u32,
    changes: Vec<ObjectChange>,
    waves: Vec<Wave>,
}

impl ApplyPlan {
    fn make(
        conversation: &ClusterConnection,
        path: &Path,
        file: &CentreFile,
        prune: bool,
        preview: bool,
    ) -> Result<Self, Failure> {
        let running = conversation.read_configuration()?;
        let freshness = Freshness::of(Some(running.freshness.clone()))?;
        let feature_level = running.feature_level;
        let Plan { changes, waves, removal, kept, unlisted } =
            Plan::new(file, &running, conversation.principal(), prune).map_err(
                |error| match error {
                    PlanError::File(error) => refused(path, &error),
                    PlanError::Cycle(cycle) => cycle_failure(path, &cycle),
                },
            )?;
        check_prompts(conversation, path, file)?;
        let file = path.display().to_string();
        let mut consequences = match preview && !changes.is_empty() {
            true => preview_consequences(
                conversation,
                &changes,
                &commands(&changes, feature_level, &waves),
            ),
            false => Vec::new(),
        };
        if feature_level >= level::STRICT_CREDENTIALS {
            consequences.extend(changes.iter().filter_map(revocation_warning));
        }
        consequences.extend(changes.iter().filter_map(site_removal_warning));
        consequences.extend(shared_phones::warnings(&running, &changes));
        let web_changes = conversation.request(|client| async {
            WebChanges::read(&Cluster::new(client), &changes, feature_level).await
        });
        let web_changes = web_changes.unwrap_or_else(|_| {
            consequences.push(tr!("apply-web-changes-unknown").into());
            WebChanges::default()
        });
        let report = ApplyReport::planned(freshness, file, &changes, &removal, consequences, kept)
            .with_web(running.web_owned(), &changes, &web_changes)
            .with_unlisted(unlisted);
        Ok(Self { report, removal, feature_level, changes, waves })
    }
}

/// Rejects a file that names a prompt which has not been uploaded, before any change is sent.
fn check_prompts(
    connection: &ClusterConnection,
    path: &Path,
    file: &CentreFile,
) -> Result<(), Failure> {
    if file.prompt_references().is_empty() {
        return Ok(());
    }
    let request = ListPromptsRequest { linearizable: true, known_version: None };
    let entries = connection.read(request)?.catalogue.unwrap_or_default().prompts;
    let existing = entries.into_iter().filter_map(|entry| Some(entry.prompt?.id)).collect();
    file.check_prompts(&existing).map_err(|error| refused(path, &error))
}

/// Previews the effect of the changes on customers and agents. A node applies them to a copy of the
/// state.
fn preview_consequences(
    connection: &ClusterConnection,
    changes: &[ObjectChange],
    commands: &[(usize, Command)],
) -> Vec<String> {
    let forecast = Preview::request(connection, commands.iter().map(|(_, command)| command));
    let mut lines = forecast.as_ref().map(Preview::describe).unwrap_or_default();
    // A user running `diff` may lack permission to make changes.
    let may = forecast.as_ref().and_then(Preview::refusal) != Some("not-permitted");
    if let Some(doubt) = preview_caveat(forecast.as_ref()).filter(|_| may) {
        let refused = forecast.and_then(|forecast| forecast.refused()).map(|at| commands[at].0);
        lines.push(match refused {
            Some(change) => format!("{}: {doubt}", changes[change].object),
            None => doubt,
        });
    }
    lines
}

/// Returns a warning if the change removes an ingress or gateway principal, which invalidates its
/// certificate permanently.
fn revocation_warning(change: &ObjectChange) -> Option<String> {
    let (Some(Whole::Principal(gone)), None) = (&change.before, &change.after) else { return None };
    let is_ingress = gone.roles.any_of(Roles::of(&[Role::Ingress, Role::Gateway]));
    is_ingress.then(|| tr!("apply-principal-loses-access", principal = gone.id))
}

/// Warns of the data of a deleted site that the cluster cannot see.
fn site_removal_warning(change: &ObjectChange) -> Option<String> {
    let (Some(Whole::Site(gone)), None) = (&change.before, &change.after) else { return None };
    Some(tr!("apply-site-last-copies", site = gone.config.id))
}

/// Returns the confirmation prompt for a plan. `mass_removal` holds the plan's removals if a simple
/// yes is not enough to confirm them.
fn confirmation(report: &ApplyReport, mass_removal: Option<&Removal>) -> Confirmation {
    let cluster = sanitise(report.cluster());
    match mass_removal {
        Some(removal) => {
            let phrase = removal.confirmation_phrase();
            let prompt = tr!("apply-confirm-removal", words = phrase, cluster, removal);
            Confirmation::Phrase { phrase, prompt }
        }
        None => {
            let summary = report.summary();
            Confirmation::YesOrNo(tr!("apply-confirm", cluster, summary))
        }
    }
}

/// Checks the count passed as `--removes`, with or without `--yes`.
///
/// # Errors
///
/// Fails if the count is wrong, or is missing where `--yes` is insufficient.
fn check_removal(removal: &Removal, declared: Option<usize>, yes: bool) -> Result<(), Failure> {
    let why = match declared {
        Some(declared) if declared != removal.count() => {
            tr!("apply-removal-count-mismatch", count = removal.count(), said = declared)
        }
        None if yes && removal.is_mass_removal() => tr!("apply-mass-removal-cause", what = removal),
        _ => return Ok(()),
    };
    Err(Failure::new(
        ErrorCode::Removals,
        tr!("error-nothing-changed"),
        why,
        tr!("apply-mass-removal-remedy", count = removal.count()),
    ))
}

/// Returns the failure for a partially applied plan, or `None` if it completed.
fn partial_apply_failure(changes: &[ObjectChange], outcomes: &[Outcome]) -> Option<Failure> {
    let failed = outcomes.iter().zip(changes).find_map(|(outcome, change)| match outcome {
        Outcome::Failed { request, error, partly_applied } => {
            Some((*request, error, *partly_applied, change))
        }
        _ => None,
    });
    let (request, error, partly_applied, change) = failed?;
    let done = outcomes.iter().filter(|outcome| matches!(outcome, Outcome::Applied { .. })).count();
    let Failure { code, why, remedy, .. } = Failure::from_error(error);
    let object = &change.object;
    let missing = match error {
        ClientError::Unknown { .. } => {
            tr!("apply-change-unknown", object)
        }
        _ if partly_applied => tr!("apply-change-partial", object),
        _ => tr!("apply-change-failed", object),
    };
    let all = changes.len();
    let what = format!("{}; {missing}", tr!("apply-partial-summary", done, all));
    let remedy = match code {
        ErrorCode::StalePlan => tr!("apply-conflict-remedy").into(),
        ErrorCode::OutcomeUnknown | ErrorCode::Unavailable => {
            let again = tr!("apply-retry-remedy");
            format!("{remedy}; {again}")
        }
        _ => remedy,
    };
    let request = (code == ErrorCode::OutcomeUnknown).then_some(request);
    Some(Failure { code, what, why, remedy, request })
}

/// Reads a configuration file, rejecting an empty one as a likely mistake. With `prune`, a file
/// with only settings counts as empty. Prints the file's warnings.
fn read_file(path: &Path, prune: bool, terminal: &mut dyn Terminal) -> Result<CentreFile, Failure> {
    let read = match path == Path::new(STANDARD_INPUT) {
        true => proto::text_file::read_from(io::stdin().lock(), FILE_BYTES_MAX),
        false => proto::text_file::read(path, FILE_BYTES_MAX),
    };
    let text = read.map_err(|error| match error.kind() {
        io::ErrorKind::InvalidData => Failure {
            code: ErrorCode::CentreRefused,
            why: tr!("file-not-utf8-cause").into(),
            remedy: tr!("file-not-utf8-remedy").into(),
            ..Failure::read_failed(path, &error)
        },
        io::ErrorKind::FileTooLarge => Failure::new(
            ErrorCode::CentreRefused,
            tr!("apply-file-invalid", file = path.display()),
            tr!("file-exceeds-size", bytes = FILE_BYTES_MAX),
            tr!("config-wrong-file-remedy"),
        ),
        _ => Failure::read_failed(path, &error),
    })?;
    let file = CentreFile::parse_partial(&text).map_err(|error| refused(path, &error))?;
    if file.has_no_objects() && (prune || file.settings.is_none()) {
        return Err(Failure::new(
            ErrorCode::CentreRefused,
            tr!("apply-centre-invalid", file = path.display()),
            tr!("apply-file-empty-cause"),
            tr!("apply-file-empty-remedy"),
        ));
    }
    for warning in file.warnings() {
        terminal.say(&warning);
    }
    Ok(file)
}

/// Returns the objects of a self-contained file, with opening hours from the day of `now`.
pub(super) fn read_objects(
    path: &Path,
    now: acd::time::LogTime,
    terminal: &mut dyn Terminal,
) -> Result<Vec<acd::config::Object>, Failure> {
    read_file(path, false, terminal)?.to_objects(now).map_err(|error| refused(path, &error))
}

fn refused(path: &Path, error: &CentreFileError) -> Failure {
    Failure::new(
        ErrorCode::CentreRefused,
        tr!("apply-centre-invalid", file = path.display()),
        error.to_string(),
        error.remedy(),
    )
}

fn cycle_failure(path: &Path, OverflowCycle(queues): &OverflowCycle) -> Failure {
    Failure::new(
        ErrorCode::CentreRefused,
        tr!("apply-centre-invalid", file = path.display()),
        tr!("apply-overflow-loop-cause", queues = queues.join(" → ")),
        tr!("apply-overflow-loop-remedy"),
    )
}

#[cfg(test)]
mod tests;
