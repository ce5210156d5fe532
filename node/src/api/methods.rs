//! The access table of the whole API: the core's methods and those of every feature.

use super::auth::core_methods;
use super::auth::permissions::Method;
use super::features;

#[cfg(test)]
mod tests;

fn all_methods() -> impl Iterator<Item = &'static Method> {
    core_methods::METHODS.iter().chain(features::METHODS.iter().copied().flatten())
}

/// Returns the policy for a gRPC request path, or `None` if the method does not exist.
pub(super) fn find_method(path: &str) -> Option<&'static Method> {
    all_methods().find(|method| method.path == path)
}
