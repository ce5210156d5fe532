//! The course of a call: announcements, ringing, transfers, callbacks and recording.

mod callback;
pub mod cross_site;
mod dial_plan;
mod dialled_numbers;
pub mod external_parties;
mod flow_destinations;
mod ivr;
mod one_call;
pub mod outbound;
mod outbound_gate;
mod outcomes;
mod pbx_features;
pub mod prompts;
pub mod recording;
mod rejections;
mod ring_all;
mod ringing;
mod transfer_workaround;
mod transfers;
mod voicemail;
