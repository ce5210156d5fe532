//! The handlers of sign-in commands.

mod assertions;
mod bindings;
mod passwords;
mod sessions;
