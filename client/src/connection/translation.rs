//! Lets an application word the errors of nodes, for example in its user's language.
//!
//! [`ClientError`](crate::ClientError) was released with only text, and may combine the errors of
//! several nodes. Each error is therefore translated on receipt, while it still has its id.

use std::sync::OnceLock;

use proto::error_text::ErrorText;
use tonic::Status;

type Translator = Box<dyn Fn(&ErrorText) -> Option<String> + Send + Sync>;

static PROCESS_TRANSLATOR: OnceLock<Translator> = OnceLock::new();

tokio::task_local! {
    static TASK_TRANSLATOR: Translator;
}

/// Sets the function that words the errors of nodes in this process. If it returns `None`, the
/// node's English message is used. Only the first call has an effect.
pub fn set_error_translator(translator: fn(&ErrorText) -> Option<String>) {
    PROCESS_TRANSLATOR.get_or_init(|| Box::new(translator));
}

/// Runs `future` with `translator` in place of the process's [translator](set_error_translator).
/// Tasks that the future spawns are not affected.
pub fn with_error_translator<F: Future>(
    translator: impl Fn(&ErrorText) -> Option<String> + Send + Sync + 'static,
    future: F,
) -> impl Future<Output = F::Output> {
    TASK_TRANSLATOR.scope(Box::new(translator), future)
}

pub(super) fn translate(status: &Status) -> Option<String> {
    let error = ErrorText::from_status(status)?;
    let by_task = TASK_TRANSLATOR.try_with(|translator| translator(&error));
    by_task.unwrap_or_else(|_| PROCESS_TRANSLATOR.get()?(&error))
}

#[cfg(test)]
mod tests {
    use tonic::Code;

    use super::*;
    use crate::connection::error::failed;

    #[tokio::test]
    async fn only_errors_with_an_id_are_translated_and_only_on_request() {
        let error = ErrorText::new("gone".into(), [].into(), "it is gone".into());
        let statuses = [error.into_status(Code::NotFound), Status::not_found("released")];
        let messages = async || statuses.each_ref().map(|status| failed(status).to_string());
        let translated = with_error_translator(|error| Some(error.id.clone()), messages());
        assert_eq!(translated.await, ["gone", "released"]);
        assert_eq!(messages().await, ["it is gone", "released"]);
    }
}
