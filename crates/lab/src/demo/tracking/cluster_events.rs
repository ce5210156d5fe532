//! Watches leadership and call events, on one node at a time.

use std::sync::Arc;
use std::time::Duration;

use client::answer_bytes_max;
use i18n::{localise_received, tr};
use proto::api::v1 as api;
use proto::api::v1::watch_request::{Filter, Kind};
use proto::api::v1::watch_response::News;
use proto::api::v1::watches_client::WatchesClient;
use proto::stored::v1 as stored;
use tokio::sync::watch;
use tokio::time::sleep;
use tonic::transport::Channel;

use super::shared_state::{Phase, SharedState, wait_for_phase};

/// The delay before the event watch resumes on the next node.
const RETRY_DELAY: Duration = Duration::from_millis(100);

/// Records cluster, alarm and contact events until the demo ends. If a node fails, the watch
/// resumes on another without missing events.
pub(crate) async fn record_events(
    channels: Vec<Channel>,
    shared: Arc<SharedState>,
    mut phase: watch::Receiver<Phase>,
) {
    let mut after = None;
    let follow = async {
        loop {
            for channel in &channels {
                let why = follow(channel.clone(), &mut after, &shared).await;
                shared.record_error(tr!("demo-watch-ended", why));
                sleep(RETRY_DELAY).await;
            }
        }
    };
    tokio::select! {
        () = follow => {}
        () = wait_for_phase(&mut phase, Phase::Over) => {}
    }
}

/// Watches one node's events, resuming from the token `after`. Returns why the watch ended.
async fn follow(channel: Channel, after: &mut Option<api::Token>, shared: &SharedState) -> String {
    let kinds = vec![Kind::Cluster.into(), Kind::Alarm.into(), Kind::Contact.into()];
    let request = api::WatchRequest { after: *after, filter: Some(Filter { kinds }) };
    let mut client = WatchesClient::new(channel).max_decoding_message_size(answer_bytes_max());
    let mut news = match client.watch(request).await {
        Ok(news) => news.into_inner(),
        Err(status) => return localise_received(status.message()).into_owned(),
    };
    loop {
        let api::WatchResponse { token, news } = match news.message().await {
            Ok(Some(response)) => response,
            Ok(None) => return tr!("demo-watch-closed-by-node").to_owned(),
            Err(status) => return localise_received(status.message()).into_owned(),
        };
        let index = token.as_ref().map_or(0, |token| token.index);
        match news {
            Some(News::Entry(entry)) => {
                for event in entry.events {
                    record_event(shared, index, event);
                }
            }
            Some(News::Ended(ended)) => {
                if ended.why() == api::watch_response::Why::Compacted {
                    // The missed events were compacted, so resume from the present.
                    *after = None;
                }
                return ended.why().as_str_name().to_owned();
            }
            Some(News::Started(_)) | None => {}
        }
        *after = token.or(*after);
    }
}

fn record_event(shared: &SharedState, index: u64, event: stored::Event) {
    use stored::event::Event;
    match event.event {
        Some(Event::Contact(event)) => shared.calls.on_contact_event(event),
        Some(Event::TermStarted(_)) => shared.record_new_term(index),
        Some(Event::Diverged(diverged)) => {
            shared.push_message(tr!("demo-replica-diverged", index = diverged.index));
        }
        _ => {}
    }
}
