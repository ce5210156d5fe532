//! The gRPC services of features, one directory each.
//!
//! To add a service, declare its module here and name it in `features!`. The module provides:
//!
//! - `METHODS: &[Method]`, the access policy of each method;
//! - `fn add_to(Routes, &ServiceContext<RT>) -> Routes`, which adds its server.
//!
//! Reflection, health checks and per-method metrics follow from the `.proto` file.

mod sign_in;

use openraft_rt::AsyncRuntime;

use super::auth::permissions::Method;
use super::context::ServiceContext;
use crate::rpc::Routes;

macro_rules! features {
    ($($feature:ident),+ $(,)?) => {
        /// The access table of each feature.
        pub(super) const METHODS: &[&[Method]] = &[$($feature::METHODS),+];

        /// Adds the services of all features to `routes`.
        pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
            $(let routes = $feature::add_to(routes, context);)+
            routes
        }
    };
}

features!(sign_in);
