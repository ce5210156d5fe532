//! `quorumcall node restore`, which is also `quorumcall snapshot restore`.

use std::path::Path;
use std::process::ExitCode;

use i18n::{OnSignal, tr};

use super::check::format_time;
use super::init::address;
use super::owner::check_owner;
use crate::backup::{
    AppliedList, BackupFacts, NewNode, Reapplied, RestoreRequest, Restored, check,
    restore as restore_backup,
};
use crate::bootstrap::OPERATOR_FILE;
use crate::config::{NodeConfig, Profile, is_unspecified};
use crate::dir;
use crate::explain::Explanation;
use crate::program::arguments::{RestoreArguments, listen_address_for};
use crate::program::failure::Failure;
use crate::program::output::{detail, note, say};

/// Creates a new node's data directory from a backup.
pub fn restore(arguments: &RestoreArguments) -> ExitCode {
    dir::restrict_umask();
    match try_restore(arguments) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => failure.report(),
    }
}

fn try_restore(arguments: &RestoreArguments) -> Result<(), Failure> {
    let RestoreArguments { file, data, inputs, admin, reason, .. } = arguments;
    check_owner(data)?;
    let (request, mut prompts) = inputs.prepare(file, data, OnSignal::Terminate)?;
    let request = RestoreRequest { admin: admin.clone(), reason: reason.clone(), ..request };
    if arguments.check_only {
        return Ok(check(&request, &mut prompts)?);
    }
    let restored =
        restore_backup(&request, &mut prompts, &mut rand::rng(), |facts| place(arguments, facts))?;
    print_restored(&restored, data);
    let site_dir = served_site_dir(data);
    detail(&tr!("recover-start-hint", data = data.display()));
    if let Some(dir) = &site_dir {
        detail(&tr!("restore-serve-hint", dir = dir.display()));
    }
    if restored.is_holding {
        detail(tr!("restore-work-held"));
    }
    detail(tr!("restore-apply-configuration"));
    detail(tr!("restore-add-sites"));
    if site_dir.is_some() {
        detail(tr!("restore-add-sites-serve"));
    }
    detail(tr!("restore-old-nodes-rejected"));
    detail(tr!("restore-old-nodes-rejoin"));
    Ok(())
}

/// Completes the new node's settings from the backup.
fn place(arguments: &RestoreArguments, facts: &BackupFacts) -> Result<NewNode, Failure> {
    let unknown = || {
        let (what, why) = ("cannot restore the backup", tr!("restore-address-unknown"));
        Explanation::new("E-ADDRESS-UNSPECIFIED", what, why, tr!("restore-address-remedy"))
    };
    let site = arguments.site.as_ref().or(facts.default_site().map(|site| &site.id));
    let site = site.ok_or_else(unknown)?;
    let known = facts.site(site).and_then(|site| site.address.as_ref());
    let known = known.filter(|_| arguments.listen.as_deref().is_none_or(is_unspecified));
    let advertised = arguments.address.as_ref().or(known);
    let listen = arguments.listen.clone().or(advertised.map(|it| listen_address_for(it)));
    let listen = listen.ok_or_else(unknown)?;
    let address = address(&listen, advertised)?;
    if arguments.listen.is_none() || advertised != arguments.address.as_ref() {
        note(&tr!("restore-addresses", site, listen, address));
    }
    let profile = arguments.profile.or(facts.profile(site)).unwrap_or_else(fallback_profile);
    let config = NodeConfig::new(facts.node, site.clone(), &address, "".into(), profile);
    Ok(NewNode { config: NodeConfig { listen, ..config }, preferred_admin: None })
}

/// Returns the profile for a backup that records none, and says so. It works at every latency,
/// whereas a faster profile can prevent elections between distant sites.
pub fn fallback_profile() -> Profile {
    note(tr!("restore-profile-unknown"));
    Profile::Wan
}

/// Prints what a restore into `data` has recovered, and what it has not.
pub fn print_restored(restored: &Restored, data: &Path) {
    let Restored { name, cluster: id, site, .. } = restored;
    let taken = format_time(restored.taken_ms);
    say(&tr!("restore-succeeded", name, id, node = restored.node.0, site));
    detail(&tr!("restore-backup-time", taken));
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
    match restored.operator.as_ref().filter(|_| restored.is_new_ca) {
        None => detail(tr!("restore-identities-valid")),
        Some(admin) => {
            detail(tr!("restore-new-ca-warning"));
            detail(&tr!(
                "restore-admin-identity",
                file = data.join(OPERATOR_FILE).display(),
                admin
            ));
        }
    }
    for AppliedList { name, written_ms } in &restored.lists {
        detail(&match *written_ms {
            Some(ms) => tr!("restore-list-applied", name, time = format_time(ms)),
            None => tr!("restore-list-applied-undated", name),
        });
    }
    if restored.lists.is_empty() {
        detail(&tr!("restore-erased-customers-warning", taken));
        detail(tr!("restore-erase-again"));
    }
    if let Some(name) = &restored.unused_list {
        detail(&tr!("restore-list-unused", name));
    }
    print_reapplied(&restored.reapplied, &taken);
    if !restored.is_holding {
        detail(tr!("restore-work-not-held-warning"));
    }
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
    let parent = data.parent().filter(|_| data.ends_with(dir::SITE_NODE))?;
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
