//! API discovery: descriptors, reflection and health checks.

pub(crate) mod descriptor;
pub(crate) mod health;
pub(crate) mod reflection;
