//! `quorumcall serve --asterisk`, up to the guide's test call.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::process::Command;
use std::time::Duration;

use phone_lab::{Asterisk, network, voice_samples};

use super::add_network_interface;
use super::freepbx::freepbx_config;
use crate::browser::chromium::Browser;
use crate::browser::page::Page;
use crate::browser::serve::{accept_invitation, wait_for_step};
use crate::common::served_site::{ServedSite, printed_link};
use crate::phones::softphone::laptop::wav_file;
use crate::phones::softphone::tab::Tab;

/// Puts an `asterisk` on the site's path that reports its directories as seen outside its chroot.
pub(super) fn install_console(site: &mut ServedSite, asterisk: &Asterisk) {
    let (config, program) = (asterisk.config_dir(), site.home.path().join("asterisk"));
    let script = format!(
        "#!/bin/sh\n{}/asterisk \"$@\" | sed -E 's#(Configuration directory:).*#\\1 {}#; s#(Spool directory:).*#\\1 {}#'\n",
        asterisk.cli_dir().display(),
        config.display(),
        config.with_file_name("spool").display(),
    );
    fs::write(&program, script).unwrap();
    fs::set_permissions(program, Permissions::from_mode(0o755)).unwrap();
    site.wrapper = vec![
        "env".into(),
        format!("PATH={}:/usr/bin:/usr/sbin", site.home.path().display()).into(),
    ];
}

#[test]
fn guide_ends_with_an_echo_call_in_the_browser() {
    network::run_isolated_alone(async || {
        // `serve` needs extension 600, which is a ring group in this configuration.
        let config = freepbx_config()
            .replace_file("extensions_additional.conf", "[from-internal-additional]\n")
            .append("modules.conf", "load = res_clioriginate.so\n");
        let (asterisk, mut site) = (Asterisk::start(config), ServedSite::new());
        add_network_interface();
        install_console(&mut site, &asterisk);
        site.start(&["--asterisk"]).stop();
        // Repeating the option changes nothing, and the tables survive a change of address.
        let process = site.start(&["--asterisk", "--web-listen", "127.0.0.1:8500"]);

        let voice = site.home.path().join("admin.wav");
        fs::write(&voice, wav_file(&voice_samples("anna", Duration::from_secs(10)))).unwrap();
        let microphone = format!("--use-file-for-fake-audio-capture={}", voice.display());
        let browser =
            Browser::launch(Command::new("sh"), &site.home.path().join("browser"), &[&microphone]);
        let guide = Page::open(&browser, &printed_link(&process).unwrap());
        accept_invitation(&guide);
        guide.wait_for_all(&["channel originate"]);
        guide.screenshot("serve-test-call");
        let command = guide.evaluate("document.querySelector('[data-step=call] pre').textContent");

        let agent = Tab::load(guide.open_tab("about:blank"), "anna", "http://127.0.0.1:8500");
        agent.find("heading", "Not ready");
        agent.press("Alt+P");
        agent.click("menuitem", "My phone");
        agent.click("radio", "This computer");
        agent.perform("Save");
        agent.go_available();
        asterisk.run_cli(command.as_str().unwrap().split('"').nth(1).unwrap());
        agent.wait_until_ringing();
        agent.perform("Answer");
        agent.until_hears("anna");
        agent.perform("End call");
        agent.perform("Complete");
        wait_for_step(&guide, "call");
    });
}
