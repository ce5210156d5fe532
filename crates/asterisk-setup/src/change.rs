//! One change to the file system.

use std::fs::{self, File, OpenOptions, Permissions};
use std::io::{self, ErrorKind, Write};
use std::os::unix::fs::{FileExt, MetadataExt, OpenOptionsExt, PermissionsExt, chown, fchown};
use std::path::{Path, PathBuf};

use i18n::tr;
use serde::Serialize;

use crate::includes;

/// The mode and ownership of a new file or directory. `None` keeps the id that it is created with.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Access {
    pub mode: u32,
    pub uid: Option<u32>,
    pub gid: Option<u32>,
}

impl Access {
    /// Readable only by the user who runs the setup.
    pub const PRIVATE: Self = Self { mode: 0o600, uid: None, gid: None };
}

#[derive(Debug, Serialize)]
pub(crate) struct Change {
    pub path: PathBuf,
    #[serde(flatten)]
    pub action: Action,
}

/// What a [`Change`] does to its path. File contents are never printed, since they hold passwords.
#[derive(Debug, Serialize)]
#[serde(tag = "action", rename_all = "kebab-case")]
pub(crate) enum Action {
    CreateDirectory {
        #[serde(skip)]
        access: Access,
    },
    Create {
        #[serde(skip)]
        text: String,
        #[serde(skip)]
        access: Access,
    },
    /// Replaces the content of a file, keeping its mode and owner.
    Update {
        #[serde(skip)]
        text: String,
    },
    AddInclude {
        include: &'static str,
    },
    RemoveInclude {
        include: &'static str,
    },
    /// Adds options to existing endpoints.
    SetOptions {
        options: Vec<String>,
        #[serde(skip)]
        content: Vec<u8>,
    },
    RemoveOptions,
    SetOwner {
        uid: u32,
    },
    /// Removes a file that may hold the user's edits, after copying it.
    Archive {
        copy: PathBuf,
    },
    Remove,
    RemoveDirectory,
}

impl Change {
    /// Describes the change in the user's language.
    pub fn describe(&self) -> String {
        let path = match fs::read_link(&self.path) {
            Ok(target) => format!("{} -> {}", self.path.display(), target.display()),
            Err(_) => self.path.display().to_string(),
        };
        match &self.action {
            Action::CreateDirectory { .. } => tr!("setup-change-create-directory", path),
            Action::Create { .. } => tr!("setup-change-create", path),
            Action::Update { .. } => tr!("setup-change-update", path),
            Action::AddInclude { include } => tr!("setup-change-add-include", path, include),
            Action::RemoveInclude { include } => tr!("setup-change-remove-include", path, include),
            Action::SetOptions { options, .. } => {
                tr!("setup-change-set-options", path, options = options.join(", "))
            }
            Action::RemoveOptions => tr!("setup-change-remove-options", path),
            Action::SetOwner { uid } => tr!("setup-change-owner", path, uid),
            Action::Archive { copy } => tr!("setup-change-archive", path, copy = copy.display()),
            Action::Remove | Action::RemoveDirectory => tr!("setup-change-remove", path),
        }
    }

    pub fn apply(&self) -> io::Result<()> {
        let path = &self.path;
        match &self.action {
            Action::CreateDirectory { access } => {
                fs::create_dir(path)?;
                chown(path, access.uid, access.gid)?;
                fs::set_permissions(path, Permissions::from_mode(access.mode))
            }
            Action::Create { text, access } => write_atomically(path, text.as_bytes(), *access),
            Action::Update { text } => {
                let old = fs::metadata(path)?;
                let access =
                    Access { mode: old.mode(), uid: Some(old.uid()), gid: Some(old.gid()) };
                write_atomically(&fs::canonicalize(path)?, text.as_bytes(), access)
            }
            Action::AddInclude { include } => {
                edit_in_place(path, |old| match includes::contains(old, include) {
                    true => old.to_vec(),
                    false => [old, includes::addition(include).as_bytes()].concat(),
                })
            }
            Action::RemoveInclude { include } => {
                edit_in_place(path, |old| includes::without(old, include))
            }
            Action::SetOptions { content, .. } => edit_in_place(path, |_| content.clone()),
            Action::RemoveOptions => edit_in_place(path, crate::endpoints::without_added),
            Action::SetOwner { uid } => chown(path, Some(*uid), None),
            Action::Archive { copy } => {
                fs::create_dir_all(copy.parent().unwrap_or(copy))?;
                write_atomically(copy, &fs::read(path)?, Access::PRIVATE)?;
                fs::remove_file(path)
            }
            Action::Remove => fs::remove_file(path),
            Action::RemoveDirectory => fs::remove_dir(path),
        }
    }
}

/// Writes a file through a hidden sibling, so that no reader sees it incomplete or with wider
/// permissions.
fn write_atomically(path: &Path, content: &[u8], access: Access) -> io::Result<()> {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let temporary = path.with_file_name(format!(".{name}.new"));
    // An interrupted run may have left the sibling behind.
    match fs::remove_file(&temporary) {
        Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
        _ => {}
    }
    let mut file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&temporary)?;
    let written = file.write_all(content).and_then(|()| {
        fchown(&file, access.uid, access.gid)?;
        file.set_permissions(Permissions::from_mode(access.mode))?;
        file.sync_all()?;
        fs::rename(&temporary, path)
    });
    if written.is_err() {
        // The write's error is the one to report.
        let _ = fs::remove_file(&temporary);
    }
    written?;
    File::open(path.parent().unwrap_or(path))?.sync_all()
}

/// Edits a file without replacing its inode, which preserves symlinks, hard links, mode, owner and
/// ACLs. Only the bytes after the first difference are written.
fn edit_in_place(path: &Path, edit: impl Fn(&[u8]) -> Vec<u8>) -> io::Result<()> {
    let old = fs::read(path)?;
    let new = edit(&old);
    let common = old.iter().zip(&new).take_while(|(old, new)| old == new).count();
    let file = OpenOptions::new().write(true).open(path)?;
    // The file grows first, so that a full disk leaves it unchanged.
    let overlap = old.len().min(new.len());
    if let Err(error) = file.write_all_at(&new[overlap..], overlap as u64) {
        file.set_len(old.len() as u64)?;
        return Err(error);
    }
    file.write_all_at(&new[common..overlap], common as u64)?;
    file.set_len(new.len() as u64)?;
    file.sync_all()
}
