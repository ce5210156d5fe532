//! Completes clients' commands from the contact records, which the state machine cannot read.

use acd::features::quality::ReviewTarget;
use acd::ids::ContactId;
use openraft_rt::AsyncRuntime;
use proto::stored::v1::quality_command::{Command, Dispute, Open, Resolve, Score};
use tonic::Status;

use super::reader::read_reviews;
use super::targets::{confirm_absence, targets_of};
use crate::node::Node;

/// Sets the target of a hand-picked review, and drops comments on an erased or expired contact.
/// Fails only if the records cannot be read: the state machine rejects invalid commands.
pub(super) async fn complete<RT: AsyncRuntime>(
    node: &Node<RT>,
    command: &mut Command,
) -> Result<(), Status> {
    match command {
        Command::Open(open) => open.target = find_target(node, open).await?,
        Command::Score(Score { review, comments, .. })
            if !comments.is_empty() && is_contact_removed(node, *review).await? =>
        {
            comments.clear();
        }
        Command::Dispute(Dispute { review, comment, .. })
        | Command::Resolve(Resolve { review, comment, .. })
            if comment.is_some() && is_contact_removed(node, *review).await? =>
        {
            *comment = None;
        }
        _ => {}
    }
    Ok(())
}

async fn find_target<RT: AsyncRuntime>(
    node: &Node<RT>,
    open: &Open,
) -> Result<Option<ReviewTarget>, Status> {
    let Ok(id) = ContactId::new(&open.contact) else { return Ok(None) };
    let read = read_reviews(node, move |reader| {
        Ok((reader.closed_contact(&id)?, reader.is_incomplete_since(0)))
    });
    let (record, incomplete) = read.await?;
    let Some(record) = record else { return confirm_absence(node, incomplete).map(|()| None) };
    let mut targets = targets_of(&record).into_iter();
    Ok(targets.rfind(|target| open.agent.as_ref().is_none_or(|agent| *agent == target.agent)))
}

async fn is_contact_removed<RT: AsyncRuntime>(
    node: &Node<RT>,
    review: u64,
) -> Result<bool, Status> {
    let read = read_reviews(node, move |reader| {
        let found = reader.review(review)?;
        let has_contact = found.map(|(review, _)| reader.has_contact_of(&review)).transpose()?;
        Ok((has_contact == Some(false), reader.is_incomplete_since(0)))
    });
    let (is_removed, incomplete) = read.await?;
    confirm_absence(node, is_removed && incomplete).map(|()| is_removed)
}
