//! What the services and tasks of campaigns and of the do-not-call list share.

use acd::Centre;
use acd::command::{Command, Submission};
use acd::config::{NumberPlan, NumberSource};
use acd::features::do_not_call::DoNotCallCommand;
use acd::level;
use acd::rejection::Rejection;
use dialler::list::is_e164;
use i18n::numbers::to_e164;
use i18n::{error_text, rejection_error};
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::error_text::ErrorText;
use rand::RngExt as _;
use tonic::{Response, Status};

use crate::api::common::intake::rejection_response;
use crate::api::common::missing_records::{retry_later_error, retry_later_response};
use crate::errors;
use crate::node::{NORMAL_LAG_MAX, Node, Role};
use crate::submit::Answer;

/// A failure before a command was submitted, so its outcome is known.
#[derive(Debug, thiserror::Error)]
pub(super) enum Failure {
    #[error(transparent)]
    Rejected(#[from] Rejection),
    /// Another node or a later attempt may succeed.
    #[error("{0}")]
    Unavailable(ErrorText),
}

impl Failure {
    pub(super) fn response(&self) -> Response<api::Answer> {
        match self {
            Self::Rejected(rejection) => rejection_response(rejection),
            Self::Unavailable(why) => retry_later_response(&why.message),
        }
    }
}

impl From<Status> for Failure {
    fn from(status: Status) -> Self {
        Self::Unavailable(errors::text_of(&status))
    }
}

impl From<Failure> for Status {
    fn from(failure: Failure) -> Self {
        match failure {
            Failure::Rejected(why @ Rejection::NeedsUpgrade { .. }) => {
                errors::failed_precondition(errors::rejection(&why))
            }
            Failure::Rejected(why) => errors::invalid_argument(errors::rejection(&why)),
            Failure::Unavailable(why) => retry_later_error(why),
        }
    }
}

/// Runs CPU-bound work outside the async runtime.
pub(super) async fn compute<RT: AsyncRuntime, T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Rejection> + Send + 'static,
) -> Result<T, Failure> {
    Ok(RT::spawn_blocking(work)
        .await
        .map_err(|error| Failure::Unavailable(errors::relayed(error)))??)
}

/// Waits until this replica is current, and checks the feature level.
pub(super) async fn catch_up<RT: AsyncRuntime>(node: &Node<RT>) -> Result<(), Failure> {
    let view = node.catch_up().await.map_err(|error| Failure::Unavailable(error.text()))?;
    match (view.centre().version(), level::CAMPAIGNS) {
        (now, needs) if now < needs => Err(Rejection::NeedsUpgrade { now, needs }.into()),
        _ => Ok(()),
    }
}

/// Rejects a request that `needs` a higher feature level. The log would drop its new fields.
pub(super) fn require_level<RT: AsyncRuntime>(node: &Node<RT>, needs: u32) -> Result<(), Failure> {
    match node.state().view().centre().version() {
        now if now < needs => Err(Rejection::NeedsUpgrade { now, needs }.into()),
        _ => Ok(()),
    }
}

/// Returns the hash key of the do-not-call list, and first has one committed if necessary.
pub(super) async fn ensure_key<RT: AsyncRuntime>(node: &Node<RT>) -> Result<u128, Failure> {
    let key = || node.state().view().centre().do_not_call().map(|list| list.key);
    catch_up(node).await?;
    if key().is_none() {
        let command = DoNotCallCommand::SetKey { key: RT::thread_rng().random() };
        submit(node, command).await?;
        catch_up(node).await?;
    }
    key().ok_or_else(|| Rejection::DoNotCallStale.into())
}

/// Like [`ensure_key`], but fails on an island, which cannot replicate assets.
pub(super) async fn prepare_upload<RT: AsyncRuntime>(node: &Node<RT>) -> Result<u128, Failure> {
    if node.state().view().centre().island().is_some() {
        return Err(Failure::Unavailable(error_text!("list-island")));
    }
    ensure_key(node).await
}

/// Submits one of this node's own commands.
pub(super) async fn submit<RT: AsyncRuntime>(
    node: &Node<RT>,
    command: impl Into<Command>,
) -> Result<(), Failure> {
    match node.router().call(&Submission::new(node.principal().clone(), command.into())).await {
        Answer::Committed { .. } => Ok(()),
        Answer::Rejected { code, message, values, .. } => {
            Err(Failure::Unavailable(rejection_error(&code, message, values)))
        }
        _ => Err(Failure::Unavailable(error_text!("client-no-response"))),
    }
}

/// Returns whether this node leads the cluster, as opposed to an island.
pub(super) fn is_cluster_leader<RT: AsyncRuntime>(node: &Node<RT>) -> bool {
    let freshness = node.freshness();
    freshness.role == Role::Leader
        && freshness.lag <= NORMAL_LAG_MAX
        && node.is_serving()
        && node.state().view().centre().island().is_none()
}

/// Returns the numbering plan for numbers that belong to no site: the centre's own, or else the
/// sites' plan without its area code if all sites are in one country.
pub(super) fn number_plan(centre: &Centre) -> Option<NumberPlan> {
    let (site, plan) = centre.number_plans().min_by_key(|(site, _)| *site)?;
    if site.is_none() {
        return Some(plan.clone());
    }
    let is_one_country = centre.number_plans().all(|(_, other)| other.country == plan.country);
    is_one_country.then(|| NumberPlan { area: String::new(), local_digits: 0, ..plan.clone() })
}

/// Converts a number as a user has written it to E.164.
pub(super) async fn complete_number<RT: AsyncRuntime>(
    node: &Node<RT>,
    written: &str,
) -> Result<String, Failure> {
    let plan = number_plan(node.state().view().centre());
    let text = written.to_owned();
    // The first conversion loads libphonenumber's metadata.
    let convert = move || Ok(plan.and_then(|plan| to_e164(&plan, &text, NumberSource::Telephone)));
    let full = compute::<RT, _>(convert).await?;
    let number = full.unwrap_or_else(|| acd::customer_id::plain(written).into_owned());
    if is_e164(&number) { Ok(number) } else { Err(Rejection::IncompleteNumber.into()) }
}
