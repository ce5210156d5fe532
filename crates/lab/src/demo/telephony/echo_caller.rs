//! A customer with audio, who calls whenever the user is available and echoes the user's voice.
//!
//! Asterisk places the call from a call file, which it deletes when the call ends.

use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, io};

use client::Client;
use proto::api::v1::GetAgentRequest;
use tokio::sync::watch;
use tokio::time::sleep;

use crate::demo::scenario::plan::USER_AGENT_ID;
use crate::demo::tracking::shared_state::Phase;

const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// No subscriber number starts with 0, so the caller id is fictional.
const CALL_FILE: &str = "\
Channel: Local/s@echo-caller/n
CallerID: Echo test <+380440000602>
Context: callers
Extension: 602
Priority: 1
";

/// Places calls through Asterisk's `spool` directory, one at a time, until the demo closes.
pub(super) async fn run(spool: PathBuf, client: Client, phase: watch::Receiver<Phase>) {
    while *phase.borrow() == Phase::Open {
        let request = GetAgentRequest { agent: USER_AGENT_ID.into(), ..Default::default() };
        if let Ok(response) = client.ask(request).await
            && response.agent.is_some_and(|agent| agent.doing == "ready")
        {
            // A failed attempt is repeated in the next round.
            let _ = ensure_call(&spool);
        }
        sleep(CHECK_INTERVAL).await;
    }
}

/// Places a call, unless the previous call is still in progress.
fn ensure_call(spool: &Path) -> io::Result<()> {
    let (draft, spooled) = (spool.join("echo.call"), spool.join("outgoing/echo.call"));
    if spooled.exists() {
        return Ok(());
    }
    // Asterisk must not see an incomplete file.
    fs::write(&draft, CALL_FILE)?;
    fs::rename(draft, spooled)
}
