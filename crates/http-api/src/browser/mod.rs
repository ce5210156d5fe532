//! What browsers need from the gateway: origin checks, cookies and the web app's static files.

pub(crate) mod assets;
pub(crate) mod cookie;
pub(crate) mod cookie_revision;
pub(crate) mod cookie_upgrade;
pub(crate) mod device_cookie;
pub(crate) mod origin;
pub(crate) mod source_text;
pub(crate) mod static_files;
pub(crate) mod ticket;
mod web_dir;
