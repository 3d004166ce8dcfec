//! A serializer that writes nothing. It collects the names and indexes of all enum variants in a value, at any depth.

use serde::Serialize;
use serde::de::value::Error;
use serde::ser::{
    SerializeMap, SerializeSeq, SerializeStruct, SerializeStructVariant, SerializeTuple, SerializeTupleStruct,
    SerializeTupleVariant, Serializer,
};
use std::collections::BTreeSet;

/// The name of an enumeration, the place of a variant, and its name.
pub type Seen = BTreeSet<(String, u32, String)>;

/// Notes the variants in a value.
pub fn see<T: Serialize>(value: &T, seen: &mut Seen) {
    value.serialize(Notes(seen)).expect("nothing is written, so nothing fails");
}

struct Notes<'a>(&'a mut Seen);

impl Notes<'_> {
    fn note(&mut self, name: &str, place: u32, variant: &str) {
        self.0.insert((name.to_owned(), place, variant.to_owned()));
    }
}

/// Values without parts.
macro_rules! plain {
    ($($method:ident: $type:ty),*) => {
        $(fn $method(self, _: $type) -> Result<(), Error> {
            Ok(())
        })*
    };
}

/// Values whose parts follow.
macro_rules! compound {
    ($($method:ident($($argument:ty),*)),*) => {
        $(fn $method(self, $(_: $argument),*) -> Result<Self, Error> {
            Ok(self)
        })*
    };
}

/// Visits the parts of compound values.
macro_rules! parts {
    ($($trait:ident::$method:ident($($key:ty)?)),*) => {
        $(impl $trait for Notes<'_> {
            type Ok = ();
            type Error = Error;

            fn $method<T: Serialize + ?Sized>(&mut self, $(_: $key,)? part: &T) -> Result<(), Error> {
                part.serialize(Notes(self.0))
            }

            fn end(self) -> Result<(), Error> {
                Ok(())
            }
        })*
    };
}

parts!(
    SerializeSeq::serialize_element(),
    SerializeTuple::serialize_element(),
    SerializeTupleStruct::serialize_field(),
    SerializeTupleVariant::serialize_field(),
    SerializeStruct::serialize_field(&'static str),
    SerializeStructVariant::serialize_field(&'static str)
);

impl SerializeMap for Notes<'_> {
    type Ok = ();
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), Error> {
        key.serialize(Notes(self.0))
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        value.serialize(Notes(self.0))
    }

    fn end(self) -> Result<(), Error> {
        Ok(())
    }
}

impl Serializer for Notes<'_> {
    type Ok = ();
    type Error = Error;
    type SerializeSeq = Self;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeMap = Self;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    plain!(
        serialize_bool: bool,
        serialize_i8: i8,
        serialize_i16: i16,
        serialize_i32: i32,
        serialize_i64: i64,
        serialize_u8: u8,
        serialize_u16: u16,
        serialize_u32: u32,
        serialize_u64: u64,
        serialize_u128: u128,
        serialize_f32: f32,
        serialize_f64: f64,
        serialize_char: char,
        serialize_str: &str,
        serialize_bytes: &[u8],
        serialize_unit_struct: &'static str
    );

    compound!(
        serialize_seq(Option<usize>),
        serialize_tuple(usize),
        serialize_tuple_struct(&'static str, usize),
        serialize_map(Option<usize>),
        serialize_struct(&'static str, usize)
    );

    fn serialize_none(self) -> Result<(), Error> {
        Ok(())
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<(), Error> {
        value.serialize(self)
    }

    fn serialize_unit(self) -> Result<(), Error> {
        Ok(())
    }

    fn serialize_unit_variant(mut self, name: &'static str, place: u32, variant: &'static str) -> Result<(), Error> {
        self.note(name, place, variant);
        Ok(())
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: &'static str, value: &T) -> Result<(), Error> {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        mut self,
        name: &'static str,
        place: u32,
        variant: &'static str,
        value: &T,
    ) -> Result<(), Error> {
        self.note(name, place, variant);
        value.serialize(self)
    }

    fn serialize_tuple_variant(
        mut self,
        name: &'static str,
        place: u32,
        variant: &'static str,
        _: usize,
    ) -> Result<Self, Error> {
        self.note(name, place, variant);
        Ok(self)
    }

    fn serialize_struct_variant(
        mut self,
        name: &'static str,
        place: u32,
        variant: &'static str,
        _: usize,
    ) -> Result<Self, Error> {
        self.note(name, place, variant);
        Ok(self)
    }
}
