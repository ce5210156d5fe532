//! The core services on which a feature builds its own.

use std::sync::Arc;

use openraft_rt::AsyncRuntime;

use super::commands::administration::AdministrationService;
use super::reads::ReadsService;
use crate::config::Timing;
use crate::identity::SecretStore;
use crate::node::Node;
use crate::sessions::Sessions;

pub(super) struct ServiceContext<RT: AsyncRuntime> {
    pub node: Node<RT>,
    pub timing: Timing,
    pub sessions: Sessions<RT>,
    pub secret_store: Arc<dyn SecretStore>,
    /// Reads the state within the caller's scope, with [`ReadsService::read_state`].
    pub reads: ReadsService<RT>,
    /// Submits audited commands, with [`AdministrationService::administer`].
    pub administration: Arc<AdministrationService<RT>>,
}

impl<RT: AsyncRuntime> Clone for ServiceContext<RT> {
    fn clone(&self) -> Self {
        Self {
            node: self.node.clone(),
            timing: self.timing,
            sessions: self.sessions.clone(),
            secret_store: self.secret_store.clone(),
            reads: self.reads.clone(),
            administration: self.administration.clone(),
        }
    }
}
