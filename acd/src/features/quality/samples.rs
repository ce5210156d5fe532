//! Sample commands for quality management.

use alloc::{boxed::Box, vec, vec::Vec};

use proto::stored::v1::Channel;

use super::QualityCommand as C;
use super::*;
use crate::ids::{AgentId, Revision};
use crate::text::Notes;

pub(super) fn commands() -> Vec<QualityCommand> {
    let item =
        ScoreItem { id: "solved".into(), name: "Solved".into(), weight: 3, ..Default::default() };
    let card = Box::new(ScoreCard {
        id: "calls".into(),
        name: "Calls".into(),
        items: vec![item],
        revision: 0,
    });
    let policy = Box::new(QualityPolicy { queue: "billing".into(), ..default_policy() });
    let target = Box::new(ReviewTarget {
        contact: "c1".into(),
        agent: "lev".into(),
        queue: "billing".into(),
        channel: Channel::Voice.into(),
        at_ms: 7,
    });
    let (queue, item) = (QueueId::new("billing").unwrap(), ScoreItemId::new("solved").unwrap());
    let id = ScoreCardId::new("calls").unwrap();
    let mut all = Vec::new();
    for is_set in [false, true] {
        let if_revision = is_set.then_some(Revision(3));
        let comment = is_set.then(|| Notes::new("The refund was issued").unwrap());
        let points = is_set.then_some(1);
        all.extend([
            C::PutCard { card: card.clone(), if_revision },
            C::PutPolicy { policy: policy.clone(), if_revision },
            C::Open {
                contact: ContactId::new("c1").unwrap(),
                agent: is_set.then(|| AgentId::new("lev").unwrap()),
                card: is_set.then(|| id.clone()),
                calibration: is_set,
                target: is_set.then(|| target.clone()),
            },
            C::Score {
                review: 1,
                answers: vec![ReviewAnswer { item: "solved".into(), points }],
                comments: vec![ReviewComment { text: "Clear".into(), ..Default::default() }],
            },
            C::Dispute { review: 1, item: item.clone(), comment: comment.clone() },
            C::Resolve { review: 1, item: item.clone(), points, comment },
            C::Flag {
                target: target.clone(),
                phrase_list: is_set.then(|| PhraseListId::new("complaints").unwrap()),
            },
        ]);
    }
    all.extend([
        C::DeleteCard { id },
        C::DeletePolicy { queue: queue.clone() },
        C::Close { review: 1 },
        C::Sample {
            queue,
            from: LogTime(1),
            to: LogTime(9),
            targets: vec![*target],
            is_last: true,
        },
    ]);
    all
}
