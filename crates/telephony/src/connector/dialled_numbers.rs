//! Looks up the queue and flow of a dialled number for the dial plan (`[quorumcall-numbers]`).

use acd::features::channels::{ChannelKind, dialled_digits};
use upstream::channels::ChannelListing;

use super::Connector;
use crate::ari::{Channel, Request};

/// Holds `QUEUE/FLOW`, or [`NO_ROUTE`]. It stays empty until the channels are known.
const ROUTE_VARIABLE: &str = "QC_ROUTE";
const NO_ROUTE: &str = "none";

/// Returns the number in the Stasis arguments of a route lookup. Connectors of earlier releases
/// return such a call to the dial plan, because it names no queue.
pub(super) fn looked_up_number(args: &[String]) -> Option<&str> {
    let [kind, queue, request, number] = args else { return None };
    (kind == "call" && queue.is_empty() && request == "route").then_some(number)
}

impl Connector {
    pub(super) fn on_route_lookup(&mut self, number: &str, channel: &Channel) {
        let config = &self.context.config;
        if let Some(listing) = config.channels.current() {
            let in_full = |number: &str| config.numbers.normalise_caller_id(number);
            let (digits, full) = (number.trim_start_matches('+'), in_full(number));
            // A channel may have its number in national form, or without the `+`.
            let route = find_route(&listing, |it| it == digits)
                .or_else(|| find_route(&listing, |it| it == full.trim_start_matches('+')))
                .or_else(|| find_route(&listing, |it| in_full(it) == full));
            if route.is_none() {
                tracing::warn!(number, "the dialled number has no channel");
            }
            self.request(Request::set_variable(
                &channel.id,
                ROUTE_VARIABLE,
                route.as_deref().unwrap_or(NO_ROUTE),
            ));
        }
        self.request(Request::return_to_dialplan(&channel.id));
    }
}

fn find_route(listing: &ChannelListing, is_dialled: impl Fn(&str) -> bool) -> Option<String> {
    let channel = listing.configs().find(|it| dialled_digits(it).is_some_and(&is_dialled))?;
    let Some(ChannelKind::Phone(phone)) = &channel.kind else { return None };
    Some(format!("{}/{}", channel.queue, phone.flow()))
}
