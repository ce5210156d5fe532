//! The event loop of a session on this process's terminal: it turns input and responses into frames
//! and effects.

use std::collections::VecDeque;
use std::future::{pending, ready};
use std::io;
use std::pin::pin;
use std::time::Duration;

use client::{Client, ClientError};
use crossterm::event::{Event, EventStream};
use crossterm::terminal::size;
use futures::StreamExt;
use language::{received, tr};
use proto::api::v1 as api;
use tokio::runtime::Builder;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::{mpsc, watch};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep_until, timeout};

use super::ConsoleArgs;
use super::completion;
use super::demonstration::{self, DemoFault, DemoState, Demonstration};
use super::failover;
use super::feed;
use super::finding;
use super::frames::FrameScheduler;
use super::hours;
use super::key::Keyboard;
use super::model::{AUDIT_ENTRIES_MAX, Model};
use super::nodes::Nodes;
use super::pointer::Pointed;
use super::raw_terminal::{JobControl, RawTerminal};
use super::reasons;
use super::recent_events;
use super::theme::Look;
use super::timeline;
use super::update::{Effect, Message, Trace};
use super::views::View;
use super::waits;
use super::worker::{self, Nobody, Waiting};
use crate::access::Access;
use crate::cli::{Islands, last_drills, trail};
use crate::conversation::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::options::{IslandConnection, Options};
use crate::output::plain;
use crate::stop::Stop;

/// The tick interval.
const TICK_INTERVAL: Duration = Duration::from_secs(1);
/// The capacity of the session's message channel.
const MESSAGES_MAX: usize = 64;
/// The timeout for dropping write access on exit, long enough for a distant cluster.
const DROP_ELEVATION_TIMEOUT: Duration = Duration::from_secs(5);

/// Runs a session until the operator quits, a signal arrives, the sender of `notes` is dropped, or
/// the SSH login ends.
pub(super) fn run(
    options: &Options,
    look: Look,
    args: ConsoleArgs,
    notes: mpsc::UnboundedReceiver<String>,
) -> Result<(), Failure> {
    // Do this before entering raw mode, so that errors appear on the normal screen.
    let (identity, Access { identity: path, endpoints }) = options.who()?;
    // Pin the cluster and identity, even if the current context changes during the session.
    let options = &Options {
        identity: Some(path),
        context: None,
        endpoints: endpoints.clone(),
        // Snapshots list all nodes.
        knows_nodes: true,
        ..options.clone()
    };
    let runtime =
        Builder::new_multi_thread().worker_threads(1).enable_all().build().map_err(broken)?;
    let client = {
        let _inside = runtime.enter();
        Client::new(&identity, &endpoints, options.timeout)?
    };
    let nodes = Nodes::new(client, identity, options);
    let mut terminal = RawTerminal::take().map_err(broken)?;
    let first = if args.wall { View::Wall } else { View::Wallboard };
    let mut model = Model::new(look, size().map_err(broken)?, first);
    model.welcome = args.welcome;
    if args.demonstration.is_some() {
        model.demonstration = Some(DemoState::default());
        // Leave the mouse to the terminal, so that the demo's URLs can be clicked and copied.
        model.points = false;
        terminal.screen.point(false).map_err(broken)?;
    }
    let (done, over, given_back) = runtime
        .block_on(async {
            let stop = Stop::listen()?;
            // The connection broke, or the window was closed.
            let mut hung_up = signal(SignalKind::hangup())?;
            let mut quit = signal(SignalKind::quit())?;
            let ended = async {
                tokio::select! {
                    () = stop.asked() => {}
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
        .map_err(broken)?;
    drop(terminal);
    if let Some(given_back) = given_back {
        // On failure, the elevation expires by itself.
        _ = runtime.block_on(async { timeout(DROP_ELEVATION_TIMEOUT, given_back).await });
    }
    // Do not wait for pending reads.
    runtime.shutdown_background();
    done.map_err(broken)?;
    over.map_or(Ok(()), |error| Err(error.into()))
}

fn broken(error: io::Error) -> Failure {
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
    ended: impl Future<Output = ()>,
    notes: mpsc::UnboundedReceiver<String>,
    demonstration: Option<Demonstration>,
) -> (io::Result<()>, Option<ClientError>, Option<JoinHandle<()>>) {
    let begun = Instant::now();
    let (told, mut messages) = mpsc::channel(MESSAGES_MAX);
    model.looked_at = model.subscription();
    let (look_at, wanted) = watch::channel(model.looked_at.clone());
    let (client, members, island) = (nodes.client(), nodes.members(), nodes.island());
    let mut following = tokio::spawn(feed::follow(nodes, begun, wanted, told.clone()));
    let noted = forward_notes(notes, told.clone());
    let mut over = None;
    let ended = async {
        tokio::select! {
            () = ended => {}
            () = noted => {}
            error = wait_for_login_end(&mut following) => over = Some(error),
        }
    };
    let lose = demonstration.map(|Demonstration { lose, story }| {
        // The task ends with the session or the demo.
        tokio::spawn(demonstration::follow(story, told.clone()));
        lose
    });
    let (options, waiting) = (options.clone(), Waiting::default());
    let hands = EffectExecutor { options, client, members, island, told, waiting, look_at, lose };
    let done = run_event_loop(&hands, &mut messages, &mut model, terminal, begun, ended).await;
    following.abort();
    (done, over, hands.leave(&model))
}

/// Completes when the login has ended and no node will respond again.
async fn wait_for_login_end(following: &mut JoinHandle<Option<ClientError>>) -> ClientError {
    match following.await {
        Ok(Some(error)) => error,
        // The session is ending anyway.
        Ok(None) | Err(_) => pending().await,
    }
}

/// Forwards the caller's notes to the session until their sender is dropped.
async fn forward_notes(mut notes: mpsc::UnboundedReceiver<String>, told: mpsc::Sender<Message>) {
    while let Some(text) = notes.recv().await {
        // This fails only once the session has ended.
        _ = told.send(Message::Noted(text)).await;
    }
}

/// Handles input and responses and draws frames, until the operator quits or the terminal is gone.
async fn run_event_loop(
    hands: &EffectExecutor,
    messages: &mut mpsc::Receiver<Message>,
    model: &mut Model,
    (terminal, mut job): (&mut RawTerminal, JobControl),
    begun: Instant,
    ended: impl Future<Output = ()>,
) -> io::Result<()> {
    // Never polled after completion, because the session then exits.
    let mut ended = pin!(ended);
    let (mut keys, mut keyboard) = (EventStream::new(), Keyboard::default());
    let (mut frames, mut tick) = (FrameScheduler::default(), begun);
    // A second key that arrived together with the previous one.
    let mut second = None;
    loop {
        if frames.next_at(model.view()).is_some_and(|at| at <= begun.elapsed()) {
            terminal.screen.draw(model)?;
            frames.drawn(begun.elapsed());
        }
        let next_frame = frames.next_at(model.view()).map_or(tick, |at| begun + at);
        let message = tokio::select! {
            biased;
            Some(key) = ready(second.take()) => Message::Key(key),
            event = keys.next() => match event {
                None => return Ok(()),
                Some(event) => match event? {
                    Event::Key(key) => match keyboard.pressed(&key) {
                        Some((key, next)) => {
                            second = next;
                            Message::Key(key)
                        }
                        None => continue,
                    },
                    Event::Mouse(event) => match Pointed::of(&event) {
                        Some(pointed) => Message::Pointed(pointed),
                        None => continue,
                    },
                    Event::Paste(text) => Message::Pasted(text),
                    Event::Resize(width, height) => {
                        // Resizing may have discarded screen content, even if the final size is
                        // unchanged.
                        terminal.screen.forget()?;
                        Message::Resized(width, height)
                    }
                    _ => continue,
                },
            },
            message = messages.recv() => match message {
                Some(message) => message,
                None => return Ok(()),
            },
            () = &mut ended => Message::Leave,
            stops = job.changed() => {
                match stops {
                    true => job.stop(terminal).await?,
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
        let mut effects = VecDeque::from(frames.update(model, begun.elapsed(), message));
        while let Some(effect) = effects.pop_front() {
            match effect {
                Effect::Quit => return Ok(()),
                Effect::Redraw => terminal.screen.forget()?,
                Effect::Copy(text) => terminal.screen.copy(&text)?,
                Effect::Point(takes) => terminal.screen.point(takes)?,
                Effect::Stop => {
                    job.stop(terminal).await?;
                    effects.extend(frames.update(model, begun.elapsed(), resize_message()?));
                }
                effect => hands.carry_out(effect),
            }
        }
    }
}

/// Reads the terminal's size after a suspension.
fn resize_message() -> io::Result<Message> {
    size().map(|(width, height)| Message::Resized(width, height))
}

/// Executes a session's effects.
struct EffectExecutor {
    options: Options,
    /// The client that shares the feed's connections.
    client: watch::Receiver<Client>,
    /// The client for the cluster's members.
    members: watch::Receiver<Client>,
    /// The island on screen, or `None` for the cluster.
    island: watch::Receiver<Option<IslandConnection>>,
    told: mpsc::Sender<Message>,
    waiting: Waiting,
    look_at: watch::Sender<api::FollowRequest>,
    /// Injects faults, in the demo only.
    lose: Option<mpsc::UnboundedSender<DemoFault>>,
}

impl EffectExecutor {
    fn carry_out(&self, effect: Effect) {
        match effect {
            // This fails only once the session is ending.
            Effect::Subscribe(rows) => _ = self.look_at.send(rows),
            Effect::Run { task, line, elevation, reason } => {
                let (options, told, waiting) = (self.options(), &self.told, &self.waiting);
                worker::begin(&options, elevation, task, line, reason, told, waiting);
            }
            Effect::Answer { task, text } => self.waiting.answer(task, text),
            Effect::Read { number, lines, watched } => self.ask(move |options| {
                let options = &Options { watched, ..options.clone() };
                let texts = lines.iter().map(|line| {
                    let (text, failure) = worker::carry_out(options, Some(0), line, &mut Nobody);
                    let failure = failure.map(|failure| failure.to_string()).unwrap_or_default();
                    text + &failure
                });
                Some(Message::Read { number, text: texts.collect::<Vec<_>>().join("\n") })
            }),
            Effect::Find { number, line } => self.ask(move |options| {
                Some(Message::Found { number, found: finding::read(options, &line) })
            }),
            Effect::ReadFailoverTimeline { number, loss, now_ms } => self.ask(move |options| {
                let course = ClusterConnection::open(options)
                    .and_then(|conversation| failover::read(&conversation, &loss, now_ms));
                Some(Message::Course { number, course: course.map(Box::new) })
            }),
            Effect::ReadDrills(number) => self.ask(move |options| {
                let drills = ClusterConnection::open(options)
                    .and_then(|conversation| last_drills(&conversation));
                Some(Message::Drills { number, drills })
            }),
            Effect::ReadIslands => {
                let (client, told) = (self.members.borrow().clone(), self.told.clone());
                tokio::spawn(async move {
                    // This fails only once the console has closed.
                    _ = told.send(Message::Islands(Islands::read(&client).await)).await;
                });
            }
            Effect::ReadAuditLog { number, from_ms } => self.ask(move |options| {
                let acts = ClusterConnection::open(options)
                    .and_then(|conversation| trail(&conversation, from_ms, AUDIT_ENTRIES_MAX));
                Some(Message::Trail { number, acts })
            }),
            Effect::ReadEventRange { number, from_ms, to_ms } => {
                self.read(move |client| async move {
                    let events = recent_events::read(&client, from_ms, to_ms).await;
                    Message::Happened { number, to_ms, events }
                })
            }
            Effect::ReadServiceLevels { from_ms, to_ms } => self.ask(move |options| {
                let rows = ClusterConnection::open(options)
                    .and_then(|conversation| hours::read(&conversation, from_ms, to_ms));
                Some(Message::Hours { to_ms, rows: rows.ok() })
            }),
            Effect::ReadAgents(text) => self.read(move |client| async move {
                Message::Agents(completion::read(&client, &text).await.unwrap_or_default())
            }),
            Effect::ReadWaitReason(queue) => self.read(move |client| async move {
                Message::Reason(reasons::read(&client, &queue).await.unwrap_or_default())
            }),
            Effect::ReadHistory { number, window, before } => self.ask(move |options| {
                let past = ClusterConnection::open(options)
                    .and_then(|conversation| timeline::read(&conversation, window, before));
                Some(Message::Past { number, past: past.map(Box::new) })
            }),
            Effect::ReadBacklogCleared { moment_ms, until_ms } => self.ask(move |options| {
                let served = ClusterConnection::open(options)
                    .and_then(|conversation| waits::read(&conversation, moment_ms, until_ms));
                Some(Message::Served { moment_ms, served_ms: served.unwrap_or_default() })
            }),
            Effect::LookUp { task, request } => self.ask(move |options| {
                let known = ClusterConnection::open(options).and_then(|conversation| {
                    let id = request.0.to_be_bytes().to_vec();
                    conversation.ask(|client| async move { client.outcome_of(id.into()).await })
                });
                let trace = match known {
                    Ok(Some(Ok(_))) => Trace::Done,
                    Ok(Some(Err(error))) => {
                        Trace::Refused(plain(&received(&error.to_string())).into_owned())
                    }
                    Ok(None) => Trace::None,
                    Err(_) => Trace::Unheard,
                };
                Some(Message::LookupResult { task, trace })
            }),
            Effect::Elevate(duration, reason) => self.ask(move |options| {
                let elevated = ClusterConnection::open(options).and_then(|conversation| {
                    conversation.ask(|client| async move {
                        client.elevate(duration, reason.as_str()).await
                    })
                });
                Some(Message::Elevated(elevated))
            }),
            Effect::StepDown(number) => drop(self.step_down(number)),
            // This fails only once the demo has ended.
            Effect::Lose(mishap) => _ = self.lose.as_ref().map(|lose| lose.send(mishap)),
            Effect::Quit | Effect::Redraw | Effect::Stop | Effect::Copy(_) | Effect::Point(_) => {}
        }
    }

    /// Returns the options that address the cluster or island on screen.
    fn options(&self) -> Options {
        Options { island: self.island.borrow().clone(), ..self.options.clone() }
    }

    fn step_down(&self, number: u64) -> JoinHandle<()> {
        let options = self.options();
        tokio::task::spawn_blocking(move || {
            // On failure, the elevation expires by itself.
            _ = ClusterConnection::open(&options).and_then(|conversation| {
                conversation.ask(|client| async move { client.step_down(number).await })
            });
        })
    }

    /// Starts dropping the elevation, however the session ended.
    fn leave(&self, model: &Model) -> Option<JoinHandle<()>> {
        self.waiting.leave();
        model.elevated.map(|elevated| self.step_down(elevated.number))
    }

    /// Runs a small read over the feed's connections. The wallboard reads every few seconds, and
    /// new connections would cost more than the responses.
    fn read<F>(&self, read: impl FnOnce(Client) -> F)
    where
        F: Future<Output = Message> + Send + 'static,
    {
        let (message, told) = (read(self.client.borrow().clone()), self.told.clone());
        tokio::spawn(async move {
            // This fails only once the console has closed.
            _ = told.send(message.await).await;
        });
    }

    /// Runs a request on a blocking thread.
    fn ask(&self, ask: impl FnOnce(&Options) -> Option<Message> + Send + 'static) {
        let (options, told) = (self.options(), self.told.clone());
        tokio::task::spawn_blocking(move || {
            if let Some(message) = ask(&options) {
                // This fails only once the console has closed.
                _ = told.blocking_send(message);
            }
        });
    }
}
