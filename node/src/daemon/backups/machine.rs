//! Identifies the machine, so that several nodes on it count as one place for backups.

use std::{env, fs};

/// The kernel's id of this boot. Containers share it, whereas clones of a virtual machine do not.
const BOOT_ID_FILE: &str = "/proc/sys/kernel/random/boot_id";
/// The same id, from the systemd units, which hide `/proc/sys`.
const BOOT_ID_VARIABLE: &str = "BOOT_ID";

/// Returns a number that is equal for the processes of one machine until it restarts.
pub(super) fn machine_id() -> Option<u64> {
    hash(&fs::read_to_string(BOOT_ID_FILE).ok().or_else(|| env::var(BOOT_ID_VARIABLE).ok())?)
}

fn hash(boot_id: &str) -> Option<u64> {
    let digits: Vec<u8> = boot_id.bytes().filter(u8::is_ascii_hexdigit).collect();
    (!digits.is_empty()).then(|| proto::keyed_hash(0, &digits) as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kernel_and_systemd_name_the_same_machine() {
        let kernel = hash("5f1c9d0e-7a42-4b6e-9c11-0d2e3f4a5b6c\n");
        assert!(kernel.is_some() && kernel == hash("5f1c9d0e7a424b6e9c110d2e3f4a5b6c"));
        assert_ne!(kernel, hash("00009d0e7a424b6e9c110d2e3f4a5b6c"));
        assert_eq!(hash(""), None);
    }
}
