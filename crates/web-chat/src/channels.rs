//! The widgets that are channels of the cluster, served below `/widgets/ID/`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use acd::features::channels::{ChannelConfig, ChannelKind};
use acd::ids::{InboxId, QueueId};
use axum::Router;
use axum::extract::{MatchedPath, Request, State};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::{any, get};
use http_api::public::normalise_origin;
use tower_service::Service;
use upstream::channels::{ChannelDirectory, ChannelListing};

use crate::error::ChatError;
use crate::widget::{RunningWidget, WidgetHost};
use crate::{OfflineConfig, WidgetConfig};

type WidgetsById = BTreeMap<String, RunningWidget>;

/// The running widgets, or `None` until the channels are known. Clones share them.
#[derive(Clone, Default)]
pub(crate) struct ChannelWidgets(Arc<Mutex<Option<WidgetsById>>>);

impl ChannelWidgets {
    fn lock(&self) -> MutexGuard<'_, Option<WidgetsById>> {
        // Poisoning is harmless: the next listing completes an interrupted update.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn are_connected(&self) -> bool {
        self.lock()
            .as_ref()
            .is_some_and(|widgets| widgets.values().all(RunningWidget::is_connected))
    }

    /// Starts, restarts and stops widgets as the channels change. `address` is this server's
    /// configured origin.
    pub async fn follow(&self, directory: &ChannelDirectory, address: &str, host: &WidgetHost) {
        let mut listings = directory.subscribe();
        listings.mark_changed();
        while listings.changed().await.is_ok() {
            let Some(listing) = listings.borrow_and_update().clone() else { continue };
            let mut widgets = self.lock();
            let mut previous = widgets.take().unwrap_or_default();
            let own = directory.own();
            let (address, centre) =
                (own.chat.as_deref().unwrap_or(address), own.centre_chat.as_ref());
            let wanted = listing
                .configs()
                .filter_map(|channel| widget_config(channel, &listing, address, centre));
            let running = wanted.map(|config| {
                let id = config.name.to_string();
                let unchanged = previous.remove(&id).filter(|widget| widget.state.config == config);
                (id, unchanged.unwrap_or_else(|| host.start(config, true)))
            });
            *widgets = Some(running.collect());
        }
    }

    /// Returns the routes of all widgets. With `has_index`, `/` leads to the first one's preview.
    pub fn router(&self, has_index: bool) -> Router {
        let router = Router::new().route("/widgets/{*path}", any(dispatch));
        let router = if has_index { router.route("/", get(show_first)) } else { router };
        router.with_state(self.clone())
    }
}

async fn dispatch(
    State(widgets): State<ChannelWidgets>,
    mut request: Request,
) -> Result<Response, ChatError> {
    let id = request.uri().path().split('/').nth(2).unwrap_or_default();
    let router = widgets
        .lock()
        .as_ref()
        .ok_or(ChatError::Unavailable)?
        .get(id)
        .map(|widget| widget.router.clone());
    let Some(mut router) = router else { return Ok(StatusCode::NOT_FOUND.into_response()) };
    // axum expects to route each request only once.
    request.extensions_mut().remove::<MatchedPath>();
    Ok(router.call(request).await.into_response())
}

async fn show_first(State(widgets): State<ChannelWidgets>) -> Result<Response, ChatError> {
    Ok(match widgets.lock().as_ref().ok_or(ChatError::Unavailable)?.values().next() {
        Some(widget) => {
            Redirect::temporary(&format!("{}/", widget.state.config.path)).into_response()
        }
        None => StatusCode::NOT_FOUND.into_response(),
    })
}

/// Returns the configuration of a chat channel, which the cluster has validated. `centre` is this
/// server's origin under the centre's name.
fn widget_config(
    channel: &ChannelConfig,
    listing: &ChannelListing,
    address: &str,
    centre: Option<&String>,
) -> Option<WidgetConfig> {
    let Some(ChannelKind::Chat(chat)) = &channel.kind else { return None };
    let announced =
        listing.gateways.iter().filter_map(|gateway| normalise_origin(gateway.chat.as_ref()?));
    // A site without HTTPS is reachable only from its own machine.
    let is_peer = |other: &String| {
        other != address && other.starts_with("https:") == address.starts_with("https:")
    };
    let mut others: BTreeSet<_> = announced.filter(is_peer).collect();
    // A widget that was loaded through the centre's name does not know this server's own.
    others.extend(centre.filter(|centre| *centre != address).map(|_| address.to_owned()));
    let shared = listing.gateways.iter().filter_map(|gateway| gateway.centre_chat.as_ref());
    let previews: BTreeSet<_> = shared.chain(centre).chain(&others).cloned().collect();
    let sites = chat.origins.iter().filter_map(|origin| normalise_origin(origin));
    let mailbox = listing.configs().find(|it| {
        chat.offline_mailbox.as_ref() == Some(&it.id)
            && matches!(it.kind, Some(ChannelKind::Mailbox(_)))
    });
    Some(WidgetConfig {
        path: format!("/widgets/{}", channel.id),
        name: InboxId::new(&channel.id).ok()?,
        queue: QueueId::new(&channel.queue).ok()?,
        offline: mailbox.and_then(|it| {
            Some(OfflineConfig {
                mailbox: InboxId::new(&it.id).ok()?,
                queue: QueueId::new(&it.queue).ok()?,
            })
        }),
        // Each chat server has a preview page.
        origins: sites.chain(previews).chain([address.to_owned()]).collect(),
        others: others.into_iter().collect(),
        has_form: chat.form,
        identity_key: chat.identity_key.clone(),
        survey: serde_json::from_value(chat.survey.clone().into()).ok()?,
    })
}
