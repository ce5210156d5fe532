//! Fixture: a cluster with contacts from December 2026, whose clock the test controls.

use std::path::PathBuf;
use std::process::Output;

use acd::channel::Channel;
use acd::codec::encode_submission;
use acd::command::{ClusterCommand, Command, ContactCommand, Enqueue, Submission};
use acd::ids::{ContactId, PrincipalId, QueueId, SiteId};
use acd::text::Attributes;
use acd::time::LogTime;
use cli::process::Daemon;
use client::{Client, Identity};
use jiff::Timestamp;
use lab::local::{LocalCluster, LocalPlan};
use tokio::runtime::Runtime;

use crate::sites::{Operator, TEST_TIMEOUT, start, with_long_timeout};

/// The customer with a contact on each day.
pub const REGULAR: &str = "+380441234567";
/// A customer with one contact, on 1 December.
pub const OTHER: &str = "+380447654321";
const CENTRE: &str = r#"
[[queue]]
id = "billing"
name = "Billing"
channels = ["email"]

[[principal]]
id = "crm"
roles = ["ingress"]
site = "kyiv"

[[principal]]
id = "analytics"
roles = ["viewer"]

[[principal]]
id = "scoped"
roles = ["viewer"]
only = { queues = ["billing"] }
"#;

pub struct PastDays {
    pub cluster: LocalCluster,
    pub operator: Operator,
    runtime: Runtime,
}

impl PastDays {
    /// Starts a node at each of `sites`. In the centre's time zone, `c-1` and `c-2` close on
    /// 1 December and `c-3` late on the 2nd. The clock then stands just after midnight.
    pub fn start(name: &str, sites: &[&str]) -> Self {
        let plan = LocalPlan {
            name: "Past days".into(),
            nodes: sites.iter().map(|id| SiteId::new(id).expect("a slug")).collect(),
            profile: "wan",
            replay: true,
            settings: String::new(),
        };
        let dir = test_support::folder(env!("CARGO_TARGET_TMPDIR"), name);
        let daemon = Daemon::at(test_support::quorumcall_binary().into());
        let (cluster, operator) =
            start(LocalCluster::bootstrap(daemon, &dir, &plan).expect("files"));
        let days = Self { cluster, operator, runtime: Runtime::new().expect("threads") };
        days.advance_to("2026-12-01T00:30+02");
        days.configure("");
        days.abandon("c-1", REGULAR);
        days.abandon("c-2", OTHER);
        days.advance_to("2026-12-02T23:59+02");
        days.abandon("c-3", REGULAR);
        days.advance_to("2026-12-03T00:01+02");
        days
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.cluster.dir().join(name)
    }

    /// Applies the configuration, with these further lines under `[settings]`.
    pub fn configure(&self, settings: &str) {
        let file = self.path("centre.toml").display().to_string();
        let mut centre = format!("[settings]\ntime_zone = \"Europe/Kyiv\"\n{settings}\n{CENTRE}");
        for site in self.cluster.nodes().filter_map(|node| self.cluster.site(node)) {
            centre += &format!("[[site]]\nid = \"{site}\"\nname = \"{site}\"\n");
        }
        std::fs::write(&file, centre).expect("a file");
        self.operator.run_ok(&["apply", "-f", &file, "--yes", "--reason", "test"]);
    }

    pub fn advance_to(&self, time: &str) {
        let to = LogTime(time.parse::<Timestamp>().expect(time).as_millisecond() as u64);
        self.submit(
            &self.cluster.operator().expect("an identity"),
            ClusterCommand::AdvanceTo { to },
        );
    }

    /// Erases `customer`, and advances the clock to `time`. Nodes delete the records once a minute
    /// has passed.
    pub fn erase(&self, customer: &str, time: &str) {
        self.operator.run_ok(&["customer", "erase", customer, "--yes", "--reason", "test"]);
        self.advance_to(time);
    }

    /// Records the customer's rating of `c-3`, which closed on the previous day.
    pub fn rate_last_contact(&self, score: u8) {
        let contact = ContactId::new("c-3").expect("a valid id");
        self.submit(&self.identity("crm"), ContactCommand::RecordCsat { contact, score });
    }

    /// Returns the path of an identity file of `principal`.
    pub fn identity_path(&self, principal: &str) -> PathBuf {
        self.cluster.identity_path(&self.identity(principal).principal)
    }

    /// Runs `report export` as `principal` through one node, into the directory `contacts`.
    pub fn export(&self, principal: &str, node: u64, options: &[&str]) -> Output {
        let destination = self.path("contacts").display().to_string();
        let endpoint = self.cluster.endpoint(node).expect("a node");
        let args = ["report", "export", &destination, "--endpoint", endpoint, "-o", "json"];
        let args = with_long_timeout(&[&args[..], options].concat());
        Operator::at(self.identity_path(principal)).run(&args)
    }

    fn abandon(&self, contact: &str, customer: &str) {
        let (contact, crm) = (ContactId::new(contact).expect("a valid id"), self.identity("crm"));
        let attributes = Attributes::default().with_prepended("from", customer);
        let attributes = attributes.and_then(|it| it.with_prepended("product", "Тариф \"Дім\""));
        let queue = QueueId::new("billing").expect("a valid id");
        let mut enqueue = Enqueue::new(contact.clone(), queue, Channel::Email);
        enqueue.attributes = attributes.expect("valid attributes");
        self.submit(&crm, ContactCommand::Enqueue(enqueue));
        self.submit(&crm, ContactCommand::HangUp { contact });
    }

    fn identity(&self, principal: &str) -> Identity {
        self.cluster
            .identity(&PrincipalId::new(principal).expect("a valid id"))
            .expect("an identity")
    }

    fn submit(&self, identity: &Identity, command: impl Into<Command>) {
        let submission = Submission::new(identity.principal.clone(), command.into());
        self.runtime.block_on(async {
            let client = Client::new(identity, &[], TEST_TIMEOUT).expect("a client");
            client
                .submit(encode_submission(&submission).into())
                .await
                .expect("the command commits");
        });
    }
}
