//! A user's computer, with its own network address, browser and microphone.

use std::fs;
use std::path::Path;
use std::time::Duration;

use phone_lab::{Host, voice_samples};

use super::site::{Site, resolver_flag};
use super::tab::Tab;
use crate::browser::chromium::Browser;
use crate::browser::page::Page;
use crate::phones::fixture::PhoneFixture;

/// A computer whose microphone plays the voice of its user.
pub struct Laptop {
    pub browser: Browser,
    pub host: Host,
    user: &'static str,
}

impl Laptop {
    pub fn start(centre: &PhoneFixture, user: &'static str) -> Self {
        let voice = centre.file(&format!("{user}.wav"));
        fs::write(&voice, wav_file(&voice_samples(user, Duration::from_secs(10))))
            .expect("writable");
        let microphone = format!("--use-file-for-fake-audio-capture={voice}");
        let (host, profile) = (Host::start(), centre.file(&format!("browser-{user}")));
        // As root, Chromium raises its helper threads' priority, which starves pages and servers.
        let mut shell = host.command("setpriv");
        shell.args(["--bounding-set=-sys_nice", "--inh-caps=-sys_nice", "sh"]);
        let browser = Browser::launch(shell, Path::new(&profile), &[&microphone, &resolver_flag()]);
        Self { browser, host, user }
    }

    /// Invites the user, who accepts the invitation at `site`.
    pub fn sign_in(&self, centre: &PhoneFixture, site: &Site) -> Tab<'_> {
        let link = centre.cli().run_ok(&["identity", "invite", self.user, "--address", &site.url]);
        let tab = Tab::load(Page::open(&self.browser, "about:blank"), self.user, link.trim());
        tab.fill("textbox", "New password", "four words nobody combines");
        tab.press("Enter");
        tab.wait_for_all(&["sign in with the user name"]);
        tab.press("Enter");
        tab.wait_for_script(
            "'started' in document.documentElement.dataset && !document.querySelector('.sign-in')",
        );
        // Caching the application must not compete with the first call.
        tab.wait_for_script("navigator.serviceWorker.controller !== null");
        tab
    }

    /// Signs in an agent who is assigned a softphone, and makes the agent available.
    pub fn start_shift(&self, centre: &PhoneFixture, site: &Site) -> Tab<'_> {
        let tab = self.sign_in(centre, site);
        tab.go_available();
        tab
    }
}

/// Encodes 8 kHz mono `samples` as a WAV file.
pub fn wav_file(samples: &[i16]) -> Vec<u8> {
    /// PCM, one channel, 8,000 Hz, 16,000 bytes per second, 2 bytes per frame and 16 bits per sample.
    const FORMAT: &[u8] = b"\x01\0\x01\0\x40\x1f\0\0\x80\x3e\0\0\x02\0\x10\0";
    let chunk = |id: &[u8], body: &[u8]| [id, &(body.len() as u32).to_le_bytes(), body].concat();
    let data: Vec<u8> = samples.iter().flat_map(|sample| sample.to_le_bytes()).collect();
    chunk(b"RIFF", &[b"WAVE".to_vec(), chunk(b"fmt ", FORMAT), chunk(b"data", &data)].concat())
}
