//! Sample commands for the codec tests.

use alloc::vec;
use alloc::vec::Vec;

use super::{
    Script, ScriptChoice, ScriptField, ScriptId, ScriptLink, ScriptObjection, ScriptStep,
    ScriptText,
};
use crate::command::{Command, ConfigCommand, Put};
use crate::config::WebUrl;
use crate::features::ivr::{AttributeName, StepId};
use crate::ids::{CampaignId, ChoiceId, QueueId, Revision};
use crate::level;
use crate::text::Label;

pub(super) fn commands() -> Vec<Command> {
    let (id, step) = (ScriptId::new("late").unwrap(), StepId::new("when").unwrap());
    let (name, say) = (Label::new("Late").unwrap(), ScriptText::new("When?").unwrap());
    let (next, end) = (Some(step.clone()), Some(name.clone()));
    let choice = ScriptChoice { id: ChoiceId::new("yes").unwrap(), name: name.clone(), next, end };
    let url = WebUrl::new("https://wiki.example/late").unwrap();
    let script = Script {
        id: id.clone(),
        name: name.clone(),
        queues: vec![QueueId::new("billing").unwrap()],
        campaigns: vec![CampaignId::new("debts").unwrap()],
        steps: vec![ScriptStep {
            id: step,
            say: say.clone(),
            field: Some(ScriptField::Date),
            is_optional: true,
            prefill: Some(AttributeName::new("due").unwrap()),
            choices: vec![choice],
            next: None,
            end: None,
            links: vec![ScriptLink { name: name.clone(), url }],
        }],
        objections: vec![ScriptObjection { name, say }],
    };
    vec![
        Put { rules: level::SCRIPTS, object: script.into(), expected: None }.into(),
        ConfigCommand::DeleteScript { script: id.clone(), expected: None }.into(),
        ConfigCommand::DeleteScript { script: id, expected: Some(Revision(3)) }.into(),
    ]
}
