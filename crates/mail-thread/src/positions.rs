//! The positions that nodes report with a transcript, from which the web app proposes recipients.

use std::collections::BTreeMap;

use proto::api::v1::RecordedMessage;
use proto::stored::v1::Channel;

use crate::MailThread;

/// Returns whether a message belongs to an e-mail contact.
pub fn is_mail(record: &RecordedMessage) -> bool {
    record.message.as_ref().is_some_and(|it| it.channel() == Channel::Email)
}

/// Sets the position of each e-mail in `page`, which follows the messages `before` in its thread.
pub fn set_positions<'a>(
    before: impl IntoIterator<Item = &'a RecordedMessage>,
    page: &mut [RecordedMessage],
) {
    let mut history = Vec::from_iter(before);
    history.extend(page.iter());
    let thread = MailThread::new(history.into_iter().filter(|it| is_mail(it)));
    let mut positions: BTreeMap<_, _> =
        thread.mails().iter().map(|it| (it.record.cursor.clone(), it.position.clone())).collect();
    for message in page {
        message.mail = positions.remove(&message.cursor);
    }
}
