//! Explains the rejection of a command that a node of an older release does not know.

use acd::codec::command_from_stored;
use acd::rejection::Rejection;
use proto::api::v1 as api;
use proto::stored::v1 as stored;

/// The end of the message with which released nodes reject an unknown `oneof` variant.
const UNKNOWN_VARIANT: &str = " is missing or unknown to this version";

/// Replaces the rejection `malformed` by `needs-upgrade`, if `command` is valid in this release.
pub(super) fn explain_unknown_command(answer: &mut api::Answer, command: stored::AnyCommand) {
    if let Some(api::answer::Answer::Refused(refused)) = &mut answer.answer
        && refused.code == "malformed"
        && refused.message.ends_with(UNKNOWN_VARIANT)
        && let Ok(command) = command_from_stored(command)
    {
        let needs = command.since();
        let rejection = Rejection::NeedsUpgrade { now: needs.saturating_sub(1), needs };
        let (code, message) = (rejection.code().to_owned(), rejection.to_string());
        *refused = api::answer::Refused { code, message, ..Default::default() };
    }
}

#[cfg(test)]
mod tests {
    use acd::codec::command_to_stored;
    use acd::features::conversations::ConversationCommand;
    use acd::ids::ContactId;

    use super::*;

    fn rejection_code(command: stored::AnyCommand) -> String {
        let message = format!("malformed: ConversationCommand.command{UNKNOWN_VARIANT}");
        let code = "malformed".to_owned();
        let refused = api::answer::Refused { code, message, ..Default::default() };
        let mut answer = api::Answer { answer: Some(api::answer::Answer::Refused(refused)) };
        explain_unknown_command(&mut answer, command);
        match answer.answer {
            Some(api::answer::Answer::Refused(refused)) => refused.code,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn only_valid_commands_need_an_upgrade() {
        let contact = ContactId::new("mail-1").expect("a valid id");
        let release = ConversationCommand::Release { contact, origin: None, content: None };
        assert_eq!(rejection_code(command_to_stored(&release.into())), "needs-upgrade");
        assert_eq!(rejection_code(stored::AnyCommand::default()), "malformed");
    }
}
