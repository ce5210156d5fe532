//! `quorumcall node restore`.

use std::io::{self, ErrorKind};
use std::path::Path;
use std::process::ExitCode;

use i18n::tr;
use proto::files;
use rand::RngExt;

use super::check::format_time;
use super::erased_list;
use super::init::address;
use super::owner::check_owner;
use super::run::build_runtime;
use crate::backup::{BackupError, Passphrase, Reapplied, Request, restore as restore_backup};
use crate::bootstrap::{CertificateValidities, OPERATOR_FILE};
use crate::environment::{SystemClock, WallClock};
use crate::identity::{CertificateAuthority, Validity};
use crate::program::arguments::RestoreArguments;
use crate::program::failure::Failure;
use crate::program::output::{detail, say};

/// Creates a new node's data directory from a backup.
pub fn restore(arguments: &RestoreArguments) -> ExitCode {
    match try_restore(arguments) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => failure.report(),
    }
}

fn read_passphrase(path: &Path) -> Result<Passphrase, BackupError> {
    match files::open(path).and_then(proto::passphrase::read_line) {
        Ok(line) => Passphrase::new(&line),
        Err(error) if error.kind() == ErrorKind::InvalidData => {
            let what = tr!("passphrase-file-encoding").into();
            Err(BackupError::Passphrase { what })
        }
        Err(error) => Err(BackupError::File { path: path.to_owned(), error }),
    }
}

fn try_restore(arguments: &RestoreArguments) -> Result<(), Failure> {
    let RestoreArguments {
        file,
        site,
        listen,
        data,
        address: advertised,
        profile,
        passphrase_file,
        authority,
        new_authority,
        admin,
        erased,
        also_erased,
        check_only,
        reason,
    } = arguments;
    check_owner(data)?;
    let inputs = [passphrase_file, authority, erased].into_iter().flatten().chain([file]);
    let from_stdin = inputs.filter(|path| files::is_stdin(path)).count();
    if from_stdin > 1 {
        let error = io::Error::other(tr!("stdin-used-twice-cause"));
        return Err(BackupError::File { path: "-".into(), error }.into());
    }
    let erased = match erased {
        // Prompt only if standard input is unused, or the passphrase could be read as the answer.
        None if from_stdin == 0 => erased_list::prompt_for_path()?,
        given => given.clone(),
    };
    if erased.is_none() {
        eprintln!("{}", tr!("restore-no-erased-list-warning"));
    }
    let mut rng = rand::rng();
    let now_ms = SystemClock.now_ms();
    let lists = erased.iter().chain(also_erased).map(|path| erased_list::read(path));
    let request = Request {
        file: file.clone(),
        data_dir: data.clone(),
        site: site.clone(),
        listen: listen.clone(),
        address: address(listen, advertised.as_ref())?,
        profile: *profile,
        passphrase: passphrase_file.as_deref().map(read_passphrase).transpose()?,
        ca: authority.as_deref().map(CertificateAuthority::load).transpose()?,
        new_ca: *new_authority,
        admin: admin.clone(),
        validity: CertificateValidities {
            nodes: Validity::for_node(now_ms),
            long_lived: Validity::long_lived(now_ms),
        },
        // Set the top bit, because a cluster's first epoch is a small number.
        random_ids: (rng.random(), rng.random::<u64>() | 1 << 63, rng.random()),
        reason: reason.clone(),
        lists: lists.collect::<Result<_, _>>()?,
        now_ms,
        is_check: *check_only,
    };
    let restored = build_runtime(None)?.block_on(restore_backup(request, &mut rng))?;
    let (name, id, node) = (&restored.name, restored.cluster, restored.node.0);
    let site_dir = served_site_dir(data);
    let (data, taken) = (data.display(), format_time(restored.taken_ms));
    say(&tr!("restore-succeeded", name, id, node, site));
    let (entry, hash) = (restored.last_index, format!("{:032x}", restored.state_hash));
    detail(&tr!("restore-state-summary", entry, hash));
    detail(&tr!("restore-record-files", count = restored.segments));
    if !restored.missing_records.is_empty() {
        let ranges = restored.missing_records.to_string();
        detail(&tr!("backup-records-missing-warning", ranges));
    }
    if restored.missing_assets > 0 {
        detail(&tr!("backup-assets-missing-warning", count = restored.missing_assets));
    }
    if !restored.sites.contains(site) {
        detail(&tr!("restore-unknown-site-warning", site, sites = join(&restored.sites)));
    }
    detail(&tr!("recover-start-hint", data));
    if let Some(dir) = &site_dir {
        detail(&tr!("restore-serve-hint", dir = dir.display()));
    }
    if erased.is_none() {
        detail(&tr!("restore-erased-customers-warning", taken));
        detail(tr!("restore-erase-again"));
    }
    match restored.operator {
        None => detail(tr!("restore-identities-valid")),
        Some(admin) => {
            detail(tr!("restore-new-ca-warning"));
            let file = format!("{data}/{OPERATOR_FILE}");
            detail(&tr!("restore-admin-identity", file, admin));
        }
    }
    print_reapplied(&restored.reapplied, &taken);
    detail(match restored.is_holding {
        true => tr!("restore-work-held"),
        false => tr!("restore-work-not-held-warning"),
    });
    detail(tr!("restore-apply-configuration"));
    detail(tr!("restore-add-sites"));
    if site_dir.is_some() {
        detail(tr!("restore-add-sites-serve"));
    }
    detail(tr!("restore-old-nodes-rejected"));
    detail(tr!("restore-old-nodes-rejoin"));
    Ok(())
}

fn print_reapplied(reapplied: &Reapplied, taken: &str) {
    let Reapplied { is_complete, objections, missing_imports, revoked, reduced, fallback_admin } =
        reapplied;
    detail(&match is_complete {
        true => tr!("restore-safeguards-applied", count = *objections),
        false => tr!("restore-revocations-lost", taken),
    });
    if !missing_imports.is_empty() {
        detail(&tr!("restore-imports-missing-warning", lists = join(missing_imports)));
    }
    if !revoked.is_empty() {
        detail(&tr!("restore-revoked-again", principals = join(revoked)));
    }
    if !reduced.principals.is_empty() {
        detail(&tr!("restore-roles-reduced", principals = join(&reduced.principals)));
    }
    if !reduced.groups.is_empty() {
        let groups = join(reduced.groups.iter().map(|group| group.as_str()));
        detail(&tr!("restore-groups-reduced", groups));
    }
    if !reduced.agents.is_empty() {
        detail(&tr!("restore-agents-revoked", agents = join(&reduced.agents)));
    }
    if let Some(admin) = fallback_admin {
        detail(&tr!("restore-admins-revoked-warning", admin));
    }
}

fn join(items: impl IntoIterator<Item = impl ToString>) -> String {
    items.into_iter().map(|item| item.to_string()).collect::<Vec<_>>().join(", ")
}

/// Returns the directory with which `quorumcall serve` would run the node in `data`, if any.
fn served_site_dir(data: &Path) -> Option<&Path> {
    let parent = data.parent().filter(|_| data.ends_with("node"))?;
    Some(if parent.as_os_str().is_empty() { Path::new(".") } else { parent })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_directory_named_node_belongs_to_a_served_site() {
        let cases =
            [("/srv/desk/node/", Some("/srv/desk")), ("node", Some(".")), ("a/my-node", None)];
        for (data, site) in cases {
            assert_eq!(served_site_dir(Path::new(data)), site.map(Path::new), "{data}");
        }
    }
}
