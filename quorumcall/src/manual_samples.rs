//! Parses the manual's command lines and configuration samples.

use std::fs;
use std::path::{Path, PathBuf};

use centre_file::{CentreFile, CentreFileError};
use clap::Parser;
use clap::error::{ContextKind, ErrorKind};
use gateway::ServicesConfig;
use node::bootstrap::ClusterPlan;
use node::config::NodeConfig;

use crate::command::{daemon_arguments, whole};

/// Returns the page and text of each code block whose language is one of `languages`.
fn code_blocks(languages: &[&str]) -> Vec<(PathBuf, String)> {
    let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs");
    let summary = fs::read_to_string(docs.join("SUMMARY.md")).unwrap();
    let mut blocks = Vec::new();
    for page in summary.split("](").skip(1).filter_map(|link| link.split(')').next()) {
        for block in fs::read_to_string(docs.join(page)).unwrap().split("```").skip(1).step_by(2) {
            let (language, text) = block.split_once('\n').unwrap();
            if languages.contains(&language) {
                blocks.push((page.into(), text.to_owned()));
            }
        }
    }
    blocks
}

/// Joins continued lines, and replaces each command substitution with a placeholder.
fn simplify_shell(script: &str) -> String {
    let mut script = script.replace("\\\n", " ");
    while let Some(start) = script.rfind("$(") {
        let length = script[start..].find(')').unwrap();
        script.replace_range(start..=start + length, "OUTPUT");
    }
    script
}

fn check_command(words: &[String]) -> Result<(), clap::Error> {
    let arguments: Vec<_> = words.iter().map(Into::into).collect();
    let result = match daemon_arguments(&arguments) {
        Some(arguments) => node::program::Arguments::try_parse_from(arguments).map(drop),
        // Without a command, the binary opens the console.
        None => whole()
            .subcommand_required(false)
            .arg_required_else_help(false)
            .try_get_matches_from(arguments)
            .map(drop),
    };
    let Err(error) = result else { return Ok(()) };
    let value = error.get(ContextKind::InvalidValue).map(ToString::to_string).unwrap_or_default();
    let is_placeholder =
        value.starts_with(|c: char| c == '$' || c.is_uppercase()) && value == value.to_uppercase();
    match error.kind() {
        ErrorKind::DisplayHelp | ErrorKind::DisplayVersion => Ok(()),
        _ if is_placeholder => Ok(()),
        _ => Err(error),
    }
}

#[test]
fn command_lines_parse() {
    let (mut count, mut failures) = (0, String::new());
    for (page, block) in code_blocks(&["", "sh", "bash", "console"]) {
        for words in simplify_shell(&block).lines().filter_map(shlex::split) {
            let is_separator = |word: &String| {
                // A prompt may name its host, as in `kyiv$`.
                word.ends_with('$')
                    || word == "sudo"
                    || word.trim_start_matches('2').starts_with(['|', '&', '<', '>'])
            };
            for command in words
                .split(is_separator)
                .filter(|it| it.first().is_some_and(|it| it == "quorumcall"))
            {
                count += 1;
                if let Err(error) = check_command(command) {
                    failures += &format!("{}: {}\n{error}", page.display(), command.join(" "));
                }
            }
        }
    }
    assert!(count > 200 && failures.is_empty(), "{count} commands\n{failures}");
}

/// Adds the keys of `context` that `sample` lacks, because most samples show only a part of a file.
fn complete(sample: &mut toml::Value, context: &toml::Value) {
    match (sample, context) {
        (toml::Value::Array(items), _) => items.iter_mut().for_each(|it| complete(it, context)),
        (toml::Value::Table(sample), toml::Value::Table(context)) => {
            for (key, value) in context {
                match sample.get_mut(key) {
                    Some(own) => complete(own, value),
                    None if !value.is_table() => drop(sample.insert(key.clone(), value.clone())),
                    None => {}
                }
            }
        }
        _ => {}
    }
}

const GATEWAY_CONTEXT: &str = "identity = 'gateway.identity'
site = 'kyiv'
chat.listen = '127.0.0.1:8444'
softphone.media_address = '192.0.2.10'
mailbox = { name = 'support', queue = 'mail', address = 'support@shop.example' }";
const NODE_CONTEXT: &str =
    "node = 1\nsite = 'kyiv'\nlisten = '127.0.0.1:7400'\naddress = '127.0.0.1:7400'\ndata = 'data'";
const CENTRE_CONTEXT: &str = "site.name = 'Site'\nqueue.name = 'Queue'\nquality_policy = { queue = 'support', card = 'calls' }";

/// Returns the error of each kind of file, unless `sample` is valid as one of them.
fn sample_errors(sample: &str) -> Option<[String; 4]> {
    let header = sample.trim_start_matches([' ', '[']);
    let parent =
        ["mailbox", "quality_policy"].into_iter().find(|it| header.starts_with(&format!("{it}.")));
    let parent = parent.map(|it| format!("[[{it}]]\n")).unwrap_or_default();
    let within = |context| {
        let mut value = toml::from_str(&format!("{parent}{sample}")).unwrap();
        complete(&mut value, &toml::from_str(context).unwrap());
        toml::to_string(&value).unwrap()
    };
    let centre = CentreFile::parse(&within(CENTRE_CONTEXT)).err();
    let centre = centre.filter(|it| {
        !matches!(
            it,
            CentreFileError::UnknownReference { .. } | CentreFileError::UnknownPrompt { .. }
        )
    })?;
    let gateway = ServicesConfig::check_keys(&within(GATEWAY_CONTEXT)).err()?;
    let has_timing = sample.contains("[timing]") || sample.contains("profile");
    let profile = if has_timing { "" } else { "profile = 'metro'\n" };
    let node =
        NodeConfig::parse(&(profile.to_owned() + &within(NODE_CONTEXT)), Path::new("node.toml"))
            .err()?;
    let plan = ClusterPlan::parse(sample, Path::new("plan.toml")).err()?;
    Some([centre.to_string(), gateway, node.to_string(), plan.to_string()])
}

#[test]
fn configuration_samples_parse() {
    let samples = code_blocks(&["toml"]);
    let failures =
        samples.iter().filter_map(|(page, text)| Some((page, text, sample_errors(text)?)));
    let failures: Vec<_> = failures.collect();
    assert!(samples.len() > 40 && failures.is_empty(), "{failures:#?}");
    assert!(sample_errors("[trunk]\nchanels = 30").is_some());
}
