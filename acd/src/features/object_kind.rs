//! The declaration of a feature's kind of configuration object. `Put`, its permissions, the checks
//! of references, the audit entry and undo follow from it.

use alloc::{boxed::Box, format, string::String, vec::Vec};

use super::dispatch::misrouted;
use crate::apply::Outcome;
use crate::command::{Command, ConfigCommand};
use crate::config::Object;
use crate::event::ObjectKind;
use crate::ids::Revision;
use crate::rejection::Rejection;
use crate::roles::Role;
use crate::state::centre::Centre;

/// A configuration object whose state a feature keeps.
pub(crate) trait FeatureObject: Clone + 'static {
    const KIND: ObjectRules;

    /// Returns the object's id, which is unique within its kind.
    fn id(&self) -> &str;

    /// Returns the objects of `centre.toml` to which this object refers.
    fn references(&self) -> Vec<ObjectRef<'_>>;

    /// Iterates over the centre's objects of this kind.
    fn all(centre: &Centre) -> impl Iterator<Item = &Self>;

    /// Returns the object as a command states it, without the fields that the cluster assigns.
    fn to_configuration(&self) -> Self {
        self.clone()
    }

    /// Validates and stores the object.
    fn put(self, centre: &mut Centre, expected: Option<Revision>) -> Outcome;

    /// Returns the command that deletes object `id`. Fails if `id` is not a valid id.
    fn deletion(id: &str, expected: Option<Revision>) -> Result<Command, Rejection>;

    /// The inverse of [`Self::deletion`]: returns the id and expected revision, if `command` is one.
    fn parse_deletion(command: &Command) -> Option<(&str, Option<Revision>)>;

    /// Returns the object that `command` stores, if the feature has such a command beside `Put`.
    fn parse_put(_command: &Command) -> Option<&Self> {
        None
    }
}

/// The rules that all objects of one kind share.
pub(crate) struct ObjectRules {
    /// The name of the kind's table in `centre.toml`.
    pub keyword: &'static str,
    /// The feature level that introduced the kind.
    pub since: u32,
    /// The name of a `Put` in the audit log.
    pub put_name: &'static str,
    /// The roles that may send a `Put`.
    pub roles: &'static [Role],
    /// The kind in configuration events, if changes emit them.
    pub event_kind: Option<ObjectKind>,
    /// The keyword of the referenced kind with which the feature deletes the object. All other
    /// references prevent the deletion of their target.
    pub deleted_with: Option<&'static str>,
}

/// Identifies a configuration object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct ObjectRef<'a> {
    /// The name of the kind's table in `centre.toml`.
    pub keyword: &'static str,
    /// The object's id.
    pub id: &'a str,
}

impl<'a> ObjectRef<'a> {
    pub(crate) fn new(keyword: &'static str, id: &'a str) -> Self {
        Self { keyword, id }
    }
}

macro_rules! object_kinds {
    ($($(#[$doc:meta])+ $variant:ident($type:ty),)+) => {
        $(impl From<$type> for Object {
            fn from(object: $type) -> Self {
                Self::$variant(Box::new(object))
            }
        })+

        /// A pattern that matches the features' variants of `Object`.
        macro_rules! feature_object {
            () => { $($crate::config::Object::$variant(_))|+ };
        }
        pub(crate) use feature_object;

        /// Runs `body` for each kind, with the type `K` naming the kind.
        macro_rules! for_each_kind {
            (|$K:ident| $body:expr) => {
                $({
                    type $K = $type;
                    $body;
                })+
            };
        }

        /// Evaluates `body` with the type `K` and the boxed value of a feature's object, or
        /// evaluates `otherwise` for an object of the core.
        macro_rules! route_object {
            ($object:expr, |$K:ident, $value:ident| $body:expr, $otherwise:expr) => {
                match $object {
                    $(Object::$variant($value) => {
                        type $K = $type;
                        $body
                    })+
                    _ => $otherwise,
                }
            };
        }
    };
}
super::with_object_kinds!(object_kinds! {});

impl Object {
    /// Returns the kind and id of a feature's object, or `None` for an object of the routing core.
    pub fn feature_ref(&self) -> Option<ObjectRef<'_>> {
        route_object!(self, |K, it| Some(ObjectRef::new(K::KIND.keyword, it.id())), None)
    }

    /// Returns the references of a feature's object. Empty for an object of the routing core.
    pub fn feature_references(&self) -> Vec<ObjectRef<'_>> {
        route_object!(self, |K, it| K::references(it), Vec::new())
    }
}

impl Command {
    /// Returns the feature's configuration object that the command stores or deletes, if any.
    pub fn feature_object(&self) -> Option<ObjectRef<'_>> {
        if let Self::Config(ConfigCommand::Put(put)) = self {
            return put.object.feature_ref();
        }
        for_each_kind!(|K| {
            let deleted = K::parse_deletion(self).map(|(id, _)| id);
            if let Some(id) = deleted.or(K::parse_put(self).map(K::id)) {
                return Some(ObjectRef::new(K::KIND.keyword, id));
            }
        });
        None
    }

    /// Returns the configuration object that the command stores whole, if any.
    pub fn stored_object(&self) -> Option<Object> {
        if let Self::Config(ConfigCommand::Put(put)) = self {
            return Some(put.object.clone());
        }
        for_each_kind!(|K| if let Some(object) = K::parse_put(self) {
            return Some(object.clone().into());
        });
        None
    }
}

/// Returns the rules and id of a feature's object.
pub(crate) fn describe(object: &Object) -> (ObjectRules, &str) {
    route_object!(object, |K, it| (K::KIND, it.id()), misrouted())
}

/// Validates and stores a feature's object.
pub(crate) fn put(centre: &mut Centre, object: Object, expected: Option<Revision>) -> Outcome {
    route_object!(object, |K, it| K::put(*it, centre, expected), misrouted())
}

/// Returns the command that deletes a feature's object, or `None` if its id is invalid.
pub(crate) fn deletion(object: &Object, expected: Option<Revision>) -> Option<Command> {
    route_object!(object, |K, it| K::deletion(it.id(), expected).ok(), misrouted())
}

/// Returns the feature's object that `command` would delete, if any.
pub(crate) fn deleted_by(centre: &Centre, command: &Command) -> Option<Object> {
    for_each_kind!(|K| if let Some((id, _)) = K::parse_deletion(command) {
        return Some(K::all(centre).find(|it| it.id() == id)?.to_configuration().into());
    });
    None
}

/// Returns whether `command` deletes a feature's object, and names the revision that it expects.
pub(crate) fn is_fenced_deletion(command: &Command) -> bool {
    for_each_kind!(|K| if let Some((_, expected)) = K::parse_deletion(command) {
        return expected.is_some();
    });
    false
}

/// Validates the id in a configuration event about a feature's object.
pub(crate) fn check_event_id(kind: ObjectKind, id: &str) -> Result<(), Rejection> {
    for_each_kind!(|K| if K::KIND.event_kind == Some(kind) {
        K::deletion(id, None)?;
    });
    Ok(())
}

/// Describes the features' objects that prevent the deletion of an object, such as `flow main`.
pub(crate) fn describe_users(centre: &Centre, keyword: &'static str, id: &str) -> Vec<String> {
    let (target, mut users) = (ObjectRef::new(keyword, id), Vec::new());
    for_each_kind!(|K| if K::KIND.deleted_with != Some(keyword) {
        let objects = K::all(centre).filter(|it| it.references().contains(&target));
        users.extend(objects.map(|it| format!("{} {}", K::KIND.keyword, it.id())));
    });
    users
}
