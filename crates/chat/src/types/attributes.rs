//! Tagged attributes: the properties that accounts and conversations gain without a new type on disk or on the wire.

/// Defines an enum with one variant for each attribute, and a struct with one optional field for each.
///
/// The struct is encoded as the list of the attributes that are set. The position of a line is its tag, so add lines
/// only at the end. A new line ends with `since` and the first cluster version that knows the attribute.
macro_rules! attributes {
    (
        $(#[$one_doc:meta])* pub enum $one:ident;
        $(#[$all_doc:meta])* pub struct $all:ident;
        $($(#[$doc:meta])* $tag:ident($field:ident: $value:ty) $(since $version:literal)?,)+
    ) => {
        $(#[$one_doc])*
        #[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
        pub enum $one {
            $($(#[$doc])* $tag(Option<$value>),)+
        }

        impl $one {
            /// The cluster version that this attribute needs, or 0 if every served version knows it.
            pub fn since(&self) -> u16 {
                match self { $(Self::$tag(_) => 0 $(+ $version)?,)+ }
            }
        }

        $(#[$all_doc])*
        #[derive(Clone, Debug, Default, PartialEq, Eq)]
        pub struct $all {
            $($(#[$doc])* pub $field: Option<$value>,)+
        }

        impl $all {
            /// The attributes that are set, in the order of their tags.
            pub fn listed(&self) -> Vec<$one> {
                [$(self.$field.clone().map(|value| $one::$tag(Some(value))),)+].into_iter().flatten().collect()
            }

            pub fn is_empty(&self) -> bool {
                $(self.$field.is_none())&&+
            }

            /// Sets or removes one attribute. Returns whether this changed it.
            pub fn set(&mut self, attribute: $one) -> bool {
                match attribute {
                    $($one::$tag(value) => std::mem::replace(&mut self.$field, value) != self.$field,)+
                }
            }
        }

        impl FromIterator<$one> for $all {
            fn from_iter<I: IntoIterator<Item = $one>>(attributes: I) -> Self {
                let mut all = Self::default();
                for attribute in attributes {
                    all.set(attribute);
                }
                all
            }
        }

        impl serde::Serialize for $all {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> std::result::Result<S::Ok, S::Error> {
                serializer.collect_seq(self.listed())
            }
        }

        impl<'de> serde::Deserialize<'de> for $all {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> std::result::Result<Self, D::Error> {
                <Vec<$one> as serde::Deserialize>::deserialize(deserializer).map(Self::from_iter)
            }
        }
    };
}

pub(crate) use attributes;
