//! Retries of one-off cluster reads, whose failure must not pass for a negative result.

use std::time::Duration;

use client::ClientError;
use tokio::time::sleep;

/// The pause after a failed read.
pub const READ_RETRY_DELAY: Duration = Duration::from_secs(1);
const ATTEMPTS_MAX: usize = 10;

/// Repeats `read` while it fails. Returns `None` if the object does not exist, or after logging that
/// every attempt to read `what` has failed.
pub async fn read_with_retries<T, F>(what: &str, read: impl Fn() -> F) -> Option<T>
where
    F: Future<Output = Result<T, ClientError>>,
{
    for _ in 0..ATTEMPTS_MAX {
        match read().await {
            Ok(value) => return Some(value),
            Err(ClientError::NotFound { .. }) => return None,
            Err(error) => tracing::warn!(what, %error, "cluster read failed"),
        }
        sleep(READ_RETRY_DELAY).await;
    }
    tracing::error!(what, "gave up a cluster read");
    None
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn read_outlasts_a_short_outage_only() {
        for (failures, expected) in [(3, Some(7)), (ATTEMPTS_MAX, None)] {
            let attempts = Cell::new(0);
            let read = || async {
                match attempts.replace(attempts.get() + 1) < failures {
                    true => Err(ClientError::Unknown { last: String::new() }),
                    false => Ok(7),
                }
            };
            assert_eq!(read_with_retries("a number", read).await, expected);
        }
    }
}
