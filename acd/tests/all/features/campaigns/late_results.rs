//! Attempts whose connector reports the result after an outage.

use acd::record::Outcome;
use acd::time::{LogTime, Millis};
use proto::stored::v1::{DialMode, RowResult};

use super::{campaign, dial, row, scene, today};
use crate::contacts::continuity::late_results::{claim, report_conversation};
use crate::scene::*;

#[test]
fn customer_served_during_a_site_loss_is_reached() {
    let mut s = scene(DialMode::Progressive);
    let call = dial(&mut s, 0, false);
    let (token, answered) = (s.token(&call), LogTime(s.now + 2_000));
    s.advance(Millis(3_600));
    s.lose("kyiv");
    s.advance(seconds(2));
    assert_eq!(row(&s, 0), (RowResult::InProgress, 0));
    claim(&mut s, &call, Some(token));
    report_conversation(&mut s, &call, token, answered);
    assert_eq!((s.record(&call).answered, row(&s, 0)), (Some(answered), (RowResult::Reached, 1)));
    let day = campaign(&s).day(today(&s));
    assert_eq!((day.attempts, day.answered, day.abandoned), (1, 1, 0));
}

#[test]
fn conversation_claimed_after_its_offer_closes_the_row() {
    let mut s = scene(DialMode::Progressive);
    let call = dial(&mut s, 0, false);
    let token = s.token(&call);
    s.detach("edge-kyiv", "kyiv");
    s.end(&call);
    claim(&mut s, &call, Some(token));
    assert_eq!((s.record(&call).outcome, row(&s, 0)), (Outcome::Orphaned, (RowResult::Reached, 1)));
}

#[test]
fn attempt_without_a_report_counts_and_stays_unknown() {
    let mut s = scene(DialMode::Progressive);
    let call = dial(&mut s, 0, false);
    s.lose("kyiv");
    s.advance(Millis::hours(13));
    assert_eq!(s.record(&call).outcome, Outcome::LostIngress);
    assert_eq!(row(&s, 0), (RowResult::Failed, 1));
}
