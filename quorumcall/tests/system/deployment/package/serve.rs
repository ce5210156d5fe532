//! The unit for `quorumcall serve`, in its sandbox.

use super::{Machine, asterisk, build_packages, minimal_debian, runbooks, wait_for};

#[test]
#[ignore = "slow: `chaos-tests/before-release` runs it"]
fn unit_serves_a_site_and_restarts_it() {
    test_support::require_root("start a container");
    test_support::require_program("systemd-nspawn", "systemd-container");
    let asterisk = asterisk::set_up();
    let mut machine = Machine::unpack(&minimal_debian(), &asterisk);
    build_packages(&machine);
    machine.run_unbooted("apt-get install --yes /root/current.deb");
    machine.boot();
    let wait_for_start = |count: usize| {
        wait_for("sign-in link", || {
            let log = machine.run("journalctl -u quorumcall-serve");
            (log.matches("#welcome=").count() == count).then_some(())
        });
        machine.run("bash -c 'exec 3<>/dev/tcp/127.0.0.1/443'");
    };
    machine.run(
        "echo 'OPTIONS=--web-listen 127.0.0.1:443 --log info' >/etc/quorumcall/serve.env
         systemctl enable --now quorumcall-serve",
    );
    wait_for_start(1);
    machine.run("systemctl kill --kill-whom=main --signal=KILL quorumcall-serve");
    wait_for_start(2);
    machine.run("systemctl reload quorumcall-serve");
    wait_for("reloads of the node and the gateway", || {
        let log = machine.run("journalctl -u quorumcall-serve");
        (log.matches("certificates reloaded").count() == 2).then_some(())
    });
    let identity = "/var/lib/quorumcall-site/node/operator.identity";
    assert!(
        machine.run(&format!("quorumcall queue list --identity {identity}")).contains("support")
    );
    runbooks::back_up_automatically(&machine, "/var/lib/quorumcall-site/node");

    machine.run("apt-get purge --yes quorumcall");
    machine.run(&format!("test -e {identity} && ! systemctl is-active quorumcall-serve"));
}
