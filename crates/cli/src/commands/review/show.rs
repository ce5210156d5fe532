//! `quorumcall review show`.

use std::slice;

use acd::features::quality::max_points;
use clap::Args;
use client::transcript::ReviewComment;
use i18n::tr;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

use super::list::review_table;
use super::row::{DisputeRow, ReviewRow};
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::options::{Options, ReadArgs};
use crate::output::{Freshness, Printable, Table, playback_position, print, right, time, whole};
use crate::text::sanitise;

/// Arguments of `quorumcall review show`.
#[derive(Debug, Args)]
pub struct ReviewShowArgs {
    /// Review id, as shown by `review list`.
    #[arg(value_name = "REVIEW")]
    id: u64,
    #[command(flatten)]
    read: ReadArgs,
}

#[derive(Debug, Serialize)]
struct ReviewDetails {
    freshness: Freshness,
    #[serde(flatten)]
    review: ReviewRow,
    items: Vec<ItemRow>,
    comments: Vec<ReviewComment>,
    /// Whether the contact was erased or has expired, and the comments with it.
    contact_removed: bool,
}

#[derive(Debug, Serialize)]
struct ItemRow {
    id: String,
    name: String,
    weight: u32,
    critical: bool,
    max_points: u32,
}

pub(super) fn run(options: &Options, args: &ReviewShowArgs) -> Result<String, Failure> {
    let request = api::GetReviewRequest { linearizable: args.read.linearizable, id: args.id };
    let found = ClusterConnection::open(options)?.read(request)?;
    let items = found.card.unwrap_or_default().items.into_iter().map(|item| {
        let max_points = max_points(&item);
        let stored::ScoreItem { id, name, weight, critical, .. } = item;
        ItemRow { id, name, weight, critical, max_points }
    });
    let details = ReviewDetails {
        freshness: Freshness::of(found.freshness)?,
        review: found.review.unwrap_or_default().into(),
        items: items.collect(),
        comments: found.comments.into_iter().map(ReviewComment::from).collect(),
        contact_removed: found.contact_removed,
    };
    print(&details, options.output)
}

impl ReviewDetails {
    fn item_table(&self) -> String {
        let mut table =
            Table::new([whole("CRITERION"), right("WEIGHT"), whole("POINTS"), whole("DISPUTE")]);
        for ItemRow { id, name, weight, critical, max_points } in &self.items {
            let answers = self.review.evaluations.iter().map(|it| match it.points.get(id) {
                Some(Some(points)) => format!("{points}/{max_points}"),
                _ => tr!("review-not-applicable").to_owned(),
            });
            let dispute = self.review.disputes.iter().find(|dispute| dispute.item == *id);
            table.row([
                if *critical { tr!("review-critical-item", name) } else { name.clone() },
                weight.to_string(),
                answers.collect::<Vec<_>>().join(", "),
                dispute.map(describe_dispute).unwrap_or_default(),
            ]);
        }
        table.text("")
    }
}

fn describe_dispute(dispute: &DisputeRow) -> String {
    match (&dispute.resolved_by, dispute.points) {
        (None, _) => tr!("review-dispute-undecided").to_owned(),
        (Some(reviewer), None) => tr!("review-dispute-rejected", reviewer),
        (Some(reviewer), Some(points)) => tr!("review-dispute-upheld", points, reviewer),
    }
}

/// Formats a heading and the text, which is quoted so that it cannot imitate other lines.
fn format_comment(comment: &ReviewComment) -> String {
    let mut heading = vec![comment.author.clone(), time(comment.at_ms)];
    heading.extend(comment.item.clone());
    heading.extend(comment.offset_ms.map(|ms| format!("[{}]", playback_position(ms))));
    let quoted = comment.text.lines().map(|line| format!("> {line}"));
    let lines: Vec<_> = [heading.join("  ")].into_iter().chain(quoted).collect();
    lines.iter().map(|line| sanitise(line) + "\n").collect()
}

impl Printable for ReviewDetails {
    fn table(&self) -> String {
        let mut parts = vec![review_table(slice::from_ref(&self.review)), self.item_table()];
        parts.extend(self.comments.iter().map(format_comment));
        parts.extend(self.contact_removed.then(|| format!("{}\n", tr!("review-contact-removed"))));
        parts.push(self.freshness.footer());
        parts.join("\n")
    }
}
