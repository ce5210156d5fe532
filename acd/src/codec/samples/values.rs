//! The ids, strings and numbers used in samples.

use alloc::vec;

use prost::Message;
use proto::stored::v1;

use crate::config::{Phone, PhoneName, PhoneNumber, Requirement, Requirements, SkillLevel};
use crate::ids::{
    AgentId, AlarmId, CalendarId, ContactId, OfferToken, PrincipalId, QueueId, Revision,
    SessionEpoch, SiteId, SkillId, TeamId,
};
use crate::scope::Scope;
use crate::ssh_key::PublicKey;
use crate::text::{Attributes, Label, Notes};
use crate::time::LogTime;

pub(crate) const TOKEN: OfferToken = OfferToken(300);
pub(crate) const EPOCH: SessionEpoch = SessionEpoch(41);
pub(crate) const TIMESTAMP: LogTime = LogTime(1_770_000_000_123);
pub(super) const EXPECTED_REVISION: Option<Revision> = Some(Revision(3));

pub(crate) fn queue() -> QueueId {
    QueueId::new("billing").unwrap()
}

pub(crate) fn agent() -> AgentId {
    AgentId::new("anna").unwrap()
}

pub(crate) fn site() -> SiteId {
    SiteId::new("kyiv").unwrap()
}

pub(super) fn skill() -> SkillId {
    SkillId::new("english").unwrap()
}

pub(crate) fn calendar() -> CalendarId {
    CalendarId::new("office-hours").unwrap()
}

pub(crate) fn principal() -> PrincipalId {
    PrincipalId::new("sip-edge.1").unwrap()
}

pub(crate) fn contact() -> ContactId {
    ContactId::new("Call:1@edge~7").unwrap()
}

pub(crate) fn phone() -> Phone {
    Phone { name: PhoneName::new("+380441234567").unwrap(), site: site() }
}

pub(crate) fn number() -> PhoneNumber {
    PhoneNumber::new("+380441234567").unwrap()
}

pub(crate) fn alarm() -> AlarmId {
    AlarmId::new("site-lost:lviv").unwrap()
}

pub(crate) fn label() -> Label {
    Label::new("Рахунки, 3-й поверх").unwrap()
}

pub(crate) fn notes() -> Notes {
    Notes::new("Картку заблоковано.\nПередзвонити о 15:00").unwrap()
}

pub(super) fn requirements() -> Requirements {
    let requirement = |skill: &str, level| Requirement {
        skill: SkillId::new(skill).unwrap(),
        level: SkillLevel::new(level).unwrap(),
    };
    Requirements::from([requirement("english", 7), requirement("stocks", 1)])
}

pub(super) fn attributes() -> Attributes {
    let item = |name: &str, value: &str| v1::Attribute { name: name.into(), value: value.into() };
    let items = vec![item("name", "Олена"), item("vip", "")];
    Attributes::new(&v1::Attributes { items }.encode_to_vec()).unwrap()
}

pub(crate) fn scope() -> Scope {
    let teams = vec![TeamId::new("night").unwrap()];
    Scope { teams, queues: vec![queue()], sites: vec![site()] }
}

pub(crate) fn ssh_key() -> PublicKey {
    PublicKey::new("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAA").unwrap()
}
