//! `quorumcall node run`.

use std::future::Future;
use std::io;
use std::path::Path;
use std::pin::{Pin, pin};
use std::process::ExitCode;

use futures::future::{Either, select};
use tokio::runtime::{Builder, Handle, Runtime};
use tokio::signal::unix::{SignalKind, signal};
use tracing::info;

use super::hangup::{reload_certificates, reopen_log_on_hangup};
use crate::bootstrap::IDENTITY_FILE;
use crate::daemon::{Daemon, FileSecretStore, FinalState};
use crate::environment::{SystemClock, TcpAcceptor, WallClock};
use crate::identity::Identity;
use crate::joining::renew_at_start;
use crate::node::Node;
use crate::panics::exit_after_timeout;
use crate::program::arguments::{RunArguments, RunOptions};
use crate::program::failure::{Failure, exit_on_panic};
use crate::program::logging::{flush_log, start_logging};
use crate::runtime::TokioRuntime;
use crate::setup::NodeSetup;
use crate::{config, dir};

/// Runs a node until it receives a shutdown signal.
pub fn run(arguments: &RunArguments) -> ExitCode {
    exit(try_run(arguments))
}

/// Flushes the log, reports any failure and returns the exit code.
pub(crate) fn exit(result: Result<(), Failure>) -> ExitCode {
    end_foreground(result.as_ref().err().map(|failure| failure.code));
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => failure.report(),
    }
}

/// Flushes and ends the log.
///
/// After a failure, pass its exit code as `failure_code` and then print the explanation. The
/// process is forced to exit after a timeout, even if printing blocks.
pub fn end_foreground(failure_code: Option<u8>) {
    if let Some(exit_code) = failure_code {
        exit_after_timeout(exit_code.into());
    }
    flush_log();
}

fn try_run(arguments: &RunArguments) -> Result<(), Failure> {
    start_logging(&arguments.run)?;
    exit_on_panic();
    let setup = load(&arguments.data)?;
    run_to_completion(setup.config.threads, async {
        let end_of_input = arguments.run.stop_at_end_of_input;
        let stop = shutdown_signal(end_of_input).map_err(|error| Failure::system(&error))?;
        let listen = setup.config.listen.clone();
        let acceptor = TcpAcceptor::bind(&listen)
            .await
            .map_err(|error| Failure::listen_failed(&listen, &error))?;
        serve(setup, acceptor, stop, |_| std::future::ready(())).await
    })
}

/// Loads a node's data directory. If the certificate expired while the node was down and the node
/// holds the CA key, renews the certificate first.
pub(crate) fn load(data_dir: &Path) -> Result<NodeSetup, Failure> {
    let now_ms = SystemClock.now_ms();
    // A missing directory is reported below.
    if let Err(error) = dir::restrict_permissions(data_dir)
        && error.kind() != io::ErrorKind::NotFound
    {
        tracing::warn!(%error, "the data directory may be accessible to other users");
    }
    // An unreadable identity is reported below.
    if let Ok(identity) = Identity::load(&data_dir.join(IDENTITY_FILE))
        && renew_at_start(&FileSecretStore::new(data_dir), &identity, now_ms)?.is_some()
    {
        tracing::warn!(
            "renewed the node certificate, which was not valid according to the local clock"
        );
    }
    Ok(NodeSetup::load(data_dir, now_ms)?)
}

/// Builds a node's runtime with the configured thread count. With one thread, all short tasks run
/// on the calling thread. The log, records, snapshots and long queries have their own threads.
pub(crate) fn build_runtime(threads: Option<usize>) -> Result<Runtime, Failure> {
    let mut builder = match config::threads(threads) {
        1 => Builder::new_current_thread(),
        threads => {
            let mut builder = Builder::new_multi_thread();
            builder.worker_threads(threads);
            builder
        }
    };
    builder.enable_all().build().map_err(|error| Failure::system(&error))
}

/// Runs a node on its own runtime. Shutdown does not wait for long-running disk searches.
pub(crate) fn run_to_completion(
    threads: Option<usize>,
    node: impl Future<Output = Result<(), Failure>>,
) -> Result<(), Failure> {
    let runtime = build_runtime(threads)?;
    let ended = runtime.block_on(node);
    runtime.shutdown_background();
    ended
}

/// Runs the node until `stop` completes or the node fails. `background` runs concurrently.
pub(crate) async fn serve<B: Future<Output = ()> + Send + 'static>(
    setup: NodeSetup,
    acceptor: TcpAcceptor,
    stop: impl Future<Output = &'static str>,
    background: impl FnOnce(Node<TokioRuntime>) -> B,
) -> Result<(), Failure> {
    let address = acceptor.address().map_err(|error| Failure::system(&error))?;
    info!(
        node = setup.config.node.0,
        site = %setup.config.site,
        cluster = %setup.identity.cluster(),
        %address,
        threads = Handle::current().metrics().num_workers(),
        "node is listening"
    );
    let hangup = signal(SignalKind::hangup()).map_err(|error| Failure::system(&error))?;
    let dir = setup.folder.clone();
    let daemon = Daemon::start(setup, acceptor).await?;
    let credentials = daemon.node().own_vitals().credentials.clone();
    let reloads = tokio::spawn(reload_certificates(hangup, dir, credentials));
    info!(applied = daemon.node().state().last_applied(), "node is running");
    let background = tokio::spawn(background(daemon.node().clone()));
    let failed = match select(pin!(stop), pin!(daemon.node().wait_for_failure())).await {
        Either::Left((why, _)) => {
            info!(why, "node shutting down");
            None
        }
        Either::Right((why, _)) => Some(why),
    };
    background.abort();
    reloads.abort();
    let FinalState { applied, state_hash, leader } = daemon.stop().await;
    let state_hash = format!("{state_hash:032x}");
    info!(applied, state_hash, leader, "the node has stopped");
    match failed {
        None => Ok(()),
        Some(why) => Err(Failure::stopped(why)),
    }
}

/// Returns the thread count for a process that is not a node: two if the machine has more cores
/// than its nodes need, otherwise one.
fn auxiliary_thread_count() -> usize {
    match std::thread::available_parallelism().map_or(1, usize::from) {
        ..=2 => 1,
        _ => 2,
    }
}

/// Runs `work` in the foreground like a node, logging to standard error, until it completes. `work`
/// receives a future that resolves on a shutdown signal. The caller must then call
/// [`end_foreground`].
///
/// # Errors
///
/// Fails if the options are invalid or threads cannot be spawned.
pub fn run_in_foreground<T, F: Future<Output = T>>(
    options: &RunOptions,
    work: impl FnOnce(Pin<Box<dyn Future<Output = ()> + Send>>) -> F,
) -> Result<T, Failure> {
    dir::restrict_umask();
    start_logging(options)?;
    exit_on_panic();
    build_runtime(Some(auxiliary_thread_count())).and_then(|runtime| {
        runtime.block_on(async {
            let stop = shutdown_signal(options.stop_at_end_of_input);
            let stop = stop.map_err(|error| Failure::system(&error))?;
            let stop = async move {
                let why = stop.await;
                info!(why, "shutdown requested");
            };
            Ok(work(Box::pin(stop)).await)
        })
    })
}

/// Returns a future that resolves with the reason when the process is asked to stop.
pub(crate) fn shutdown_signal(
    stop_on_stdin_eof: bool,
) -> io::Result<impl Future<Output = &'static str>> {
    // Register before anything else starts, so that no early signal is lost.
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    reopen_log_on_hangup()?;
    Ok(async move {
        let terminated = pin!(async {
            terminate.recv().await;
            "SIGTERM"
        });
        let interrupted = pin!(async {
            interrupt.recv().await;
            "Ctrl-C"
        });
        let input_ended = pin!(async {
            match stop_on_stdin_eof {
                true => wait_for_stdin_eof().await,
                false => std::future::pending().await,
            }
            "end of standard input"
        });
        let signalled = pin!(async { select(terminated, interrupted).await.factor_first().0 });
        select(signalled, input_ended).await.factor_first().0
    })
}

/// Completes when standard input reaches EOF, meaning that the process at the other end has exited.
async fn wait_for_stdin_eof() {
    let (ended, input) = tokio::sync::oneshot::channel();
    // Use a separate thread, because a blocking read would prevent runtime shutdown.
    let reader = std::thread::Builder::new().name("input".to_owned()).spawn(move || {
        // Discard the input, and treat an error as EOF.
        let _ = io::copy(&mut io::stdin(), &mut io::sink());
        let _ = ended.send(());
    });
    match reader {
        // The thread ends with the process.
        Ok(_) => {
            let _ = input.await;
        }
        Err(error) => {
            tracing::warn!(%error, "failed to watch standard input; the node will not stop when it closes");
            std::future::pending().await
        }
    }
}
