//! The files and programs of the machine on which `quorumcall ssh set-up` runs.

use std::fmt::Display;
use std::fs::{self, Permissions};
use std::io::Write;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, io};

use cli::{ErrorCode, Failure};
use i18n::{localise_or_quote, tr};
use tempfile::NamedTempFile;

/// A Unix account.
pub struct Account {
    pub name: String,
    pub home: PathBuf,
}

impl Account {
    /// Looks up an account by its name or number.
    pub fn find(key: &str) -> Option<Self> {
        let entry = run("getent", &["passwd", key]).ok()?;
        let fields: Vec<_> = entry.split(':').collect();
        Some(Self { name: (*fields.first()?).to_owned(), home: fields.get(5)?.into() })
    }
}

pub fn failure(why: impl Into<String>, remedy: impl Into<String>) -> Failure {
    Failure::new(ErrorCode::Ssh, tr!("ssh-set-up-failed"), why.into(), remedy.into())
}

pub fn file_failure(path: impl AsRef<Path>, error: impl Display) -> Failure {
    let why = format!("{}: {}", path.as_ref().display(), localise_or_quote(&error.to_string()));
    failure(why, tr!("ssh-set-up-file-remedy"))
}

/// Runs a program and returns its output. The error names the program, and has what it printed.
pub fn run(program: &str, arguments: &[&str]) -> Result<String, String> {
    // After `su`, the path lacks the administrator's programs.
    let path =
        format!("{}:/usr/sbin:/sbin:/usr/bin", env::var("PATH").as_deref().unwrap_or("/bin"));
    let mut command = Command::new(program);
    let output = command.args(arguments).env("PATH", path).stdin(Stdio::null()).output();
    let output = output.map_err(|error| format!("{program}: {error}"))?;
    let [stdout, stderr] = [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
    match output.status.success() {
        true => Ok(stdout.trim().to_owned()),
        false => Err(format!("{program}: {}", format!("{stderr}{stdout}").trim())),
    }
}

/// Creates a directory that every account can enter, whatever the umask.
pub fn create_dir(dir: &Path) -> Result<(), Failure> {
    fs::create_dir_all(dir)
        .and_then(|()| fs::set_permissions(dir, Permissions::from_mode(0o755)))
        .map_err(|error| file_failure(dir, error))
}

/// Replaces a file atomically, and creates its directory if necessary.
pub fn install(file: impl AsRef<Path>, mode: u32, content: &[u8]) -> Result<(), Failure> {
    let file = file.as_ref();
    let dir = file.parent().unwrap_or(file);
    if !dir.exists() {
        create_dir(dir)?;
    }
    let write = || -> io::Result<()> {
        let mut new = NamedTempFile::new_in(dir)?;
        new.write_all(content)?;
        new.as_file().set_permissions(Permissions::from_mode(mode))?;
        new.as_file().sync_all()?;
        Ok(new.persist(file).map(drop)?)
    };
    write().map_err(|error| file_failure(file, error))
}
