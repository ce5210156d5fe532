//! Join tokens and their redemption by new nodes.

use crate::config::{SiteConfig, WholeSite};
use crate::event::Event;
use crate::ids::{NodeId, PrincipalId, Seq, SiteId};
use crate::members::{IssuedToken, JoinToken, TokenEnd, TokenKind};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::site::{Node, NodeHome, NodeRole, Site};
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::{Address, Label};
use crate::time::Millis;
use crate::{level, limits};

use crate::apply::{Outcome, unknown_object};

/// A new node that redeems a join token.
pub(crate) struct JoiningNode {
    /// The first 16 bytes of the SHA-256 of the node's public key.
    pub key: u128,
    /// Random id of the node's disk, regenerated each time the disk is initialised.
    pub incarnation: u128,
    /// The `host:port` at which peers reach the node.
    pub address: Address,
}

impl Centre {
    /// Returns the member that a node joining with `token` replaces, or `None` if the token is not
    /// a replacement token.
    pub fn replaced_by_token(&self, token: Seq) -> Option<NodeId> {
        self.tokens.get(&token)?.replaces()
    }

    /// Returns whether `token` is a site token, which stays open when it is redeemed.
    pub fn is_site_token(&self, token: Seq) -> bool {
        self.tokens.get(&token).is_some_and(|issued| issued.kind == TokenKind::Site)
    }

    /// Returns the join token with `hash`. If the node with this key and disk has already redeemed
    /// a site token, returns the record of that redemption instead.
    pub fn token_for_joiner(&self, hash: u128, key: u128, incarnation: u128) -> Option<&JoinToken> {
        let with_hash = || self.tokens().filter(|token| token.hash == hash);
        let is_redeemed = |token: &&JoinToken| {
            matches!(token.may_redeem(key, incarnation, self.clocks.now), Ok(Some(_)))
        };
        with_hash().find(is_redeemed).or_else(|| with_hash().next())
    }

    /// Returns the member that joined with a replacement token for `node`, unless it is being
    /// retired itself.
    pub fn successor_of(&self, node: NodeId) -> Option<NodeId> {
        let tokens = self.tokens.values().rev().filter(|issued| issued.replaces() == Some(node));
        let mut joined = tokens.filter_map(|issued| match issued.token.end {
            Some(TokenEnd::Used { node, .. }) => self.nodes.get(&node),
            _ => None,
        });
        joined.find(|member| !member.leaving).map(|member| member.id)
    }

    pub(crate) fn issue_replacement_token(
        &mut self,
        issuer: &PrincipalId,
        hash: u128,
        node: NodeId,
        ttl: Millis,
    ) -> Outcome {
        let site = self.sites.get(self.find_node_site(node)?).id().clone();
        let Node { role, leaving, .. } = self.nodes[&node];
        if leaving && self.successor_of(node).is_some() {
            return Err(Rejection::NodeLeaving { node });
        }
        self.issue_token(issuer, hash, site, role, ttl, TokenKind::Replacement(node))
    }

    pub(crate) fn issue_token(
        &mut self,
        issuer: &PrincipalId,
        hash: u128,
        site: SiteId,
        role: NodeRole,
        ttl: Millis,
        kind: TokenKind,
    ) -> Outcome {
        let Millis(max) = match kind {
            TokenKind::Site => limits::SITE_TOKEN_TTL_MAX,
            TokenKind::SingleUse | TokenKind::Replacement(_) => limits::TOKEN_TTL_MAX,
        };
        let least = Millis::seconds(1).0;
        if !(least..=max).contains(&ttl.0) {
            let what = "ms for which a token is good";
            return Err(Rejection::OutOfRange { what, value: ttl.0, min: least, max });
        }
        if self.tokens().any(|token| token.hash == hash) {
            return Err(Rejection::TokenKnown);
        }
        let now = self.clocks.now;
        let open = self.tokens().filter(|token| token.is_open(now)).count();
        if open >= limits::TOKENS_OPEN_MAX {
            let max = limits::TOKENS_OPEN_MAX as u64;
            return Err(Rejection::LimitReached { what: "tokens that are open", max });
        }
        self.prune_join_tokens();
        let id = self.next_seq();
        let expires = now.plus(ttl);
        let token = JoinToken { id, hash, site, role, issued: now, expires, end: None };
        let has_issuer = kind != TokenKind::Site && self.supports_level(level::ACCOUNT_BINDING);
        let issuer = has_issuer.then(|| issuer.clone());
        self.tokens.insert(id, IssuedToken { token, kind, issuer });
        Ok(Reply::TokenIssued { token: id, expires })
    }

    /// Removes join tokens that were used, revoked or expired more than `limits::TOKEN_KEPT` ago.
    /// If too many unusable tokens remain, also removes the oldest of them.
    fn prune_join_tokens(&mut self) {
        let now = self.clocks.now;
        self.tokens.retain(|_, IssuedToken { token, .. }| {
            token.is_open(now) || now.since(token.ended_at(now)) <= limits::TOKEN_KEPT
        });
        let ended = self.tokens().filter(|token| !token.is_open(now)).count();
        for _ in limits::TOKENS_ENDED_KEPT..ended {
            let first = self.tokens().find(|token| !token.is_open(now)).map(|t| t.id);
            if let Some(first) = first {
                self.tokens.remove(&first);
            }
        }
    }

    pub(crate) fn revoke_token(&mut self, id: Seq) -> Outcome {
        let at = self.clocks.now;
        let Some(IssuedToken { token, .. }) = self.tokens.get_mut(&id) else {
            return Err(unknown_object("token", &alloc::format!("{}", id.0)));
        };
        match token.end {
            None => {
                token.end = Some(TokenEnd::Revoked { at });
                self.events.push(Event::TokenEnded { token: id });
                Ok(Reply::Done)
            }
            Some(TokenEnd::Revoked { .. }) => Ok(Reply::Done),
            // An operator revoking a leaked token must learn that it was used.
            Some(TokenEnd::Used { node, .. }) => Err(Rejection::TokenUsed { node }),
        }
    }

    /// Admits a node. `lost` is the member that the node replaces if its token is a site token.
    pub(crate) fn redeem_token(
        &mut self,
        hash: u128,
        joiner: JoiningNode,
        lost: Option<NodeId>,
    ) -> Outcome {
        let JoiningNode { key, incarnation, address } = joiner;
        let token = self.token_for_joiner(hash, key, incarnation);
        let token = token.ok_or(Rejection::TokenUnknown)?;
        if let Some(node) = token.may_redeem(key, incarnation, self.clocks.now)? {
            // A node id is never reused, not even for the same node.
            return match self.nodes.contains_key(&node) {
                true => Ok(Reply::NodeAdded { node }),
                false => Err(Rejection::TokenUsed { node }),
            };
        }
        if self.nodes.len() >= limits::NODES_MAX {
            let max = limits::NODES_MAX as u64;
            return Err(Rejection::LimitReached { what: "nodes", max });
        }
        let replaced = match lost.filter(|_| self.is_site_token(token.id)) {
            Some(node) if self.can_replace(token, node, &address) => Some(node),
            Some(node) => return Err(Rejection::AddressTaken { node }),
            None => self.replaced_by_token(token.id),
        };
        if let Some(node) = self.node_at(&address).filter(|node| Some(*node) != replaced) {
            return Err(Rejection::AddressTaken { node });
        }
        // The role may have changed since the token was issued. Taking the current one keeps the
        // number of voters.
        let old = replaced.and_then(|node| self.nodes.get(&node));
        let role = old.map_or(token.role, |old| old.role);
        let to_retire = old.filter(|old| !old.leaving).map(|old| old.id);
        let mut token = token.clone();
        let site = self.site_to_join(token.site.clone(), role)?;
        if let Some(old) = to_retire {
            self.begin_retirement(old);
        }
        let joined = self.clocks.now;
        let home = NodeHome { address, incarnation, joined };
        let node = self.create_node(site, role, Some(home));
        token.end = Some(TokenEnd::Used { node, key, incarnation, at: joined });
        let kind = replaced.map_or(TokenKind::SingleUse, TokenKind::Replacement);
        if self.is_site_token(token.id) {
            let token = JoinToken { id: self.next_seq(), role, issued: joined, ..token };
            self.tokens.insert(token.id, IssuedToken { token, kind, issuer: None });
            self.prune_join_tokens();
        } else {
            self.events.push(Event::TokenEnded { token: token.id });
            self.tokens.insert(token.id, IssuedToken { token, kind, issuer: None });
        }
        if let Some(old) = replaced {
            // Only one machine may take the member's place.
            self.revoke_open_tokens(|issued| issued.replaces() == Some(old));
        }
        Ok(Reply::NodeAdded { node })
    }

    /// Returns whether a site token permits a node at `address` to replace the member `node`.
    ///
    /// A learner's token cannot replace a voter, which would give its holder the CA key. The state
    /// lacks the addresses of initial members, so the sender checks those against Raft.
    pub fn can_replace(&self, token: &JoinToken, node: NodeId, address: &Address) -> bool {
        self.nodes.get(&node).is_some_and(|old| {
            *self.sites.get(old.site).id() == token.site
                && old.address().is_none_or(|known| known == address)
                && (token.role.votes() || !old.role.votes())
        })
    }

    /// Revokes the unused join tokens of an admin who has lost that role, or all access.
    pub(crate) fn revoke_tokens_of_issuer(&mut self, issuer: &PrincipalId) {
        self.revoke_open_tokens(|issued| issued.issuer.as_ref() == Some(issuer));
    }

    /// Revokes the join tokens of a deleted site, which would otherwise recreate it.
    pub(crate) fn revoke_tokens_of_site(&mut self, site: &SiteId) {
        if self.supports_level(level::ACCOUNT_BINDING) {
            self.revoke_open_tokens(|issued| issued.token.site == *site);
        }
    }

    fn revoke_open_tokens(&mut self, is_affected: impl Fn(&IssuedToken) -> bool) {
        let at = self.clocks.now;
        for issued in self.tokens.values_mut() {
            if issued.token.is_open(at) && is_affected(issued) {
                issued.token.end = Some(TokenEnd::Revoked { at });
                self.events.push(Event::TokenEnded { token: issued.token.id });
            }
        }
    }

    /// Returns the cluster member whose peer address is `address`, ignoring members that are
    /// leaving the cluster.
    pub(crate) fn node_at(&self, address: &Address) -> Option<NodeId> {
        let has_address = |node: &&Node| !node.leaving && node.address() == Some(address);
        self.nodes.values().find(has_address).map(|node| node.id)
    }

    /// Returns the site of a joining node, creating the site if needed.
    ///
    /// A new witness site gets the lowest leader priority. Any other new site enables island mode
    /// if an existing site does.
    pub(crate) fn site_to_join(
        &mut self,
        id: SiteId,
        role: NodeRole,
    ) -> Result<Slot<Site>, Rejection> {
        if let Ok(slot) = self.find_site(&id) {
            return Ok(slot);
        }
        // Every slug is a valid label.
        let mut config = SiteConfig::new(id.clone(), Label::new(id.as_str())?);
        if role == NodeRole::Witness {
            config.leader_priority = 0;
        }
        let mut site = WholeSite::from(config);
        let others = self.sites.iter().filter_map(|site| site.options.island);
        site.options.island = others.min().filter(|_| role != NodeRole::Witness);
        self.put_site(self.feature_level, site, None)?;
        self.find_site(&id)
    }
}
