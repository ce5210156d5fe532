//! Rows that have what HTTP tells, too, in their field `now` ([`client::live`]).

/// Lets the fields of `now` be read as those of the row, as they stand in JSON.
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

pub(super) use flattened;
