//! `quorumcall node init`.

use std::path::Path;
use std::process::ExitCode;

use acd::text::is_loopback;
use i18n::tr;

use super::owner::check_owner;
use crate::bootstrap::{
    CertificateValidities, ClusterPlan, NewCluster, OPERATOR_FILE, PlannedNode,
};
use crate::config::is_unspecified;
use crate::environment::{SystemClock, WallClock};
use crate::explain::Explanation;
use crate::identity::Validity;
use crate::program::arguments::InitArguments;
use crate::program::failure::Failure;
use crate::program::output::{command, detail, say};

/// Bootstraps a single-node cluster that other nodes can join.
pub fn init(arguments: &InitArguments) -> ExitCode {
    match try_init(arguments) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => failure.report(),
    }
}

/// Returns the address to advertise to peers and clients for a node that listens on `listen`.
/// Warns if `address` is a wildcard.
pub(crate) fn address(listen: &str, address: Option<&String>) -> Result<String, Failure> {
    match address {
        Some(address) => {
            if !proto::address::is_dialable(address) {
                say(&tr!("init-address-local-warning", address));
            }
            Ok(address.clone())
        }
        None if is_unspecified(listen) => Err(Explanation::new(
            "E-ADDRESS-UNSPECIFIED",
            tr!("init-address-wildcard", listen),
            "it is a wildcard address, and other machines need a specific one",
            "specify the address to advertise: --address HOST:PORT",
        )
        .into()),
        None => Ok(listen.to_owned()),
    }
}

/// Generates a single-node cluster and writes its files into the empty directory `data`.
pub(super) fn write_first_node(plan: &ClusterPlan, data: &Path) -> Result<NewCluster, Failure> {
    let now_ms = SystemClock.now_ms();
    // The node holds the CA key, so it renews its own certificate.
    let terms = CertificateValidities {
        nodes: Validity::for_node(now_ms),
        long_lived: Validity::long_lived(now_ms),
    };
    let founded = NewCluster::from_plan(plan, terms, &mut rand::rng())?;
    founded.write_single_node(data)?;
    Ok(founded)
}

fn try_init(arguments: &InitArguments) -> Result<(), Failure> {
    let InitArguments { cluster, site, listen, data, address: advertised, admin, profile, replay } =
        arguments;
    check_owner(data)?;
    let address = address(listen, advertised.as_ref())?;
    let is_for_itself = is_loopback(&address).then(|| address.clone());
    let node = PlannedNode { site: site.clone(), address, listen: listen.clone() };
    let plan = ClusterPlan {
        cluster: cluster.clone(),
        admin: admin.clone(),
        profile: *profile,
        replay: *replay,
        nodes: vec![node],
    };
    let founded = write_first_node(&plan, data)?;
    let data = data.display();
    let (name, id) = (cluster.as_str(), founded.bootstrap.cluster);
    say(&tr!("init-cluster-created", name, id));
    detail(&tr!("init-first-node", site, data));
    let file = format!("{data}/{OPERATOR_FILE}");
    detail(&tr!("init-admin-identity", file, admin));
    if let Some(address) = is_for_itself {
        detail(&tr!("init-loopback-notice", address));
    }
    detail(tr!("init-next-site"));
    command("quorumcall-node join --token TOKEN --listen HOST:PORT --data DIR");
    detail(tr!("init-web-app"));
    Ok(())
}

#[cfg(test)]
mod tests {
    use crate::program::arguments::parse_advertised;

    #[test]
    fn wildcard_can_be_advertised_but_malformed_address_cannot() {
        for address in ["0.0.0.0:7400", "[::]:7400", "0:7400", "127.1:7400"] {
            assert_eq!(parse_advertised(address).as_deref(), Ok(address));
        }
        for address in ["0.0.0.0", "0.0.0.0:0", ":::7400", "10.0.0.256:7400", "10.0.1:7400"] {
            assert!(parse_advertised(address).is_err(), "{address}");
        }
    }
}
