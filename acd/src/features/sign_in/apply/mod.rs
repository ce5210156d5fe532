//! The handlers of sign-in commands.

mod assertions;
mod passwords;
mod sessions;
