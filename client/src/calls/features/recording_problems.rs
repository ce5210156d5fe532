//! Checks whether an erasure by customer can find every stored recording.

use proto::api::v1 as api;

/// Returns whether the recording store has parts that no erasure by customer can find, or `None` if
/// a holder could not report on its parts. `read` sends one request.
///
/// # Errors
///
/// Returns the first error of `read`.
pub async fn has_unattributed_parts<E, F>(
    read: impl Fn(api::ListRecordingProblemsRequest) -> F,
) -> Result<Option<bool>, E>
where
    F: Future<Output = Result<api::ListRecordingProblemsResponse, E>>,
{
    let is_unattributed = |part: &api::RecordingProblem| {
        part.contact.is_none() || part.kind() == api::RecordingProblemKind::NoCustomer
    };
    let (mut before, mut is_complete) = (String::new(), true);
    loop {
        let page = read(api::ListRecordingProblemsRequest { before, ids: Vec::new() }).await?;
        if page.problems.iter().any(is_unattributed) {
            return Ok(Some(true));
        }
        is_complete &= page.unreachable_sites.is_empty() && page.migrating_sites.is_empty();
        if page.next.is_empty() {
            return Ok(is_complete.then_some(false));
        }
        before = page.next;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn check(oldest: Option<&str>, unreachable: Option<&str>) -> Option<bool> {
        let read = |request: api::ListRecordingProblemsRequest| async move {
            let is_first = request.before.is_empty();
            let (contact, next) = if is_first { (Some("c-2"), "2") } else { (oldest, "") };
            let contact = contact.map(str::to_owned);
            Ok::<_, ()>(api::ListRecordingProblemsResponse {
                problems: vec![api::RecordingProblem { contact, ..Default::default() }],
                next: next.to_owned(),
                unreachable_sites: Vec::from_iter(unreachable.filter(|_| is_first).map(Into::into)),
                ..Default::default()
            })
        };
        has_unattributed_parts(read).await.unwrap()
    }

    #[tokio::test]
    async fn part_without_a_contact_is_found_on_a_later_page() {
        assert_eq!(check(None, None).await, Some(true));
        assert_eq!(check(Some("c-1"), None).await, Some(false));
    }

    #[tokio::test]
    async fn unreachable_holder_makes_the_result_unknown() {
        assert_eq!(check(Some("c-1"), Some("lviv")).await, None);
    }
}
