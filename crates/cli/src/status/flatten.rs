//! Support for rows that embed the HTTP API's view ([`client::live`]) in their `now` field.

/// Implements `Deref` from a row to its `now` field, so that the fields of `now` appear flattened,
/// as they do in JSON.
macro_rules! flattened {
    ($row:ty, $now:ident) => {
        impl std::ops::Deref for $row {
            type Target = client::live::$now;

            fn deref(&self) -> &Self::Target {
                &self.now
            }
        }
    };
}

pub(crate) use flattened;
