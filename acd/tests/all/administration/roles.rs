//! Authorisation: checks every command against every role.

use acd::call_quality::CallQuality;
use acd::channel::Medium;
use acd::command::{BridgeFailure, ListenerPhone, MonitorMode, Put};
use acd::config::{
    Calendar, CallbackRules, CardPage, CardUrl, CodeList, LookUp, Object, PhoneNumber,
    PrincipalOptions, Retention, ScreenPopRules, Settings, SiteConfig, WebUrl, WholePrincipal,
    WholeQueue, WholeSite,
};
use acd::features::channels::ChannelCommand;
use acd::features::phone_access::PhonePinCommand;
use acd::features::sign_in::CredentialCommand;
use acd::ids::{AlarmId, CalendarId, DrillId, NodeId, OfferToken, Revision, Seq, SessionEpoch};
use acd::island::Island;
use acd::rejection::Rejection;
use acd::roles::Role::{self, *};
use acd::roles::Roles;
use acd::scope::Scope;
use acd::site::NodeRole;
use acd::ssh_key::PublicKey;
use acd::text::{Address, Attributes};
use acd::time::{LogTime, Millis};

use crate::features::campaigns;
use crate::features::conversations;
use crate::features::phone_access;
use crate::features::prompts::{asset, put, record, welcome};
use crate::features::quality;
use crate::features::service_health;
use crate::features::{channels, credentials};
use crate::scene::*;

const USER_ROLES: [Role; 4] = [Viewer, Supervisor, Operator, Admin];

/// Defines the expected permissions for the authorisation tests. Each row gives a command pattern,
/// a sample command, and the roles that may run it. A command without a row fails to compile.
macro_rules! table {
    ($($pattern:pat => $sample:expr => [$($role:expr),*];)*) => {
        fn allowed(command: &Command) -> Vec<Role> {
            match command {
                $($pattern => vec![$($role),*],)*
            }
        }

        fn samples() -> Vec<Command> {
            vec![$($sample.into()),*]
        }
    };
}

use acd::command::{
    AgentCommand as A, ClusterCommand as L, ConfigCommand as G, ContactCommand as K,
    DrillCommand as D, IdentityCommand as I, LeaderChoice, OperationsCommand as Y,
    SiteCommand as S, WorkCommand as W,
};
use acd::command::{Command, Command as C, Submission};
use acd::features::announcements::{
    AnnouncementCommand as N, AnnouncementId, AnnouncementText, Audience,
};
use acd::features::backups::BackupCommand as Bk;
use acd::features::campaigns::CampaignCommand as Cp;
use acd::features::conversations::ConversationCommand as Cv;
use acd::features::do_not_call::DoNotCallCommand as Dn;
use acd::features::holders::HolderCommand as Ho;
use acd::features::incidents::IncidentCommand as X;
use acd::features::prompts::{PromptCallStatus, PromptCommand as P};
use acd::features::quality::QualityCommand as Q;
use acd::features::restores::RestoreCommand as Rs;
use acd::features::service_health::ServiceHealthCommand as Sh;
use acd::features::workforce::WorkforceCommand as Wf;

const TOKEN: OfferToken = OfferToken(1);

fn sample_drill() -> Box<acd::drill::Drill> {
    let mut s = Scene::new();
    s.apply_ok("olena", D::Start { plan: drill_of("lviv"), expected: None });
    Box::new(s.centre.drills()[0].clone())
}
const EPOCH: SessionEpoch = SessionEpoch(1);
const NODE: NodeId = NodeId(1);

fn c1() -> acd::ids::ContactId {
    contact("c1")
}
fn lviv() -> acd::ids::SiteId {
    site("lviv")
}
fn lviv_lost() -> AlarmId {
    AlarmId::new("site-lost:lviv").unwrap()
}
fn anna() -> acd::ids::AgentId {
    agent("anna")
}
fn page() -> CardPage {
    let url = CardUrl::new("https://crm.example/?phone={from}").unwrap();
    CardPage { url, framed: false, by_hand: false }
}
fn look_up() -> LookUp {
    let url = WebUrl::new("https://crm.example/").unwrap();
    LookUp { url, within: Millis(300), addresses: vec![] }
}

fn billing() -> acd::ids::QueueId {
    queue("billing")
}
fn ssh_key() -> PublicKey {
    PublicKey::new("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAA").unwrap()
}
fn office() -> CalendarId {
    CalendarId::new("office").unwrap()
}
fn at(ms: u64) -> LogTime {
    LogTime(MORNING_MS + ms)
}
fn calendar() -> Calendar {
    Calendar { id: office(), name: label("office"), open: Vec::new(), covers_until: at(1) }
}
fn announcement() -> AnnouncementId {
    AnnouncementId::new("outage").unwrap()
}

table! {
    // Announcements.
    C::Announcement(N::Post { .. }) => N::Post {
        id: announcement(), audience: Audience::Site(lviv()),
        text: AnnouncementText::new("Hello").ok(), duration: Millis::hours(1),
    } => [Supervisor];
    C::Announcement(N::Withdraw { .. }) => N::Withdraw { id: announcement() } => [Supervisor];
    // Automatic backups.
    C::Backup(Bk::Start) => Bk::Start => [Operator, Admin];
    C::Backup(Bk::DeleteDestination { .. }) => Bk::DeleteDestination { expected: None } => [Admin];
    C::Backup(Bk::SetSecret { .. }) => crate::features::backups::set_secret(Revision(1)) => [Admin];
    C::Backup(Bk::ExportKey { .. }) => Bk::ExportKey { fingerprint: label("A") } => [Admin];
    C::Backup(Bk::ConfirmKey { .. }) => Bk::ConfirmKey { fingerprint: label("A") } => [Admin];
    C::Backup(Bk::AbandonDestination { .. }) => crate::features::backups::abandon("s3://old") => [Admin];
    C::Backup(Bk::TestDestination) => Bk::TestDestination => [Admin];
    C::Backup(_) => Bk::AssignUploader { node: NODE } => [Node];
    // Holders of recordings.
    C::Holder(Ho::Abandon { .. }) => Ho::Abandon { node: NODE } => [Admin];
    C::Holder(_) => Ho::Assign { holders: Vec::new() } => [Node];
    // Channels and self-service credentials.
    C::Channel(ChannelCommand::Delete { .. }) => channels::delete("mail") => [Admin];
    C::Channel(_) => channels::set_secret("mail", Revision(1)) => [Admin];
    C::Credential(CredentialCommand::EnrolGateway { .. }) => credentials::enrol("kyiv") => [Node];
    C::Credential(CredentialCommand::BindSso { .. }) =>
        crate::features::sso_bindings::bind("vira", "7", None) => [Node];
    C::Credential(_) => credentials::change_password(at(0)) =>
        [Viewer, Supervisor, Operator, Admin, Agent, Listener, Ingress, Gateway];
    // PINs.
    C::PhonePin(PhonePinCommand::SetPin { .. }) => phone_access::set_pin("anna") => [Agent, Admin];
    C::PhonePin(PhonePinCommand::ClearPin { .. }) =>
        phone_access::clear_pin("anna") => [Agent, Admin];
    C::PhonePin(_) => phone_access::attempt_at(at(0), true) => [Gateway];
    // Restores.
    C::Restore(Rs::Restored { .. }) => Rs::Restored { taken: at(0), restored: at(1) } => [Node];
    C::Restore(Rs::CheckFailed { .. }) => Rs::CheckFailed { why: label("damaged") } => [Admin];
    C::Restore(Rs::Resume) => Rs::Resume => [Operator, Admin];
    C::Restore(_) => Rs::Discard { contacts: Vec::new() } => [Operator, Admin];
    // Service health.
    C::ServiceHealth(Sh::Retire { .. }) => service_health::retire() => [Operator, Admin];
    C::ServiceHealth(_) => service_health::record("kyiv", |_| {}) => [Node];
    // Quality management.
    C::Quality(Q::PutCard { .. }) => quality::put_card(|_| {}) => [Supervisor, Admin];
    C::Quality(Q::DeleteCard { .. }) => quality::delete_card() => [Supervisor, Admin];
    C::Quality(Q::PutPolicy { .. }) => quality::put_policy(|_| {}) => [Supervisor, Admin];
    C::Quality(Q::DeletePolicy { .. }) =>
        Q::DeletePolicy { queue: queue("billing") } => [Supervisor, Admin];
    C::Quality(Q::Open { .. }) => quality::pick("c1", false) => [Supervisor];
    C::Quality(Q::Score { .. }) => quality::score(1, &[]) => [Supervisor];
    C::Quality(Q::Dispute { .. }) => quality::dispute(1, "solved") => [Agent];
    C::Quality(Q::Resolve { .. }) => quality::resolve(1, "solved", None) => [Supervisor];
    C::Quality(Q::Close { .. }) => Q::Close { review: 1 } => [Supervisor];
    C::Quality(Q::Sample { .. }) => Q::Sample {
        queue: queue("billing"), from: LogTime(0), to: LogTime(1), targets: vec![], is_last: true,
    } => [Node];
    C::Quality(Q::Flag { .. }) => quality::flag("c1") => [Node];
    // Scripts.
    C::Config(G::DeleteScript { .. }) =>
        G::DeleteScript { script: crate::features::scripts::id(), expected: None } => [Supervisor];
    C::Work(W::AnswerScript { .. }) => W::AnswerScript {
        contact: c1(), token: TOKEN, script: crate::features::scripts::id(),
        revision: Default::default(), answers: vec![],
    } => [Agent, Gateway];
    // Prompts.
    C::Prompt(P::Put { .. }) => put("welcome", None, 1) => [Supervisor, Admin];
    C::Prompt(P::Delete { .. }) => P::Delete { prompt: welcome() } => [Supervisor, Admin];
    C::Prompt(P::DeleteAudio { .. }) =>
        P::DeleteAudio { prompt: welcome(), language: None } => [Supervisor, Admin];
    C::Prompt(P::SetEmergency { .. }) =>
        P::SetEmergency { prompt: None } => [Supervisor, Operator, Admin];
    C::Prompt(P::StartCall { .. }) => record(1) => [Supervisor, Admin];
    C::Prompt(P::ReportCall { .. }) =>
        P::ReportCall { call: 1, status: PromptCallStatus::Started } => [Gateway];
    C::Prompt(P::SaveRecording { .. }) => P::SaveRecording { call: 1, asset: asset(1) } => [Gateway];
    C::Voicemail(_) => crate::features::voicemail::deliver("v1", 5) => [Ingress];
    // Conversations.
    C::Conversation(
        Cv::Lease { .. } | Cv::Receive { .. } | Cv::ReportDelivery { .. } | Cv::ReportBounce { .. }
        | Cv::CustomerTyping { .. } | Cv::RenewPresence { .. } | Cv::Leave { .. }
    ) => conversations::receive(acd::channel::Channel::Chat, "t", "hello") => [Ingress, Gateway];
    C::Conversation(Cv::Send { .. } | Cv::AgentTyping { .. } | Cv::MarkRead { .. } | Cv::KeepDraftFile { .. }) =>
        Cv::AgentTyping { contact: contact("c1"), token: TOKEN } => [Agent, Gateway];
    C::Conversation(Cv::Park { .. } | Cv::Pick { .. } | Cv::StartMail { .. } | Cv::AddNote { .. }) =>
        Cv::Pick { contact: contact("c1") } => [Agent, Gateway];
    C::Conversation(Cv::Whisper { .. } | Cv::Assign { .. } | Cv::Close { .. } | Cv::Block { .. } | Cv::Unblock { .. }) =>
        Cv::Block { contact: contact("c1"), whole_sender: false } => [Supervisor];
    C::Conversation(Cv::ReportDisconnection { .. }) =>
        Cv::ReportDisconnection { inbox: conversations::inbox(), threads: vec![] } => [Ingress, Gateway];
    C::Conversation(Cv::RecordSentFiles { .. }) =>
        Cv::RecordSentFiles { files: vec![], erasure: 0, is_last: true } => [Node];
    C::Conversation(Cv::OfferImport { .. }) =>
        Cv::OfferImport { inbox: conversations::inbox(), unread: 1 } => [Ingress, Gateway];
    C::Conversation(Cv::DecideImport { .. }) =>
        Cv::DecideImport { inbox: conversations::inbox(), accept: true } => [Admin];
    C::Conversation(Cv::NameCustomer { .. } | Cv::ChangeCustomer { .. } | Cv::LinkCustomer { .. }) =>
        Cv::LinkCustomer { contact: contact("c1"), customer: None } => [Agent];
    C::Conversation(Cv::UnlinkCustomer { .. }) =>
        Cv::UnlinkCustomer { contact: contact("c1") } => [Agent, Supervisor, Admin];
    C::Conversation(Cv::Release { .. }) =>
        Cv::Release { contact: contact("c1"), origin: None, content: None } => [Supervisor];
    C::Conversation(Cv::DeleteInbox { .. }) =>
        Cv::DeleteInbox { inbox: conversations::inbox() } => [Admin];
    // Campaigns.
    C::Campaign(
        Cp::Create { .. } | Cp::Configure { .. } | Cp::SetStatus { .. } | Cp::Delete { .. } | Cp::Export { .. }
        | Cp::ResetRows { .. } | Cp::Append { .. } | Cp::Refuse { .. }
    ) => Cp::Delete { campaign: campaigns::id() } => [Supervisor, Admin];
    C::Campaign(Cp::Dial { .. } | Cp::Exclude { .. } | Cp::ReplaceList { .. } | Cp::PostponeCallback { .. }) =>
        Cp::ReplaceList { campaign: campaigns::id(), erasure: 1, list: vec![] } => [Node];
    C::Campaign(Cp::ReportLine { .. } | Cp::ReportDial { .. } | Cp::ReportMachine { .. } | Cp::ReportTrunk { .. }) =>
        Cp::ReportLine { contact: contact("c1"), failure: None } => [Gateway];
    C::Campaign(Cp::RequestCallback { .. } | Cp::CancelCallback { .. }) =>
        campaigns::callbacks::request("c1", 0, None) => [Ingress, Gateway];
    C::DoNotCall(Dn::OptOut { .. }) => Dn::OptOut { hash: 1 } => [Gateway];
    C::DoNotCall(Dn::Add { .. } | Dn::AddMarketing { .. }) => Dn::Add { hash: 1 } => [Supervisor, Admin, Agent];
    C::DoNotCall(Dn::Remove { .. } | Dn::Import { .. } | Dn::ImportMarketing { .. } | Dn::DeleteImport { .. }) =>
        Dn::Remove { hash: 1 } => [Supervisor, Admin];
    C::DoNotCall(Dn::SetKey { .. } | Dn::Archive { .. } | Dn::Withdraw { .. }) =>
        Dn::Withdraw { contacts: vec![] } => [Node];
    // Workforce.
    C::Workforce(Wf::ImportSchedule { .. }) =>
        Wf::ImportSchedule { part: Box::default() } => [Supervisor, Admin];
    C::Workforce(Wf::StartMove { .. }) => Wf::StartMove { record: Box::default() } => [Node];
    C::Workforce(Wf::AssessMove { .. }) => Wf::AssessMove { record: Box::default() } => [Node];
    C::Workforce(Wf::RevertMove { .. }) => Wf::RevertMove { record: Box::default() } => [Node];
    C::Workforce(Wf::Reroute { .. }) => Wf::Reroute {
        queue: billing(), helper: None, duration: Millis(1), expected: None,
    } => [Supervisor];
    C::Workforce(Wf::RestoreRouting { .. }) =>
        Wf::RestoreRouting { queue: billing() } => [Supervisor];
    // Incidents.
    C::Incident(X::Note { .. }) =>
        X::Note { incident: 1, text: notes("Power cut") } => [Supervisor, Operator, Admin];
    C::Incident(X::Observe { .. }) => X::Observe { observation: Box::default() } => [Node];
    C::Incident(X::StartBreach { .. }) => X::StartBreach { queue: billing(), since: at(0) } => [Node];
    C::Incident(X::EndBreach { .. }) => X::EndBreach { queue: billing() } => [Node];
    C::Incident(X::UpdateIngress { .. }) =>
        X::UpdateIngress { site: lviv(), principal: principal("desk"), pbx_since: None } => [Node];
    C::Incident(X::Record { .. }) =>
        X::Record { incident: Box::default(), analysis: Box::default() } => [Node];
    // Commands that the leader issues itself.
    C::Cluster(L::Tick) => L::Tick => [Node];
    C::Cluster(L::RaiseVersion { .. }) => L::RaiseVersion { to: 9 } => [Admin];
    C::Cluster(L::TransferLeader { .. }) =>
        L::TransferLeader { to: LeaderChoice::Node(NODE), stays: None } => [Operator, Admin];
    C::Cluster(L::Recovered { .. }) => L::Recovered {
        epoch: 5, node: NODE, site: lviv(), address: Address::new("lviv:1").unwrap(), incarnation: 3,
        new_authority: false,
    } => [Node];
    C::Cluster(L::ExtendCalendar { .. }) => L::ExtendCalendar {
        calendar: CalendarId::new("office").unwrap(), revision: Revision(1), open: vec![],
        covers_until: LogTime(1),
    } => [Node];
    C::Cluster(L::ExtendDays { .. }) =>
        L::ExtendDays { revision: Revision(1), day_starts: vec![] } => [Node];
    C::Cluster(L::Erase { .. }) =>
        L::Erase { key: 1, customers: vec![], recordings: vec![], contacts: vec![] } => [Admin, Node];
    C::Cluster(L::BackUp { .. }) => L::BackUp { node: NODE, with_authority: true } => [Admin];
    C::Cluster(L::Isolated { .. }) =>
        L::Isolated { epoch: 5, node: NODE } => [Node, Operator, Admin];
    C::Cluster(L::EndIsland { .. }) => L::EndIsland { site: lviv() } => [Node, Operator, Admin];
    C::Cluster(L::Adopt { .. }) => L::Adopt {
        island: Island {
            epoch: 5, site: lviv(), began: at(0), index: 1, after: Seq(1), front_ends: vec![],
        },
        drawn: Seq(9), part: 0, last: true, items: vec![],
    } => [Node];
    C::Cluster(L::TermStarted { .. }) => L::TermStarted { leader: NODE, gap: Millis(0) } => [Node];
    C::Cluster(L::SetTime { .. }) => L::SetTime { to: at(9_999) } => [Node];
    C::Cluster(L::Checkpoint { .. }) => L::Checkpoint { about: 0, votes: vec![] } => [Node];
    C::Cluster(L::AdvanceTo { .. }) => L::AdvanceTo { to: at(9_999) } => [Gateway, Operator, Node];
    // No role: `Init` runs once, before any roles exist.
    C::Cluster(L::Init { .. }) =>
        L::Init {
            cluster: label("x"), site: lviv(), admin: principal("x"), replay: false, rules: None,
        } => [];

    // Ingresses, on behalf of their customers.
    C::Contact(K::Enqueue(_)) => K::Enqueue(call("c1", "billing")) => [Ingress, Gateway];
    C::Contact(K::HangUp { .. }) => K::HangUp { contact: c1() } => [Ingress, Gateway];
    C::Contact(K::Bridged { .. }) =>
        K::Bridged { contact: c1(), token: TOKEN } => [Ingress, Gateway];
    C::Contact(K::BridgeFailed { .. }) =>
        K::BridgeFailed { contact: c1(), token: TOKEN } => [Ingress, Gateway];
    C::Contact(K::BridgeFailedBecause { .. }) => K::BridgeFailedBecause {
        contact: c1(), token: OfferToken(1), why: BridgeFailure::NoLine,
    } => [Ingress, Gateway];
    C::Contact(K::WithdrawCallback { .. }) =>
        K::WithdrawCallback { contact: c1() } => [Ingress, Gateway];
    C::Contact(K::RequestCallback { .. }) =>
        K::RequestCallback { contact: c1(), not_before: None } => [Ingress, Gateway];
    C::Contact(K::SetRecording { .. }) =>
        K::SetRecording { contact: c1(), reference: label("x") } => [Ingress, Gateway];
    C::Contact(K::RecordCsat { .. }) =>
        K::RecordCsat { contact: c1(), score: 5 } => [Ingress, Gateway];
    C::Contact(K::Reattach { .. }) => K::Reattach { contacts: vec![] } => [Ingress, Gateway];
    C::Contact(K::Attach { .. }) =>
        K::Attach { ingress: principal("has-ingress"), node: NODE } => [Node, Ingress, Gateway];
    C::Contact(K::Detach { .. }) =>
        K::Detach { ingress: principal("has-ingress"), node: NODE } => [Node, Ingress, Gateway];
    C::Contact(K::Move { .. }) => K::Move { contact: c1(), to: billing() } => [Supervisor];
    C::Contact(K::Remove { .. }) => K::Remove { contact: c1() } => [Supervisor];
    C::Contact(K::Dismiss { .. }) =>
        K::Dismiss { queue: billing(), contacts: vec![c1()] } => [Supervisor];
    C::Contact(K::Overhear { .. }) =>
        K::Overhear { contact: c1(), phone: phone("7001", "kyiv"), how: MonitorMode::Listen }
        => [Supervisor];
    C::Contact(K::PlayRecording { .. }) =>
        K::PlayRecording { contact: c1(), recording: label("kyiv:x"), phone: phone("7001", "kyiv") }
        => [Listener];
    C::Contact(K::ListenerCalled { .. }) => K::ListenerCalled {
        contact: c1(), phone: phone("7001", "kyiv"), outcome: ListenerPhone::Rings,
    } => [Ingress, Gateway];
    C::Contact(K::Interrupted { .. }) => K::Interrupted { contact: c1() } => [Ingress, Gateway];
    C::Contact(K::ReportCaller { .. }) => crate::contacts::continuity::callers::present("c9", 9) => [Gateway];
    C::Contact(K::ScreenRescues { .. }) =>
        K::ScreenRescues { assets_revision: Default::default(), allowed: vec![], listed: vec![] } => [Node];
    C::Contact(K::ReportControls { .. } | K::LeaveQueue { .. } | K::FinishFlow { .. }) =>
        K::ReportControls { contact: c1(), token: TOKEN, state: None } => [Ingress, Gateway];
    C::Contact(K::ReportIvrSession { .. }) =>
        crate::features::ivr::report("c1", acd::features::ivr::IvrOutcome::Queued)
        => [Ingress, Gateway];
    C::Contact(K::PickUp { .. }) =>
        K::PickUp { contact: c1(), token: TOKEN, agent: agent("anna") } => [Gateway];
    C::Contact(K::SetQueueOpen { .. }) =>
        K::SetQueueOpen { queue: billing(), phone: phone("7001", "kyiv"), open: true } => [Gateway];
    C::Contact(K::Update { .. }) => K::Update {
        contact: c1(), priority: None, queue: Some(billing()), attributes: Default::default(),
    } => [Ingress, Gateway];
    C::Contact(K::Annotate { .. }) => K::Annotate {
        contact: c1(), notes: notes("refund"), disposition: None, resolved: None,
    } => [Ingress, Gateway];
    C::Contact(K::Discard { .. }) => K::Discard { contact: c1() } => [Ingress, Gateway];
    C::Contact(K::RecordSurvey { .. }) =>
        K::RecordSurvey { contact: c1(), csat: None, nps: Some(9) } => [Ingress, Gateway];
    C::Contact(K::OnTheLine { .. }) => K::OnTheLine {
        contact: c1(), number: PhoneNumber::new("+380441234567").unwrap(), stays: true,
    } => [Ingress, Gateway];

    // Agents, and gateways acting on their behalf.
    C::Work(W::Accept { .. }) => W::Accept { contact: c1(), token: TOKEN } => [Agent, Gateway];
    C::Work(W::Decline { .. }) => W::Decline { contact: c1(), token: TOKEN } => [Agent, Gateway];
    C::Work(W::Hold { .. }) => W::Hold { contact: c1(), token: TOKEN } => [Agent, Gateway];
    C::Work(W::Retrieve { .. }) => W::Retrieve { contact: c1(), token: TOKEN } => [Agent, Gateway];
    C::Work(W::End { .. }) => W::End { contact: c1(), token: TOKEN } => [Agent, Gateway];
    C::Work(W::Complete { .. }) =>
        W::Complete { contact: c1(), token: TOKEN, disposition: None, resolved: None }
        => [Agent, Gateway];
    C::Work(W::SetDisposition { .. }) =>
        W::SetDisposition { contact: c1(), token: TOKEN, disposition: label("x"), resolved: true }
        => [Agent, Gateway];
    C::Work(W::Transfer { .. }) =>
        W::Transfer { contact: c1(), token: TOKEN, to: to_agent("anna") } => [Agent, Gateway];
    C::Work(W::Consult { .. }) =>
        W::Consult { contact: c1(), token: TOKEN, consult: contact("x"), to: to_agent("anna") }
        => [Agent, Gateway];
    C::Work(W::Conference { .. }) =>
        W::Conference { contact: c1(), token: TOKEN, consult: contact("x") } => [Agent, Gateway];
    C::Work(W::Mute { .. }) =>
        W::Mute { contact: c1(), token: TOKEN, muted: true } => [Agent, Gateway];
    C::Work(W::Record { .. }) =>
        W::Record { contact: c1(), token: TOKEN, on: true } => [Agent, Gateway];
    C::Work(W::SetNotes { .. }) =>
        W::SetNotes { contact: c1(), token: TOKEN, notes: notes("x") } => [Agent, Gateway];
    C::Work(W::CallBackAt { .. }) => W::CallBackAt {
        contact: c1(), token: TOKEN, callback: contact("x"), at: at(9_999), number: None,
    } => [Agent, Gateway];
    C::Work(W::SendDtmf { .. }) => W::SendDtmf {
        contact: c1(), token: TOKEN, digits: acd::text::DtmfDigits::new("1").unwrap(), id: 1
    } => [Agent, Gateway];
    C::Work(W::ReportQuality { .. }) => W::ReportQuality {
        contact: c1(),
        token: TOKEN,
        quality: CallQuality { connection: 1, packets: 50, lost: 0, jitter_ms: 2 },
    } => [Agent, Gateway];
    C::Work(W::EndConsult { .. }) =>
        W::EndConsult { contact: c1(), token: TOKEN, consult: contact("x") } => [Agent, Gateway];
    C::Agent(A::Call { .. }) => A::Call {
        agent: anna(), epoch: None, contact: c1(), queue: billing(),
        number: PhoneNumber::new("112").unwrap(), attributes: Attributes::default(),
    } => [Agent, Gateway];
    C::Agent(A::LogIn { .. }) => A::LogIn { agent: anna(), node: NODE } => [Agent, Gateway];
    C::Agent(A::LogOut { .. }) => A::LogOut { agent: anna(), epoch: EPOCH } => [Agent, Gateway];
    C::Agent(A::Ready { .. }) => A::Ready { agent: anna(), epoch: EPOCH } => [Agent, Gateway];
    C::Agent(A::NotReady { .. }) =>
        A::NotReady { agent: anna(), epoch: EPOCH, reason: label("x") } => [Agent, Gateway];
    C::Agent(A::OpenMedium { .. }) =>
        A::OpenMedium { agent: anna(), epoch: EPOCH, medium: Medium::Chat } => [Agent, Gateway];
    C::Agent(A::UsePhone { .. }) =>
        A::UsePhone { agent: anna(), epoch: EPOCH, phone: None, alone: false } => [Agent, Gateway];
    C::Agent(A::PhoneInUse { .. }) =>
        A::PhoneInUse { agent: anna(), in_use: true } => [Gateway];
    C::Agent(A::SessionLost { .. }) => A::SessionLost { agent: anna(), epoch: EPOCH } => [Node];

    // Supervisors: agents and queues.
    C::Agent(A::SetReady { .. }) => A::SetReady { agent: anna() } => [Supervisor];
    C::Agent(A::SetNotReady { .. }) =>
        A::SetNotReady { agent: anna(), reason: label("x") } => [Supervisor];
    C::Agent(A::ForceLogOut { .. }) => A::ForceLogOut { agent: anna() } => [Supervisor];
    C::Config(G::PutQueue { .. }) =>
        G::PutQueue { config: queue_config("q"), expected: None } => [Supervisor];
    C::Config(G::DeleteQueue { .. }) =>
        G::DeleteQueue { queue: billing(), successor: None, expected: None } => [Supervisor];
    C::Config(G::CloseQueue { .. }) =>
        G::CloseQueue { queue: billing(), until: at(60_000), flush: false, expected: None }
        => [Supervisor, Operator];
    C::Config(G::ReopenQueue { .. }) =>
        G::ReopenQueue { queue: billing(), expected: None } => [Supervisor, Operator];
    C::Config(G::PutCalendar { .. }) =>
        G::PutCalendar { config: calendar(), expected: None } => [Supervisor];
    C::Config(G::DeleteCalendar { .. }) =>
        G::DeleteCalendar { calendar: office(), expected: None } => [Supervisor];
    C::Config(G::PutSkill { .. }) =>
        G::PutSkill { skill: skill("x"), name: label("x"), expected: None } => [Supervisor];
    C::Config(G::DeleteSkill { .. }) =>
        G::DeleteSkill { skill: skill("x"), expected: None } => [Supervisor];
    C::Config(G::PutAgent { .. }) =>
        G::PutAgent { config: roster_entry("x", "kyiv", &[]), expected: None } => [Supervisor];
    C::Config(G::DeleteAgent { .. }) =>
        G::DeleteAgent { agent: anna(), expected: None } => [Supervisor];
    C::Config(G::MoveAgent { .. }) => G::MoveAgent {
        agent: anna(), queues: vec![], home_site: None, duration: None, expected: None,
    } => [Supervisor, Operator];
    C::Config(G::EndMove { .. }) =>
        G::EndMove { agent: anna(), expected: None } => [Supervisor, Operator];

    // Operators: sites, failover and drills. Nodes report observations.
    C::Site(S::Put { .. }) => S::Put {
        config: SiteConfig::new(lviv(), label("x")), expected: None,
    } => [Operator, Admin];
    C::Site(S::DeclareLost { .. }) =>
        S::DeclareLost { site: lviv(), expected: None } => [Operator];
    C::Site(S::Rescue { .. }) => S::Rescue { site: lviv(), expected: None } => [Operator];
    C::Site(S::Drain { .. }) => drain("lviv") => [Operator];
    C::Site(S::DrainOffDuty { .. }) => crate::scene::drain_off_duty("lviv") => [Operator];
    C::Site(S::CancelDrain { .. }) =>
        S::CancelDrain { site: lviv(), expected: None } => [Operator];
    C::Site(S::Return { .. }) => S::Return { site: lviv(), expected: None } => [Operator];
    C::Site(S::NodeLost { .. }) => S::NodeLost { node: NODE } => [Node];
    C::Site(S::Suspect { .. }) => S::Suspect { site: lviv() } => [Node];
    C::Site(S::Heard { .. }) => S::Heard { site: lviv() } => [Node];
    C::Site(S::Lost { .. }) => S::Lost { site: lviv() } => [Node];
    C::Site(S::CaughtUp { .. }) => S::CaughtUp { site: lviv() } => [Node];

    C::Drill(D::Start { .. }) =>
        D::Start { plan: drill_of("lviv"), expected: None } => [Operator, Admin];
    C::Drill(D::Isolate { .. }) =>
        D::Isolate { plan: drill_of("lviv"), expected: None } => [Operator, Admin];
    C::Drill(D::Abort { .. }) =>
        D::Abort { drill: DrillId(1), why: label("x") } => [Operator, Admin, Node];
    C::Drill(D::End { .. }) => D::End { drill: DrillId(1), logs: vec![] } => [Node];
    C::Drill(D::Record { .. }) => D::Record { drill: sample_drill() } => [Node];
    C::Drill(D::StartScheduled { .. }) => D::StartScheduled {
        schedule: label("x"), slot: at(0), plan: drill_of("lviv"), island: false,
    } => [Node];
    C::Drill(D::SkipScheduled { .. }) =>
        D::SkipScheduled { schedule: label("x"), slot: at(0), why: label("x") } => [Node];

    // On-call staff. The leader raises and clears alarms.
    C::Duty(Y::Elevate { .. }) =>
        Y::Elevate { duration: Millis::minutes(15) } => [Supervisor, Operator, Admin];
    C::Duty(Y::SignIn { session: None, .. }) => Y::SignIn { way: label("key tv"), session: None } =>
        [Viewer, Supervisor, Operator, Admin, Agent, Listener, Ingress, Gateway, Wallboard];
    C::Duty(Y::SignIn { .. }) => Y::SignIn {
        way: label("ssh from 10.0.0.1"),
        session: Some(acd::command::NewSession {
            key: PublicKey::of_session([7; 32]), expires: at(9_999), ssh_key: None, vouched: false,
        }),
    } => [Viewer, Supervisor, Operator, Admin, Agent, Listener, Ingress, Gateway];
    C::Duty(Y::Access { .. }) => Y::Access {
        kind: acd::command::AccessKind::Search, contact: None, filter: vec![label("queue=billing")],
        count: 3, key: Some(7), at: at(9_999),
    } => [Viewer, Supervisor, Operator, Admin, Agent, Listener, Ingress, Gateway];
    C::Duty(Y::BackupVerified { .. }) =>
        Y::BackupVerified { taken: at(0), index: 1, read_back: true, has_ca_key: true, restored: true } => [Admin];
    C::Duty(Y::SignOut { .. }) => Y::SignOut { session: PublicKey::of_session([7; 32]) } =>
        [Viewer, Supervisor, Operator, Admin, Agent, Listener, Ingress, Gateway];
    C::Duty(Y::SetPassword { .. }) => Y::SetPassword {
        invitation: PublicKey::of_invitation([7; 32]), password: None,
    } => [Viewer, Supervisor, Operator, Admin, Agent, Listener, Ingress, Gateway];
    C::Duty(Y::Read { .. }) =>
        Y::Read { contact: Some(contact("call-1")), customer: false, at: at(9_999) } =>
        [Viewer, Supervisor, Operator, Admin, Agent, Listener, Ingress, Gateway];
    C::Duty(Y::StepDown { .. }) =>
        Y::StepDown { elevation: Seq(1) } => [Supervisor, Operator, Admin];
    C::Duty(Y::AcknowledgeAlarm { .. }) =>
        Y::AcknowledgeAlarm { alarm: lviv_lost() } => [Supervisor, Operator, Admin];
    C::Duty(Y::ShelveAlarm { .. }) =>
        Y::ShelveAlarm { alarm: lviv_lost(), duration: Millis::hours(1) }
        => [Supervisor, Operator, Admin];
    C::Duty(Y::RaiseAlarm { .. }) =>
        Y::RaiseAlarm { alarm: lviv_lost(), text: label("x"), critical: true } => [Node];
    C::Duty(Y::ClearAlarm { .. }) => Y::ClearAlarm { alarm: lviv_lost() } => [Node];

    // Admins: membership and identities.
    C::Site(S::AddNode { .. }) => S::AddNode { site: lviv() } => [Admin];
    C::Site(S::IssueToken { .. }) => S::IssueToken {
        hash: 1, site: lviv(), role: NodeRole::Voter, ttl: Millis::hours(1),
    } => [Admin];
    C::Site(S::IssueReplacementToken { .. }) => S::IssueReplacementToken {
        hash: 1, node: NodeId(3), ttl: Millis::hours(1),
    } => [Admin];
    C::Site(S::IssueSiteToken { .. }) => S::IssueSiteToken {
        hash: 1, site: lviv(), role: NodeRole::Voter, ttl: Millis::hours(1),
    } => [Admin];
    C::Site(S::RedeemSiteToken { .. }) => S::RedeemSiteToken {
        hash: 1, key: 2, incarnation: 3, address: Address::new("lviv:1").unwrap(), replaces: None,
    } => [Node];
    C::Site(S::AnnounceAddress { .. }) => S::AnnounceAddress {
        node: NodeId(3), address: Address::new("lviv:1").unwrap(),
    } => [Node];
    C::Site(S::RevokeToken { .. }) => S::RevokeToken { token: Seq(1) } => [Admin];
    C::Site(S::SetNodeRole { .. }) => S::SetNodeRole {
        node: NodeId(3), role: NodeRole::Learner, fewer: true, expected: None,
    } => [Admin];
    C::Site(S::RetireNode { .. }) => S::RetireNode {
        node: NodeId(3), fewer: true, expected: None,
    } => [Admin];
    C::Site(S::KeepNode { .. }) =>
        S::KeepNode { node: NodeId(3), expected: None } => [Admin];
    C::Site(S::MoveNode { .. }) => S::MoveNode {
        node: NodeId(3), address: Address::new("lviv:1").unwrap(), expected: None,
    } => [Admin];
    C::Site(S::RedeemToken { .. }) => S::RedeemToken {
        hash: 1, key: 2, incarnation: 3, address: Address::new("lviv:1").unwrap(),
    } => [Node];
    C::Site(S::RemoveNode { .. }) => S::RemoveNode { node: NodeId(3) } => [Node];
    C::Site(S::Delete { .. }) => S::Delete { site: lviv(), expected: None } => [Admin];
    C::Identity(I::Issue { .. }) => I::Issue {
        principal: principal("x"), serial: 1, expires: at(9_999), instead: false, expected: None,
    } => [Admin];
    C::Identity(I::PutSshKey { .. }) => I::PutSshKey {
        principal: principal("desk"), key: ssh_key(), name: label("laptop"), expires: None,
    } => [Admin];
    C::Identity(I::DeleteSshKey { .. }) => I::DeleteSshKey { key: ssh_key() } => [Admin];
    C::Identity(I::Invite { .. }) => I::Invite {
        principal: principal("desk"), invitation: PublicKey::of_invitation([7; 32]),
        expires: at(9_999),
    } => [Admin];
    C::Identity(I::UnbindSso { .. }) => I::UnbindSso { principal: principal("desk") } => [Admin];
    C::Identity(I::DeletePassword { .. }) =>
        I::DeletePassword { principal: principal("desk") } => [Admin];
    C::Identity(I::Vouch { .. }) => I::Vouch {
        principal: principal("desk"), roles: Roles::of(&[Viewer]), limits: Vec::new(),
        until: at(9_999),
    } => [Node];
    C::Identity(I::Renew { .. }) =>
        I::Renew { principal: principal("desk"), serial: 1, expires: at(9_999) } => [Node];
    C::Identity(I::Reactivate { .. }) =>
        I::Reactivate { principal: principal("desk"), expected: None } => [Admin];
    C::Identity(I::Revoke { .. }) =>
        I::Revoke { principal: principal("desk"), serial: None, expected: None } => [Admin];
    C::Config(G::PutPrincipal { .. }) => G::PutPrincipal {
        principal: principal("x"), roles: Roles::of(&USER_ROLES), site: None, expected: None,
    } => [Admin];
    C::Config(G::PutScope { .. }) => G::PutScope {
        principal: principal("desk"), scope: Scope::default(), expected: None,
    } => [Admin];
    C::Config(G::DeletePrincipal { .. }) =>
        G::DeletePrincipal { principal: principal("desk"), expected: None } => [Admin];
    C::Config(G::PutSettings { .. }) =>
        G::PutSettings { settings: Settings::default(), expected: None } => [Admin];
    C::Config(G::PutRetention { .. }) =>
        G::PutRetention { keep: Retention::default(), expected: None } => [Admin];
    C::Config(G::PutProvider { .. }) => G::PutProvider { provider: None, expected: None } => [Admin];
    C::Config(G::PutCustomerAttributes { .. }) =>
        G::PutCustomerAttributes { attributes: vec![], expected: None } => [Admin];
    C::Config(G::PutTimetable { of: None, .. }) =>
        G::PutTimetable { of: None, rules: None } => [Admin];
    C::Config(G::PutTimetable { of: Some(_), .. }) => G::PutTimetable {
        of: Some(CalendarId::new("office").unwrap()), rules: None,
    } => [Supervisor];
    C::Config(G::Put(Put { object: Object::Site(_), .. })) =>
        Put::new(WholeSite::from(SiteConfig::new(site("odesa"), label("Odesa")))) =>
            [Operator, Admin];
    C::Config(G::Put(Put { object: Object::Principal(_) | Object::Settings(_), .. })) =>
        Put::new(WholePrincipal {
            id: principal("x"), roles: Roles::of(&USER_ROLES), site: None, scope: Scope::default(),
            options: PrincipalOptions::default(),
        }) => [Admin];
    C::Config(G::Put(_)) => Put::new(WholeQueue::from(queue_config("new"))) => [Supervisor];
    C::Config(G::PutPhone { .. }) =>
        G::PutPhone { agent: anna(), phone: None, expected: None } => [Supervisor];
    C::Config(G::PutTeams { .. }) =>
        G::PutTeams { agent: anna(), teams: vec![], expected: None } => [Supervisor];
    C::Config(G::PutChoice { .. }) =>
        G::PutChoice { config: break_reason("lunch"), expected: None } => [Supervisor];
    C::Config(G::DeleteChoice { .. }) => G::DeleteChoice {
        list: CodeList::Breaks, choice: break_reason("lunch").id, expected: None,
    } => [Supervisor];
    C::Config(G::DeleteFlow { .. }) =>
        G::DeleteFlow { flow: crate::features::ivr::main_flow().id, expected: None } => [Supervisor];
    C::Config(G::PutRecording { .. }) =>
        G::PutRecording { queue: billing(), rules: None, expected: None } => [Supervisor];
    C::Config(G::PutCallbacks { .. }) => G::PutCallbacks {
        queue: billing(), rules: CallbackRules::default(), expected: None,
    } => [Supervisor];
    C::Config(G::PutCard { rules: ScreenPopRules { page: None, look_up: None }, .. }) => G::PutCard {
        queue: billing(), rules: ScreenPopRules::default(), expected: None,
    } => [Supervisor];
    C::Config(G::PutCard { rules: ScreenPopRules { page: Some(_), .. }, .. }) => G::PutCard {
        queue: billing(), rules: ScreenPopRules { page: Some(page()), look_up: None }, expected: None,
    } => [Admin];
    C::Config(G::PutCard { rules: ScreenPopRules { look_up: Some(_), .. }, .. }) => G::PutCard {
        queue: billing(), rules: ScreenPopRules { page: None, look_up: Some(look_up()) }, expected: None,
    } => [Admin];
    C::Config(G::PutWebhook { .. }) => G::PutWebhook {
        config: webhook("crm"), secret: None, expected: None,
    } => [Admin];
    C::Config(G::ReplayWebhook { .. }) => G::ReplayWebhook { webhook: webhook("crm").id } => [Admin];
    C::Config(G::DeleteWebhook { .. }) =>
        G::DeleteWebhook { webhook: webhook("crm").id, expected: None } => [Admin];
    C::Config(G::ReportWebhook { .. }) => G::ReportWebhook {
        webhook: webhook("crm").id, sender: label("web-kyiv 1"), progress: None,
    } => [Gateway];
}

/// Returns the name of a principal that has only this role.
fn principal_with(role: Role) -> &'static str {
    match role {
        Viewer => "has-viewer",
        Supervisor => "has-supervisor",
        Operator => "has-operator",
        Admin => "has-admin",
        Node => "node-2",
        Ingress => "has-ingress",
        Agent => "anna",
        Gateway => "has-gateway",
        Listener => "has-listener",
        Wallboard => "has-wallboard",
    }
}

fn scene() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    for role in [Viewer, Supervisor, Operator, Admin, Ingress, Gateway, Listener, Wallboard] {
        s.grant(principal_with(role), &[role], Some("kyiv"));
    }
    s
}

#[test]
fn every_command_requires_one_of_its_roles() {
    let s = scene();
    for command in samples() {
        for role in Role::ALL {
            let mut centre = s.centre.clone();
            let submission = Submission::new(principal(principal_with(role)), command.clone());
            let outcome = centre.apply(s.index + 1, LogTime(s.now), submission, &mut Vec::new());
            let refused = match outcome {
                Err(Rejection::NotPermitted { .. } | Rejection::AlreadyInitialised) => true,
                Ok(_) | Err(_) => false,
            };
            if !refused {
                centre.check_invariants().unwrap();
            }
            let is_allowed = allowed(&command).contains(&role);
            assert_eq!(!refused, is_allowed, "{role:?}: {command:?}");
        }
    }
}

#[test]
fn unknown_principal_is_denied_every_command() {
    let mut s = scene();
    for command in samples() {
        let refused = s.refused("nobody", command.clone()).code().to_string();
        assert!(["not-permitted", "already-initialised"].contains(&&*refused), "{command:?}");
    }
}

#[test]
fn rejection_names_required_roles() {
    let mut s = scene();
    let needed = Roles::of(&[Operator]);
    let refused = Rejection::NotPermitted { principal: "has-admin".into(), needed };
    assert_eq!(s.refused("has-admin", drain("lviv")), refused);
}

// -- Roles are state ------------------------------------------------------------------------------

#[test]
fn role_revocation_applies_to_next_command() {
    let mut s = scene();
    let delete = G::DeletePrincipal { principal: principal("has-operator"), expected: None };
    let answers = s.apply_entry(vec![
        Submission::new(principal("olena"), delete.into()),
        Submission::new(principal("has-operator"), drain("lviv").into()),
    ]);
    assert_eq!(answers[1].as_ref().unwrap_err().code(), "not-permitted");
    assert_eq!(s.site_state("lviv"), "active");
}

#[test]
fn revoking_own_role_takes_effect() {
    let mut s = scene();
    let delete = |who: &str| G::DeletePrincipal { principal: principal(who), expected: None };
    s.apply_ok("has-admin", delete("has-admin"));
    assert_eq!(s.refused("has-admin", delete("has-operator")).code(), "not-permitted");
}

#[test]
fn deleted_agent_loses_agent_role() {
    let mut s = scene();
    s.log_out("anna");
    s.apply_ok("olena", G::DeleteAgent { agent: anna(), expected: None });
    let log_in = A::LogIn { agent: anna(), node: NODE };
    assert_eq!(s.refused("anna", log_in).code(), "not-permitted");
}

#[test]
fn node_and_agent_roles_cannot_be_granted_directly() {
    let mut s = scene();
    for role in [Node, Agent] {
        let roles = Roles::of(&[role]);
        let (principal, site) = (principal("petro"), None);
        let put = G::PutPrincipal { principal, roles, site, expected: None };
        assert_eq!(s.refused("olena", put).code(), "invalid-config");
    }
    let (principal, roles) = (principal("node-9"), Roles::of(&[Admin]));
    let put = G::PutPrincipal { principal, roles, site: None, expected: None };
    assert_eq!(s.refused("olena", put).code(), "reserved-name");
}

#[test]
fn node_principal_requires_canonical_number() {
    let mut s = scene();
    for other in ["node-01", "node-9", "node-", "node-1x"] {
        assert_eq!(s.refused(other, L::Tick).code(), "not-permitted", "{other}");
    }
}

#[test]
fn first_operator_has_all_human_roles() {
    let s = Scene::new();
    assert_eq!(s.centre.roles_of(&principal("olena")), Roles::of(&USER_ROLES));
}
