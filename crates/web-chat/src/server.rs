//! The chat server: one listener for the widget in `gateway.toml` and the cluster's widgets.

use std::sync::Arc;

use axum::Router;
use client::Identity;
use http_api::StartError;
use http_api::public::Listener;
use monitoring::Readiness;
use tokio::sync::watch;
use upstream::channels::ChannelDirectory;
use upstream::discovery::{discover, follow_membership};
use upstream::service_health::ServiceRegistry;

use crate::ChatConfig;
use crate::channels::ChannelWidgets;
use crate::limits::Limits;
use crate::widget::WidgetHost;

/// The chat widgets' server, bound to its address and ready to run.
pub struct ChatServer {
    listener: Listener,
    config: ChatConfig,
    host: WidgetHost,
    identity: Arc<Identity>,
    site: String,
}

impl ChatServer {
    /// Binds the listener and discovers the cluster's nodes, preferring those at `site`.
    ///
    /// # Errors
    ///
    /// Fails if the address is unavailable, the certificate cannot be used, or the identity is
    /// invalid.
    pub async fn start(
        config: ChatConfig,
        identity: Arc<Identity>,
        site: &str,
        services: ServiceRegistry,
    ) -> Result<Self, StartError> {
        let listener =
            Listener::bind(config.listen, config.tls.clone(), config.trusted_proxies.clone())
                .await?;
        let (client, ..) = discover(&identity, site).await?;
        tracing::info!(listen = %config.listen, "chat server listening");
        let host = WidgetHost {
            limits: Arc::new(Limits::new()),
            client: watch::Sender::new(client),
            services,
        };
        Ok(Self { listener, config, host, identity, site: site.to_owned() })
    }

    /// Serves visitors until the future is dropped. Their widgets then reconnect to any gateway.
    pub async fn run(self, directory: &ChannelDirectory) {
        let Self { listener, config, host, identity, site } = self;
        let own = config.widget.map(|widget| host.start(widget, config.has_sample_page));
        let channels = ChannelWidgets::default();
        let mut router = own.as_ref().map_or_else(Router::new, |widget| widget.router.clone());
        if config.address.is_some() {
            router = router.merge(channels.router(config.has_sample_page && own.is_none()));
        }
        let follow_channels = async {
            if let Some(address) = &config.address {
                channels.follow(directory, address, &host).await;
            }
        };
        let widgets = channels.clone();
        let readiness = move || {
            let is_ready = own
                .as_ref()
                .map_or_else(|| widgets.are_connected(), |widget| widget.is_connected());
            if is_ready {
                Readiness::Ready
            } else {
                Readiness::NotReady("no node with a quorum is reachable")
            }
        };
        tokio::join!(
            follow_channels,
            follow_membership(&identity, &site, &host.client),
            listener.serve(router, readiness, std::future::pending())
        );
    }
}
