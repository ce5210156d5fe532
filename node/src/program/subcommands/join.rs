//! `quorumcall node join`.

use std::io;
use std::pin::pin;
use std::process::ExitCode;
use std::sync::Arc;

use acd::text::is_loopback;
use futures::future::{Either, select};
use i18n::{localise_static, tr};
use rand::RngExt;
use storage::DiskIdentity;

use super::init::address;
use super::owner::check_owner;
use super::progress;
use super::run::{exit, load, run_to_completion, serve, shutdown_signal};
use crate::bootstrap::CONFIG_FILE;
use crate::config::NodeConfig;
use crate::daemon::create_data_dir;
use crate::environment::{SystemClock, TcpAcceptor, TcpConnector};
use crate::explain::Explanation;
use crate::identity::SigningRequest;
use crate::joining::{JoinError, JoinGrant, PendingJoin, Token, greet, request_join};
use crate::program::arguments::JoinArguments;
use crate::program::failure::{Failure, exit_on_panic};
use crate::program::logging::start_logging;
use crate::program::output::{detail, say};
use crate::runtime::TokioRuntime;

/// Maximum size of a join token read from a file or standard input, in bytes.
pub(super) const TOKEN_FILE_BYTES_MAX: u64 = 64 * 1024;

/// Joins this machine to a cluster as a node, and runs it.
pub fn join(arguments: &JoinArguments) -> ExitCode {
    exit(try_join(arguments))
}

/// Reads the join token from the argument, a file or standard input. The last two keep it out of
/// the process list, which all local users can read.
pub fn read_token_text(argument: &str) -> Result<String, JoinError> {
    let text = match argument.strip_prefix('@') {
        Some(path) => {
            let failed = |error| JoinError::File { path: path.into(), error };
            proto::text_file::read(path.as_ref(), TOKEN_FILE_BYTES_MAX).map_err(failed)?
        }
        None if argument == "-" => {
            let failed = |error| JoinError::File { path: "standard input".into(), error };
            proto::text_file::read_from(io::stdin(), TOKEN_FILE_BYTES_MAX).map_err(failed)?
        }
        None => argument.to_owned(),
    };
    Ok(text)
}

fn try_join(arguments: &JoinArguments) -> Result<(), Failure> {
    start_logging(&arguments.run)?;
    check_owner(&arguments.data)?;
    exit_on_panic();
    let JoinArguments { token, listen, data, address: advertised, no_run, run } = arguments;
    let token = Token::parse(&read_token_text(token)?)?;
    // When resuming an earlier attempt, the existing configuration may set the thread count.
    let config = NodeConfig::load(&data.join(CONFIG_FILE)).ok();
    run_to_completion(config.and_then(|config| config.threads), async {
        let stop = shutdown_signal(run.stop_at_end_of_input).map_err(|e| Failure::system(&e))?;
        // Bind first, so that an unavailable port does not consume the token.
        let mut acceptor = TcpAcceptor::bind(listen)
            .await
            .map_err(|error| Failure::listen_failed(listen, &error))?;
        let bound = acceptor.address().map_err(|error| Failure::system(&error))?.to_string();
        let address = address(&bound, advertised.as_ref())?;
        let mut stop = pin!(stop);
        let pending = PendingJoin::resume_or_start(data, &token, rand::rng().random(), &address)?;
        let is_repeat = pending.is_none();
        if let Some(pending) = pending {
            let addresses = token.addresses.join(", ");
            say(&tr!("join-requesting", addresses, site = token.site));
            if token.addresses.iter().all(|address| is_loopback(address)) {
                detail(tr!("join-loopback-notice"));
            }
            let joined = pin!(join_cluster(&token, pending, &mut acceptor, &bound, &address));
            match select(&mut stop, joined).await {
                Either::Left((why, _)) => {
                    say(&tr!("join-interrupted", why = localise_static(why)));
                    return Ok(());
                }
                Either::Right((joined, _)) => joined??,
            }
        }
        let setup = load(data)?;
        if setup.identity.cluster() != token.cluster {
            return Err(JoinError::Dir {
                path: data.clone(),
                what: "it holds a node of a different cluster from the token's",
                remedy: "choose another directory",
            }
            .into());
        }
        if is_repeat {
            check_repeat(arguments, &token, &bound, &setup.config)?;
        }
        let (node, site, cluster) = (setup.config.node.0, &setup.config.site, token.cluster);
        say(&tr!("join-succeeded", node, site, cluster));
        if is_repeat {
            detail(tr!("join-already-member"));
        }
        if *no_run {
            detail(&tr!("join-start-hint", data = data.display()));
            return Ok(());
        }
        serve(setup, acceptor, stop, progress::print_progress).await
    })
}

/// Rejects a repeated `join` whose arguments contradict the node that already joined, because they
/// would have no effect. `bound` is `--listen` after name resolution.
fn check_repeat(
    arguments: &JoinArguments,
    token: &Token,
    bound: &str,
    config: &NodeConfig,
) -> Result<(), Failure> {
    let node = config.node.0;
    let is_listen_new = config.listen != bound && config.listen != arguments.listen;
    let address = match &arguments.address {
        Some(address) => address,
        // The address defaults to `--listen`, as it did when the node joined.
        None if is_listen_new && config.address == config.listen => bound,
        None => &config.address,
    };
    let (why, remedy) = if token.site != config.site {
        let (site, other) = (&config.site, &token.site);
        (tr!("join-site-mismatch-cause", site, other), tr!("join-site-mismatch-remedy").to_owned())
    } else if address != config.address {
        (
            tr!("join-address-mismatch-cause", old = config.address, address),
            tr!("join-address-mismatch-remedy", node, address),
        )
    } else if is_listen_new && arguments.no_run {
        // Without `--no-run`, this process listens on the address in the argument.
        (
            tr!("join-listen-mismatch-cause", old = config.listen, address = bound),
            tr!("join-listen-mismatch-remedy").to_owned(),
        )
    } else {
        return Ok(());
    };
    let what = tr!("join-directory-in-use", data = arguments.data.display(), node);
    Err(Explanation::new("E-JOIN-FOLDER", what, why, remedy).into())
}

/// Requests membership from the cluster and writes the new node's data directory.
///
/// The inner error is a failed request, which can be retried. The outer error is a local failure.
pub(super) async fn join_cluster(
    token: &Token,
    pending: PendingJoin,
    acceptor: &mut TcpAcceptor,
    listen: &str,
    address: &str,
) -> Result<Result<(), JoinError>, Failure> {
    let (connector, clock) = (Arc::new(TcpConnector), Arc::new(SystemClock));
    let key = SigningRequest::parse(&pending.key.request()?)?.fingerprint();
    let response = {
        let request = request_join::<TokioRuntime>(connector, clock, token, &pending, address);
        let greetings = greet::<TokioRuntime>(acceptor, key);
        match select(pin!(request), pin!(greetings)).await {
            Either::Left((response, _)) => response,
            Either::Right((never, _)) => match never {},
        }
    };
    let joined: JoinGrant = match response {
        Ok(joined) => joined,
        Err(error) => {
            // Otherwise the node may already be a member. Keep the pending state, so that a retry
            // with the same identity gets the same response.
            if pending.is_unregistered_after(&error) {
                pending.undo()?;
            }
            return Ok(Err(error));
        }
    };
    let mut config = pending.write_node_files(&joined, listen, address)?;
    config.data = pending.folder().to_owned();
    let marker = DiskIdentity {
        cluster: token.cluster.0,
        node: joined.node.0,
        incarnation: pending.incarnation,
        site: joined.site.to_string(),
    };
    create_data_dir(&config, &marker).await?;
    pending.finish()?;
    Ok(Ok(()))
}
