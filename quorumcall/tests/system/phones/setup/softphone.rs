//! `quorumcall gateway setup` adds softphones to a FreePBX that is already set up.

use std::fs;
use std::net::UdpSocket;

use phone_lab::{Asterisk, with_asterisk};

use super::freepbx::{files, freepbx_config, gateway_dir, gateway_setup};
use super::{INTERFACE_ADDRESS, add_network_interface};
use crate::sites::TEST_TIMEOUT;

const PUBLIC_ADDRESS: &str = "198.51.100.7";

#[test]
fn softphone_setup_advertises_public_address_and_is_undone() {
    with_asterisk(async || {
        let config = freepbx_config()
            .append("modules.conf", "load = res_clioriginate.so\n")
            .append("rtp.conf", "[ice_host_candidates]\n#include rtp_custom.conf\n")
            .replace_file("rtp_custom.conf", "");
        let kyiv = Asterisk::start(config);
        add_network_interface();
        let before = files(&kyiv.config_dir());
        let set_up = |options: &str| {
            let run = gateway_setup(&kyiv, &format!("{options} --yes"));
            assert!(run.status.success(), "{run:?}");
            String::from_utf8(run.stdout).expect("text")
        };
        set_up("--site kyiv --number 699");
        let path = gateway_dir(&kyiv).join("gateway.toml");
        let original = fs::read_to_string(&path).expect("readable");
        let configure = |address: &str, other_keys: &str| {
            let table = format!("[softphone]\nmedia_address = '{address}'\n{other_keys}");
            fs::write(&path, format!("{original}{table}")).expect("writable");
            set_up("")
        };

        kyiv.run_cli("module unload res_srtp.so");
        let plan = configure(INTERFACE_ADDRESS, "listen = '[::1]:5070'");
        assert!(plan.contains("res_srtp.so") && plan.contains("no UDP transport"), "{plan}");
        kyiv.run_cli("module load res_srtp.so");
        let plan = configure(INTERFACE_ADDRESS, "asterisk = '10.9.0.2'");
        assert!(plan.contains("`asterisk = \"127.0.1.10\"`") && !plan.contains("NAT"), "{plan}");
        let plan = configure(PUBLIC_ADDRESS, "");
        assert!(plan.contains(&format!("RTP ports to {INTERFACE_ADDRESS}")), "{plan}");
        assert!(!plan.contains("res_srtp.so") && !plan.contains("transport"), "{plan}");
        assert!(set_up("").contains("Nothing to change"));

        let gateway = UdpSocket::bind("127.0.0.1:5070").expect("the port is free");
        gateway.set_read_timeout(Some(TEST_TIMEOUT)).expect("a valid timeout");
        kyiv.run_cli("core reload");
        kyiv.run_cli("channel originate PJSIP/anna@quorumcall-softphone application Echo");
        let mut datagram = [0; 8_192];
        let length = gateway.recv(&mut datagram).expect("Asterisk calls the gateway");
        let invite = String::from_utf8_lossy(&datagram[..length]);
        assert!(invite.starts_with("INVITE sip:anna@") && invite.contains("SAVPF"), "{invite}");
        for address in [PUBLIC_ADDRESS, INTERFACE_ADDRESS] {
            let mut candidates = invite.lines().filter(|line| line.starts_with("a=candidate"));
            assert!(candidates.any(|line| line.contains(address)), "{invite}");
        }

        set_up("--undo");
        assert_eq!(files(&kyiv.config_dir()), before);
    });
}
