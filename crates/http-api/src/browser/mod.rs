//! What browsers need from the gateway: origin checks, cookies and the web app's static files.

pub(crate) mod assets;
pub(crate) mod cookie;
pub(crate) mod device_cookie;
pub(crate) mod origin;
pub(crate) mod source_text;
pub(crate) mod static_files;
mod web_dir;
