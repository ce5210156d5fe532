//! A stream of events to one program. When its node fails, another one continues it.
//!
//! ```text
//!  a node ── watch ──▶ [Feed], a task ── a few texts ──▶ the body of the answer ──▶ the program
//! ```
//! The task reads from the node without waiting for the program. A program that accepts nothing for
//! a while loses its stream, so that it cannot block the connection that the node uses for all
//! programs.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acd::ssh_key::PublicKey;
use client::Bearer;
use client::watch::{Watch, WatchError};
use futures::stream;
use hyper::body::Bytes;
use hyper::{Response, StatusCode};
use proto::api::v1 as api;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, timeout, timeout_at};

use super::answer::{Body, event_stream};
use super::events::{Wanted, checkpoint, written};
use super::nodes::Nodes;
use super::permits::Permit;
use super::problem::Problem;
use super::source::{Begun, Source};

/// The interval of signs of life. A program notices within two seconds that its gateway has failed.
const SIGN_EVERY: Duration = Duration::from_secs(1);
/// A comment, which programs ignore.
const SIGN: &str = ":\n\n";
/// The time for any node to begin a watch. It covers the loss of a city and an election.
const BEGIN_WITHIN: Duration = Duration::from_secs(15);
/// The pause before all nodes are asked again.
const PAUSE: Duration = Duration::from_millis(200);
/// Texts queued for the program.
const WAITING_MAX: usize = 16;
/// The time for the program to make room for one more text.
const TAKEN_WITHIN: Duration = Duration::from_secs(10);
/// The lifetime of a stream. Programs reconnect by themselves, and their key is checked again.
const LASTS: Duration = Duration::from_secs(3_600);

struct Feed {
    source: Source,
    watch: Watch,
    program: mpsc::Sender<String>,
    /// The time of the next sign of life.
    sign_at: Instant,
    ends: Instant,
    _permit: Permit<PublicKey>,
}

pub(super) async fn open(
    nodes: Arc<Nodes>,
    key: Bearer,
    wanted: Wanted,
    permit: Permit<PublicKey>,
) -> Result<Response<Body>, Problem> {
    let Wanted { after, kinds } = wanted;
    let source = Source { nodes, owner: Some(key), kinds };
    let watch = begin(&source, after).await?;
    // A program that loses the connection before the first event has a position to continue from.
    let first = format!("retry: 1000\n{}", checkpoint(watch.token(), source.nodes.source()));
    let (program, texts) = mpsc::channel(WAITING_MAX);
    let now = Instant::now();
    let (sign_at, ends) = (now + SIGN_EVERY, now + LASTS);
    tokio::spawn(Feed { source, watch, program, sign_at, ends, _permit: permit }.run(first));
    let events = stream::unfold(texts, |mut texts| async move {
        let text = texts.recv().await?;
        Some((Bytes::from(text), texts))
    });
    Ok(event_stream(events))
}

/// Begins a watch at the first node that can. No node can during an election.
async fn begin(source: &Source, after: Option<api::Token>) -> Result<Watch, Problem> {
    let until = Instant::now() + BEGIN_WITHIN;
    loop {
        match source.begin(after).await? {
            Begun::Stands(watch) => return Ok(*watch),
            Begun::Gone(_) => {
                let detail = "what happened after this event is not kept any more: read what there is, and begin \
                              without `Last-Event-ID`";
                return Err(Problem::new(StatusCode::GONE, "events-gone", detail));
            }
            Begun::Later => sleep(PAUSE).await,
        }
        if Instant::now() >= until {
            return Err(Problem::unavailable());
        }
    }
}

impl Feed {
    /// Sends events until the lifetime is over, no node can continue, or the program is too slow.
    /// Then the program reconnects.
    async fn run(mut self, first: String) {
        let mut text = Some(first);
        while let Some(next) = text {
            if send(&self.program, next).await.is_none() {
                return;
            }
            self.sign_at = Instant::now() + SIGN_EVERY;
            text = self.next().await;
        }
    }

    /// The next text to send. None: the stream is over.
    async fn next(&mut self) -> Option<String> {
        while Instant::now() < self.ends {
            match timeout_at(self.sign_at, self.watch.next()).await {
                Err(_) => return Some(SIGN.to_owned()),
                Ok(Ok(happened)) => {
                    let source = self.source.nodes.source();
                    let text = written(&happened, self.watch.token(), source);
                    if text.is_some() {
                        return text;
                    }
                    // Many events in a row may all be of kinds that programs do not get.
                    if Instant::now() >= self.sign_at {
                        return Some(SIGN.to_owned());
                    }
                }
                Ok(Err(WatchError::Elsewhere(why))) => {
                    tracing::debug!(why, "events go on at another node");
                    self.go_on().await?;
                }
                Ok(Err(WatchError::Compacted)) => return None,
            }
        }
        None
    }

    /// Continues at another node, with signs of life meanwhile. None: no node can.
    async fn go_on(&mut self) -> Option<()> {
        let watch = {
            let mut begins = pin!(begin(&self.source, Some(self.watch.token())));
            loop {
                match timeout(SIGN_EVERY, begins.as_mut()).await {
                    Ok(begun) => break begun.ok()?,
                    Err(_) => send(&self.program, SIGN.to_owned()).await?,
                }
            }
        };
        self.watch = watch;
        Some(())
    }
}

/// Queues a text. None: the program has left, or is too slow.
async fn send(program: &mpsc::Sender<String>, text: String) -> Option<()> {
    timeout(TAKEN_WITHIN, program.send(text)).await.ok()?.ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_program_that_takes_nothing_loses_its_stream() {
        let (program, mut texts) = mpsc::channel(WAITING_MAX);
        for _ in 0..WAITING_MAX {
            send(&program, SIGN.to_owned()).await.expect("room");
        }
        let begun = Instant::now();
        assert!(send(&program, SIGN.to_owned()).await.is_none());
        assert_eq!(begun.elapsed().as_secs(), TAKEN_WITHIN.as_secs());
        texts.recv().await.expect("a text");
        assert!(send(&program, SIGN.to_owned()).await.is_some(), "it reads again in time");
        drop(texts);
        assert!(send(&program, SIGN.to_owned()).await.is_none(), "it has left");
    }
}
