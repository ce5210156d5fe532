//! A site that `quorumcall serve` runs in a new user's home directory.

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::Command;

use serde_json::{Value, json};
use tempfile::TempDir;
use test_support::quorumcall_binary;

use crate::http::{HttpResponse, send};
use crate::orchestrated::Process;
use crate::web_user::PASSWORD;
use crate::world::{expect_success, json, reserve_address, with_long_timeout};

pub struct ServedSite {
    pub home: TempDir,
    pub node: String,
    pub web: String,
    pub chat: String,
    /// The words before the binary, such as `nsenter` or `env` with their arguments.
    pub wrapper: Vec<OsString>,
}

impl ServedSite {
    pub fn new() -> Self {
        let [node, web, chat] = [(); 3].map(|()| reserve_address());
        Self { home: tempfile::tempdir().unwrap(), node, web, chat, wrapper: Vec::new() }
    }

    /// Returns the path of a file in the site's default directory.
    pub fn path(&self, name: &str) -> PathBuf {
        self.home.path().join(".local/share/quorumcall").join(name)
    }

    /// Returns the options that replace the default ports, which tests cannot share.
    pub fn ports(&self) -> [&str; 6] {
        ["--listen", &self.node, "--web-listen", &self.web, "--chat-listen", &self.chat]
    }

    pub fn command(&self, args: &[&str]) -> Command {
        let words = [&self.wrapper[..], &[quorumcall_binary().into()]].concat();
        let mut command = Command::new(&words[0]);
        command.args(&words[1..]);
        command.env_clear().env("HOME", self.home.path()).env("TZ", "Europe/Kyiv");
        command.current_dir(&self.home).args(args);
        command
    }

    pub fn run(&self, line: &str) -> String {
        let args: Vec<_> = line.split(' ').collect();
        expect_success(self.command(&with_long_timeout(&args)).output().unwrap())
    }

    pub fn spawn(&self, flags: &[&str]) -> Process {
        // The node of a killed process may still write to the previous log.
        let log = tempfile::NamedTempFile::new_in(&self.home).unwrap().keep().unwrap().1;
        Process::spawn(self.command(&["serve"]).args(flags), log)
    }

    pub fn start(&self, flags: &[&str]) -> Process {
        let process = self.spawn(flags);
        process.wait_for_log("is ready");
        process
    }
}

/// Returns the administrator's invitation link, if `serve` printed one.
pub fn printed_link(process: &Process) -> Option<String> {
    let line = json(process.log().lines().find(|line| line.contains("#welcome="))?);
    line["fields"]["message"].as_str().map(str::to_owned)
}

/// The administrator's session in a site's web app.
pub struct SiteAdmin {
    web: String,
    cookie: String,
}

impl SiteAdmin {
    /// Sets [`PASSWORD`] with the link that `process` printed.
    pub fn accept_invitation(web: &str, process: &Process) -> Self {
        let link = printed_link(process).expect("a link");
        let invitation = link.split_once("#welcome=").expect("an invitation").1;
        Self::open(web, "/seat/welcome", json!({ "invitation": invitation, "password": PASSWORD }))
    }

    pub fn sign_in(web: &str) -> Self {
        Self::open(web, "/seat/sign-in", json!({ "name": "admin", "password": PASSWORD }))
    }

    fn open(web: &str, path: &str, credentials: Value) -> Self {
        let admin = Self { web: web.to_owned(), cookie: String::new() };
        let response = admin.request(&format!("POST {path}"), &credentials.to_string());
        assert_eq!(response.status, 200, "{path}");
        let mut cookies = response.headers["set-cookie"].split(['\n', ';']).map(str::trim);
        let cookie = cookies.find(|cookie| cookie.starts_with("qc_session=")).expect("a session");
        Self { cookie: cookie.to_owned(), ..admin }
    }

    pub fn request(&self, request: &str, body: &str) -> HttpResponse {
        let Self { web, cookie } = self;
        let headers = format!(
            "Origin: http://{web}\r\nContent-Type: application/json\r\nCookie: {cookie}\r\n"
        );
        send(web, request, &headers, body)
    }

    #[track_caller]
    pub fn post(&self, path: &str, body: Value) -> Value {
        let response = self.request(&format!("POST {path}"), &body.to_string());
        let (status, body) = (response.status, response.json());
        assert_eq!(status, 200, "{path}: {body}");
        body
    }
}
