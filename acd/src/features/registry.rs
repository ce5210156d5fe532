//! The macro that expands the list of features.
//!
//! It generates only data types and small macros. The logic that uses them is ordinary code in
//! [`dispatch`](super::dispatch).

/// Expands the list of features, whose syntax is described beside the list.
macro_rules! features {
    ($($module:ident::$state:ident {
        $(commands: $(#[$doc:meta])+ $group:ident($command:ident),)?
        $(shares: $shared:ident($shared_command:ident::{$($variant:ident),+}),)*
        items: [$($item:ident = $field:literal),+],
        $(objects: [$($(#[$object_doc:meta])+ $object:ident,)+],)?
        $(records: [$($(#[$record_doc:meta])+ $record:ident($record_type:ident) = $at:literal,)+],)?
        $(rejections: $rejections:ident,)?
    })+) => {
        /// The state of all features.
        #[derive(Clone, Default)]
        pub(crate) struct Features {
            $($module: $module::$state,)+
        }

        /// An immutable copy of the state of all features.
        pub(crate) struct FeatureForks {
            $($module: <$module::$state as Feature>::Fork,)+
        }

        /// A kind of snapshot item that a feature owns. The value is its field number in
        /// `SnapshotItem`.
        #[derive(Clone, Copy, PartialEq, Eq)]
        pub(crate) enum ItemKind {
            $($($item = $field,)+)+
        }

        impl ItemKind {
            /// All kinds, in the order of the list.
            pub(crate) const ALL: &[Self] = &[$($(Self::$item,)+)+];
        }

        $(impl $module::$state {
            /// Selects this feature's state, for code that is generic over the features.
            fn of(features: &Features) -> &Self {
                &features.$module
            }

            /// Selects this feature's state for modification.
            fn of_mut(features: &mut Features) -> &mut Self {
                &mut features.$module
            }
        })+

        impl Features {
            /// Forks the state of all features for a snapshot.
            pub(crate) fn fork(&self) -> FeatureForks {
                FeatureForks { $($module: self.$module.fork(),)+ }
            }
        }

        impl FeatureForks {
            /// Writes the snapshot items whose field number in `SnapshotItem` is `field`, if a
            /// feature owns that field.
            pub(crate) fn write(&self, field: u32, out: &mut impl FnMut(Item)) {
                match field {
                    $($($field => $module::$state::write(&self.$module, ItemKind::$item, out),)+)+
                    _ => {}
                }
            }
        }

        /// Restores a feature's snapshot item, and returns its kind and sort key.
        pub(crate) fn restore(
            centre: &mut Centre,
            item: Item,
        ) -> Result<(ItemKind, ItemKey), Rejection> {
            match item {
                $($(Item::$item(_) => {
                    Ok((ItemKind::$item, $module::$state::restore(centre, item)?))
                })+)+
                _ => dispatch::misrouted(),
            }
        }

        /// Runs `body` for each feature in the order of the list, with the type `F` naming the
        /// feature.
        macro_rules! for_each_feature {
            (|$F:ident| $body:expr) => {
                $({
                    type $F = $crate::features::$module::$state;
                    $body;
                })+
            };
        }
        use for_each_feature;

        /// Evaluates `body` with the type `F` naming the feature that owns `command`, or evaluates
        /// `otherwise` if the core owns it.
        macro_rules! route {
            ($routed:expr, |$F:ident| $body:expr, $otherwise:expr) => {
                match $routed {
                    $($($crate::command::Command::$group(_) => {
                        type $F = $crate::features::$module::$state;
                        $body
                    })?
                    $($crate::command::Command::$shared(
                        $($crate::command::$shared_command::$variant { .. })|+
                    ) => {
                        type $F = $crate::features::$module::$state;
                        $body
                    })*)+
                    _ => $otherwise,
                }
            };
        }
        use route;

        /// Invokes the macro `then` with `input`, followed by `Variant(Type),` for each variant that
        /// a feature adds to `Command`.
        macro_rules! with_command_groups {
            ($then:ident! $input:tt) => {
                $crate::features::registry::concatenate! {
                    $then $input
                    { $($($(#[$doc])+ $group($crate::features::$module::$command),)?)+ }
                }
            };
        }
        pub(crate) use with_command_groups;

        /// Invokes the macro `then` with `input`, followed by `Variant(Type),` for each variant that
        /// a feature adds to `Object`.
        macro_rules! with_object_kinds {
            ($then:ident! $input:tt) => {
                $crate::features::registry::concatenate! {
                    $then $input
                    { $($($($(#[$object_doc])+ $object($crate::features::$module::$object),)+)?)+ }
                }
            };
        }
        pub(crate) use with_object_kinds;

        /// Invokes the macro `then` with `Variant(Type) = "protobuf field",` for each variant that a
        /// feature adds to `Record`.
        macro_rules! with_record_kinds {
            ($then:ident) => {
                $then! { $($($($(#[$record_doc])+ $record($crate::record::$record_type) = $at,)+)?)+ }
            };
        }
        pub(crate) use with_record_kinds;

        /// Declares the `Rejection` enum from the core's variants in `input` and the features'.
        macro_rules! with_feature_rejections {
            ($input:tt) => {
                $crate::rejection::macros::collect_rejections! {
                    [$($($module::$rejections,)?)+] $input
                }
            };
        }
        pub(crate) use with_feature_rejections;
    };
}
pub(super) use features;

/// Invokes the macro `then` with the contents of two blocks.
macro_rules! concatenate {
    ($then:ident { $($first:tt)* } { $($second:tt)* }) => {
        $then! { $($first)* $($second)* }
    };
}
pub(crate) use concatenate;
