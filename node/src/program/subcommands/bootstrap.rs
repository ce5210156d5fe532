//! `quorumcall node bootstrap`.

use std::process::ExitCode;

use i18n::tr;

use crate::bootstrap::{ClusterPlan, NewCluster, OPERATOR_FILE};
use crate::environment::{SystemClock, WallClock};
use crate::identity::Validity;
use crate::program::arguments::BootstrapArguments;
use crate::program::failure::Failure;
use crate::program::output::{command, detail, say};

pub fn bootstrap_cluster(arguments: &BootstrapArguments) -> ExitCode {
    match try_bootstrap(arguments) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => failure.report(),
    }
}

fn try_bootstrap(arguments: &BootstrapArguments) -> Result<(), Failure> {
    let is_dash = proto::files::is_dash(&arguments.plan);
    let plan = ClusterPlan::load(if is_dash { "/dev/stdin".as_ref() } else { &arguments.plan })?;
    // These certificates cannot be renewed while the CA key is kept offline. If the operator
    // installs the key on the voters, they renew them before expiry.
    let validity = Validity::long_lived(SystemClock.now_ms());
    let cluster = NewCluster::from_plan(&plan, validity, &mut rand::rng())?;
    cluster.write(&arguments.out)?;
    for warning in plan.warnings() {
        eprintln!("{}", tr!("node-warning-line", what = warning));
    }
    let out = arguments.out.display();
    let (name, id) = (plan.cluster.as_str(), cluster.bootstrap.cluster);
    say(&tr!("bootstrap-cluster-created", name, id, out));
    for member in &cluster.bootstrap.members {
        detail(&tr!(
            "bootstrap-node-directory",
            out,
            number = member.node.0,
            address = member.address,
            site = member.site
        ));
    }
    let (file, admin) = (format!("{out}/{OPERATOR_FILE}"), &plan.admin);
    detail(&tr!("bootstrap-admin-identity", file, admin));
    let file = format!("{out}/ca.pem");
    detail(&tr!("bootstrap-ca-key-notice", file));
    command(&format!("quorumcall-node issue --authority {out}/ca.pem --principal NAME --out FILE"));
    Ok(())
}
