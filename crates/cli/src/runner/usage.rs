//! Localised usage errors. English messages come directly from clap.

use std::error::Error as _;
use std::slice;

use clap::error::{ContextKind, ContextValue, ErrorKind};
use i18n::{Language, localise_received, tr};

/// The heading of clap's usage text.
const USAGE_HEADING: &str = "Usage:";

/// Creates the error for a command line that parses but is invalid.
pub fn usage_error(mut command: clap::Command, kind: ErrorKind, message: &str) -> clap::Error {
    let mut error = command.error(kind, message);
    // clap embeds these in its rendered text, where they cannot be retrieved, so store them as
    // context too.
    error.insert(ContextKind::Custom, ContextValue::String(message.trim_end().to_owned()));
    error.insert(ContextKind::Usage, ContextValue::StyledStr(command.render_usage()));
    error
}

/// Returns the full error text: message, tips and usage.
pub(crate) fn text(error: &clap::Error) -> String {
    let Some(message) = localised_error(error) else { return error.render().to_string() };
    let mut text = tr!("usage-error", what = message);
    if let Some(ContextValue::StyledStr(usage)) = error.get(ContextKind::Usage) {
        let usage = usage.to_string();
        text += &format!(
            "\n\n{}{}",
            tr!("usage-heading"),
            usage.strip_prefix(USAGE_HEADING).unwrap_or(&usage)
        );
    }
    text + "\n\n" + tr!("usage-more-information") + "\n"
}

/// Returns the localised message and tips, or `None` in English or if only clap can render the
/// error.
pub fn localised_error(error: &clap::Error) -> Option<String> {
    if Language::current() == Language::English {
        return None;
    }
    let mut message = what(error)?;
    for (at, tip) in tips(error).into_iter().enumerate() {
        message += if at == 0 { "\n\n  " } else { "\n  " };
        message += &tr!("usage-tip", tip);
    }
    Some(message)
}

fn what(error: &clap::Error) -> Option<String> {
    let first = |kind| context_strings(error, kind).first();
    if let Some(message) = first(ContextKind::Custom) {
        return Some(message.clone());
    }
    let argument = || first(ContextKind::InvalidArg);
    let value = || first(ContextKind::InvalidValue);
    let command = || first(ContextKind::InvalidSubcommand);
    let what = match error.kind() {
        ErrorKind::UnknownArgument => {
            tr!("usage-unexpected-argument", argument = argument()?)
        }
        ErrorKind::InvalidSubcommand => {
            tr!("usage-unknown-subcommand", command = command()?)
        }
        ErrorKind::InvalidValue => {
            let (argument, value) = (argument()?, value()?);
            let what = match value.is_empty() {
                true => tr!("usage-value-required", argument),
                false => tr!("usage-invalid-value", value, argument),
            };
            match &context_strings(error, ContextKind::ValidValue).join(", ")[..] {
                "" => what,
                values => format!("{what}\n  [{}]", tr!("usage-possible-values", values)),
            }
        }
        ErrorKind::ValueValidation => {
            let why = localise_received(&error.source()?.to_string()).into_owned();
            let (argument, value) = (argument()?, value()?);
            tr!("usage-invalid-value-reason", value, argument, why)
        }
        ErrorKind::TooManyValues => {
            let (argument, value) = (argument()?, value()?);
            tr!("usage-unexpected-value", value, argument)
        }
        ErrorKind::ArgumentConflict => {
            let (argument, others) = (argument()?, context_strings(error, ContextKind::PriorArg));
            match others {
                [] => return None,
                [other] if other == argument => {
                    tr!("usage-argument-repeated", argument)
                }
                others => {
                    let others = others.join(", ");
                    tr!("usage-argument-conflict", argument, others)
                }
            }
        }
        ErrorKind::MissingRequiredArgument => {
            let missing = context_strings(error, ContextKind::InvalidArg).join("\n  ");
            format!("{}\n  {missing}", tr!("usage-arguments-missing"))
        }
        ErrorKind::MissingSubcommand => {
            let what = tr!("usage-subcommand-required", command = command()?);
            let commands = context_strings(error, ContextKind::ValidSubcommand).join(", ");
            format!("{what}\n  [{}]", tr!("usage-subcommands", commands))
        }
        ErrorKind::InvalidUtf8 => tr!("usage-invalid-utf8").to_owned(),
        _ => return None,
    };
    Some(what)
}

fn tips(error: &clap::Error) -> Vec<String> {
    let similar =
        [ContextKind::SuggestedSubcommand, ContextKind::SuggestedArg, ContextKind::SuggestedValue];
    let similar = similar.into_iter().map(|kind| context_strings(error, kind).join(", "));
    let similar = similar.filter(|names| !names.is_empty());
    let mut tips: Vec<_> = similar.map(|names| tr!("usage-did-you-mean", names)).collect();
    if let Some(ContextValue::StyledStrs(others)) = error.get(ContextKind::Suggested) {
        // clap provides these only as complete sentences.
        tips.extend(others.iter().map(|tip| localise_received(&tip.to_string()).into_owned()));
    }
    tips
}

/// Returns the error's context strings of one kind.
fn context_strings(error: &clap::Error, kind: ContextKind) -> &[String] {
    match error.get(kind) {
        Some(ContextValue::Strings(all)) => all,
        Some(ContextValue::String(one)) => slice::from_ref(one),
        _ => &[],
    }
}

#[cfg(test)]
mod tests {
    use clap::{CommandFactory, Parser};

    use super::*;
    use crate::commands::Cli;

    /// Returns the usage error for `line` in `language`.
    fn rendered_error(language: Language, line: &str) -> String {
        language.scope(|| match Cli::try_parse_from(line.split(' ')) {
            Ok(_) => panic!("{line} was parsed unexpectedly"),
            Err(error) => text(&error),
        })
    }

    #[test]
    fn english_errors_match_clap() {
        for line in
            ["quorumcall site drian", "quorumcall site show", "quorumcall queue list -o xml"]
        {
            let error = Cli::try_parse_from(line.split(' ')).expect_err("a usage error");
            assert_eq!(rendered_error(Language::English, line), error.to_string());
        }
        let message = "only some answer in Markdown\n";
        let parsers = Cli::command().error(ErrorKind::InvalidValue, message).to_string();
        let error = usage_error(Cli::command(), ErrorKind::InvalidValue, message);
        assert_eq!(text(&error), parsers);
    }

    #[test]
    fn usage_error_is_localised_with_usage_and_tips() {
        let line = "quorumcall site show lviv --linear";
        let english = rendered_error(Language::English, line);
        let (_, usage) = english.split_once(USAGE_HEADING).expect("a usage");
        let (usage, _) = usage.split_once("\n\n").expect("a line");
        assert_eq!(
            rendered_error(Language::Ukrainian, line),
            format!(
                "помилка: невідомий аргумент «--linear»\n\n  \
                 порада: можливо, малося на увазі --linearizable\n\n\
                 Використання:{usage}\n\n\
                 Докладніше: --help.\n"
            )
        );
        let missing = rendered_error(Language::Russian, "quorumcall site show");
        let prefix = "ошибка: не хватает обязательных аргументов:\n  <SITE>\n\nИспользование: ";
        assert!(missing.starts_with(prefix), "{missing}");
    }

    #[test]
    fn usage_errors_are_fully_translated() {
        for (line, names) in [
            ("site drian lviv", &["drian", "drain"][..]),
            ("site show lviv odesa", &["odesa"]),
            ("site show --all", &["--all", "-- --all"]),
            ("queue list -o xml", &["xml", "--output <OUTPUT>", "table, json, markdown"]),
            ("queue list --timeout 2h", &["--timeout <DURATION>", "100ms", "1h"]),
            ("queue list --timeout 10", &["10", "1h30m"]),
            ("queue show Q", &["QUEUE", "a-z"]),
            ("site drain lviv --reason", &["--reason <TEXT>"]),
            ("site drain lviv --yes --dry-run", &["--yes", "--dry-run"]),
            ("site drain lviv --yes --yes", &["--yes"]),
            ("site drain lviv --yes=3", &["--yes", "3"]),
            ("site --timeout 3s", &["drain, "]),
            ("contact list --limit 0", &["--limit <N>", "1", "1000"]),
            ("drill abort 0", &["<ID>", "1"]),
            ("node show kyiv", &["kyiv"]),
            (
                "webhook add crm --url https://crm.example/hook --allow-address crm",
                &["--allow-address <IP>", "10.0.0.5"],
            ),
        ] {
            for language in [Language::Ukrainian, Language::Russian] {
                let text = rendered_error(language, &format!("quorumcall {line}"));
                let message = text.split(tr!("usage-heading")).next().expect("a part");
                for name in names {
                    assert!(message.contains(name), "{line}: {text}");
                }
                for english in
                    ["error", "value", "argument", "tip", "For more", " is ", "digit", "syntax"]
                {
                    assert!(!text.contains(english), "{line}: {text}");
                }
            }
        }
    }
}
