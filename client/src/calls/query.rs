//! Read-only queries, each mapped to its gRPC method.

use futures::future::BoxFuture;
use proto::api::v1 as api;
use proto::api::v1::history_client::HistoryClient;
use proto::api::v1::identities_client::IdentitiesClient;
use proto::api::v1::reads_client::ReadsClient;
use proto::api::v1::seat_client::SeatClient;
use proto::api::v1::sign_in_client::SignInClient;
use tonic::transport::Channel;

use crate::connection::error::ClientError;
use crate::connection::{ANSWER_BYTES_MAX, Client};
use crate::secrets::bearer::{Bearer, on_behalf_of};

/// A read-only query.
pub trait Question {
    /// The response type.
    type Answer;

    /// Sends the query to each node in turn, on behalf of `owner` if given.
    fn put(
        self,
        client: &Client,
        owner: Option<&Bearer>,
    ) -> impl Future<Output = Result<Self::Answer, ClientError>> + Send;
}

impl Client {
    /// Sends a query to each node in turn until one returns a current response, like
    /// [`read_fresh`](Self::read_fresh). For a response type without freshness, the first response
    /// is returned.
    pub async fn ask<Q: Question>(&self, query: Q) -> Result<Q::Answer, ClientError> {
        query.put(self, None).await
    }

    /// Sends a query on behalf of `owner`, the holder of an API key or session. Otherwise like
    /// [`query`](Self::ask).
    #[doc(alias = "query_as")]
    pub async fn ask_for<Q: Question>(
        &self,
        owner: &Bearer,
        query: Q,
    ) -> Result<Q::Answer, ClientError> {
        query.put(self, Some(owner)).await
    }
}

/// Defines [`Question::put`] with a boxed future. An unboxed one would be compiled again, with its
/// retry loop, in every crate that awaits it.
macro_rules! boxed_put {
    (|$query:ident: $request:ty, $client:ident, $owner:ident| $body:block) => {
        async fn put(
            self,
            client: &$crate::Client,
            owner: Option<&$crate::Bearer>,
        ) -> Result<Self::Answer, $crate::ClientError> {
            #[inline(never)]
            fn send<'a>(
                $query: $request,
                $client: &'a $crate::Client,
                $owner: Option<&'a $crate::Bearer>,
            ) -> $crate::calls::query::BoxedAnswer<'a, $request> {
                Box::pin(async move $body)
            }
            send(self, client, owner).await
        }
    };
}
pub(crate) use boxed_put;

/// The pending response to a query of type `Q`.
pub(crate) type BoxedAnswer<'a, Q> = BoxFuture<'a, Result<<Q as Question>::Answer, ClientError>>;

/// Implements [`Question`] for groups of methods. Each group names the gRPC client, the [`Client`]
/// method that sets the deadline policy, and the one that sends the query.
macro_rules! questions {
    ($($client:ident, $prepare:ident, $read:ident { $($method:ident($question:ident) -> $answer:ident,)+ })+) => {
        $($(impl Question for api::$question {
            type Answer = api::$answer;

            $crate::calls::query::boxed_put!(|query: api::$question, client, owner| {
                let ask = |channel: Channel| {
                    let node = $client::new(channel);
                    let request = on_behalf_of(owner, query.clone());
                    async move {
                        node.max_decoding_message_size(ANSWER_BYTES_MAX).$method(request).await
                    }
                };
                client.$prepare().$read(ask).await
            });
        })+)+
    };
}

questions! {
    ReadsClient, clone, read_fresh {
        explain_contact(ExplainContactRequest) -> ExplainContactResponse,
        get_agent(GetAgentRequest) -> GetAgentResponse,
        get_cluster(GetClusterRequest) -> GetClusterResponse,
        get_contact(GetContactRequest) -> GetContactResponse,
        get_drill(GetDrillRequest) -> GetDrillResponse,
        get_site_impact(GetSiteImpactRequest) -> GetSiteImpactResponse,
        list_agents(ListAgentsRequest) -> ListAgentsResponse,
        list_contacts(ListContactsRequest) -> ListContactsResponse,
        list_drills(ListDrillsRequest) -> ListDrillsResponse,
        list_erasures(ListErasuresRequest) -> ListErasuresResponse,
        list_queues(ListQueuesRequest) -> ListQueuesResponse,
        list_webhooks(ListWebhooksRequest) -> ListWebhooksResponse,
    }
    ReadsClient, for_long_query, read_fresh {
        get_report(GetReportRequest) -> GetReportResponse,
        list_agent_states(ListAgentStatesRequest) -> ListAgentStatesResponse,
        list_audit(ListAuditRequest) -> ListAuditResponse,
        list_records(ListRecordsRequest) -> ListRecordsResponse,
        preview(PreviewRequest) -> PreviewResponse,
    }
    IdentitiesClient, clone, read_fresh {
        list(ListIdentitiesRequest) -> ListIdentitiesResponse,
    }
    ReadsClient, clone, read {
        get_rules(GetRulesRequest) -> GetRulesResponse,
    }
    HistoryClient, for_long_query, read {
        get_screen(GetScreenRequest) -> GetScreenResponse,
    }
    SeatClient, clone, read {
        get_card(GetCardRequest) -> Card,
        get_names(GetNamesRequest) -> Names,
        list_canned_replies(ListCannedRepliesRequest) -> CannedReplies,
        list_own_queues(ListOwnQueuesRequest) -> OwnQueues,
        list_targets(ListTargetsRequest) -> Targets,
    }
    SeatClient, for_long_query, read {
        find_contacts(FindContactsRequest) -> FoundContacts,
        get_day(GetDayRequest) -> Day,
        get_returned(GetReturnedRequest) -> Returned,
    }
    SignInClient, clone, read {
        get_person(GetPersonRequest) -> Person,
        get_provider(GetProviderRequest) -> GetProviderResponse,
    }
}
