//! Command previews over the network, and their authorisation.

use acd::channel::Channel;
use acd::codec::command_to_stored;
use acd::command::{
    Command, ConfigCommand, ContactCommand, DrillCommand, Enqueue, MonitorMode, SiteCommand,
};
use acd::config::{Assignment, Grade, Phone, PhoneName};
use acd::drill::{DrillPlan, Scenario};
use acd::ids::{AgentId, ContactId, PrincipalId, QueueId};
use acd::roles::Role;
use acd::scope::Scope;
use acd::text::Attributes;
use acd::time::Millis;
use proto::api::v1 as api;
use proto::api::v1::answer::Answer;
use proto::api::v1::preview_response as wire;
use proto::api::v1::preview_response::fate::State;
use proto::stored::v1 as stored;
use tonic::{Response, Status};

use super::centre::*;
use crate::common::*;

impl TestCentre {
    async fn preview(
        &self,
        who: &str,
        request: api::PreviewRequest,
    ) -> Result<Response<api::PreviewResponse>, Status> {
        self.reads(2, who).preview(request).await
    }

    async fn previewed(&self, who: &str, command: impl Into<Command>) -> api::PreviewResponse {
        self.previewed_all(who, preview_request([command.into()])).await
    }

    async fn previewed_all(&self, who: &str, request: api::PreviewRequest) -> api::PreviewResponse {
        with_retry(async || self.preview(who, request.clone()).await).await
    }
}

fn preview_request(commands: impl IntoIterator<Item = Command>) -> api::PreviewRequest {
    let commands = commands.into_iter().map(|command| command_to_stored(&command)).collect();
    api::PreviewRequest { linearizable: true, commands, ..Default::default() }
}

/// Returns the rejection code, if any, of each previewed command.
fn rejections(response: &api::PreviewResponse) -> Vec<Option<&str>> {
    let rejections = response.answers.iter().map(|answer| match &answer.answer {
        Some(Answer::Refused(refused)) => Some(&*refused.code),
        _ => None,
    });
    rejections.collect()
}

fn refusal(response: &api::PreviewResponse) -> Option<&str> {
    rejections(response)[0]
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn preview_of_queue_closure_changes_nothing() {
    let centre = TestCentre::open("").await;
    for n in 1..=3 {
        centre.enqueue(&format!("call-{n}"), "billing").await;
    }
    let close = ConfigCommand::CloseQueue {
        queue: QueueId::new("billing").unwrap(),
        until: centre.cluster.node(1).now().plus(Millis::hours(1)),
        flush: true,
        expected: None,
    };
    let response = centre.previewed("sasha", close.clone()).await;
    assert_eq!(refusal(&response), None);
    let fate = wire::Fate {
        queue: "billing".to_owned(),
        callback: false,
        state: Some(State::Outcome(stored::Outcome::Flushed.into())),
        contacts: 3,
        first: (1..=3).map(|n| format!("call-{n}")).collect(),
    };
    assert_eq!(response.fates, [fate]);
    let fate = Some(acd::codec::overflow_to_stored(&acd::config::Overflow::Reject));
    assert_eq!(
        response.newcomers,
        [wire::Newcomers { queue: "billing".into(), channels: vec![], fate }]
    );
    assert!(response.events.len() >= 4 && response.more == 0, "{response:?}");

    // A viewer gets only the permission error.
    let response = centre.previewed("vera", close).await;
    assert_eq!((refusal(&response), response.fates.len()), (Some("not-permitted"), 0));

    let listed = api::ListContactsRequest { linearizable: true, ..Default::default() };
    let listed = with_retry(async || centre.reads(1, "vera").list_contacts(listed.clone()).await);
    assert_eq!(listed.await.total, 3, "all contacts are still waiting");
    let audit = api::ListAuditRequest { linearizable: true, ..Default::default() };
    let audit = with_retry(async || centre.reads(1, "vera").list_audit(audit.clone()).await).await;
    assert!(!format!("{audit:?}").contains("CloseQueue"), "{audit:?}");

    // A command that requires a reason also requires it in a preview.
    let phone = Phone { name: PhoneName::new("7001").unwrap(), site: site("kyiv") };
    let (contact, how) = (ContactId::new("call-1").unwrap(), MonitorMode::Listen);
    let listen = preview_request([ContactCommand::Overhear { contact, phone, how }.into()]);
    let response = centre.previewed_all("sasha", listen.clone()).await;
    assert_eq!(refusal(&response), Some("reason-missing"));
    let explained = api::PreviewRequest { reason: Some("training".to_owned()), ..listen };
    let response = centre.previewed_all("sasha", explained).await;
    assert_eq!(refusal(&response), Some("wrong-state"), "the call has not been answered");

    let lost = SiteCommand::Lost { site: site("kyiv") };
    assert!(
        invalid(centre.preview("sasha", preview_request([lost.into()])))
            .await
            .contains("only the leader")
    );
    assert!(
        invalid(centre.preview("sasha", preview_request([]))).await.contains("1 to 10000 commands")
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn plan_steps_are_previewed_together() {
    let centre = TestCentre::open("").await;
    centre.log_in(1, "anna").await;
    centre.enqueue("loan", "loans").await;
    let to = |agent: &str, queue: &str| {
        let (agent, queue) = (AgentId::new(agent).unwrap(), QueueId::new(queue).unwrap());
        let queues = vec![Assignment { queue, grade: Grade::new(1).unwrap() }];
        let (home_site, duration) = (None, Some(Millis::hours(1)));
        ConfigCommand::MoveAgent { agent, queues, home_site, duration, expected: None }.into()
    };
    let steps =
        preview_request([to("anna", "loans"), to("nobody", "loans"), to("bohdan", "loans")]);
    let response = centre.previewed_all("sasha", steps.clone()).await;
    assert_eq!(rejections(&response), [None, Some("unknown"), None]);
    let offered = State::Stage("offered".to_owned());
    assert_eq!(
        response.fates.iter().map(|fate| fate.state.as_ref()).collect::<Vec<_>>(),
        [Some(&offered)]
    );
    let offline = |offline| Some(api::AgentCounts { offline, ..Default::default() });
    let busy = Some(api::AgentCounts { busy: 1, offline: 2, ..Default::default() });
    let free = Some(api::AgentCounts { free: 1, offline: 1, ..Default::default() });
    let staffing =
        |queue: &str, before, after| wire::Staffing { queue: queue.into(), before, after };
    assert_eq!(
        response.staffing,
        [staffing("billing", free, offline(0)), staffing("loans", offline(1), busy)]
    );

    // A minute later the offer has timed out.
    let later = api::PreviewRequest { after_ms: 60_000, ..steps };
    let response = centre.previewed_all("sasha", later).await;
    let queued = State::Stage("queued".to_owned());
    assert_eq!(
        response.fates.iter().map(|fate| fate.state.as_ref()).collect::<Vec<_>>(),
        [Some(&queued)]
    );
    let longer = api::PreviewRequest { after_ms: 60_001, ..preview_request([to("anna", "loans")]) };
    assert!(invalid(centre.preview("sasha", longer)).await.contains("at most 60000 ms"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn preview_is_limited_to_caller_scope() {
    let centre = TestCentre::open("").await;
    centre.configure(put_agent("iryna", "Iryna", "dnipro", &["loans", "billing"])).await;
    let (principal, queues) =
        (PrincipalId::new("sasha").unwrap(), vec![QueueId::new("loans").unwrap()]);
    let scope = Scope { queues, ..Scope::default() };
    centre.configure(ConfigCommand::PutScope { principal, scope, expected: None }).await;
    centre.log_in(3, "iryna").await;
    centre.enqueue("loan", "loans").await;
    centre.wait_offer_token("loan").await;
    centre.enqueue("bill", "billing").await;
    centre.cluster.assert_converged().await;
    let remove = |id: &str| ContactCommand::Remove { contact: ContactId::new(id).unwrap() };
    // The agent would be offered the next call, which is outside `loans`.
    let all = format!("{:?}", centre.previewed(ADMIN, remove("loan")).await);
    assert!(all.contains("bill"), "{all}");
    let response = centre.previewed("sasha", remove("loan")).await;
    let text = format!("{response:?}");
    assert!(
        refusal(&response).is_none() && text.contains("loan") && !text.contains("bill"),
        "{text}"
    );
    assert!(refusal(&centre.previewed("sasha", remove("bill")).await).is_some());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rescue_can_be_previewed_unlike_other_commands_with_a_dedicated_method() {
    let centre = TestCentre::open("").await;
    // A connector whose call was lost with its PBX.
    centre.cluster.grant("pbx", &[Role::Ingress, Role::Gateway], Some("dnipro")).await;
    let (contact, queue) = (ContactId::new("cut").unwrap(), QueueId::new("billing").unwrap());
    let attributes = Attributes::default().with_appended("from", "+380671234567").unwrap();
    let call = Enqueue { attributes, ..Enqueue::new(contact.clone(), queue, Channel::Voice) };
    centre.cluster.reply(1, "pbx", Command::from(ContactCommand::Enqueue(call))).await;
    centre.cluster.reply(1, "pbx", Command::from(ContactCommand::Interrupted { contact })).await;

    let rescue = || SiteCommand::Rescue { site: site("dnipro"), expected: None };
    let response = centre.previewed(ADMIN, rescue()).await;
    assert_eq!(refusal(&response), None);
    let fates: Vec<_> =
        response.fates.iter().map(|fate| (fate.callback, &fate.first[..])).collect();
    assert_eq!(fates, [(true, &["cut".to_owned()][..])]);
    assert_eq!(refusal(&centre.previewed("vera", rescue()).await), Some("not-permitted"));

    let plan = DrillPlan {
        scenario: Scenario::SiteLoss { site: site("dnipro") },
        duration: Millis::minutes(1),
        objective: None,
        stop: Default::default(),
        overload: true,
        test_call: None,
    };
    let drill = preview_request([DrillCommand::Start { plan, expected: None }.into()]);
    assert!(invalid(centre.preview(ADMIN, drill)).await.contains("SteerDrill"));
}
