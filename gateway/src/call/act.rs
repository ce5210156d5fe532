//! What a call asks for, and what it waits for.

use std::time::Duration;

use proto::stored::v1::contact_command::Command;
use proto::stored::v1::work_command::Command as WorkCommand;

#[cfg(doc)]
use super::Call;
use super::{Arrival, Part};
use crate::ari::Request;

/// An action that a call asks for.
#[derive(Clone, Debug, PartialEq)]
pub enum Act {
    /// Send a request to Asterisk, and its answer to [`Call::answered`].
    Ask(Request, Asked),
    /// Send the cluster a command about the customer, and its outcome to [`Call::told`].
    Tell(Command),
    /// Send the cluster a command in the name of an agent who used the phone, and its outcome to
    /// [`Call::worked`].
    Work(WorkCommand),
    /// Call [`Call::woke`] after this time.
    Wake(Duration, Alarm),
    /// Tell the phone on this line that its transfer succeeded. The phone then hangs up by itself.
    TellPassedOn(String),
    /// Deliver events of this channel to this call.
    Own(String),
    /// Deliver events of this contact to this call: it is a question to a colleague.
    OwnContact(String),
    /// Look up the customer's place and the expected wait, for [`Call::announce`].
    LookUpEstimate,
    /// Ask whether to call the customer for this offer, and at which number, for
    /// [`Call::found_number`] or [`Call::not_to_be_called`].
    LookUpNumber(u64),
    /// The agent of this offer has the customer, but no line here. Look up what was to become of the
    /// customer, for [`Call::found_alone`].
    LookUpAlone(u64),
    /// Ask Asterisk whether the phone on this line, the agent's or the customer's, has the other side
    /// on hold, for [`Call::found_phone_hold`].
    LookUpPhoneHold(String),
    /// Look up the outside number of this question, for [`Call::found_outsider`].
    LookUpOutsider(String),
    /// Only the customer and somebody outside are left in this bridge. When one hangs up, the other
    /// line ends, too.
    Pair {
        bridge: String,
        /// The two channels.
        lines: [String; 2],
    },
    /// Look up whether this part is recorded, for [`Call::ruled`].
    Record(Part),
    /// The recording with this name has ended.
    Recorded(String),
    /// Ask for the cluster's verdict on the contact: it may differ from this call's state.
    Claim,
    /// Forget the call, and enter its caller as a new contact.
    EnterAnew {
        /// The caller's channel.
        line: String,
        /// The call as it arrived.
        arrival: Arrival,
    },
    /// Tell the cluster that the agent's phone is in use: it has given up this conversation, which
    /// goes on.
    TalksOn,
    /// Forget the call: it is over.
    Forget,
}

/// The request whose answer a call waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Asked {
    /// No answer is needed: events also tell when something is gone.
    Nothing,
    /// Creates the line to the phone of this offer.
    Line(u64),
    /// Connects the two of this offer in a bridge.
    Joined(u64),
    /// Creates the line for a callback.
    Customer,
    /// Creates the line to the phone of the supervisor with this number.
    Listener(u32),
    /// Begins the recording of a conversation.
    Recording,
}

/// The reasons to wake a call. The call checks each one, as it may have moved on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Alarm {
    /// The cluster has not answered yet: the caller should hear something.
    Arriving,
    /// Time for an announcement. The count identifies it, so that an outdated alarm does nothing.
    Announce(u32),
    /// The phone of this offer should have started to ring.
    Silent(u64),
    /// The event that names the phone for this offer should have arrived.
    Unheard(u64),
    /// The cluster should have carried out the transfer of the phone that had this offer.
    PassedOn(u64),
    /// The phone that had this offer should have hung up, if it does not wait for the outcome of its
    /// transfer, which was refused.
    Refused(u64),
    /// The cluster should have said what follows the end of a conversation.
    Parted,
    /// Music should have ended for somebody in a conversation.
    Music,
    /// The agent's key should have ended, so that beeps may follow. The count of keys identifies it.
    Beep(u32),
}
