//! Sample commands for service health.

use alloc::boxed::Box;
use alloc::vec;
use alloc::vec::Vec;

use super::{
    GatewayHealth, ServiceHealth, ServiceHealthCommand, ServiceKind, ServiceName, ServiceState,
};
use crate::ids::{PrincipalId, SiteId};
use crate::time::LogTime;

pub(super) fn commands() -> Vec<ServiceHealthCommand> {
    let principal = PrincipalId::new("web-kyiv").unwrap();
    let idle = GatewayHealth::new(SiteId::new("kyiv").unwrap(), principal.clone());
    let name = ServiceName::new("support").unwrap();
    let inbox = ServiceHealth::new(ServiceKind::InboxSend, name, ServiceState::Timeout, LogTime(5));
    let silent =
        GatewayHealth { silent_since: Some(LogTime(7)), services: vec![inbox], ..idle.clone() };
    vec![
        ServiceHealthCommand::Record { gateway: Box::new(idle) },
        ServiceHealthCommand::Record { gateway: Box::new(silent) },
        ServiceHealthCommand::Retire { gateway: principal },
    ]
}
