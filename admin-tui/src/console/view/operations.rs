//! The list of operations in progress.

use super::shape::{Key, MORE, Shape};
use crate::console::list::{Column, Listing, Place, cell, styled_cell, text, wide};
use crate::console::model::Model;
use crate::console::operations::Operation;

/// The kind column is dropped on the smallest terminal, where the progress text implies it.
const fn columns(more: u16) -> [Column; 4] {
    [
        text("KIND", 6 + more * 2, 1),
        text("DETAIL", 12, 0),
        wide("PROGRESS", 24, 0),
        text("ENDS", 22 + more, 2),
    ]
}

const SHAPE: Shape<Operation> = Shape {
    columns: [&columns(0), &columns(MORE)],
    nothing: "no operations in progress (drains, drills, closed queues, moves or joining nodes)",
    id: Operation::id,
    words: |operation| {
        let Operation { kind, what, progress, .. } = operation;
        format!("{kind} {} {what} {progress}", operation.kind_text())
    },
    orders: &[1, 2, 3],
    key: |operation, column| match column {
        1 => Key::Text(operation.what.clone()),
        2 => Key::Text(operation.progress.clone()),
        3 => Key::Number(operation.ends_ms.unwrap_or(u64::MAX)),
        _ => Key::Text(operation.kind.into()),
    },
};

pub(super) fn listing<'a>(model: &'a Model, place: &Place) -> Listing<'a> {
    SHAPE.list(&model.operations, place, |operation| {
        vec![
            styled_cell(operation.kind_text(), operation.tone),
            cell(&operation.what),
            cell(&operation.progress),
            cell(&operation.ends),
        ]
    })
}
