//! Details of the selected alarm: its meaning, first step, owner and handover note.

use cli::commands::acknowledged_text;
use i18n::tr;

use crate::components::rich_text::{RichText, rich};
use crate::components::theme::Tone;
use crate::components::wrap::wrap_paragraph;
use crate::data::dashboard::Dashboard;
use crate::state::advice::{meaning, recommended_command};
use crate::state::model::Model;

/// Returns the lines for alarm `id` in an area of the given size. The meaning gets the rows that the
/// command and the owner leave.
pub(crate) fn lines(
    model: &Model,
    dashboard: &Dashboard,
    id: Option<&str>,
    (width, height): (u16, u16),
) -> Vec<RichText> {
    let Some(alarm) = dashboard.alarms.iter().find(|alarm| Some(&*alarm.id) == id) else {
        return Vec::new();
    };
    let keyed = |key: &'static str, text: &str, tone: Tone| {
        let lines = wrap_paragraph(text, width.saturating_sub(3), tone).into_iter().enumerate();
        lines.map(move |(at, line)| rich(if at == 0 { key } else { "   " }, Tone::Key).then(line))
    };
    let command = recommended_command(model, &alarm.id).map(|command| command.replace(" _", " …"));
    let mut actions: Vec<_> =
        command.iter().flat_map(|command| keyed("d  ", command, Tone::Title)).collect();
    let owner = match &alarm.acknowledged_by {
        Some(by) => acknowledged_text(by, alarm.acknowledged_since_ms, dashboard.now_ms(model.now)),
        None => tr!("console-alarm-not-acknowledged").into(),
    };
    let note = alarm.note.as_ref().map(|note| format!(": {note}")).unwrap_or_default();
    actions.extend(keyed("a  ", &(owner + &note), Tone::Plain));
    let room = usize::from(height).saturating_sub(actions.len());
    let mut lines = wrap_paragraph(meaning(model, &alarm.id), width, Tone::Plain);
    lines.push(RichText::default());
    // One line of a longer explanation would only confuse.
    lines.truncate(if room < 2 { 0 } else { room });
    lines.extend(actions);
    lines
}
