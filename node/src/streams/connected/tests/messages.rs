//! Helpers that render queued messages as text.

use std::collections::VecDeque;

use super::*;

/// Drains a desktop's outbox as text.
pub(super) fn drain_desktop(outbox: &Outbox<DesktopEvent>) -> Vec<String> {
    let mut all = Vec::new();
    while let Some(next) = outbox.next().now_or_never() {
        let event = match next {
            OutboxItem::Message(event) | OutboxItem::Last(event) => event.event.unwrap(),
            OutboxItem::Failed(status) => {
                all.push(format!("{:?}", status.code()));
                continue;
            }
            OutboxItem::Response(number, _) => panic!("answered {number}"),
        };
        use desktop_event::Event as E;
        all.push(match event {
            E::Opened(opened) => {
                let items: VecDeque<_> =
                    opened.items.iter().map(|item| format!(" {}", item.contact)).collect();
                format!("opened{}", items.into_iter().collect::<String>())
            }
            E::Changed(item) => format!("{} {:?}", item.contact, item.stage()),
            E::Gone(gone) => format!("{} gone", gone.contact),
            E::Standing(state) => {
                let stored = state.presence.unwrap().presence.unwrap();
                match stored {
                    stored::presence::Presence::Ready(_) => "ready".into(),
                    stored::presence::Presence::NotReady(_) => "not ready".into(),
                    other => format!("{other:?}"),
                }
            }
            E::Ended(ended) => format!("{:?}", ended.why()),
            E::Section(section) => format!("section {}", section.name),
            E::Answered(answered) => panic!("{answered:?}"),
        });
    }
    all
}

/// Drains an ingress's outbox as text.
pub(super) fn drain_ingress(outbox: &Outbox<IngressEvent>) -> Vec<String> {
    let mut all = Vec::new();
    while let Some(next) = outbox.next().now_or_never() {
        let event = match next {
            OutboxItem::Message(event) | OutboxItem::Last(event) => event.event.unwrap(),
            OutboxItem::Failed(status) => {
                all.push(format!("{:?}", status.code()));
                continue;
            }
            OutboxItem::Response(number, _) => panic!("answered {number}"),
        };
        all.push(match event {
            ingress_event::Event::Happened(happened) => {
                let what = format!("{:?}", happened.event.unwrap());
                let what = what.split(['(', ' ']).next().unwrap().to_owned();
                format!("{} {what}", happened.contact)
            }
            ingress_event::Event::Compacted(_) => "compacted".into(),
            other => panic!("{other:?}"),
        });
    }
    all
}
