//! Operations on real nodes: console elevations and alarms.

use crate::common::*;
use acd::codec::{command_to_stored, reply_from_stored};
use acd::command::{Command, ConfigCommand, OperationsCommand, SiteCommand};
use acd::config::{ReturnMode, SiteConfig};
use acd::ids::{AlarmId, QueueId, Seq};
use acd::record::Record;
use acd::reply::Reply;
use acd::roles::Role;
use acd::time::Millis;
use node::environment::{SystemClock, WallClock};
use proto::api::v1 as api;
use proto::api::v1::answer::Answer;
use proto::api::v1::reads_client::ReadsClient;
use proto::stored::v1 as stored;
use proto::stored::v1::any_command::Command as Group;
use tonic::Code;

/// The node that the operators connect to.
const OPERATOR_NODE: u64 = 1;

impl Cluster {
    /// Submits a command as an operator's console would. Returns the reply or the rejection code.
    async fn submit_as(
        &self,
        who: &str,
        elevation: Option<u64>,
        command: impl Into<Command>,
    ) -> Result<Reply, String> {
        let request = Some(stored::Request { elevation, ..request() });
        let command = command_to_stored(&command.into()).command.unwrap();
        wait_for("an answer", async || {
            let mut client = self.administration(OPERATOR_NODE, &self.identity(who));
            let (request, reason) = (request.clone(), None);
            let answer = match command.clone() {
                Group::Config(command) => {
                    let command = Some(command);
                    client.configure(api::ConfigureRequest { request, reason, command }).await
                }
                Group::Duty(command) => {
                    let command = Some(command);
                    client.steer_duty(api::SteerDutyRequest { request, reason, command }).await
                }
                other => panic!("no test uses {other:?}"),
            };
            match answer.map(|answer| answer.into_inner().answer.unwrap()) {
                Ok(Answer::Committed(done)) => {
                    Some(Ok(reply_from_stored(done.reply.unwrap()).unwrap()))
                }
                Ok(Answer::Refused(refused)) => Some(Err(refused.code)),
                // There is no leader yet.
                Ok(Answer::Unavailable(_) | Answer::Unknown(_)) => None,
                Err(status) if status.code() == Code::Unavailable => None,
                Err(status) => Some(Err(format!("{:?}", status.code()))),
            }
        })
        .await
    }

    async fn elevate(&self, who: &str) -> u64 {
        let elevate = OperationsCommand::Elevate { duration: Millis::minutes(15) };
        match self.submit_as(who, Some(0), elevate).await {
            Ok(Reply::Elevated(elevation)) => elevation.number.0,
            other => panic!("{other:?}"),
        }
    }

    /// Returns the cluster's alarm with the given id, if it is raised.
    async fn alarm(&self, id: &str) -> Option<stored::Alarm> {
        let mut client =
            ReadsClient::with_origin(self.channel(OPERATOR_NODE, &self.identity("vira")), origin());
        let reported = client.get_cluster(api::GetClusterRequest { linearizable: false }).await;
        let alarms = reported.unwrap().into_inner().cluster.unwrap().alarms;
        alarms.into_iter().find(|alarm| alarm.id == id)
    }
}

fn close_queue() -> ConfigCommand {
    let until = acd::time::LogTime(SystemClock.now_ms() + 3_600_000);
    let queue = QueueId::new("billing").unwrap();
    ConfigCommand::CloseQueue { queue, until, flush: false, expected: None }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn console_writes_require_own_valid_elevation() {
    let cluster = Cluster::bootstrap("").await;
    let users = [("oksana", Role::Operator), ("orest", Role::Operator), ("vira", Role::Viewer)];
    for (who, role) in users {
        cluster.grant(who, &[role], None).await;
    }
    let (id, name) = (QueueId::new("billing").unwrap(), label("Billing"));
    let config = acd::config::QueueConfig::new(id, name);
    let put = ConfigCommand::PutQueue { config, expected: None };
    cluster.reply(OPERATOR_NODE, ADMIN, put).await;

    let refused = Err("not-elevated".to_owned());
    let of_orest = cluster.elevate("orest").await;
    let over = cluster.elevate("oksana").await;
    let step_down = OperationsCommand::StepDown { elevation: Seq(over) };
    assert_eq!(cluster.submit_as("oksana", Some(over), step_down).await, Ok(Reply::Done));
    for elevation in [0, of_orest, over] {
        assert_eq!(cluster.submit_as("oksana", Some(elevation), close_queue()).await, refused);
    }
    let valid = cluster.elevate("oksana").await;
    assert!(cluster.submit_as("oksana", Some(valid), close_queue()).await.is_ok());
    let elevate = OperationsCommand::Elevate { duration: Millis::minutes(15) };
    let viewer = cluster.submit_as("vira", Some(0), elevate).await;
    assert_eq!(viewer, Err("PermissionDenied".to_owned()));

    // The leader may have replied before this node applied the last command.
    cluster.assert_converged().await;
    let records = cluster.node(OPERATOR_NODE).state().recent_records();
    let closures = records.iter().filter_map(|logged| {
        let Record::Audit(audit) = &logged.record else { return None };
        matches!(audit.command, Command::Config(ConfigCommand::CloseQueue { .. })).then_some(audit)
    });
    let reported = closures.map(|audit| {
        let elevation = audit.request.and_then(|request| request.elevation);
        (elevation.unwrap().0, audit.refused.as_ref().map(|refused| refused.code().to_owned()))
    });
    let code = Some("not-elevated".to_owned());
    let expected = [(0, code.clone()), (of_orest, code.clone()), (over, code), (valid, None)];
    assert_eq!(reported.collect::<Vec<_>>(), expected);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn site_loss_alarm_lasts_until_site_returns() {
    let mut cluster = Cluster::bootstrap("").await;
    cluster.grant("oksana", &[Role::Operator], None).await;
    cluster.grant("vira", &[Role::Viewer], None).await;
    let mut config = SiteConfig::new(site("dnipro"), label("Dnipro"));
    config.return_mode = ReturnMode::After(Millis(300));
    let put = SiteCommand::Put { config, expected: None };
    cluster.reply(OPERATOR_NODE, ADMIN, put).await;

    let lost = AlarmId::new("site-lost:dnipro").unwrap();
    cluster.stop(3).await;
    let stands = |cluster: &Cluster| {
        let view = cluster.node(OPERATOR_NODE).state().view();
        view.centre().alarms().iter().any(|alarm| alarm.id == lost)
    };
    wait_until("an alarm is raised", || stands(&cluster)).await;
    let alarm = cluster.alarm(lost.as_str()).await.unwrap();
    assert!(alarm.critical && alarm.acknowledged_by.is_none(), "{alarm:?}");
    let acknowledge = OperationsCommand::AcknowledgeAlarm { alarm: lost.clone() };
    assert_eq!(cluster.submit_as("oksana", Some(0), acknowledge).await, Ok(Reply::Done));
    cluster.assert_converged().await;
    let alarm = cluster.alarm(lost.as_str()).await.unwrap();
    assert_eq!(alarm.acknowledged_by.as_deref(), Some("oksana"));
    let clear = OperationsCommand::ClearAlarm { alarm: lost.clone() };
    assert_eq!(cluster.submit_as(ADMIN, None, clear).await, Err("wrong-method".to_owned()));

    cluster.start(3).await;
    wait_until("it is over", || !stands(&cluster)).await;
    assert_eq!(cluster.alarm(lost.as_str()).await, None);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn acknowledgement_survives_an_outage_that_hides_the_condition() {
    let mut cluster = Cluster::bootstrap("").await;
    cluster.grant("oksana", &[Role::Operator], None).await;
    cluster.grant("vira", &[Role::Viewer], None).await;
    let mut config = SiteConfig::new(site("dnipro"), label("Dnipro"));
    config.return_mode = ReturnMode::ByHand;
    cluster.reply(OPERATOR_NODE, ADMIN, SiteCommand::Put { config, expected: None }).await;
    let (lost, returning) = ("site-lost:dnipro", "site-returning-by-hand:dnipro");
    let restart_dnipro = async |cluster: &mut Cluster| {
        cluster.stop(3).await;
        wait_for("Dnipro is lost", async || cluster.alarm(lost).await).await;
        cluster.start(3).await;
        wait_for("Dnipro awaits an operator", async || match cluster.alarm(lost).await {
            Some(_) => None,
            None => cluster.alarm(returning).await,
        })
        .await
    };

    restart_dnipro(&mut cluster).await;
    let alarm = AlarmId::new(returning).unwrap();
    let acknowledge = OperationsCommand::AcknowledgeAlarm { alarm };
    assert_eq!(cluster.submit_as("oksana", Some(0), acknowledge).await, Ok(Reply::Done));
    let alarm = restart_dnipro(&mut cluster).await;
    assert_eq!(alarm.acknowledged_by.as_deref(), Some("oksana"));
}
