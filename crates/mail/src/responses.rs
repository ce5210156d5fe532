//! Classifies the negative responses of IMAP and SMTP servers and of OAuth token endpoints.
//!
//! Providers report limits with generic codes, so their wording counts too. `docs/reference/email.md`
//! lists the decisions.

use std::time::Duration;

use crate::error::MailError;
use crate::text::{contains_any, single_line};

const REASON_BYTES_MAX: usize = 300;

const IMAP_LIMITS: &[&str] = &[
    "[limit]",
    "[overquota]",
    "throttl",
    "backoff",
    "bandwidth",
    "rate limit",
    "too many",
    "maximum number of connections",
];
const IMAP_CREDENTIALS: &[&str] = &[
    "[authenticationfailed]",
    "[authorizationfailed]",
    "[expired]",
    "[contactadmin]",
    "[privacyrequired]",
    "accesstokenexpired",
    "session expired",
    "authenticated but not connected",
];
const IMAP_OUTAGES: &[&str] =
    &["[inuse]", "unavailable", "temporar", "try again", "shutting down", "busy"];
/// Dovecot reports an unreadable file as an internal error.
const IMAP_DEFECTS: &[&str] =
    &["[corruption]", "[serverbug]", "[unknown-cte]", "internal error occurred"];

const SMTP_LIMITS: &[&str] = &[
    "quota",
    "throttl",
    "rate limit",
    "ratelimit",
    "rate-limit",
    "rate exceeded",
    "sending limit",
    "relay limit",
    "limit exceeded",
    "limit reached",
    "too many messages",
    "too many emails",
    "too many recipients",
    "number of messages",
    "message limit",
    "send limit",
    "too much mail",
    "too many connections",
    "too many login",
    "per hour",
    "per day",
    "hourly",
    "daily",
    "credits exceeded",
];
const SMTP_SENDER_FAULTS: &[&str] = &[
    "sender address rejected",
    "client host rejected",
    "helo command rejected",
    "sendasdenied",
    "outboundspamexception",
    "verified sender",
    "is not verified",
    "sending paused",
    "sending suspended",
    "sending denied",
    "banned sender",
    "banned sending ip",
    "spam abuse detected",
    "ses:sendrawemail",
];

/// Classifies the text of an IMAP `NO`, `BAD` or `BYE`, which begins with any code of RFC 5530.
pub(crate) fn classify_imap(text: &str) -> MailError {
    let (reason, text) = (single_line(text, REASON_BYTES_MAX), text.to_ascii_lowercase());
    if contains_any(&text, IMAP_LIMITS) {
        MailError::Throttled { reason, retry_after: suggested_backoff(&text) }
    } else if contains_any(&text, IMAP_CREDENTIALS) {
        MailError::Credentials(reason)
    } else if contains_any(&text, IMAP_OUTAGES) {
        MailError::Unavailable(reason)
    } else if contains_any(&text, IMAP_DEFECTS) {
        MailError::Damaged(reason)
    } else {
        MailError::imap(&reason)
    }
}

/// Parses Microsoft's `Suggested Backoff Time: N milliseconds`.
fn suggested_backoff(text: &str) -> Option<Duration> {
    let number = text.split_once("backoff time:")?.1.split_whitespace().next()?;
    number.parse().ok().map(Duration::from_millis)
}

/// The step of an SMTP session to which a reply belongs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum SmtpStage {
    /// The banner, `EHLO` and `STARTTLS`.
    Greeting,
    Login,
    Sender,
    Recipient,
    /// `DATA` and the mail.
    Content,
}

/// Classifies a 4xx or 5xx reply. An unrecognised permanent rejection of the recipient or the
/// content is final, so that an agent sees it at once.
pub(crate) fn classify_smtp(stage: SmtpStage, code: u16, text: &str) -> MailError {
    let status = enhanced_status(text).unwrap_or_default();
    let detail = status.get(2..).unwrap_or_default();
    let words: Vec<_> = text.split_whitespace().filter(|word| !word.contains('@')).collect();
    let words = words.join(" ").to_ascii_lowercase();
    let says = |phrases: &[&str]| contains_any(&words, phrases);
    let (knows_recipient, is_permanent) = (stage >= SmtpStage::Recipient, code >= 500);
    let verbatim = single_line(&format!("{code} {text}"), REASON_BYTES_MAX);
    // The reason of a retried failure is logged and cannot be erased, so it must name no customer.
    let reason = format!(
        "SMTP {}",
        if knows_recipient { format!("{code} {status}") } else { verbatim.clone() }
    );
    let reason = reason.trim_end().to_owned();

    // Microsoft's 5.2.2 and Google's 4.2.1 denote limits of the sender as well as the recipient.
    let is_sender_quota = matches!(detail, "4.5" | "1.90" | "7.28" | "7.232" | "7.233" | "7.236")
        || says(&["sender quota", "sending quota", "unusual sending activity", "relay limit"])
        || (says(&["submission"]) && says(&["quota"]))
        || (says(&["recipient address rejected"]) && says(&["sender"]) && says(SMTP_LIMITS));
    // A full mailbox does not empty itself by the hour or the day.
    let is_sending = says(&["send"])
        || (says(&["daily", "hourly", "per day", "per hour"]) && !says(&["receiv"]));
    let concerns_mail = knows_recipient
        && (matches!(
            detail,
            "1.1" | "1.2" | "1.3" | "1.6" | "1.10" | "2.1" | "2.2" | "2.3" | "3.4" | "4.6"
        ) || says(&["size", "too large", "too big", "greylist"])
            || ((code == 552 || says(&["mailbox", "over quota"])) && !is_sending)
            || (is_permanent && says(&["recipient address rejected"])));

    // Microsoft's hourly limits for one recipient must not delay other mail.
    if matches!(detail, "2.121" | "2.122") {
        MailError::Deferred(reason)
    } else if is_sender_quota || (!concerns_mail && says(SMTP_LIMITS)) {
        MailError::Throttled { reason, retry_after: None }
    } else if !is_permanent {
        // Servers also report their own faults at `RCPT TO`, such as denied relaying.
        let is_individual = concerns_mail
            || (stage == SmtpStage::Recipient
                && (detail.starts_with("2.") || says(&["recipient", "graylist"]))
                && !detail.starts_with("3.")
                && !says(SMTP_SENDER_FAULTS));
        if is_individual && code != 421 {
            MailError::Deferred(reason)
        } else {
            MailError::Unavailable(reason)
        }
    } else if stage == SmtpStage::Login
        || matches!(code, 530 | 534 | 535 | 538)
        || matches!(detail, "7.8" | "7.57" | "7.139")
        || says(&["authentication required", "client was not authenticated", "invalid credentials"])
    {
        MailError::Credentials(reason)
    } else if !knows_recipient
        || matches!(
            detail,
            "1.7" | "1.8" | "3.1" | "3.2" | "3.5" | "2.252" | "7.60" | "7.64" | "7.705" | "7.708"
        )
        || matches!(detail, "7.506" | "7.750")
        || says(SMTP_SENDER_FAULTS)
    {
        MailError::SenderRejected(reason)
    } else {
        MailError::Undeliverable(verbatim)
    }
}

/// Returns the enhanced status code (RFC 3463) that begins `text`, such as `5.1.1`.
fn enhanced_status(text: &str) -> Option<&str> {
    let word = text.split_whitespace().next()?;
    let numbers = word.strip_prefix(['4', '5'])?.strip_prefix('.')?.split_once('.')?;
    (numbers.0.parse::<u8>().is_ok() && numbers.1.parse::<u16>().is_ok()).then_some(word)
}

/// Classifies a response without an access token by its HTTP status and its `error` (RFC 6749).
pub(crate) fn classify_oauth(status: u16, error: &str, reason: String) -> MailError {
    match (status, error) {
        (429, _) | (_, "slow_down" | "rate_limit_exceeded") => {
            MailError::Throttled { reason, retry_after: None }
        }
        (_, "temporarily_unavailable" | "server_error" | "internal_failure") => {
            MailError::Unavailable(reason)
        }
        (400 | 401 | 403, _) => MailError::Credentials(reason),
        _ => MailError::Unavailable(reason),
    }
}

#[cfg(test)]
mod tests {
    use messaging::InboxError;

    use super::SmtpStage::{Content, Greeting, Login, Recipient, Sender};
    use super::*;

    #[track_caller]
    fn assert_kind(error: MailError, kind: &str) {
        let error = format!("{:?}", InboxError::from(error));
        assert!(error.starts_with(kind), "{error} is not {kind}");
        assert!(kind == "Undeliverable" || !error.contains('@'), "{error}");
    }

    #[test]
    fn imap_limits_differ_from_credentials_and_outages() {
        for (text, kind) in [
            ("[OVERQUOTA] Account exceeded command or bandwidth limits.", "Throttled"),
            ("Too many simultaneous connections. (Failure)", "Throttled"),
            ("[EXPIRED] Change your password", "Credentials"),
            ("[UNAVAILABLE] Temporary authentication failure", "Temporary"),
            ("[NONEXISTENT] No such folder", "Rejected"),
        ] {
            assert_kind(classify_imap(text), kind);
        }
    }

    #[test]
    fn only_permanent_rejections_of_the_recipient_or_content_are_final() {
        for (stage, code, text, kind) in [
            (Greeting, 554, "No service", "Rejected"),
            (Login, 454, "4.7.0 Temporary authentication failure", "Temporary"),
            (Login, 454, "4.7.0 Too many login attempts", "Throttled"),
            (Login, 535, "5.7.8 Wrong password", "Credentials"),
            (Sender, 530, "5.7.0 Log in first", "Credentials"),
            (Sender, 550, "Account suspended", "Rejected"),
            (Recipient, 553, "5.7.1 <a@shop.test>: Sender address rejected", "Rejected"),
            (Recipient, 550, "Domain has exceeded the max emails per hour", "Throttled"),
            (Recipient, 550, "5.7.1 Maximum number of messages exceeded", "Throttled"),
            (Recipient, 554, "Recipient address rejected: Sender quota exceeded", "Throttled"),
            (Content, 550, "5.4.6 Unusual sending activity detected", "Throttled"),
            (Content, 552, "5.7.0 Daily message limit reached for this account", "Throttled"),
            (Content, 550, "Mailbox has exceeded the limit of 500 messages per day", "Throttled"),
            (Recipient, 554, "Recipient address rejected: Rate limit for sender", "Throttled"),
            (Recipient, 421, "Closing", "Temporary"),
            (Recipient, 454, "4.7.1 <a@c.test>: Relay access denied", "Temporary"),
            (Recipient, 451, "Temporary local problem", "Temporary"),
            (Recipient, 451, "4.7.500 Server busy", "Temporary"),
            (Recipient, 451, "4.7.1 <a@c.test>: Recipient address rejected: Later", "Deferred"),
            (Recipient, 451, "4.3.0 <a@c.test>: Lookup failure", "Temporary"),
            (Recipient, 450, "4.2.0 <a@c.test>: Greylisted", "Deferred"),
            (Recipient, 452, "4.2.2 Quota exceeded", "Deferred"),
            (Recipient, 552, "5.2.2 Quota exceeded", "Undeliverable"),
            (Recipient, 550, "Mailbox quota exceeded", "Undeliverable"),
            (Recipient, 550, "<quota@c.test> is unknown", "Undeliverable"),
            (Content, 550, "5.4.5 Daily user sending limit exceeded", "Throttled"),
            (
                Content,
                554,
                "5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException",
                "Throttled",
            ),
            (
                Content,
                554,
                "5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceededException",
                "Throttled",
            ),
            (Content, 550, "5.1.8 Access denied, bad outbound sender", "Rejected"),
            (Content, 550, "Message size limit exceeded", "Undeliverable"),
            (Content, 554, "5.2.2 Submission quota exceeded", "Throttled"),
            (Recipient, 450, "4.2.1 Peak SMTP relay limit exceeded", "Throttled"),
            (Recipient, 550, "5.2.122 Recipient's per hour limit exceeded", "Deferred"),
            (Recipient, 550, "5.7.1 Invalid credentials for relay", "Credentials"),
            (Recipient, 550, "5.7.1 Client was not authenticated", "Credentials"),
            (Content, 550, "5.7.0 Mail Sending denied", "Rejected"),
            (Content, 550, "5.7.502 Access denied, banned sender", "Rejected"),
            (Content, 550, "5.7.750 Service unavailable", "Rejected"),
            (Content, 554, "User is not authorized to perform ses:SendRawEmail", "Rejected"),
            (Content, 554, "5.7.1 Virus found", "Undeliverable"),
        ] {
            assert_kind(classify_smtp(stage, code, text), kind);
        }
    }

    #[test]
    fn providers_codes_are_recognised_without_their_text() {
        for (statuses, kind) in [
            ("5.4.5 5.1.90 5.7.28 5.7.232 5.7.233 5.7.236", "Throttled"),
            ("5.2.121 5.2.122", "Deferred"),
            ("5.7.57 5.7.139", "Credentials"),
            ("5.1.8 5.2.252 5.7.60 5.7.64 5.7.506 5.7.705 5.7.708 5.7.750", "Rejected"),
        ] {
            for status in statuses.split(' ') {
                assert_kind(classify_smtp(Content, 550, status), kind);
            }
        }
    }

    #[test]
    fn outage_of_the_token_endpoint_does_not_blame_the_credentials() {
        for (status, error, kind) in [
            (400, "invalid_grant", "Credentials"),
            (400, "temporarily_unavailable", "Temporary"),
            (503, "", "Temporary"),
            (429, "", "Throttled"),
        ] {
            assert_kind(classify_oauth(status, error, String::new()), kind);
        }
    }
}
