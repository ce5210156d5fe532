//! The runbooks' commands that need the package's units and users.

use super::{Machine, wait_for};
use crate::deployment::s3::storage::{ACCESS_KEY, ObjectStorage, SECRET_KEY, in_network_of};

const REFERENCE: &str = include_str!("../../../../../docs/reference/backups.md");

/// Sets up the backup timer as the reference describes, and diagnoses the services.
pub(super) fn back_up_and_diagnose(machine: &Machine) {
    back_up_automatically(machine, "/var/lib/quorumcall");
    let mut blocks = REFERENCE.split("```\n");
    let set_up = blocks.find(|it| it.starts_with("install -m 0700 -d -o quorumcall-backup"));
    machine.run(&format!(
        "cd $(mktemp -d)
         cp /var/lib/quorumcall/operator.identity backup.identity
         echo 'a passphrase for tests' >passphrase
         {}",
        set_up.expect("the guide contains the commands")
    ));
    // Both files are encrypted, and the timer's passphrase is enough to restore them.
    machine.run(
        "test -z \"$(grep '^#safeguards' /var/lib/quorumcall-erased/*.txt)\"
         grep -aq ^QC-ENCR /var/lib/quorumcall-backup/*.qc
         quorumcall node restore /var/lib/quorumcall-backup/*.qc --data $(mktemp -d) \
             --passphrase-file /etc/quorumcall-backup/passphrase \
             --erased /var/lib/quorumcall-erased/*.txt",
    );
    let log = machine.run("journalctl --sync && journalctl -u quorumcall-backup");
    assert!(log.contains("/var/lib/quorumcall-backup/"), "{log}");
    back_up_to_s3(machine);
    machine.run("systemctl status quorumcall-node && systemctl status quorumcall-gateway");
    machine.run(
        "systemctl stop quorumcall-node
         runuser -u quorumcall -- quorumcall node check --data /var/lib/quorumcall
         systemctl start quorumcall-node",
    );
    machine.wait_for_leader_pid();
}

/// Checks that the node in `data` backs itself up without an option or a command, and can back up to
/// `/mnt` from its sandbox.
pub(super) fn back_up_automatically(machine: &Machine, data: &str) {
    // The alarm follows the first backup.
    let status = format!("quorumcall --identity {data}/operator.identity snapshot status -o json");
    wait_for("automatic backup", || {
        machine.run(&status).contains("backup-one-machine").then_some(())
    });
    machine.run(&format!(
        "cd $(mktemp -d)
         export QUORUMCALL_IDENTITY={data}/operator.identity
         install -d -o quorumcall /mnt/backups
         quorumcall config export >centre.toml
         printf '[backup]\\ndestination = \"/mnt/backups\"\\n' >>centre.toml
         quorumcall apply -f centre.toml --yes --reason test
         quorumcall snapshot test
         quorumcall snapshot now
         quorumcall snapshot key >key
         quorumcall snapshot inspect {data}/backups --passphrase-file key
         quorumcall snapshot inspect /mnt/backups --passphrase-file key"
    ));
}

/// Redirects the backup service to S3 as the reference describes.
fn back_up_to_s3(machine: &Machine) {
    let (dir, init) = (machine.root.join("srv/s3"), &machine.init);
    let storage =
        ObjectStorage::start_in(&dir, Some(init.clone()), |weed| in_network_of(init, weed));
    let mut blocks = REFERENCE.split("```");
    let settings =
        blocks.find_map(|it| it.strip_prefix("ini\n")).expect("the guide has the settings");
    std::fs::write(machine.root.join("root/override.conf"), settings).unwrap();
    // `script` gives `systemctl edit` its terminal.
    let log = machine.run(&format!(
        "install -m 0600 /dev/null /etc/quorumcall-backup/s3.env
         printf '%s\\n' AWS_ACCESS_KEY_ID={ACCESS_KEY} AWS_SECRET_ACCESS_KEY={SECRET_KEY} \
             AWS_ENDPOINT_URL=http://{} AWS_ALLOW_HTTP=true >/etc/quorumcall-backup/s3.env
         SYSTEMD_EDITOR='cp /root/override.conf' script -qec 'systemctl edit quorumcall-backup' /dev/null
         systemctl start quorumcall-backup
         systemctl revert quorumcall-backup
         journalctl --sync && journalctl -u quorumcall-backup",
        storage.address
    ));
    assert!(log.contains("s3://backups/centre"), "{log}");
}
