//! Stored structs that can gain fields after their release. Unlike in `attributes.rs`, a field may be required.

/// Defines a struct that is encoded as the list of its fields, each with a tag.
///
/// The position of a line is its tag, so add lines only at the end, and with a default after `=`.
/// A field that has its default is left out, so the values of older cluster versions keep their bytes.
macro_rules! tagged {
    (@default) => { None };
    (@default $default:expr) => { Some($default) };
    (
        $(#[$meta:meta])* pub struct $name:ident;
        $($(#[$doc:meta])* $tag:ident($field:ident: $value:ty) $(= $default:expr)?,)+
    ) => {
        $(#[$meta])*
        pub struct $name {
            $($(#[$doc])* pub $field: $value,)+
        }

        impl serde::Serialize for $name {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> std::result::Result<S::Ok, S::Error> {
                use serde::ser::SerializeSeq;

                #[derive(serde::Serialize)]
                enum Field<'f> { $($tag(&'f $value),)+ }

                let fields = [$({
                    let default: Option<$value> = tagged!(@default $($default)?);
                    (default.as_ref() != Some(&self.$field)).then_some(Field::$tag(&self.$field))
                },)+];

                let mut list = serializer.serialize_seq(Some(fields.iter().flatten().count()))?;
                fields.iter().flatten().try_for_each(|field| list.serialize_element(field))?;
                list.end()
            }
        }

        impl<'de> serde::Deserialize<'de> for $name {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> std::result::Result<Self, D::Error> {
                #[derive(serde::Deserialize)]
                enum Field { $($tag($value),)+ }

                struct Fields;

                impl<'v> serde::de::Visitor<'v> for Fields {
                    type Value = $name;

                    fn expecting(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                        formatter.write_str("a list of tagged fields")
                    }

                    fn visit_seq<A: serde::de::SeqAccess<'v>>(self, mut list: A) -> std::result::Result<$name, A::Error> {
                        $(let mut $field: Option<$value> = tagged!(@default $($default)?);)+
                        while let Some(field) = list.next_element::<Field>()? {
                            match field { $(Field::$tag(value) => $field = Some(value),)+ }
                        }

                        let missing = <A::Error as serde::de::Error>::missing_field;
                        Ok($name { $($field: $field.ok_or_else(|| missing(stringify!($field)))?,)+ })
                    }
                }

                deserializer.deserialize_seq(Fields)
            }
        }
    };
}

pub(crate) use tagged;
