//! Clients of the systems upstream of a gateway: the cluster's nodes, and external HTTP servers
//! such as CRMs. The Asterisk connector and the HTTP API share them.
//!
//! | module | purpose |
//! |---|---|
//! | [`discovery`], [`side`] | which nodes to call: the cluster's, or an island's during a partition |
//! | [`channels`] | the cluster's channels, and the other gateways' addresses |
//! | [`outbound`] | signed HTTP requests to CRMs and webhook receivers |
//! | [`crm`] | CRM lookups and screen pops |
//! | [`contact`], [`numbers`] | the contact attributes and telephone numbers that these systems exchange |
//! | [`originals`] | the full mails and files that stay in a mailbox or messenger |
//! | [`service_health`] | the state of each external service, which the gateway reports to the cluster |
//! | [`softphone`] | the SIP user by which Asterisk addresses a browser softphone |

pub mod channels;
pub mod contact;
pub mod crm;
pub mod discovery;
pub mod numbers;
pub mod originals;
pub mod outbound;
pub mod service_health;
pub mod side;
pub mod softphone;
