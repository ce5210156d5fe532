//! Adds telephony with softphones to a gateway that already serves the web app.

use std::net::IpAddr;

use cli::Failure;
use i18n::tr;

use crate::change::{Action, Change};
use crate::console::{Console, CoreSettings};
use crate::layout::{Account, Layout, read_lossy};
use crate::plan::Plan;
use crate::record::Record;
use crate::samples::{ARI, Environment, read_gateway_config};
use crate::{SetupArgs, install, recording_access, rejected};

/// Appends the missing tables to `gateway.toml`, applies the setup and reloads Asterisk.
pub(crate) fn connect(
    args: &SetupArgs,
    media_address: IpAddr,
    console: &dyn Console,
) -> Result<Plan, Failure> {
    let record = Record::load(&args.gateway_dir)?;
    let layout = Layout::new(args, record.as_ref(), &CoreSettings::query(console)?)?;
    if record.is_none() && layout.asterisk_dir.join(ARI.name).exists() {
        return Err(rejected(tr!("setup-other-gateway"), tr!("setup-other-gateway-remedy")));
    }
    let (path, existing) = (layout.gateway_config(), read_gateway_config(&layout)?);
    let Some(before) = read_lossy(&path)?.filter(|_| existing.contains_key("pages")) else {
        return Err(rejected(
            tr!("setup-softphone-pages-missing", path = path.display()),
            tr!("setup-softphone-invalid-remedy"),
        ));
    };
    let Environment { url, password, .. } = Environment::read(&layout)?;
    let (folder, media_address) =
        (layout.recordings_dir().display().to_string(), media_address.to_string());
    let mut tables = toml::toml! {
        [asterisk]
        url = url
        password = password

        [recordings]
        folder = folder

        [softphone]
        media_address = media_address
    };
    tables.retain(|name, _| !existing.contains_key(name));
    let write = |text| {
        Change { path: path.clone(), action: Action::Update { text } }
            .apply()
            .map_err(|error| Failure::write_failed(&path, &error))
    };
    // The planner reads the password and the softphones' settings from the file.
    if !tables.is_empty() {
        write(format!("{before}\n{tables}"))?;
    }
    let mut plan = match install::plan(args, console) {
        Ok(plan) => plan,
        Err(failure) => return write(before).and(Err(failure)),
    };
    plan.apply()?;
    if let Some(Account { uid, .. }) = Account::named(&args.gateway_user).filter(|it| it.uid != 0) {
        let (user, path) = (&args.gateway_user, layout.recordings_dir().display().to_string());
        // Calls and uploads work without the access.
        match recording_access::grant(&layout.spool_dir, uid) {
            Ok(()) => plan.summary.push(tr!("setup-recording-access", user, path)),
            Err(error) => {
                plan.warnings.push(tr!("setup-recording-access-failed", user, path, error))
            }
        }
    }
    console.query("core reload")?;
    plan.is_reloaded = true;
    Ok(plan)
}
