//! Agent actions as the workspace sends them: `{"do": "hold", "contact": "c-1", "token": 12}`. An
//! optional `"until": TIME` is a deadline on this gateway's clock, which the gateway sends with
//! each keep-alive.

use std::time::Duration;

use hyper::StatusCode;
use prost::Message;
use proto::api::v1::desktop_request::{Call, LogOut, NotReady, Ready, Request, UsePhone};
use proto::stored::v1 as stored;
use proto::stored::v1::transfer_target::Target as To;
use proto::stored::v1::work_command as work;
use proto::stored::v1::work_command::Command;
use serde::Deserialize;
use tokio::time::Instant;
use upstream::numbers::NumberPlan;

use super::state::medium_label;
use crate::cluster::administration::deadline_exceeded;
use crate::protocol::parse::parse_time;
use crate::protocol::problem::Problem;
use crate::views::now_ms;

/// An agent action sent by the agent workspace, such as hold or transfer. It may have a deadline,
/// after which it must not be executed.
#[derive(Debug, Deserialize)]
pub(super) struct TimedAction {
    /// The action's deadline in RFC 3339 format, or `None` if the action never expires.
    until: Option<String>,
    #[serde(flatten)]
    pub act: AgentAction,
}

impl TimedAction {
    pub fn parse(body: &[u8]) -> Result<Self, Problem> {
        serde_json::from_slice(body).map_err(|error| Problem::bad_request(error.to_string()))
    }

    /// Returns the deadline for executing the agent action, or `None` if it has none. Fails if the
    /// deadline has passed, for example because the request was delayed by the network or a
    /// suspended computer.
    pub fn deadline(&self) -> Result<Option<Instant>, Problem> {
        let Some(until) = &self.until else { return Ok(None) };
        let left = parse_time(until)?.saturating_sub(now_ms());
        if left == 0 {
            return Err(deadline_exceeded().into());
        }
        Ok(Some(Instant::now() + Duration::from_millis(left)))
    }
}

#[derive(Debug, Deserialize)]
#[serde(tag = "do", rename_all = "kebab-case", deny_unknown_fields)]
pub(super) enum AgentAction {
    Ready,
    NotReady {
        reason: String,
    },
    OpenMedium {
        medium: String,
    },
    LogOut,
    UsePhone {
        /// The site of the phone on which the agent wants to take calls, or `None` for the agent's
        /// home site.
        site: Option<String>,
        /// The name of the phone on which the agent wants to take calls. `None` selects the agent's
        /// default phone from the roster.
        phone: Option<String>,
        #[serde(default)]
        alone: bool,
        /// Selects the agent's own softphone, by default at this gateway's site.
        #[serde(default)]
        softphone: bool,
    },
    Call {
        contact: String,
        queue: String,
        number: String,
        /// The customer's id on another channel, which adds the call to that customer's history.
        customer: Option<String>,
    },
    Accept {
        contact: String,
        token: u64,
    },
    Decline {
        contact: String,
        token: u64,
    },
    Hold {
        contact: String,
        token: u64,
    },
    Retrieve {
        contact: String,
        token: u64,
    },
    End {
        contact: String,
        token: u64,
    },
    Mute {
        contact: String,
        token: u64,
        muted: bool,
    },
    Record {
        contact: String,
        token: u64,
        on: bool,
    },
    SendDtmf {
        contact: String,
        token: u64,
        digits: String,
        /// A random number that a retry repeats, so that the tones are played once.
        id: u64,
    },
    /// The cumulative audio quality of one softphone connection.
    CallQuality {
        contact: String,
        token: u64,
        connection: u32,
        packets: u32,
        lost: u32,
        jitter_ms: u32,
    },
    Complete {
        contact: String,
        token: u64,
        disposition: Option<String>,
        resolved: Option<bool>,
    },
    Disposition {
        contact: String,
        token: u64,
        disposition: String,
        resolved: bool,
    },
    Notes {
        contact: String,
        token: u64,
        notes: String,
    },
    /// The whole path through the contact's script: one value per completed step.
    AnswerScript {
        contact: String,
        token: u64,
        script: String,
        revision: u64,
        answers: Vec<String>,
    },
    Transfer {
        contact: String,
        token: u64,
        to: Target,
    },
    Consult {
        contact: String,
        token: u64,
        consult: String,
        to: Target,
    },
    Conference {
        contact: String,
        token: u64,
        consult: String,
    },
    EndConsult {
        contact: String,
        token: u64,
        consult: String,
    },
    CallBackAt {
        contact: String,
        token: u64,
        /// The contact id to give to the callback that the agent is scheduling.
        callback: String,
        /// When the customer is to be called back, in RFC 3339 format.
        at: String,
        /// The number to call back, or `None` for the customer's number on the current contact.
        number: Option<String>,
    },
}

/// The target of a transfer or consultation, such as `{"queue": "billing"}`.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Target {
    Queue(String),
    Agent(String),
    Number(String),
    Flow(String),
}

impl Target {
    fn into_stored(self) -> Option<stored::TransferTarget> {
        let target = match self {
            Self::Queue(queue) => To::Queue(queue),
            Self::Agent(agent) => To::Agent(agent),
            Self::Number(number) => To::Number(number),
            Self::Flow(flow) => To::Flow(flow),
        };
        Some(stored::TransferTarget { target: Some(target) })
    }
}

impl AgentAction {
    /// Returns whether the agent's site must be looked up to interpret this action. This is so for
    /// a phone given without a site, and for a telephone number without a country code.
    pub fn depends_on_site(&self) -> bool {
        match self {
            Self::UsePhone { site, phone, .. } => site.is_none() && phone.is_some(),
            Self::Call { number, .. } | Self::CallBackAt { number: Some(number), .. } => {
                !number.trim_start().starts_with('+')
            }
            _ => false,
        }
    }

    /// Converts this workspace action into a request to the cluster.
    ///
    /// `home_site` is the agent's home site, and `numbers` is this gateway's numbering plan. If the
    /// agent dials out through another site's PBX, `other_site` names that site.
    pub fn into_request(
        self,
        home_site: &str,
        numbers: &NumberPlan,
        other_site: Option<&str>,
    ) -> Result<Request, Problem> {
        let command = match self {
            Self::Ready => return Ok(Request::Ready(Ready {})),
            Self::NotReady { reason } => return Ok(Request::NotReady(NotReady { reason })),
            Self::OpenMedium { medium } => return parse_medium(&medium).map(Request::OpenMedium),
            Self::LogOut => return Ok(Request::LogOut(LogOut {})),
            Self::UsePhone { site, phone, alone, .. } => {
                let site = site.unwrap_or_else(|| home_site.to_owned());
                let phone = phone.map(|name| stored::Phone { name, site });
                return Ok(Request::UsePhone(UsePhone { phone, alone, pin_set_at_ms: None }));
            }
            Self::Call { contact, queue, number, customer } => {
                // Normalise the number, so that the cluster can detect a customer who is already on
                // the line.
                let number = numbers.normalise_for_site(&number, other_site);
                let item =
                    customer.map(|value| stored::Attribute { name: "customer".into(), value });
                let items = item.into_iter().collect();
                let attributes = stored::Attributes { items }.encode_to_vec().into();
                return Ok(Request::Call(Call { contact, queue, number, attributes }));
            }
            Self::Accept { contact, token } => Command::Accept(work::Accept { contact, token }),
            Self::Decline { contact, token } => Command::Decline(work::Decline { contact, token }),
            Self::Hold { contact, token } => Command::Hold(work::Hold { contact, token }),
            Self::Retrieve { contact, token } => {
                Command::Retrieve(work::Retrieve { contact, token })
            }
            Self::End { contact, token } => Command::End(work::End { contact, token }),
            Self::Mute { contact, token, muted } => {
                Command::Mute(work::Mute { contact, token, muted })
            }
            Self::Record { contact, token, on } => {
                Command::Record(work::Record { contact, token, on })
            }
            Self::SendDtmf { contact, token, digits, id } => {
                Command::SendDtmf(work::SendDtmf { contact, token, digits, id })
            }
            Self::CallQuality { contact, token, connection, packets, lost, jitter_ms } => {
                let quality = Some(stored::CallQuality { connection, packets, lost, jitter_ms });
                Command::ReportQuality(work::ReportQuality { contact, token, quality })
            }
            Self::Complete { contact, token, disposition, resolved } => {
                Command::Complete(work::Complete { contact, token, disposition, resolved })
            }
            Self::Disposition { contact, token, disposition, resolved } => {
                Command::SetDisposition(work::SetDisposition {
                    contact,
                    token,
                    disposition,
                    resolved,
                })
            }
            Self::Notes { contact, token, notes } => {
                Command::SetNotes(work::SetNotes { contact, token, notes })
            }
            Self::AnswerScript { contact, token, script, revision, answers } => {
                let command = work::AnswerScript { contact, token, script, revision, answers };
                Command::AnswerScript(command)
            }
            Self::Transfer { contact, token, to } => {
                Command::Transfer(work::Transfer { contact, token, to: to.into_stored() })
            }
            Self::Consult { contact, token, consult, to } => {
                Command::Consult(work::Consult { contact, token, consult, to: to.into_stored() })
            }
            Self::Conference { contact, token, consult } => {
                Command::Conference(work::Conference { contact, token, consult })
            }
            Self::EndConsult { contact, token, consult } => {
                Command::EndConsult(work::EndConsult { contact, token, consult })
            }
            Self::CallBackAt { contact, token, callback, at, number } => {
                let at_ms = parse_time(&at)?;
                let number = number
                    .map(|number| normalise_callback_number(&number, numbers, other_site))
                    .transpose()?;
                Command::CallBackAt(work::CallBackAt { contact, token, callback, at_ms, number })
            }
        };
        Ok(Request::Work(stored::WorkCommand { command: Some(command) }))
    }
}

/// Normalises the telephone number of a callback that an agent is scheduling. If the agent dials
/// out through another site's PBX, `other_site` names that site. Fails with HTTP 422 if the number
/// cannot be called back.
fn normalise_callback_number(
    number: &str,
    numbers: &NumberPlan,
    other_site: Option<&str>,
) -> Result<String, Problem> {
    let why = "this number cannot be called back: enter it in international format, such as \
               +380441234567";
    let refused = || Problem::new(StatusCode::UNPROCESSABLE_ENTITY, "number-not-callable", why);
    numbers.scheduled_callback_number(number, other_site).ok_or_else(refused)
}

fn parse_medium(text: &str) -> Result<i32, Problem> {
    let mut all = (1..).map_while(|number| stored::Medium::try_from(number).ok());
    let found = all.find(|candidate| medium_label(*candidate) == text);
    found.map(i32::from).ok_or_else(|| Problem::bad_request(format!("unknown medium {text:?}")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mock_node::kyiv_numbers;

    fn request(action: &str) -> Result<Request, Problem> {
        let written = TimedAction::parse(action.as_bytes())?;
        written.act.into_request("kyiv", &kyiv_numbers(), None)
    }

    #[test]
    fn action_converts_to_desktop_request() {
        let of_work = |command| Request::Work(stored::WorkCommand { command: Some(command) });
        let contact = || "c-1".to_owned();
        let lunch = NotReady { reason: "lunch".to_owned() };
        let phone = stored::Phone { name: "201".to_owned(), site: "kyiv".to_owned() };
        let billing = stored::TransferTarget { target: Some(To::Queue("billing".to_owned())) };
        let transfer = work::Transfer { contact: contact(), token: 7, to: Some(billing) };
        let done = work::Complete {
            contact: contact(),
            token: 7,
            disposition: None,
            resolved: Some(true),
        };
        let call = work::CallBackAt {
            contact: contact(),
            token: 7,
            callback: "c-2".to_owned(),
            at_ms: 1_797_877_800_000,
            number: Some("+380441234567".to_owned()),
        };
        let outgoing = |number: &str| {
            let (queue, number) = ("support".to_owned(), number.to_owned());
            Request::Call(Call { contact: contact(), queue, number, ..Call::default() })
        };
        for (action, expected) in [
            (r#"{"do":"ready"}"#, Request::Ready(Ready {})),
            // Numbers are normalised to match the customer's earlier contacts. Short codes are
            // dialled as they are.
            (
                r#"{"do":"call","contact":"c-1","queue":"support","number":"(044) 123-45-67"}"#,
                outgoing("+380441234567"),
            ),
            (r#"{"do":"call","contact":"c-1","queue":"support","number":"112"}"#, outgoing("112")),
            (r#"{"do":"not-ready","reason":"lunch"}"#, Request::NotReady(lunch)),
            (
                r#"{"do":"open-medium","medium":"voice"}"#,
                Request::OpenMedium(stored::Medium::Voice.into()),
            ),
            (
                r#"{"do":"use-phone","phone":"201"}"#,
                Request::UsePhone(UsePhone { phone: Some(phone), ..UsePhone::default() }),
            ),
            (
                r#"{"do":"hold","contact":"c-1","token":7}"#,
                of_work(Command::Hold(work::Hold { contact: contact(), token: 7 })),
            ),
            (
                r#"{"do":"record","contact":"c-1","token":7,"on":true}"#,
                of_work(Command::Record(work::Record { contact: contact(), token: 7, on: true })),
            ),
            (
                r#"{"do":"complete","contact":"c-1","token":7,"resolved":true}"#,
                of_work(Command::Complete(done)),
            ),
            (
                r#"{"do":"transfer","contact":"c-1","token":7,"to":{"queue":"billing"}}"#,
                of_work(Command::Transfer(transfer)),
            ),
            (
                r#"{"do":"call-back-at","contact":"c-1","token":7,"callback":"c-2","at":"2026-12-21T20:30:00+02:00","number":"1234567"}"#,
                of_work(Command::CallBackAt(call)),
            ),
        ] {
            assert_eq!(request(action), Ok(expected), "{action}");
        }
    }

    #[test]
    fn numbers_are_normalised_for_agents_at_other_sites() {
        for (site, written, number) in [
            ("lviv", "044 123 45 67", "+380441234567"),
            ("berlin", "030 1234 5678", "+493012345678"),
            // That site's connector adds the area code.
            ("lviv", "61-23-45", "612345"),
            ("lviv", "112", "112"),
        ] {
            let (contact, queue) = ("c-1".to_owned(), "support".to_owned());
            let action =
                AgentAction::Call { contact, queue, number: written.to_owned(), customer: None };
            match action.into_request("kyiv", &kyiv_numbers(), Some(site)) {
                Ok(Request::Call(call)) => assert_eq!(call.number, number, "{site}: {written}"),
                other => panic!("{written}: {other:?}"),
            }
        }
    }

    #[test]
    fn action_deadline_is_enforced() {
        let ends = |until: &str| {
            let action = format!(r#"{{"do":"hold","contact":"c-1","token":7{until}}}"#);
            TimedAction::parse(action.as_bytes()).and_then(|written| written.deadline())
        };
        assert_eq!(ends(""), Ok(None));
        assert!(ends(r#","until":"2126-12-21T18:30:00Z""#).is_ok_and(|ends| ends.is_some()));
        assert_eq!(ends(r#","until":"2025-12-21T18:30:00Z""#), Err(deadline_exceeded().into()));
        assert!(ends(r#","until":"soon""#).is_err_and(|problem| problem.code() == "bad-request"));
    }

    #[test]
    fn parse_errors_name_the_problem() {
        for (invalid, named) in [
            (r#"{"do":"fly"}"#, "fly"),
            (r#"{"do":"not-ready"}"#, "reason"),
            (r#"{"do":"hold","contact":"c-1"}"#, "token"),
            (r#"{"do":"hold","contact":"c-1","token":7,"colour":1}"#, "colour"),
            (r#"{"do":"hold","contact":"c-1","token":-7}"#, "-7"),
            (r#"{"do":"open-medium","medium":"smoke"}"#, "smoke"),
            (r#"{"do":"transfer","contact":"c-1","token":7,"to":{"moon":"x"}}"#, "moon"),
            (
                r#"{"do":"call-back-at","contact":"c-1","token":7,"callback":"c-2","at":"soon"}"#,
                "soon",
            ),
            (
                r#"{"do":"call-back-at","contact":"c-1","token":7,"callback":"c-2","at":"2026-12-21T18:30:00Z","number":"612345"}"#,
                "number-not-callable",
            ),
            ("ready", "line 1"),
        ] {
            let refused = format!("{:?}", request(invalid).expect_err(invalid));
            assert!(refused.contains(named), "{invalid}: {refused}");
        }
    }

    #[test]
    fn special_characters_are_preserved() {
        let odd = "<b>\"'&\u{0}\r\n\u{202e}🦊";
        let action =
            serde_json::json!({ "do": "notes", "contact": "c-1", "token": 7, "notes": odd });
        let (contact, notes) = ("c-1".to_owned(), odd.to_owned());
        let command = Some(Command::SetNotes(work::SetNotes { contact, token: 7, notes }));
        let expected = Request::Work(stored::WorkCommand { command });
        assert_eq!(request(&action.to_string()), Ok(expected));
    }
}
