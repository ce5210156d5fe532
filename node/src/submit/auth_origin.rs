//! Describes a caller's authentication method and origin for the audit log.

use acd::Centre;
use acd::audit_log;
use acd::text::Label;

use crate::rpc::{Caller, CallerCredential};

/// Returns a caller's authentication method and origin, such as `certificate 3f… from 10.0.0.7` or
/// `password from 10.1.0.9 by web-kyiv from 10.0.0.8`.
///
/// Returns `None` if the cluster's feature level does not support this yet.
pub fn describe_auth_origin(centre: &Centre, caller: &Caller) -> Option<Label> {
    if centre.version() < audit_log::SINCE {
        return None;
    }
    let proof = match &caller.credential {
        CallerCredential::Certificate(signed) => format!("certificate {:032x}", signed.serial),
        CallerCredential::SshCertificate(_) => "SSH certificate".to_owned(),
        CallerCredential::Key(key) | CallerCredential::Unrecorded { session: key, .. } => {
            let session =
                centre.sign_in_session(key).map(|session| session.way.as_str().to_owned());
            let named = || centre.ssh_keys().find(key).map(|key| format!("key {}", key.name));
            session.or_else(named).unwrap_or_else(|| "key".to_owned())
        }
    };
    let whole = match &*caller.from {
        "" => proof.clone(),
        from => format!("{proof} {from}"),
    };
    // With very long names, drop the origin to fit the label.
    Label::new(&whole).or_else(|_| Label::new(&proof)).ok()
}

#[cfg(test)]
mod tests {
    use acd::command::{ClusterCommand, NewSession, OperationsCommand, Submission};
    use acd::ids::{PrincipalId, SiteId};
    use acd::ssh_key::PublicKey;
    use acd::time::{LogTime, Millis};

    use super::*;
    use crate::identity::CertificateInfo;
    use crate::replica::ReplicaState;

    #[test]
    fn auth_origin_names_credential_address_and_gateway() {
        let (state, now) = (ReplicaState::standalone(10), LogTime(1_795_420_800_000));
        let olena = PrincipalId::new("olena").unwrap();
        let label = |text: &str| Label::new(text).unwrap();
        let init = ClusterCommand::Init {
            cluster: label("test"),
            site: SiteId::new("kyiv").unwrap(),
            admin: olena.clone(),
            replay: false,
            rules: Some(acd::limits::CLUSTER_VERSION_MAX),
        };
        state.apply(now, Submission::new(olena.clone(), init.into())).1.unwrap();
        let key = PublicKey::of_session([7; 32]);
        let expires = now.plus(Millis::hours(1));
        let session = Some(NewSession { key: key.clone(), expires, ssh_key: None, vouched: false });
        let signs_in = OperationsCommand::SignIn { way: label("password from 10.1.0.9"), session };
        state.apply(now, Submission::new(olena.clone(), signs_in.into())).1.unwrap();

        let describe = |proof: CallerCredential, from: &str| {
            let caller = Caller { from: from.into(), ..Caller::new(olena.clone(), proof) };
            describe_auth_origin(state.view().centre(), &caller).unwrap().to_string()
        };
        let certificate =
            CallerCredential::Certificate(CertificateInfo { serial: 0x3f, signed_at: now });
        let certificate = describe(certificate, "from 10.0.0.7");
        assert_eq!(certificate, format!("certificate {:032x} from 10.0.0.7", 0x3f));
        let between = "by web-kyiv from 10.0.0.8";
        assert_eq!(
            describe(CallerCredential::Key(key.clone()), between),
            format!("password from 10.1.0.9 {between}")
        );
        assert_eq!(describe(CallerCredential::Key(key), ""), "password from 10.1.0.9");
        assert_eq!(
            describe(CallerCredential::SshCertificate(now), &"x".repeat(200)),
            "SSH certificate"
        );
    }
}
