//! Bridges the carrier's early media to the agent.
//!
//! The two channels share a bridge of their own, which is not recorded and is no conversation.

use super::Call;
use super::pbx_state::ChannelAudio;
use crate::ari::{Bridge, Request};

pub(super) fn is_early_bridge(bridge: &Bridge) -> bool {
    bridge.id.starts_with("qc-early-")
}

impl Call {
    /// Handles a provisional response with audio on `channel`.
    pub fn on_early_media(&mut self, channel: &str) {
        let is_first = self.early_bridge.is_none() && self.customer.is_ringing_on(channel);
        let leg = self.leg.as_ref().filter(|leg| is_first && leg.is_on_line());
        let Some(agent) = leg.map(|leg| leg.channel.clone()) else { return };
        self.stop_audio(&agent, &ChannelAudio::Silence);
        let bridge = self.new_id("early");
        self.request(Request::create_bridge(&bridge));
        self.request(Request::hide_caller_id(&agent));
        self.request(Request::join(&bridge, &[channel, &agent]));
        self.early_bridge = Some(bridge);
    }

    /// Destroys the bridge once the customer has answered or the call has failed.
    pub(super) fn reconcile_early_media(&mut self) {
        if self.dialling_channel().is_none()
            && let Some(bridge) = self.early_bridge.take()
        {
            self.request(Request::destroy_bridge(&bridge));
        }
    }
}
