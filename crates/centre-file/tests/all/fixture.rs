//! A state machine to which plans are applied.

use acd::Centre;
use acd::command::{ClusterCommand, Command, Submission};
use acd::config::EditableKind;
use acd::features::quality::{QualityPolicy, ScoreCard};
use acd::ids::{PrincipalId, Revision, SiteId};
use acd::level;
use acd::rejection::Rejection;
use acd::text::Label;
use acd::time::LogTime;
use centre_file::CentreFile;
use centre_file::reconcile::{Object, Owner, Plan, RunningConfig, VersionedObject, commands};

const REFERENCE: &str = include_str!("../../../../docs/centre-file.md");

pub fn admin() -> PrincipalId {
    PrincipalId::new("olena").unwrap()
}

pub struct Fixture {
    centre: Centre,
    index: u64,
    pub now: LogTime,
}

impl Fixture {
    /// Creates a new centre on 1 February 2027.
    pub fn empty() -> Self {
        let mut fixture = Self { centre: Centre::new(), index: 0, now: LogTime(1_801_476_000_000) };
        let init = ClusterCommand::Init {
            cluster: Label::new("test").unwrap(),
            site: SiteId::new("kyiv").unwrap(),
            admin: admin(),
            replay: false,
            rules: Some(level::LATEST),
        };
        fixture.submit(init.into()).unwrap();
        fixture
    }

    /// Creates the centre of the example in the manual.
    pub fn example() -> Self {
        let mut fixture = Self::empty();
        let example = REFERENCE.split("```toml\n").nth(1).and_then(|it| it.split("```").next());
        fixture.apply(&fixture.plan(example.unwrap(), false));
        fixture
    }

    /// Creates the example centre, in which the web app owns every kind.
    pub fn web_owned() -> Self {
        let mut fixture = Self::example();
        fixture.set_owner(&EditableKind::ALL, Owner::Web);
        fixture
    }

    pub fn set_owner(&mut self, kinds: &[EditableKind], owner: Owner) {
        self.apply(&Plan::for_ownership(kinds, owner, &self.running(), &admin()).unwrap());
    }

    pub fn submit(&mut self, command: Command) -> Result<(), Rejection> {
        self.index += 1;
        let submission = Submission::new(admin(), command);
        self.centre.apply(self.index, self.now, submission, &mut Vec::new()).map(drop)
    }

    pub fn running(&self) -> RunningConfig {
        let flows = self.centre.flows().map(|entry| ((*entry.flow).clone().into(), entry.revision));
        let scripts = self.centre.scripts().map(|it| ((*it.script).clone().into(), it.revision));
        let cards = self
            .centre
            .score_cards()
            .map(|it| (ScoreCard { revision: 0, ..it.clone() }.into(), Revision(it.revision)));
        let policies = self
            .centre
            .quality_policies()
            .map(|it| (QualityPolicy { revision: 0, ..it.clone() }.into(), Revision(it.revision)));
        let backup = self.centre.off_site_backups();
        let backup = backup.map(|it| (it.settings.clone().unwrap().into(), Revision(it.revision)));
        let objects = self
            .centre
            .configuration()
            .wholes()
            .chain(backup)
            .chain(flows)
            .chain(cards)
            .chain(policies)
            .chain(scripts);
        let objects = objects
            .map(|(whole, revision)| (Object::of(&whole), VersionedObject { revision, whole }));
        RunningConfig {
            freshness: Default::default(),
            now: self.now,
            feature_level: level::LATEST,
            objects: objects.collect(),
        }
    }

    /// Plans the application of a file.
    pub fn plan(&self, toml: &str, prune: bool) -> Plan {
        let file =
            CentreFile::parse_partial(toml).unwrap_or_else(|error| panic!("{error}\n{toml}"));
        Plan::new(&file, &self.running(), &admin(), prune)
            .unwrap_or_else(|error| panic!("{error:?}\n{toml}"))
    }

    pub fn apply(&mut self, plan: &Plan) {
        for (_, command) in commands(&plan.changes, level::LATEST, &plan.waves) {
            self.submit(command).unwrap();
        }
    }
}

/// Describes each change as its object and fields.
pub fn describe(plan: &Plan) -> Vec<String> {
    let lines = plan.changes.iter().map(|change| {
        let fields: Vec<_> = change.fields.iter().map(ToString::to_string).collect();
        format!("{:?} {}: {}", change.kind, change.object, fields.join("; "))
    });
    lines.collect()
}
