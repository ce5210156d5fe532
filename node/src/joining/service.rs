//! The `Joining` service, which admits nodes that hold a valid token.

use std::sync::Arc;
use std::time::Duration;

use acd::Centre;
use acd::codec::node_role_to_stored;
use acd::command::{SiteCommand, Submission};
use acd::ids::{NodeId, PrincipalId};
use acd::members::JoinToken;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::text::{Address, is_loopback};
use acd::time::LogTime;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::join_response::Result as Outcome;
use proto::api::v1::joining_server::Joining;
use tonic::{Request, Response, Status};

use super::greeting::is_joiner_at;
use super::proof::verified_token_hash;
use super::rate_limit::RateLimit;
use super::token::fixed_bytes;
use crate::config::{Timing, is_address};
use crate::identity::{CertificateAuthority, ClusterId, SecretStore, SigningRequest};
use crate::node::Node;
use crate::peers::Peers;
use crate::raft::stored::member_to_stored;
use crate::submit::{Answer, COMMAND_DEADLINE};

pub(crate) const MESSAGE_BYTES_MAX: usize = 4 << 10;

/// Minimum interval between queries to the leader about join tokens that are invalid in the local
/// state, so that bogus tokens cost the cluster almost nothing. A lagging node catches up within
/// this time.
const LEADER_LOOKUP_INTERVAL: Duration = Duration::from_secs(1);

pub struct JoiningService<RT: AsyncRuntime> {
    node: Node<RT>,
    peers: Peers<RT>,
    secret_store: Arc<dyn SecretStore>,
    principal: PrincipalId,
    timing: Timing,
    /// Rate-limits queries to the leader about join tokens that are invalid in the local state.
    lookup_limit: RateLimit<RT>,
}

/// A well-formed join request.
struct Joiner {
    token_hash: u128,
    request: SigningRequest,
    address: Address,
    incarnation: u128,
    feature_level: u32,
}

impl Joiner {
    fn token<'a>(&self, centre: &'a Centre) -> Option<&'a JoinToken> {
        centre.token_for_joiner(self.token_hash, self.request.fingerprint(), self.incarnation)
    }
}

fn refusal(code: &str, message: impl Into<String>) -> api::JoinRefused {
    api::JoinRefused { code: code.to_owned(), message: message.into() }
}

/// Builds a response that tells a joining node to retry shortly, without revealing anything about
/// the cluster.
fn nowhere(reason: &str) -> Outcome {
    Outcome::Elsewhere(api::JoinElsewhere { why: reason.to_owned(), ..Default::default() })
}

fn refused(joiner: &Joiner, rejection: &Rejection) -> Outcome {
    tracing::info!(%rejection, address = %joiner.address.as_str(), "join request rejected");
    Outcome::Refused(refusal(rejection.code(), rejection.to_string()))
}

/// Validates a join token as the `RedeemToken` command would, without changing the state.
fn validate_token(centre: &Centre, joiner: &Joiner, now: LogTime) -> Result<(), Rejection> {
    let token = joiner.token(centre).ok_or(Rejection::TokenUnknown)?;
    match token.may_redeem(joiner.request.fingerprint(), joiner.incarnation, now)? {
        Some(node) if centre.node(node).is_none() => Err(Rejection::TokenUsed { node }),
        Some(_) | None => Ok(()),
    }
}

impl<RT: AsyncRuntime> JoiningService<RT> {
    /// Creates the service. `secret_store` provides the CA key if this node has it, `principal`
    /// submits the commands, and `timing` is the cluster-wide Raft timing.
    pub fn new(
        node: Node<RT>,
        peers: Peers<RT>,
        secret_store: Arc<dyn SecretStore>,
        principal: PrincipalId,
        timing: Timing,
    ) -> Self {
        Self {
            node,
            peers,
            secret_store,
            principal,
            timing,
            lookup_limit: RateLimit::new(LEADER_LOOKUP_INTERVAL),
        }
    }

    async fn handle_join(&self, request: api::JoinRequest) -> Outcome {
        let joiner = match self.parse_request(request) {
            Ok(joiner) => joiner,
            Err(rejection) => return Outcome::Refused(rejection),
        };
        if let Err(outcome) = self.check_token(&joiner).await {
            return outcome;
        }
        let version = self.node.state().view().centre().version();
        if joiner.feature_level < version {
            let words = format!(
                "the cluster is at feature level {version}, but the node supports up to level \
                 {}: install the version that the cluster runs",
                joiner.feature_level
            );
            return Outcome::Refused(refusal("join-too-old", words));
        }
        let command = match self.redemption(&joiner).await {
            Ok(command) => command,
            Err(outcome) => return outcome,
        };
        if let Err(why) = self.check_reachable(&joiner).await {
            let others = self.redirect(&why);
            return Outcome::Elsewhere(api::JoinElsewhere { unreachable: true, ..others });
        }
        let secret_store = self.secret_store.clone();
        let loaded = RT::spawn_blocking(move || secret_store.authority()).await;
        let Ok(loaded) = loaded else { return self.elsewhere("this node is shutting down") };
        let ca = match loaded {
            Ok(Some(ca)) => ca,
            Ok(None) => {
                let why = "this node does not hold the cluster's CA key";
                return self.elsewhere(why);
            }
            Err(error) => {
                tracing::error!(%error, "failed to read the CA key");
                return self.elsewhere("this node cannot read the CA key");
            }
        };
        let redeem = Submission::new(self.principal.clone(), command.into());
        match self.node.call(&redeem).await {
            Answer::Committed { reply: Reply::NodeAdded { node }, index } => {
                // Wait for the entry, since the response is built from this replica.
                let applied = self.node.state().wait_applied(index);
                if !matches!(RT::timeout(COMMAND_DEADLINE, applied).await, Ok(Ok(()))) {
                    return self.elsewhere("this node is shutting down");
                }
                self.issue_join_response(&ca, node, &joiner)
            }
            Answer::Committed { .. } => self.elsewhere("the cluster returned an unexpected reply"),
            Answer::Rejected { code, message, .. } => Outcome::Refused(refusal(&code, message)),
            Answer::Unavailable { message, .. } | Answer::Unknown { message } => {
                self.elsewhere(&message)
            }
        }
    }

    /// Validates the joining node's token, locally first, so that a bad token writes no log entry
    /// and usually costs other nodes nothing. A node without a valid token learns no addresses.
    #[expect(clippy::result_large_err, reason = "the error is the response to a rare request")]
    async fn check_token(&self, joiner: &Joiner) -> Result<(), Outcome> {
        let verdict = validate_token(self.node.state().view().centre(), joiner, self.node.now());
        let is_good = verdict.is_ok();
        match verdict {
            Ok(()) => {}
            // This node may be lagging: the token may be new, or the joiner may have redeemed it
            // before it expired.
            Err(Rejection::TokenUnknown | Rejection::TokenExpired { .. }) => {
                if !self.lookup_limit.try_acquire() {
                    return Err(nowhere(
                        "the token has not been replicated to this node yet; try again shortly",
                    ));
                }
            }
            Err(rejection) => return Err(refused(joiner, &rejection)),
        }
        // Recheck after catching up, since the token may have been used meanwhile.
        let members = self.node.directory().all();
        match self.node.catch_up().await {
            Ok(view) => {
                let centre = view.centre();
                validate_token(centre, joiner, self.node.now())
                    .map_err(|no| refused(joiner, &no))?;
                // Wait for the bootstrap to finish, so that a joiner cannot take an initial
                // member's id.
                match members.iter().any(|(node, _)| *node > centre.last_node()) {
                    true => Err(nowhere("the cluster is still bootstrapping")),
                    false => Ok(()),
                }
            }
            Err(error) if !is_good => Err(nowhere(&error.to_string())),
            Err(error) => Err(self.elsewhere(&error.to_string())),
        }
    }

    /// Checks that this node can reach the joiner, which listens during its request. This avoids
    /// admitting an unreachable member.
    async fn check_reachable(&self, joiner: &Joiner) -> Result<(), String> {
        let is_member = {
            let view = self.node.state().view();
            joiner.token(view.centre()).is_none_or(|token| token.end.is_some())
        };
        if is_member {
            return Ok(());
        }
        let address = joiner.address.as_str();
        let own = self.node.directory().get(self.node.number());
        let why = match is_loopback(address) && own.is_some_and(|own| !is_loopback(&own.address)) {
            true => "this address refers to the local machine and is unreachable from other hosts"
                .to_owned(),
            false => match self.peers.connect(address).await {
                Ok(_) => return Ok(()),
                Err(error) => error.to_string(),
            },
        };
        tracing::info!(address, why, "join request rejected: the node is unreachable");
        Err(format!("cannot reach {address}: {why}"))
    }

    fn parse_request(&self, request: api::JoinRequest) -> Result<Joiner, api::JoinRefused> {
        let token_hash = verified_token_hash(&request);
        let api::JoinRequest {
            cluster,
            signing_request,
            address,
            incarnation,
            rules: feature_level,
            ..
        } = request;
        let own = self.node.directory().own_identity().cluster;
        if fixed_bytes(&cluster).map(u128::from_be_bytes) != Some(own) {
            let message = format!("the token was not issued by cluster {}", ClusterId(own));
            return Err(refusal("join-other-cluster", message));
        }
        let malformed = |message: &str| refusal("join-malformed", message);
        let token_hash =
            token_hash.ok_or_else(|| malformed("the request is not signed with a token key"))?;
        let incarnation = fixed_bytes(&incarnation).map(u128::from_be_bytes);
        let incarnation =
            incarnation.ok_or_else(|| malformed("the disk id must be 16 bytes long"))?;
        let request = SigningRequest::parse(&signing_request)
            .map_err(|error| malformed(&format!("invalid signing request: {error}")))?;
        let address = Some(address).filter(|address| is_address(address, false));
        let address = address.and_then(|address| Address::new(&address).ok());
        let address =
            address.ok_or_else(|| malformed("the node's address is not in host:port form"))?;
        Ok(Joiner { token_hash, request, address, incarnation, feature_level })
    }

    /// Returns the command that admits the joiner.
    ///
    /// Rejects a joiner that has another member's address, unless its token replaces that member. A
    /// site token does so only if the member is down and the address leads to the joiner.
    #[expect(clippy::result_large_err, reason = "the error is the response to a rare request")]
    async fn redemption(&self, joiner: &Joiner) -> Result<SiteCommand, Outcome> {
        let (hash, key) = (joiner.token_hash, joiner.request.fingerprint());
        let (incarnation, address) = (joiner.incarnation, joiner.address.clone());
        let (is_site_token, occupant, is_replaceable) = {
            let view = self.node.state().view();
            let centre = view.centre();
            let occupant = self.address_occupant(centre, joiner);
            let token = joiner.token(centre).filter(|token| centre.is_site_token(token.id));
            let is_replaceable = token
                .zip(occupant)
                .is_some_and(|(token, node)| centre.can_replace(token, node, &address));
            (token.is_some(), occupant, is_replaceable)
        };
        if let Some(node) = occupant {
            let taken = Rejection::AddressTaken { node };
            if !is_replaceable {
                return Err(refused(joiner, &taken));
            }
            if !is_joiner_at(&self.peers, address.as_str(), key).await {
                // In a partial partition, another node may reach the joiner.
                let others = self.redirect(&taken.to_string());
                return Err(Outcome::Elsewhere(api::JoinElsewhere { unreachable: true, ..others }));
            }
            if !self.node.peer_probes().is_down(node.0) {
                return Err(self.elsewhere(&taken.to_string()));
            }
        }
        Ok(match is_site_token {
            true => {
                SiteCommand::RedeemSiteToken { hash, key, incarnation, address, replaces: occupant }
            }
            false => SiteCommand::RedeemToken { hash, key, incarnation, address },
        })
    }

    /// Returns the member that has the joiner's address, unless the token names it for replacement.
    /// Checks the Raft membership, since the state lacks the initial members' addresses.
    fn address_occupant(&self, centre: &Centre, joiner: &Joiner) -> Option<NodeId> {
        let leaving = |node| centre.node(NodeId(node)).is_none_or(|known| known.leaving);
        let replaced = joiner.token(centre).and_then(|token| centre.replaced_by_token(token.id));
        let mut all = self.node.directory().all().into_iter();
        let (node, _) = all.find(|(node, member)| {
            member.address == joiner.address.as_str()
                && member.incarnation != joiner.incarnation
                && !leaving(*node)
                && replaced != Some(NodeId(*node))
        })?;
        Some(NodeId(node))
    }

    fn issue_join_response(
        &self,
        ca: &CertificateAuthority,
        node: NodeId,
        joiner: &Joiner,
    ) -> Outcome {
        let certificate = match ca.certify_node(node, &joiner.request, self.node.wall_ms()) {
            Ok(certificate) => certificate,
            Err(error) => {
                tracing::error!(%error, "certificate signing failed");
                return self.elsewhere("certificate signing failed on this node");
            }
        };
        let view = self.node.state().view();
        let Some((known, site)) = view.centre().members().find(|(known, _)| known.id == node)
        else {
            return self.elsewhere("the node was removed while it was joining");
        };
        let Timing { rtt_ms, heartbeat_ms, election_ms: (shortest, longest) } = self.timing;
        let members = self.node.directory().all();
        Outcome::Joined(api::Joined {
            node: node.0,
            site: site.to_string(),
            role: node_role_to_stored(&known.role),
            certificate: certificate.to_vec().into(),
            authority: ca.certificate().to_vec().into(),
            timing: Some(api::RaftTiming {
                rtt_ms,
                heartbeat_ms,
                election_min_ms: shortest,
                election_max_ms: longest,
            }),
            members: members.iter().map(|(n, member)| member_to_stored(*n, member)).collect(),
        })
    }

    /// Redirects a joiner with a valid token to other nodes. Voters come first, since they hold the
    /// CA key.
    fn elsewhere(&self, reason: &str) -> Outcome {
        Outcome::Elsewhere(self.redirect(reason))
    }

    fn redirect(&self, why: &str) -> api::JoinElsewhere {
        let voters: Vec<_> = self.node.raft().voter_ids().collect();
        let (mut first, others): (Vec<_>, Vec<_>) = self
            .node
            .directory()
            .other_members()
            .into_iter()
            .partition(|(n, _)| voters.contains(n));
        first.extend(others);
        let addresses = first.into_iter().map(|(_, member)| member.address).take(5).collect();
        api::JoinElsewhere { addresses, why: why.to_owned(), unreachable: false }
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Joining for JoiningService<RT> {
    async fn join(
        &self,
        request: Request<api::JoinRequest>,
    ) -> Result<Response<api::JoinResponse>, Status> {
        let result = Some(self.handle_join(request.into_inner()).await);
        Ok(Response::new(api::JoinResponse { result }))
    }
}
