//! What a backup records about its sites, from which the new node's settings default.

use acd::features::backups::gateway_toml_scope;
use acd::ids::{NodeId, SiteId};
use acd::site::NodeRole;

use super::contents::BackupContents;
use crate::config::Profile;
use crate::identity::{CertificateAuthority, ClusterId};

/// The cluster in a backup.
pub struct BackupFacts {
    pub cluster: ClusterId,
    /// The id of the restored node.
    pub node: NodeId,
    /// All sites, by id, except that the site of the node that took the backup comes first.
    pub sites: Vec<SiteFacts>,
}

/// A site in a backup.
pub struct SiteFacts {
    pub id: SiteId,
    /// The address of the node that took the backup, or else of the site's oldest node.
    pub address: Option<String>,
    /// Whether the site has nodes, all of which are witnesses.
    pub is_witness: bool,
    pub profile: Option<Profile>,
    /// The remembered options, if `quorumcall serve` ran the site.
    pub serve_toml: Option<String>,
    /// The site's `gateway.toml`, if it was stored and the CA key decrypts it.
    pub gateway_toml: Option<String>,
}

impl BackupFacts {
    pub(super) fn of(contents: &BackupContents, ca: Option<&CertificateAuthority>) -> Self {
        let BackupContents { head, centre, cluster, .. } = contents;
        let mut members: Vec<_> = head.members.iter().collect();
        members.sort_by_key(|member| (member.node != head.node, member.node));
        let describe = |id: &SiteId| {
            let options = centre.site_launch_options(id);
            let roles = centre.members().filter(|(_, site)| *site == id).map(|(node, _)| node.role);
            let roles: Vec<_> = roles.collect();
            let keyword = options.and_then(|options| options.profile.as_deref());
            let sealed = options.and_then(|options| options.sealed_gateway_toml.as_deref());
            SiteFacts {
                id: id.clone(),
                address: members
                    .iter()
                    .find(|it| it.site == id.as_str())
                    .map(|it| it.address.clone()),
                is_witness: !roles.is_empty()
                    && roles.iter().all(|role| *role == NodeRole::Witness),
                profile: Profile::ALL.into_iter().find(|it| Some(it.keyword()) == keyword),
                serve_toml: options.map(|it| it.serve_toml.clone()).filter(|it| !it.is_empty()),
                gateway_toml: sealed.zip(ca).and_then(|(sealed, ca)| {
                    ca.sealing_key().open(sealed, &gateway_toml_scope(id.as_str()))
                }),
            }
        };
        let mut sites: Vec<_> = centre.tables().sites().map(|site| describe(site.id())).collect();
        let author = members.first().map(|member| member.site.as_str());
        sites.sort_by_key(|site| (Some(site.id.as_str()) != author, site.id.clone()));
        Self { cluster: *cluster, node: centre.node_to_begin_with(), sites }
    }

    pub fn site(&self, id: &SiteId) -> Option<&SiteFacts> {
        self.sites.iter().find(|site| site.id == *id)
    }

    /// Returns the site to restore if none is named: the first that is no witness.
    pub fn default_site(&self) -> Option<&SiteFacts> {
        self.sites.iter().find(|site| !site.is_witness)
    }

    /// Returns the timing profile of `site`, or else that of another site.
    pub fn profile(&self, site: &SiteId) -> Option<Profile> {
        self.site(site).into_iter().chain(&self.sites).find_map(|site| site.profile)
    }
}
