//! Plans the changes that bring an Asterisk to the requested setup.

use std::path::{Path, PathBuf};

use cli::Failure;
use i18n::tr;

use crate::change::{Access, Action, Change};
use crate::console::{Console, CoreSettings, missing_modules};
use crate::layout::{Account, Layout, read, read_lossy};
use crate::moved::{self, FreePbxQueues};
use crate::plan::Plan;
use crate::record::{RECORD_FILE, Record};
use crate::samples::{self, ARI, DIAL_PLAN, Environment, HTTP, SAMPLES, Sample};
use crate::softphone::{self, OptionalFile, SoftphoneSetup};
use crate::{SetupArgs, dial_plan, endpoints, includes, rejected, rtp_filter, site_trunks};

const DIRECTORY: Access = Access { mode: 0o755, uid: None, gid: None };

pub(crate) fn plan(args: &SetupArgs, console: &dyn Console) -> Result<Plan, Failure> {
    let core = CoreSettings::query(console)?;
    core.check_version()?;
    let saved = Record::load(&args.gateway_dir)?;
    let layout = Layout::new(args, saved.as_ref(), &core)?;
    for sample in &SAMPLES {
        require_file(&layout.asterisk_dir.join(sample.main_file))?;
    }
    let mut plan = Plan::new(&core, &layout, false);
    let record = match &saved {
        Some(saved) => saved.clone(),
        None => Record::discover(&layout)?,
    };
    if saved.is_none() && !record.files.is_empty() {
        plan.summary.push(tr!("setup-recognised").to_owned());
    }
    let mut planner = Planner {
        args,
        console,
        environment: Environment::read(&layout)?,
        config_files: layout.config_files()?,
        softphone: SoftphoneSetup::read(&layout)?,
        asterisk_account: Account::of_asterisk(&core, &layout),
        gateway_account: Account::named(&args.gateway_user),
        layout,
        record,
        plan,
    };

    planner.create_directory(&planner.layout.gateway_dir.clone(), DIRECTORY);
    // The record is written before the files, so that an interrupted run can be undone.
    let record_position = planner.plan.changes.len();
    let queues = planner.update_moved_queues()?;
    planner.write_files()?;
    planner.create_recordings_directory();
    // Precedes all other edits of the same files, because it carries their whole content.
    planner.set_endpoint_options()?;
    planner.add_includes()?;
    planner.divert_moved_queues(queues.as_ref())?;
    planner.configure_softphone()?;
    planner.write_site_trunks()?;
    planner.write_rtp_filter()?;
    planner.hand_over_gateway_files();
    planner.check_environment()?;

    let Planner { layout, mut record, mut plan, .. } = planner;
    record.spool_dir = layout.spool_dir;
    if saved.as_ref() != Some(&record) {
        let path = layout.gateway_dir.join(RECORD_FILE);
        let text = serde_json::to_string_pretty(&record)
            .map_err(|error| Failure::write_failed(&path, &error.into()))?
            + "\n";
        let action = match saved {
            Some(_) => Action::Update { text },
            None => Action::Create { text, access: Access::PRIVATE },
        };
        plan.changes.insert(record_position, Change { path, action });
    }
    Ok(plan)
}

fn require_file(path: &Path) -> Result<(), Failure> {
    if path.is_file() {
        return Ok(());
    }
    let why = tr!("setup-file-missing", path = path.display());
    Err(rejected(why, tr!("setup-file-missing-remedy")))
}

/// Collects the plan, and updates the record to the state after the plan.
struct Planner<'a> {
    args: &'a SetupArgs,
    console: &'a dyn Console,
    layout: Layout,
    environment: Environment,
    config_files: Vec<(PathBuf, Vec<u8>)>,
    softphone: Option<SoftphoneSetup>,
    asterisk_account: Option<Account>,
    gateway_account: Option<Account>,
    record: Record,
    plan: Plan,
}

impl Planner<'_> {
    /// Returns the access to a generated Asterisk file, which may hold the ARI password.
    fn asterisk_file_access(&self) -> Access {
        Access { mode: 0o640, uid: None, gid: self.asterisk_account.map(|account| account.gid) }
    }

    /// Plans the creation of a directory and its parents, unless they exist.
    fn create_directory(&mut self, path: &Path, access: Access) {
        if path.exists() || self.plan.changes.iter().any(|change| change.path == path) {
            return;
        }
        if let Some(parent) = path.parent() {
            self.create_directory(parent, DIRECTORY);
        }
        self.record.directories.insert(path.to_owned());
        self.plan.push(path, Action::CreateDirectory { access });
    }

    fn create_recordings_directory(&mut self) {
        let (uid, gid) = self.asterisk_account.map(|account| (account.uid, account.gid)).unzip();
        self.create_directory(&self.layout.recordings_dir(), Access { mode: 0o750, uid, gid });
    }

    /// Plans the files that are generated from the samples. Edited files are kept.
    fn write_files(&mut self) -> Result<(), Failure> {
        let settings = self.record.settings.with(self.args);
        if settings.site.is_empty() {
            return Err(rejected(tr!("setup-site-missing"), tr!("setup-site-missing-remedy")));
        }
        let previous = samples::render(&self.layout, &self.environment, &self.record.settings);
        let wanted = samples::render(&self.layout, &self.environment, &settings);
        for ((path, text), (_, previous)) in wanted.into_iter().zip(previous) {
            let is_gateway = path == self.layout.gateway_config();
            let current = read_lossy(&path)?;
            if current.is_some() && is_gateway && !self.record.files.contains_key(&path) {
                self.check_foreign_gateway_config(&path)?;
                continue;
            }
            // The file of an installation without a record is unedited if it equals this rendering.
            if current.as_ref().is_some_and(|current| moved::without_transfers(current) == previous)
            {
                self.record.add_generated(&path, &previous);
            }
            let text = match &current {
                Some(current) if self.record.is_edited(&path, current) => {
                    if text != previous {
                        let why = tr!("setup-file-edited", path = path.display());
                        return Err(rejected(why, tr!("setup-file-edited-remedy")));
                    }
                    self.plan.summary.push(tr!("setup-file-kept", path = path.display()));
                    self.check_softphone_support(&path, current);
                    self.check_site_trunk_support(&path, current);
                    current.clone()
                }
                _ => {
                    self.record.add_generated(&path, &text);
                    text
                }
            };
            let text = if is_gateway { self.add_transfers(&path, &text) } else { text };
            if path.ends_with(DIAL_PLAN.name) {
                self.check_dial_plan(&path, &text, current.as_deref(), &settings.phones)?;
            }
            let access = match is_gateway {
                true => Access { uid: self.gateway_account.map(|it| it.uid), ..Access::PRIVATE },
                false => self.asterisk_file_access(),
            };
            self.write(path, current.as_deref(), text, access)?;
        }
        let (number, queue, keys) = (&settings.number, &settings.queue, &settings.keys);
        self.plan.summary.push(tr!("setup-numbers", number, queue, code = format!("{keys}5")));
        self.record.settings = settings;
        Ok(())
    }

    fn write(
        &mut self,
        path: PathBuf,
        current: Option<&str>,
        text: String,
        access: Access,
    ) -> Result<(), Failure> {
        match current {
            None => self.plan.push(path, Action::Create { text, access }),
            Some(current) if current == text => {}
            // Rewriting would replace the bytes that are not valid UTF-8.
            Some(current) if read(&path)?.as_deref() != Some(current.as_bytes()) => {
                let why = tr!("setup-file-edited", path = path.display());
                return Err(rejected(why, tr!("setup-file-edited-remedy")));
            }
            Some(_) => self.plan.push(path, Action::Update { text }),
        }
        Ok(())
    }

    /// Checks the dial plan `text` that the file at `path` will have.
    fn check_dial_plan(
        &mut self,
        path: &Path,
        text: &str,
        current: Option<&str>,
        phones: &str,
    ) -> Result<(), Failure> {
        if !self.record.moved.is_empty() && !text.contains(moved::FALLBACK_VARIABLE) {
            let why = tr!("setup-fallback-missing", path = path.display());
            return Err(rejected(why, tr!("setup-fallback-missing-remedy")));
        }
        if current != Some(text) {
            self.plan.warnings.extend(dial_plan::check_conflicts(self.console, text, phones)?);
        }
        Ok(())
    }

    /// Returns the `text` of `gateway.toml` with entries for the moved queues.
    fn add_transfers(&mut self, path: &Path, text: &str) -> String {
        let text = moved::with_transfers(text, &self.record.moved);
        self.check_transfers(path, &text);
        text
    }

    fn check_transfers(&mut self, path: &Path, text: &str) {
        let listed = moved::transfer_numbers(text);
        for (number, queue) in self.record.moved.iter().filter(|(it, _)| !listed.contains(it)) {
            let entry = format!("{number} = \"{queue}\"");
            self.plan.warnings.push(tr!("setup-transfer-missing", entry, path = path.display()));
        }
    }

    /// Reports what is missing in a `gateway.toml` that the setup did not create, and never changes.
    fn check_foreign_gateway_config(&mut self, path: &Path) -> Result<(), Failure> {
        let config = samples::read_gateway_config(&self.layout)?;
        self.plan.summary.push(tr!("setup-file-kept", path = path.display()));
        if samples::gateway_password(&config) != Some(self.environment.password.as_str()) {
            self.plan.warnings.push(tr!("setup-password-missing", path = path.display()));
        }
        self.check_transfers(path, &read_lossy(path)?.unwrap_or_default());
        Ok(())
    }

    fn set_endpoint_options(&mut self) -> Result<(), Failure> {
        let mut sections = String::new();
        for missing in endpoints::find_missing(&self.config_files, &self.record.settings.phones) {
            let endpoints::MissingOptions { path, options, content, additions } = missing;
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            if name == softphone::ENDPOINT.name {
                continue;
            }
            if self.layout.is_freepbx && !name.contains("custom") {
                sections += &additions;
            } else if self.plan.changes.iter().all(|change| change.path != path) {
                self.plan.push(path, Action::SetOptions { options, content });
            }
        }
        let text = format!("{}{sections}", endpoints::ADDITIONS.text);
        let wanted = (!sections.is_empty()).then_some(OptionalFile { text, settings: Vec::new() });
        self.sync_optional_file(&endpoints::ADDITIONS, wanted)
    }

    fn add_includes(&mut self) -> Result<(), Failure> {
        for sample in &SAMPLES {
            // A running HTTP server has other users, and keeps its address.
            if sample.name != HTTP.name || !self.environment.is_http_enabled {
                self.include_sample(sample)?;
            }
        }
        Ok(())
    }

    fn include_sample(&mut self, sample: &Sample) -> Result<(), Failure> {
        let file = if self.layout.is_freepbx { sample.custom_file } else { sample.main_file };
        self.add_include(file, sample.name)
    }

    /// Plans an `#include` in `file`, unless some file has it already.
    fn add_include(&mut self, file: &str, include: &'static str) -> Result<(), Failure> {
        if !self.config_files.iter().any(|(_, content)| includes::contains(content, include)) {
            let path = self.layout.asterisk_dir.join(file);
            require_file(&path)?;
            self.plan.push(path, Action::AddInclude { include });
        }
        Ok(())
    }

    fn remove_includes(&mut self, include: &'static str) {
        for (file, content) in &self.config_files {
            if includes::contains(content, include) {
                self.plan.push(file, Action::RemoveInclude { include });
            }
        }
    }

    /// Applies `--move` and `--move-back` to the record. Returns FreePBX's queues if any is moved.
    fn update_moved_queues(&mut self) -> Result<Option<FreePbxQueues>, Failure> {
        let has_options = !self.args.moves.is_empty() || !self.args.move_back.is_empty();
        if !has_options && self.record.moved.is_empty() {
            return Ok(None);
        }
        let main_file = read(&self.layout.asterisk_dir.join(DIAL_PLAN.main_file))?;
        if !includes::contains(&main_file.unwrap_or_default(), moved::OVERRIDE_FILE) {
            return Err(rejected(tr!("setup-not-freepbx"), tr!("setup-not-freepbx-remedy")));
        }
        let queues = FreePbxQueues::read(&self.layout)?;
        queues.update(&mut self.record.moved, self.args)?;
        Ok((!self.record.moved.is_empty()).then_some(queues))
    }

    /// Plans the file that diverts the moved queues, or its removal if `queues` is `None`.
    fn divert_moved_queues(&mut self, queues: Option<&FreePbxQueues>) -> Result<(), Failure> {
        let path = self.layout.asterisk_dir.join(moved::FILE);
        let current = read_lossy(&path)?;
        let is_edited = current.as_ref().is_some_and(|text| self.record.is_edited(&path, text));
        let Some(queues) = queues else {
            self.remove_includes(moved::FILE);
            if current.is_some() {
                self.plan.remove(&path, is_edited, &self.layout.gateway_dir);
            }
            return Ok(());
        };
        for (number, queue) in &self.record.moved {
            self.plan.summary.push(match queues.contains(number) {
                true => tr!("setup-queue-moved", number, queue),
                false => tr!("setup-queue-moved-without-fallback", number, queue),
            });
        }
        let text = queues.render(&self.record.moved);
        if is_edited && current.as_ref() != Some(&text) {
            let why = tr!("setup-file-edited", path = path.display());
            return Err(rejected(why, tr!("setup-moved-file-edited-remedy")));
        }
        self.record.add_generated(&path, &text);
        self.write(path, current.as_deref(), text, self.asterisk_file_access())?;
        self.add_include(moved::OVERRIDE_FILE, moved::FILE)
    }

    /// Plans the softphones' files, or their removal if softphones are disabled.
    fn configure_softphone(&mut self) -> Result<(), Failure> {
        let (mut endpoint, mut nat) = (None, None);
        if let Some(setup) = &self.softphone {
            self.plan.summary.extend(setup.summary());
            self.plan.warnings.extend(setup.check(&self.layout, self.console)?);
            nat = setup.nat_file();
            // Asterisk would reject a second definition, and the rest of pjsip.conf with it.
            match softphone::find_foreign_endpoint(&self.config_files) {
                Some(path) => self.plan.summary.push(tr!("setup-file-kept", path = path.display())),
                None => endpoint = Some(setup.endpoint_file()),
            }
        }
        self.sync_optional_file(&softphone::ENDPOINT, endpoint)?;
        self.sync_optional_file(&softphone::NAT, nat)
    }

    /// Plans the trunks' files even for a single site, so that adding another needs no further run.
    fn write_site_trunks(&mut self) -> Result<(), Failure> {
        site_trunks::FILES.iter().try_for_each(|sample| {
            let wanted = OptionalFile { text: sample.text.to_owned(), settings: Vec::new() };
            self.sync_optional_file(sample, Some(wanted))
        })
    }

    /// Warns if the edited file at `path` lacks the channel variable of the trunks between sites.
    fn check_site_trunk_support(&mut self, path: &Path, text: &str) {
        let name = site_trunks::SITE_VARIABLE;
        if path.ends_with(ARI.name) && !softphone::has_name(text, ';', name) {
            let path = path.display();
            self.plan.warnings.push(tr!("setup-site-trunks-variable-missing", path, name));
        }
    }

    /// Plans a file that only some hosts need, or its removal if `wanted` is `None`. An edited file is
    /// kept.
    fn sync_optional_file(
        &mut self,
        sample: &Sample,
        wanted: Option<OptionalFile>,
    ) -> Result<(), Failure> {
        let path = self.layout.asterisk_dir.join(sample.name);
        let current = read_lossy(&path)?;
        if let Some(wanted) = &wanted {
            self.record.add_generated(&path, &wanted.text);
        }
        let edited = current.as_deref().filter(|text| self.record.is_edited(&path, text));
        if edited.is_some() {
            self.plan.summary.push(tr!("setup-file-kept", path = path.display()));
        }
        match (wanted, edited) {
            (Some(wanted), None) => {
                self.write(path, current.as_deref(), wanted.text, self.asterisk_file_access())?;
                self.include_sample(sample)?;
            }
            (Some(wanted), Some(text)) => {
                let mut settings = wanted.settings.iter();
                if let Some(setting) = settings.find(|it| !softphone::has_setting(text, it)) {
                    let why = tr!("setup-file-edited", path = path.display());
                    return Err(rejected(why, tr!("setup-softphone-file-edited-remedy", setting)));
                }
                self.include_sample(sample)?;
            }
            (None, None) => {
                self.remove_includes(sample.name);
                if current.is_some() {
                    self.plan.push(path, Action::Remove);
                }
            }
            (None, Some(_)) => {}
        }
        Ok(())
    }

    /// Warns if softphones are enabled, and the edited file at `path` lacks a part that they need.
    fn check_softphone_support(&mut self, path: &Path, text: &str) {
        for (file, name) in softphone::REQUIRED_NAMES {
            if self.softphone.is_some()
                && path.ends_with(file)
                && !softphone::has_name(text, ';', name)
            {
                let path = path.display();
                self.plan.warnings.push(tr!("setup-softphone-file-outdated", path, name));
            }
        }
    }

    /// Plans the packet filter for Asterisk's RTP ports. An edited file is kept.
    fn write_rtp_filter(&mut self) -> Result<(), Failure> {
        let (path, ports) =
            (rtp_filter::path(&self.layout), rtp_filter::query_ports(self.console)?);
        let (current, text) = (read_lossy(&path)?, rtp_filter::render(&ports));
        self.record.add_generated(&path, &text);
        if current.as_ref().is_some_and(|current| self.record.is_edited(&path, current)) {
            self.plan.summary.push(tr!("setup-file-kept", path = path.display()));
            return Ok(());
        }
        self.plan.summary.push(match rtp_filter::is_loaded_by_service(&path) {
            true => tr!("setup-rtp-filter", ports),
            false => tr!("setup-rtp-filter-manual", ports, path = path.display()),
        });
        if !rtp_filter::is_nft_installed() {
            self.plan.warnings.push(tr!("setup-rtp-filter-needs-nft").to_owned());
        }
        self.write(path, current.as_deref(), text, Access { mode: 0o644, ..Access::PRIVATE })
    }

    /// Plans to give the gateway's account its existing configuration and identity.
    fn hand_over_gateway_files(&mut self) {
        let identity = self.layout.gateway_dir.join("gateway.identity");
        if !identity.exists() && self.record.files.contains_key(&self.layout.gateway_config()) {
            self.plan.warnings.push(tr!("setup-identity-missing", path = identity.display()));
        }
        let Some(Account { uid, .. }) = self.gateway_account else {
            self.plan.warnings.push(tr!("setup-user-missing", user = self.args.gateway_user));
            return;
        };
        for path in [self.layout.gateway_config(), identity] {
            if let Some(owner) = Account::owning(&path).filter(|owner| owner.uid != uid) {
                self.record.owners.entry(path.clone()).or_insert(owner.uid);
                self.plan.push(path, Action::SetOwner { uid });
            }
        }
    }

    fn check_environment(&mut self) -> Result<(), Failure> {
        let modules = missing_modules(self.console)?.join(", ");
        if !modules.is_empty() {
            self.plan.warnings.push(tr!("setup-modules-missing", modules));
        }
        if let Some(address) = &self.environment.exposed_address {
            self.plan.warnings.push(tr!("setup-http-exposed", address));
        }
        Ok(())
    }
}
