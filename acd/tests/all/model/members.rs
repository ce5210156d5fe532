//! Cluster membership.

use std::collections::BTreeMap;

use acd::config::SiteConfig;
use acd::event::{Event, ObjectKind};
use acd::ids::{NodeId, Revision, Seq, SiteId};
use acd::limits;
use acd::members::{JoinToken, TokenEnd};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::site::{NodeHome, NodeRole};
use acd::text::{Address, Label};
use acd::time::Millis;

use super::config::check_revision;
use super::entities::Node;
use super::{Model, Outcome, unknown_object};

impl Model {
    pub fn find_node(&self, node: NodeId) -> Result<&Node, Rejection> {
        self.nodes.get(&node).ok_or_else(|| unknown_object("node", &node.0.to_string()))
    }

    pub fn new_node(&mut self, site: &SiteId, role: NodeRole, home: Option<NodeHome>) -> NodeId {
        self.last_node += 1;
        self.members_revision += 1;
        let (node, site) = (NodeId(self.last_node), site.clone());
        self.events.push(Event::NodeAdded { node, site: site.clone(), role });
        let (leaving, moved_to) = (false, None);
        self.nodes.insert(node, Node { site, role, leaving, home, moved_to });
        node
    }

    pub fn lose_node(&mut self, node: NodeId) -> Result<(), Rejection> {
        self.find_node(node)?;
        self.events.push(Event::NodeLost { node });
        self.lose_sessions(|a| a.session.as_ref().is_some_and(|s| s.node == node));
        self.lose_streams(node);
        Ok(())
    }

    pub fn remove_node(&mut self, node: NodeId) -> Outcome {
        if !self.find_node(node)?.leaving && self.feature_level >= 2 {
            return Err(Rejection::NodeStays { node });
        }
        self.lose_node(node)?;
        self.nodes.remove(&node);
        self.members_revision += 1;
        self.events.push(Event::NodeRemoved { node });
        Ok(Reply::Done)
    }

    /// Returns the node, or a rejection if it may not host agent sessions and ingress streams.
    pub fn find_host(&self, node: NodeId) -> Result<&Node, Rejection> {
        let found = self.find_node(node)?;
        let why = match (found.leaving, found.role) {
            (true, _) => "it is being retired",
            (false, NodeRole::Witness) => "it is a witness",
            (false, NodeRole::Voter | NodeRole::Learner) => return Ok(found),
        };
        Err(Rejection::WrongNode { node, why })
    }

    // -- Tokens -----------------------------------------------------------------------------------

    fn open_tokens(&self) -> usize {
        self.tokens.iter().filter(|t| t.end.is_none() && t.expires > self.now).count()
    }

    pub fn issue_token(
        &mut self,
        hash: u128,
        site: SiteId,
        role: NodeRole,
        ttl: Millis,
    ) -> Outcome {
        let (min, max) = (1_000, Millis::days(7).0);
        if ttl.0 < min || ttl.0 > max {
            let what = "ms for which a token is good";
            return Err(Rejection::OutOfRange { what, value: ttl.0, min, max });
        }
        if self.tokens.iter().any(|token| token.hash == hash) {
            return Err(Rejection::TokenKnown);
        }
        if self.open_tokens() >= limits::TOKENS_OPEN_MAX {
            let max = limits::TOKENS_OPEN_MAX as u64;
            return Err(Rejection::LimitReached { what: "tokens that are open", max });
        }
        let now = self.now;
        self.tokens.retain(|token| {
            let over_since = match token.end {
                Some(TokenEnd::Used { at, .. } | TokenEnd::Revoked { at }) => at,
                None => token.expires,
            };
            now.since(over_since) <= limits::TOKEN_KEPT
        });
        while self.tokens.len() - self.open_tokens() > limits::TOKENS_ENDED_KEPT {
            let over = |t: &JoinToken| t.end.is_some() || t.expires <= now;
            let first = self.tokens.iter().position(over).expect("one token has expired");
            self.tokens.remove(first);
        }
        let id = Seq(self.next_seq());
        let expires = self.now.plus(ttl);
        self.tokens.push(JoinToken { id, hash, site, role, issued: now, expires, end: None });
        Ok(Reply::TokenIssued { token: id, expires })
    }

    pub fn issue_replacement_token(&mut self, hash: u128, node: NodeId, ttl: Millis) -> Outcome {
        let Node { site, role, leaving, .. } = self.find_node(node)?.clone();
        for token in self.tokens.iter().filter(|t| self.replacements.get(&t.id.0) == Some(&node)) {
            if let Some(TokenEnd::Used { node: successor, .. }) = token.end
                && leaving
                && self.nodes.get(&successor).is_some_and(|successor| !successor.leaving)
            {
                return Err(Rejection::NodeLeaving { node });
            }
        }
        let reply = self.issue_token(hash, site, role, ttl)?;
        self.replacements.insert(self.tokens.last().expect("just issued").id.0, node);
        Ok(reply)
    }

    pub fn revoke_token(&mut self, id: Seq) -> Outcome {
        let at = self.now;
        let found = self.tokens.iter_mut().find(|token| token.id == id);
        let token = found.ok_or_else(|| unknown_object("token", &id.0.to_string()))?;
        if let Some(TokenEnd::Used { node, .. }) = token.end {
            return Err(Rejection::TokenUsed { node });
        }
        if token.end.is_none() {
            token.end = Some(TokenEnd::Revoked { at });
            self.events.push(Event::TokenEnded { token: id });
        }
        Ok(Reply::Done)
    }

    pub fn revoke_tokens_where(&mut self, is_affected: impl Fn(&Self, &JoinToken) -> bool) {
        for token in self.tokens.clone() {
            if token.end.is_none() && token.expires > self.now && is_affected(self, &token) {
                self.revoke_token(token.id).expect("the token is open");
            }
        }
    }

    pub fn revoke_tokens_of(&mut self, issuer: &acd::ids::PrincipalId) {
        self.revoke_tokens_where(|model, token| {
            model.token_issuers.get(&token.id.0) == Some(issuer)
        });
    }

    pub fn redeem_token(
        &mut self,
        hash: u128,
        (key, incarnation): (u128, u128),
        address: Address,
    ) -> Outcome {
        let found = self.tokens.iter().position(|token| token.hash == hash);
        let at = found.ok_or(Rejection::TokenUnknown)?;
        let token = self.tokens[at].clone();
        match token.end {
            Some(TokenEnd::Used { node, key: k, incarnation: i, .. }) => {
                let is_member = self.nodes.contains_key(&node);
                let same = k == key && i == incarnation && is_member;
                let used = Rejection::TokenUsed { node };
                return if same { Ok(Reply::NodeAdded { node }) } else { Err(used) };
            }
            Some(TokenEnd::Revoked { .. }) => return Err(Rejection::TokenRevoked),
            None if self.now >= token.expires => {
                return Err(Rejection::TokenExpired { at: token.expires });
            }
            None => {}
        }
        if self.nodes.len() >= limits::NODES_MAX {
            let max = limits::NODES_MAX as u64;
            return Err(Rejection::LimitReached { what: "nodes", max });
        }
        let replaced = self.replacements.get(&token.id.0).copied();
        for (node, member) in &self.nodes {
            if !member.leaving && member.address() == Some(&address) && Some(*node) != replaced {
                return Err(Rejection::AddressTaken { node: *node });
            }
        }
        self.site_to_join(&token.site, token.role)?;
        let mut role = token.role;
        if let Some(node) = replaced
            && let Some(old) = self.nodes.get_mut(&node)
        {
            role = old.role;
            if !std::mem::replace(&mut old.leaving, true) {
                self.lose_node(node)?;
                self.events.push(Event::NodeLeaving { node });
            }
        }
        let joined = self.now;
        let home = NodeHome { address, incarnation, joined };
        let node = self.new_node(&token.site, role, Some(home));
        self.tokens[at].end = Some(TokenEnd::Used { node, key, incarnation, at: joined });
        self.events.push(Event::TokenEnded { token: token.id });
        for other in self.tokens.clone() {
            let is_rival =
                replaced.is_some() && self.replacements.get(&other.id.0) == replaced.as_ref();
            if is_rival && other.expires > joined && other.end.is_none() {
                self.revoke_token(other.id)?;
            }
        }
        Ok(Reply::NodeAdded { node })
    }

    fn site_to_join(&mut self, site: &SiteId, role: NodeRole) -> Result<(), Rejection> {
        if self.sites.contains_key(site) {
            return Ok(());
        }
        if self.sites.len() >= limits::SITES_MAX {
            let max = limits::SITES_MAX as u64;
            return Err(Rejection::LimitReached { what: "sites", max });
        }
        let name = Label::new(site.as_str()).expect("a slug is a valid label");
        let mut config = SiteConfig::new(site.clone(), name);
        if role == NodeRole::Witness {
            config.leader_priority = 0;
        }
        self.new_site(config);
        self.emit_revised(ObjectKind::Site, site.as_str(), 1).map(drop)
    }

    /// Applies a disaster recovery that starts a new cluster epoch with `node` as the only member.
    pub fn recover(
        &mut self,
        epoch: u64,
        node: NodeId,
        site: SiteId,
        home: NodeHome,
        new_authority: bool,
    ) -> Outcome {
        if self.recovery.map_or(1, |(epoch, _)| epoch) == epoch {
            return self.members_reply();
        }
        let was_there = self.nodes.contains_key(&node);
        if !was_there && node.0 != self.last_node + 1_001 {
            return Err(unknown_object("node", &node.0.to_string()));
        }
        self.site_to_join(&site, NodeRole::Voter)?;
        if self.feature_level >= 5 {
            self.last_seq += epoch % (1 << 40);
        }
        self.void_drill(node);
        for other in self.nodes.keys().copied().collect::<Vec<_>>() {
            self.lose_node(other)?;
            if other != node {
                self.nodes.remove(&other);
                self.events.push(Event::NodeRemoved { node: other });
            }
        }
        let now = self.now;
        for token in &mut self.tokens {
            if token.end.is_none() && token.expires > now {
                token.end = Some(TokenEnd::Revoked { at: now });
                self.events.push(Event::TokenEnded { token: token.id });
            }
        }
        self.elevations.clear();
        self.sign_ins.clear();
        self.invitations.clear();
        if new_authority {
            let keeps_revoked = self.feature_level >= 6;
            self.subjects.retain(|it| {
                let is_barred = it.unlisted.as_ref().map_or(!it.reactivated, |it| it.barred);
                keeps_revoked && it.certificates.is_empty() && is_barred
            });
        }
        let role = NodeRole::Voter;
        let (leaving, home, moved_to) = (false, Some(home), None);
        self.nodes.insert(node, Node { site: site.clone(), role, leaving, home, moved_to });
        self.events.push(if was_there {
            Event::NodeRoleChanged { node, role }
        } else {
            Event::NodeAdded { node, site, role }
        });
        self.last_node = (self.last_node + 1_000).max(node.0);
        self.members_revision += 1;
        self.recovery = Some((epoch, now));
        if self.feature_level < 2 {
            self.feature_level = 2;
            self.events.push(Event::VersionRaised { to: 2 });
        }
        self.members_reply()
    }

    // -- Node roles -------------------------------------------------------------------------------

    pub fn set_node_role(
        &mut self,
        node: NodeId,
        role: NodeRole,
        fewer: bool,
        expected: Option<Revision>,
    ) -> Outcome {
        self.find_node(node)?;
        self.check_no_simulated_failure()?;
        check_revision("members", expected, Some(self.members_revision))?;
        let member = self.nodes[&node].clone();
        if member.leaving {
            return Err(Rejection::NodeLeaving { node });
        }
        if member.role == role {
            return self.members_reply();
        }
        let changed = Node { role, ..member };
        self.check_voters(node, Some(&changed), fewer)?;
        self.nodes.insert(node, changed);
        if role == NodeRole::Witness {
            self.lose_node(node)?;
        }
        self.events.push(Event::NodeRoleChanged { node, role });
        self.members_revision += 1;
        self.members_reply()
    }

    pub fn retire_node(
        &mut self,
        node: NodeId,
        fewer: bool,
        expected: Option<Revision>,
    ) -> Outcome {
        self.find_node(node)?;
        self.check_no_simulated_failure()?;
        check_revision("members", expected, Some(self.members_revision))?;
        if self.nodes[&node].leaving {
            return self.members_reply();
        }
        self.check_voters(node, None, fewer)?;
        self.nodes.get_mut(&node).expect("found").leaving = true;
        self.lose_node(node)?;
        self.events.push(Event::NodeLeaving { node });
        self.members_revision += 1;
        self.members_reply()
    }

    pub fn keep_node(&mut self, node: NodeId, expected: Option<Revision>) -> Outcome {
        let member = self.find_node(node)?.clone();
        self.check_no_simulated_failure()?;
        check_revision("members", expected, Some(self.members_revision))?;
        if !member.leaving {
            return self.members_reply();
        }
        for (other, other_node) in &self.nodes {
            let is_known = member.address().is_some();
            if is_known && !other_node.leaving && other_node.address() == member.address() {
                return Err(Rejection::AddressTaken { node: *other });
            }
        }
        self.events.push(Event::NodeRoleChanged { node, role: member.role });
        self.nodes.insert(node, Node { leaving: false, ..member });
        self.members_revision += 1;
        self.members_reply()
    }

    pub fn move_node(
        &mut self,
        node: NodeId,
        address: Address,
        expected: Option<Revision>,
    ) -> Outcome {
        self.find_node(node)?;
        self.check_no_simulated_failure()?;
        check_revision("members", expected, Some(self.members_revision))?;
        for (other, other_node) in &self.nodes {
            if !other_node.leaving && other_node.address() == Some(&address) {
                let taken = Rejection::AddressTaken { node: *other };
                return if *other == node { self.members_reply() } else { Err(taken) };
            }
        }
        let moves = self.nodes.get_mut(&node).expect("found");
        if moves.leaving {
            return Err(Rejection::NodeLeaving { node });
        }
        moves.moved_to = Some(address);
        self.members_revision += 1;
        self.members_reply()
    }

    fn members_reply(&self) -> Outcome {
        Ok(Reply::Revised { revision: Revision(self.members_revision) })
    }

    /// Checks a membership change that replaces `node` with `changed`, or removes it if `changed`
    /// is `None`. Rejects the change if it leaves no voter, or if it reduces the number of voters
    /// and `allow_fewer` is not set.
    fn check_voters(
        &self,
        node: NodeId,
        changed: Option<&Node>,
        allow_fewer: bool,
    ) -> Result<(), Rejection> {
        let mut then_nodes = self.nodes.clone();
        then_nodes.remove(&node);
        then_nodes.extend(changed.map(|changed| (node, changed.clone())));
        let (now, then) = (intended_voter_count(&self.nodes), intended_voter_count(&then_nodes));
        if then == 0 {
            return Err(Rejection::LastVoter);
        }
        if !allow_fewer && then < now {
            return Err(Rejection::FewerVoters { now, then });
        }
        Ok(())
    }
}

/// Returns the intended number of voters. This is five or three if that many can be placed without
/// any site holding a quorum alone. Otherwise it is the largest of five, three and one for which a
/// single site can hold a quorum.
fn intended_voter_count(nodes: &BTreeMap<NodeId, Node>) -> u64 {
    let mut sites: BTreeMap<&SiteId, u64> = BTreeMap::new();
    for node in nodes.values() {
        if !node.leaving && matches!(node.role, NodeRole::Voter | NodeRole::Witness) {
            *sites.entry(&node.site).or_default() += 1;
        }
    }
    let spread_out = |count: u64| sites.values().map(|n| (*n).min(count / 2)).sum::<u64>() >= count;
    if let Some(count) = [5, 3].into_iter().find(|count| spread_out(*count)) {
        return count;
    }
    let all: u64 = sites.values().sum();
    let most = sites.values().copied().max().unwrap_or(0);
    [5, 3, 1].into_iter().find(|n| *n <= all && most > n / 2).unwrap_or(0)
}
