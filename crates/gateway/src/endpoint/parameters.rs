//! The parameters of an endpoint: the variables of its path, and its query.
//!
//! serde cannot do this job. A parameter may be repeated or part of a group, and each error must name its parameter.

use super::path::Variables;
use crate::error::ApiError;
use lockstep_chat::Invalid;
use std::borrow::Cow;
use url::form_urlencoded;
use utoipa::openapi::schema::{ArrayBuilder, ObjectBuilder, Schema};

/// Declares a struct whose fields are parameters. The comments become descriptions in OpenAPI. Fields are parsed in
/// their order. A field whose type is such a struct stands for all its fields.
#[macro_export]
macro_rules! endpoint_parameters {
    ($(
        $(#[doc = $doc:literal])+
        $visibility:vis struct $name:ident { $($(#[doc = $field_doc:literal])* $field:ident: $type:ty),* $(,)? }
    )*) => {$(
        $(#[doc = $doc])+
        $visibility struct $name { $($(#[doc = $field_doc])* $field: $type),* }

        impl $crate::endpoint::parameters::Parameters for $name {
            const DOC: &'static str = concat!($($doc, "\n"),+);
            const MODULE: &'static str = module_path!();

            fn parse(_sent: &$crate::endpoint::parameters::Sent<'_>) -> Result<Self, $crate::error::ApiError> {
                Ok(Self {
                    $($field: $crate::endpoint::parameters::Field::parse(stringify!($field), concat!($($field_doc),*), _sent)?),*
                })
            }

            fn describe() -> Vec<$crate::endpoint::parameters::Described> {
                let fields: Vec<Vec<_>> = vec![
                    $(<$type as $crate::endpoint::parameters::Field>::describe(stringify!($field), concat!($($field_doc),*))),*
                ];
                fields.into_iter().flatten().collect()
            }
        }

        impl $crate::endpoint::parameters::Field for $name {
            fn parse(_: &str, _: &str, sent: &$crate::endpoint::parameters::Sent<'_>) -> Result<Self, $crate::error::ApiError> {
                $crate::endpoint::parameters::Parameters::parse(sent)
            }

            fn describe(_: &'static str, _: &'static str) -> Vec<$crate::endpoint::parameters::Described> {
                <Self as $crate::endpoint::parameters::Parameters>::describe()
            }
        }
    )*};
}
pub use endpoint_parameters as parameters;

/// Only `parameters!` implements this.
pub trait Parameters: Sized {
    const DOC: &'static str;
    /// Its last part groups the endpoints in OpenAPI.
    const MODULE: &'static str;

    fn parse(sent: &Sent<'_>) -> Result<Self, ApiError>;
    fn describe() -> Vec<Described>;
}

/// The type of a field: a required [`Value`], an `Option` or a `Vec` of one, or a group of parameters.
pub trait Field: Sized {
    fn parse(name: &str, doc: &str, sent: &Sent<'_>) -> Result<Self, ApiError>;
    fn describe(name: &'static str, doc: &'static str) -> Vec<Described>;
}

/// The content of one parameter.
pub trait Value: Sized {
    /// The value of a parameter that the request leaves out.
    const DEFAULT: Option<Self> = None;

    fn parse(name: &str, text: &str) -> Result<Self, ApiError>;
    /// A value without a default needs an example, which the tests of rights send.
    fn schema() -> ObjectBuilder;
}

pub struct Described {
    pub name: &'static str,
    pub doc: &'static str,
    pub is_required: bool,
    pub schema: Schema,
}

/// The texts of a request's parameters. `unknown.rs` refuses unknown ones.
#[derive(Clone, Copy)]
pub struct Sent<'a> {
    pub variables: Variables<'a>,
    pub query: &'a str,
}

impl<'a> Sent<'a> {
    fn all(&self, name: &str) -> impl Iterator<Item = Cow<'a, str>> {
        // Each field looks at the whole query, so it must not decode the values of the others.
        let may_match = move |pair: &&str| {
            pair.starts_with(name) || pair.bytes().take_while(|byte| *byte != b'=').any(|byte| byte == b'%')
        };
        let pairs = self.query.split('&').filter(may_match).flat_map(|pair| form_urlencoded::parse(pair.as_bytes()));
        pairs.filter(move |(known, _)| known == name).map(|(_, value)| value)
    }

    fn one<T: Value>(&self, name: &str) -> Result<Option<T>, ApiError> {
        if let Some(text) = self.variables.get(name) {
            return T::parse(name, &text).map(Some);
        }
        let mut texts = self.all(name);
        match (texts.next(), texts.next()) {
            (None, _) => Ok(None),
            (Some(text), None) => T::parse(name, &text).map(Some),
            (Some(_), Some(_)) => Err(Invalid::new(name, "is given twice").into()),
        }
    }
}

impl<T: Value> Field for T {
    fn parse(name: &str, doc: &str, sent: &Sent<'_>) -> Result<Self, ApiError> {
        sent.one(name)?.or(T::DEFAULT).ok_or_else(|| Invalid::new(name, format!("is missing.{doc}")).into())
    }

    fn describe(name: &'static str, doc: &'static str) -> Vec<Described> {
        vec![Described { name, doc, is_required: T::DEFAULT.is_none(), schema: T::schema().build().into() }]
    }
}

impl<T: Value> Field for Option<T> {
    fn parse(name: &str, _: &str, sent: &Sent<'_>) -> Result<Self, ApiError> {
        sent.one(name)
    }

    fn describe(name: &'static str, doc: &'static str) -> Vec<Described> {
        vec![Described { name, doc, is_required: false, schema: T::schema().build().into() }]
    }
}

impl<T: Value> Field for Vec<T> {
    fn parse(name: &str, _: &str, sent: &Sent<'_>) -> Result<Self, ApiError> {
        sent.all(name).map(|text| T::parse(name, &text)).collect()
    }

    fn describe(name: &'static str, doc: &'static str) -> Vec<Described> {
        let schema = ArrayBuilder::new().items(T::schema()).build().into();
        vec![Described { name, doc, is_required: false, schema }]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_parameter_is_found_by_its_whole_decoded_name() {
        let variables = Variables::of("/v1", "/v1").expect("it fits");
        let sent = Sent { variables, query: "name=a%2Cb&names=x&&n%61me=c+d&q=name&name" };

        assert_eq!(Vec::from_iter(sent.all("name")), ["a,b", "c d", ""]);
    }
}
