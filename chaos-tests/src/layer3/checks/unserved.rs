//! Checks that every customer with a number or an address was served, still waits, or is listed.

use super::{is_in_doubt, is_witnessed};
use crate::layer3::ledger::{Customer, Ending, Ledger, Line, RequestChannel};
use crate::layer3::reports::{Reports, has_text};

/// Returns the unserved customers who have no live contact and are not on the list to call back.
pub fn forgotten_customers<'a>(ledger: &'a Ledger, reports: &Reports) -> Vec<&'a str> {
    let is_tracked = |id: &str| {
        has_text(&reports.unserved, id) || reports.live.iter().any(|contact| has_text(contact, id))
    };
    let unserved = ledger.customers.iter().filter(|(_, customer)| is_unserved(ledger, customer));
    unserved.map(|(id, _)| id.as_str()).filter(|id| !is_tracked(id)).collect()
}

fn is_unserved(ledger: &Ledger, customer: &Customer) -> bool {
    let has_called =
        customer.calls.iter().any(|call| call.line != Line::Outbound && is_witnessed(ledger, call));
    let has_asked = customer.request.is_some_and(|request| {
        // A chat visitor has no address.
        request.channel != RequestChannel::Chat
            && request.accepted_ms.is_some_and(|at| !ledger.is_rolled_back(request.sent_ms, at))
    });
    // An agent's hang-up ends a conversation, and one that ends at a fault may count either way.
    let has_talked = customer.calls.iter().any(|call| {
        call.answered_ms.is_some_and(|at| call.ending != Ending::Cut || is_in_doubt(ledger, at))
    });
    (has_called || has_asked)
        && !has_talked
        && !customer.is_served()
        && customer.objection.is_none()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::layer3::ledger::Call;
    use crate::layer3::plan::Site;

    #[test]
    fn abandoned_caller_must_be_live_or_listed() {
        let mut ledger = Ledger::default();
        for id in ["forgotten", "listed", "waiting"] {
            let call = Call::new(Site::Kyiv, Line::Support, 1_000);
            ledger.customer(id).calls.push(Call { ending: Ending::Abandoned, ..call });
        }
        let reports = Reports {
            unserved: json!({ "contacts": [{ "number": "listed" }] }),
            live: vec![json!({ "customer": "waiting" })],
            ..Reports::default()
        };
        assert_eq!(forgotten_customers(&ledger, &reports), ["forgotten"]);
    }
}
