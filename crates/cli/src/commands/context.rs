//! `quorumcall context`: named pairs of an identity and node addresses.

use std::io::Write;
use std::path::PathBuf;

use clap::{Args, Subcommand};
use client::Identity;
use i18n::tr;
use serde::Serialize;

use crate::connection::access::{Environment, default_identity_path};
use crate::connection::contexts::{CONTEXTS_MAX, Context, ContextStore, Contexts, ENDPOINTS_MAX};
use crate::failure::client_error::unusable_identity;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::noun::{Effect, Noun};
use crate::options::Options;
use crate::options::values::parse_context;
use crate::output::{Printable, Table, left, print, whole};
use crate::terminal::Terminal;

/// Context subcommands.
#[derive(Debug, Subcommand)]
pub enum ContextVerb {
    /// Save the --identity and --endpoint values as a named context.
    Add(ContextArgs),
    /// Set the default context for all commands.
    Use(ContextArgs),
    /// List contexts, marking the current one.
    List,
    /// Remove a context, keeping its identity file.
    Remove(ContextArgs),
}

/// Arguments of `quorumcall context add`, `use` and `remove`.
#[derive(Debug, Args)]
pub struct ContextArgs {
    /// Context name.
    #[arg(value_name = "NAME", value_parser = parse_context)]
    pub name: String,
}

impl Noun for ContextVerb {
    fn effect(&self) -> Effect {
        Effect::None
    }

    fn touches_files(&self) -> bool {
        true
    }

    fn run(
        &self,
        options: &Options,
        _terminal: &mut dyn Terminal,
        _out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let environment = Environment::read_process_env();
        let store = environment.store()?;
        let text = match self {
            Self::Add(args) => add(options, &environment, &store, &args.name),
            Self::Use(args) => {
                let row = store.update(|contexts| {
                    let row = ContextRow::of(contexts, &args.name)?;
                    contexts.in_use = Some(args.name.clone());
                    Ok(ContextRow { in_use: true, ..row })
                })?;
                let mut text = tr!("context-switched", name = row.name) + "\n";
                if let Some(variable) = environment.overriding_variable() {
                    text += &tr!("context-variable-overrides", variable);
                    text.push('\n');
                }
                print(&ContextOutcome { row, text }, options.output)
            }
            Self::List => {
                let contexts = store.read()?;
                let rows = contexts.contexts.keys().map(|name| ContextRow::of(&contexts, name));
                print(&ContextList { contexts: rows.collect::<Result<_, _>>()? }, options.output)
            }
            Self::Remove(args) => {
                let row = store.update(|contexts| {
                    let row = ContextRow::of(contexts, &args.name)?;
                    contexts.contexts.remove(&args.name);
                    contexts.in_use.take_if(|name| *name == args.name);
                    Ok(row)
                })?;
                let text = match row.in_use {
                    true => tr!("context-removed-current", name = row.name),
                    false => tr!("context-removed", name = row.name),
                };
                print(&ContextOutcome { row, text: text + "\n" }, options.output)
            }
        };
        text.map(CommandOutput::from)
    }
}

fn add(
    options: &Options,
    environment: &Environment,
    store: &ContextStore,
    name: &str,
) -> Result<String, Failure> {
    let refused = |why: String, remedy: &str| {
        Failure::new(ErrorCode::Precondition, tr!("context-add-failed", name), why, remedy)
    };
    // A new context does not inherit the identity of the current context.
    let given = options.identity.clone().or_else(|| environment.identity.clone());
    let path = given.unwrap_or_else(default_identity_path);
    let identity = std::path::absolute(&path).map_err(|error| {
        refused(format!("{}: {error}", path.display()), tr!("context-identity-path-remedy"))
    })?;
    if identity.to_str().is_none() {
        let why = tr!("context-path-not-utf8");
        return Err(refused(why.into(), tr!("context-path-not-utf8-remedy")));
    }
    Identity::load(&identity).map_err(|error| unusable_identity(&identity, &error))?;
    let endpoints = options.endpoints.clone();
    if endpoints.len() > ENDPOINTS_MAX {
        let why = tr!("context-too-many-endpoints", max = ENDPOINTS_MAX);
        return Err(refused(why, tr!("context-too-many-endpoints-remedy")));
    }
    let row = store.update(|contexts| {
        if contexts.contexts.contains_key(name) {
            let remedy = tr!("context-exists-remedy");
            return Err(refused(tr!("context-exists").into(), remedy));
        }
        if contexts.contexts.len() >= CONTEXTS_MAX {
            let why = tr!("context-limit-reached", max = CONTEXTS_MAX);
            return Err(refused(why, tr!("context-limit-reached-remedy")));
        }
        contexts.contexts.insert(name.to_owned(), Context { identity, endpoints });
        ContextRow::of(contexts, name)
    })?;
    let text = tr!("context-added", name);
    print(&ContextOutcome { row, text: text + "\n" }, options.output)
}

#[derive(Debug, Serialize)]
struct ContextRow {
    name: String,
    /// The absolute path of the identity file.
    identity: PathBuf,
    /// Node addresses. If empty, those in the identity file are used.
    endpoints: Vec<String>,
    /// Whether this is the default context.
    in_use: bool,
}

impl ContextRow {
    fn of(contexts: &Contexts, name: &str) -> Result<Self, Failure> {
        let Context { identity, endpoints } = contexts.find(name)?.clone();
        let in_use = contexts.in_use.as_deref() == Some(name);
        Ok(Self { name: name.to_owned(), identity, endpoints, in_use })
    }
}

/// The result of a context command.
#[derive(Debug, Serialize)]
struct ContextOutcome {
    #[serde(flatten)]
    row: ContextRow,
    #[serde(skip)]
    text: String,
}

impl Printable for ContextOutcome {
    fn table(&self) -> String {
        self.text.clone()
    }
}

#[derive(Debug, Serialize)]
struct ContextList {
    contexts: Vec<ContextRow>,
}

impl Printable for ContextList {
    fn table(&self) -> String {
        let mut table =
            Table::new([left("IN USE"), left("CONTEXT"), whole("IDENTITY"), whole("ENDPOINTS")]);
        for row in &self.contexts {
            table.row([
                if row.in_use { "*" } else { "" }.into(),
                row.name.clone(),
                row.identity.display().to_string(),
                row.endpoints.join(", "),
            ]);
        }
        table.text("no contexts")
    }
}

#[cfg(test)]
mod tests;
