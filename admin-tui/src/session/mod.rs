//! The event loop of a session on this process's terminal: it turns input and responses into frames
//! and effects.

pub(crate) mod args;
pub(crate) mod worker;

use std::collections::VecDeque;
use std::future::{pending, ready};
use std::io;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use cli::audit_log::recent_entries;
use cli::commands::last_drills;
use cli::connection::{Access, ClusterConnection};
use cli::options::IslandConnection;
use cli::process::StopSignals;
use cli::status::Islands;
use cli::text::sanitise;
use cli::{ErrorCode, Failure, Options};
use client::{Client, ClientError};
use crossterm::event::{Event, EventStream};
use crossterm::terminal::size;
use futures::StreamExt;
use i18n::{localise_received, tr};
use proto::api::v1 as api;
use tokio::runtime::Builder;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::{Notify, mpsc, watch};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep_until, timeout};

use self::args::ConsoleArgs;
use self::worker::{NullTerminal, PendingPrompts, run_search};
use crate::components::key::KeyDecoder;
use crate::components::theme::Appearance;
use crate::data::data_copies::DataCopies;
use crate::data::views::View;
use crate::data::{backlog, failover, recent_events, time_series, timeline, wait_reasons};
use crate::feed;
use crate::feed::nodes::Nodes;
use crate::state::demo::{DemoChannels, DemoFault, DemoState};
use crate::state::message::{Effect, Message, MouseAction, RequestRecord};
use crate::state::model::{AUDIT_ENTRIES_MAX, Model};
use crate::state::{completion, demo as demonstration};
use crate::terminal::raw_terminal::{JobControl, RawTerminal};
use crate::update::frames::FrameScheduler;

/// The interval between the timer ticks of the console's event loop.
const TICK_INTERVAL: Duration = Duration::from_secs(1);
/// The capacity of the session's message channel.
const MESSAGES_MAX: usize = 64;
/// The timeout for dropping write access on exit, long enough for a distant cluster.
const DROP_ELEVATION_TIMEOUT: Duration = Duration::from_secs(5);
/// The timeout of a prediction, which can take many seconds on a busy node.
const PREDICTION_TIMEOUT: Duration = Duration::from_secs(60);

/// Runs a session until the operator quits, a signal arrives, the sender of `notes` is dropped, or
/// the SSH login ends.
pub(super) fn run(
    options: &Options,
    appearance: Appearance,
    args: ConsoleArgs,
    notes: mpsc::UnboundedReceiver<String>,
) -> Result<(), Failure> {
    // Do this before entering raw mode, so that errors appear on the normal screen.
    let (identity, Access { identity: path, endpoints }) = options.load_identity()?;
    // Pin the cluster and identity, even if the current context changes during the session.
    let options = &Options {
        identity: Some(path),
        context: None,
        endpoints: endpoints.clone(),
        // Snapshots list all nodes.
        knows_nodes: true,
        ..options.clone()
    };
    let runtime = Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build()
        .map_err(terminal_failure)?;
    let client = {
        let _inside = runtime.enter();
        Client::new(&identity, &endpoints, options.timeout)?
    };
    let nodes = Nodes::new(client, identity, options);
    let mut terminal = RawTerminal::enter().map_err(terminal_failure)?;
    let first = if args.wall { View::WallDisplay } else { View::Overview };
    let mut model = Model::new(appearance, size().map_err(terminal_failure)?, first);
    (model.welcome, model.is_low_bandwidth) = (args.welcome, args.low_bandwidth);
    if args.demonstration.is_some() {
        model.demo = Some(DemoState::default());
        // Leave the mouse to the terminal, so that the demo's URLs can be clicked and copied.
        model.captures_mouse = false;
        terminal.screen.set_mouse_capture(false).map_err(terminal_failure)?;
    }
    let (done, over, drop_elevation) = runtime
        .block_on(async {
            let stop = StopSignals::listen()?;
            // The connection broke, or the window was closed.
            let mut hung_up = signal(SignalKind::hangup())?;
            let mut quit = signal(SignalKind::quit())?;
            let ended = async {
                tokio::select! {
                    () = stop.requested() => {}
                    _ = hung_up.recv() => {}
                    _ = quit.recv() => {}
                }
            };
            let job = JobControl::listen()?;
            io::Result::Ok(
                serve(
                    options,
                    nodes,
                    model,
                    (&mut terminal, job),
                    ended,
                    notes,
                    args.demonstration,
                )
                .await,
            )
        })
        .map_err(terminal_failure)?;
    drop(terminal);
    if let Some(drop_elevation) = drop_elevation {
        // On failure, the elevation expires by itself.
        _ = runtime.block_on(async { timeout(DROP_ELEVATION_TIMEOUT, drop_elevation).await });
    }
    // Do not wait for pending reads.
    runtime.shutdown_background();
    done.map_err(terminal_failure)?;
    over.map_or(Ok(()), |error| Err(error.into()))
}

fn terminal_failure(error: io::Error) -> Failure {
    Failure::new(
        ErrorCode::System,
        tr!("console-terminal-failed"),
        tr!("console-terminal-failed-cause", error),
        tr!("console-terminal-failed-remedy"),
    )
}

/// Runs the session. Returns its result, the error if the login ended, and the task that drops its
/// elevation.
async fn serve(
    options: &Options,
    nodes: Nodes,
    mut model: Model,
    terminal: (&mut RawTerminal, JobControl),
    shutdown: impl Future<Output = ()>,
    notes: mpsc::UnboundedReceiver<String>,
    demo: Option<DemoChannels>,
) -> (io::Result<()>, Option<ClientError>, Option<JoinHandle<()>>) {
    let started = Instant::now();
    let (sender, mut messages) = mpsc::channel(MESSAGES_MAX);
    model.last_subscription = model.subscription();
    let (subscription, wanted) = watch::channel(model.last_subscription.clone());
    let (client, members, island) = (nodes.client(), nodes.members(), nodes.island());
    let island_toggle = nodes.island_toggle.clone();
    let mut following = tokio::spawn(feed::run_feed(nodes, started, wanted, sender.clone()));
    let note_forwarder = forward_notes(notes, sender.clone());
    let mut over = None;
    let shutdown = async {
        tokio::select! {
            () = shutdown => {}
            () = note_forwarder => {}
            error = wait_for_login_end(&mut following) => over = Some(error),
        }
    };
    let faults = demo.map(|DemoChannels { faults, narration }| {
        // The task ends with the session or the demo.
        tokio::spawn(demonstration::forward_narration(narration, sender.clone()));
        faults
    });
    let (options, pending_prompts) = (options.clone(), PendingPrompts::default());
    let executor = EffectExecutor {
        options,
        client,
        members,
        island,
        island_toggle,
        sender,
        pending_prompts,
        subscription,
        faults,
    };
    let done =
        run_event_loop(&executor, &mut messages, &mut model, terminal, started, shutdown).await;
    following.abort();
    (done, over, executor.on_exit(&model))
}

/// Completes when the login has ended and no node will respond again.
async fn wait_for_login_end(feed_task: &mut JoinHandle<Option<ClientError>>) -> ClientError {
    match feed_task.await {
        Ok(Some(error)) => error,
        // The session is ending anyway.
        Ok(None) | Err(_) => pending().await,
    }
}

/// Forwards the caller's notes to the session until their sender is dropped.
async fn forward_notes(mut notes: mpsc::UnboundedReceiver<String>, sender: mpsc::Sender<Message>) {
    while let Some(text) = notes.recv().await {
        // This fails only once the session has ended.
        _ = sender.send(Message::Notice(text)).await;
    }
}

/// Handles input and responses and draws frames, until the operator quits or the terminal is gone.
async fn run_event_loop(
    executor: &EffectExecutor,
    messages: &mut mpsc::Receiver<Message>,
    model: &mut Model,
    (terminal, mut job): (&mut RawTerminal, JobControl),
    started: Instant,
    shutdown: impl Future<Output = ()>,
) -> io::Result<()> {
    // Never polled after completion, because the session then exits.
    let mut shutdown = pin!(shutdown);
    let (mut keys, mut keyboard) = (EventStream::new(), KeyDecoder::default());
    let (mut frames, mut tick) = (FrameScheduler::default(), started);
    // A second key that arrived together with the previous one.
    let mut second = None;
    loop {
        if frames.next_at(model).is_some_and(|at| at <= started.elapsed()) {
            terminal.screen.draw(model)?;
            frames.record_draw(started.elapsed());
        }
        let next_frame = frames.next_at(model).map_or(tick, |at| started + at);
        let message = tokio::select! {
            biased;
            Some(key) = ready(second.take()) => Message::Key(key),
            event = keys.next() => match event {
                None => return Ok(()),
                Some(event) => match event? {
                    Event::Key(key) => match keyboard.decode(&key) {
                        Some((key, next)) => {
                            second = next;
                            Message::Key(key)
                        }
                        None => continue,
                    },
                    Event::Mouse(event) => match MouseAction::of(&event) {
                        Some(pointed) => Message::Mouse(pointed),
                        None => continue,
                    },
                    Event::Paste(text) => Message::Pasted(text),
                    Event::Resize(width, height) => {
                        // Resizing may have discarded screen content, even if the final size is
                        // unchanged.
                        terminal.screen.invalidate()?;
                        Message::Resized(width, height)
                    }
                    _ => continue,
                },
            },
            message = messages.recv() => match message {
                Some(message) => message,
                None => return Ok(()),
            },
            () = &mut shutdown => Message::Shutdown,
            stops = job.next_signal() => {
                match stops {
                    true => job.suspend(terminal).await?,
                    // The console was stopped without a chance to restore the terminal.
                    false => terminal.reenter_raw_mode()?,
                }
                resize_message()?
            }
            () = sleep_until(next_frame.min(tick)) => {
                if Instant::now() < tick {
                    continue;
                }
                // Poll the size: there is no event if it changed before crossterm was listening, or
                // if the signal is blocked.
                match size().ok().filter(|size| *size != model.size) {
                    Some((width, height)) => Message::Resized(width, height),
                    None => {
                        tick = Instant::now() + TICK_INTERVAL;
                        Message::Tick
                    }
                }
            }
        };
        let mut effects = VecDeque::from(frames.update(model, started.elapsed(), message));
        while let Some(effect) = effects.pop_front() {
            match effect {
                Effect::Quit => return Ok(()),
                Effect::Redraw => terminal.screen.invalidate()?,
                Effect::Copy(text) => terminal.screen.copy(&text)?,
                Effect::CaptureMouse(enabled) => terminal.screen.set_mouse_capture(enabled)?,
                Effect::Suspend => {
                    job.suspend(terminal).await?;
                    effects.extend(frames.update(model, started.elapsed(), resize_message()?));
                }
                effect => executor.execute(effect),
            }
        }
    }
}

/// Returns a resize message with the terminal's current size, for use after a suspension.
fn resize_message() -> io::Result<Message> {
    size().map(|(width, height)| Message::Resized(width, height))
}

/// Executes a session's effects.
struct EffectExecutor {
    options: Options,
    /// The client that shares the snapshot feed's connections.
    client: watch::Receiver<Client>,
    /// The client for the cluster's members.
    members: watch::Receiver<Client>,
    /// The island on screen, or `None` for the cluster.
    island: watch::Receiver<Option<IslandConnection>>,
    island_toggle: Arc<Notify>,
    sender: mpsc::Sender<Message>,
    pending_prompts: PendingPrompts,
    subscription: watch::Sender<api::FollowRequest>,
    /// The channel for injecting faults. `None` outside the demo.
    faults: Option<mpsc::UnboundedSender<DemoFault>>,
}

impl EffectExecutor {
    fn execute(&self, effect: Effect) {
        match effect {
            // This fails only once the session is ending.
            Effect::Subscribe(rows) => _ = self.subscription.send(rows),
            Effect::Run { task, line, elevation, reason } => {
                let (options, sender, waiting) =
                    (self.options(), &self.sender, &self.pending_prompts);
                worker::spawn_command(&options, elevation, task, line, reason, sender, waiting);
            }
            Effect::Answer { task, text } => self.pending_prompts.answer(task, text),
            Effect::Confirm { task, text, reason } => {
                self.pending_prompts.confirm(task, text, reason)
            }
            Effect::ReadPage { number, lines, observations } => {
                self.spawn_request(move |options| {
                    let options = &Options { watched: observations, ..options.clone() };
                    let texts = lines.iter().map(|line| {
                        let (text, failure) =
                            worker::run_line(options, Some(0), line, &mut NullTerminal);
                        let failure =
                            failure.map(|failure| failure.to_string()).unwrap_or_default();
                        text + &failure
                    });
                    Some(Message::PageText { number, text: texts.collect::<Vec<_>>().join("\n") })
                })
            }
            Effect::Find { number, line } => self.spawn_request(move |options| {
                Some(Message::Found { number, found: run_search(options, &line) })
            }),
            Effect::ReadFailoverTimeline { number, loss, now_ms } => {
                self.spawn_request(move |options| {
                    let progress = ClusterConnection::open(options)
                        .and_then(|conversation| failover::read(&conversation, &loss, now_ms));
                    Some(Message::Failover { number, progress: progress.map(Box::new) })
                })
            }
            Effect::ReadDrills(number) => self.spawn_request(move |options| {
                let drills = ClusterConnection::open(options)
                    .and_then(|conversation| last_drills(&conversation));
                Some(Message::Drills { number, drills })
            }),
            Effect::ReadCampaigns => self.spawn_read(move |client| async move {
                let response = client.ask(proto::api::v1::ListCampaignsRequest::default()).await;
                Message::Campaigns(response.ok().map(|response| response.campaigns))
            }),
            Effect::ReadRebalancing => self.spawn_read(move |client| async move {
                let request =
                    proto::api::v1::GetRebalancingRequest { temporary: true, ..Default::default() };
                let response = client.with_deadline(PREDICTION_TIMEOUT).ask(request).await;
                Message::Rebalancing(response.map(Box::new).map_err(Failure::from))
            }),
            Effect::ReadIncidents(request) => self.spawn_read(move |client| async move {
                Message::Incidents(client.ask(request).await.map(Box::new).map_err(Failure::from))
            }),
            Effect::ReadIncident(request) => self.spawn_read(move |client| async move {
                Message::Incident(client.ask(request).await.map(Box::new).map_err(Failure::from))
            }),
            Effect::ReadResilience(request) => self.spawn_read(move |client| async move {
                let response = client.with_deadline(PREDICTION_TIMEOUT).ask(request).await;
                Message::Resilience(response.map(Box::new).map_err(Failure::from))
            }),
            Effect::ReadServices => self.spawn_read(move |client| async move {
                let response = client.ask(api::ListServicesRequest::default()).await;
                Message::Services(response.map(Box::new).map_err(Failure::from))
            }),
            Effect::ReadDataCopies { now_ms } => self.spawn_read(move |client| async move {
                Message::DataCopies(DataCopies::read(&client, now_ms).await)
            }),
            Effect::ToggleIsland => self.island_toggle.notify_waiters(),
            Effect::ReadIslands => {
                let (client, sender) = (self.members.borrow().clone(), self.sender.clone());
                tokio::spawn(async move {
                    // This fails only once the console has closed.
                    _ = sender.send(Message::Islands(Islands::read(&client).await)).await;
                });
            }
            Effect::ReadAuditLog { number, from_ms } => self.spawn_request(move |options| {
                let entries = ClusterConnection::open(options).and_then(|conversation| {
                    recent_entries(&conversation, from_ms, AUDIT_ENTRIES_MAX)
                });
                Some(Message::AuditLog { number, entries })
            }),
            Effect::ReadEventRange { from_ms, to_ms } => {
                self.spawn_read(move |client| async move {
                    let events = recent_events::read(&client, from_ms, to_ms).await;
                    Message::Events { to_ms, events }
                })
            }
            Effect::ReadSeries { key, range } => self.spawn_read(move |client| async move {
                let points = time_series::read(&client, key.queue.as_deref(), range).await.ok();
                Message::Series { key, points }
            }),
            Effect::ReadAgents(text) => self.spawn_read(move |client| async move {
                Message::Agents(completion::read_agents(&client, &text).await.unwrap_or_default())
            }),
            Effect::ReadWaitReason(queue) => self.spawn_read(move |client| async move {
                Message::WaitReason(wait_reasons::read(&client, &queue).await.unwrap_or_default())
            }),
            Effect::ReadHistory { number, window, before } => self.spawn_request(move |options| {
                let past = ClusterConnection::open(options)
                    .and_then(|conversation| timeline::read(&conversation, window, before));
                Some(Message::History { number, history: past.map(Box::new) })
            }),
            Effect::ReadBacklogCleared { moment_ms, until_ms } => {
                self.spawn_request(move |options| {
                    let served = ClusterConnection::open(options).and_then(|conversation| {
                        backlog::query_backlog_cleared(&conversation, moment_ms, until_ms)
                    });
                    Some(Message::BacklogCleared {
                        moment_ms,
                        cleared_ms: served.unwrap_or_default(),
                    })
                })
            }
            Effect::LookUp { task, request } => self.spawn_request(move |options| {
                let record = ClusterConnection::open(options).and_then(|conversation| {
                    let id = request.0.to_be_bytes().to_vec();
                    conversation.request(|client| async move { client.outcome_of(id.into()).await })
                });
                let trace = match record {
                    Ok(Some(Ok(_))) => RequestRecord::Applied,
                    Ok(Some(Err(error))) => RequestRecord::Rejected(
                        sanitise(&localise_received(&error.to_string())).into_owned(),
                    ),
                    Ok(None) => RequestRecord::None,
                    Err(_) => RequestRecord::Unavailable,
                };
                Some(Message::LookupResult { task, record: trace })
            }),
            Effect::Elevate(duration, reason) => self.spawn_request(move |options| {
                let elevated = ClusterConnection::open(options).and_then(|conversation| {
                    conversation.request(|client| async move {
                        client.elevate(duration, reason.as_str()).await
                    })
                });
                Some(Message::Elevated(elevated))
            }),
            Effect::DropElevation(number) => drop(self.drop_elevation(number)),
            // This fails only once the demo has ended.
            Effect::InjectFault(mishap) => _ = self.faults.as_ref().map(|lose| lose.send(mishap)),
            Effect::Quit
            | Effect::Redraw
            | Effect::Suspend
            | Effect::Copy(_)
            | Effect::CaptureMouse(_) => {}
        }
    }

    /// Returns the options that address the cluster or island on screen.
    fn options(&self) -> Options {
        Options { island: self.island.borrow().clone(), ..self.options.clone() }
    }

    fn drop_elevation(&self, number: u64) -> JoinHandle<()> {
        let options = self.options();
        tokio::task::spawn_blocking(move || {
            // On failure, the elevation expires by itself.
            _ = ClusterConnection::open(&options).and_then(|conversation| {
                conversation.request(|client| async move { client.drop_elevation(number).await })
            });
        })
    }

    /// Abandons pending prompts and starts dropping write access, however the session ended.
    fn on_exit(&self, model: &Model) -> Option<JoinHandle<()>> {
        self.pending_prompts.abandon_all();
        model.elevation.map(|elevated| self.drop_elevation(elevated.number))
    }

    /// Spawns a lightweight query over the snapshot feed's connections. The overview queries every
    /// few seconds, and new connections would cost more than the responses.
    fn spawn_read<F>(&self, read: impl FnOnce(Client) -> F)
    where
        F: Future<Output = Message> + Send + 'static,
    {
        let (message, sender) = (read(self.client.borrow().clone()), self.sender.clone());
        tokio::spawn(async move {
            // This fails only once the console has closed.
            _ = sender.send(message.await).await;
        });
    }

    /// Runs a request on a blocking thread.
    fn spawn_request(&self, request: impl FnOnce(&Options) -> Option<Message> + Send + 'static) {
        let (options, sender) = (self.options(), self.sender.clone());
        tokio::task::spawn_blocking(move || {
            if let Some(message) = request(&options) {
                // This fails only once the console has closed.
                _ = sender.blocking_send(message);
            }
        });
    }
}
