//! The fields of a message in the index: one set of terms, and three numbers. It stores no text and no word order.

use lockstep_chat::ChannelName;
use lockstep_chat::search::documents::Document;
use lockstep_text::tokens;
use tantivy::schema::{FAST, Field, IndexRecordOption, Schema, TextFieldIndexing, TextOptions};
use tantivy::{IndexSettings, IndexSortByField, Order, TantivyDocument};

pub const TERMS: Field = Field::from_field_id(0);
pub const POSTED_AT: &str = "posted_at";
pub const ID: &str = "id";
/// See [`readers`].
pub const READERS: &str = "readers";

// No token of a text begins with punctuation, so these terms never collide with one.
pub const HAS_FILE: &str = "+";
pub const HAS_LINK: &str = "/";
pub const ANY_MENTION: &str = "@";

pub fn mention(handle: &str) -> String {
    format!("@{handle}")
}

pub fn author(handle: &str) -> String {
    format!("<{}", handle.to_ascii_lowercase())
}

pub fn channel(key: &ChannelName) -> String {
    format!("#{key}")
}

/// 0 for a public channel, else a short hash of the key. A collision costs only a needless proposal.
pub fn readers(key: &ChannelName) -> u64 {
    if key.is_generated() { xxhash_rust::xxh3::xxh3_64(key.as_str().as_bytes()) >> 40 } else { 0 }
}

pub fn schema() -> Schema {
    let mut schema = Schema::builder();
    let indexing = TextFieldIndexing::default().set_tokenizer("whitespace").set_fieldnorms(false);
    let options = TextOptions::default().set_indexing_options(indexing.set_index_option(IndexRecordOption::Basic));
    schema.add_text_field("terms", options);
    for name in [POSTED_AT, ID, READERS] {
        schema.add_u64_field(name, FAST);
    }
    schema.build()
}

/// Each segment has its newest message first, so that a search can stop early.
pub fn settings() -> IndexSettings {
    let sort_by_field = Some(IndexSortByField { field: POSTED_AT.to_owned(), order: Order::Desc });
    IndexSettings { sort_by_field, docstore_compress_dedicated_thread: false, ..IndexSettings::default() }
}

pub fn document(message: &Document<'_>) -> TantivyDocument {
    let mut terms = format!("{} {}", author(message.author), channel(message.channel));
    terms.reserve(message.text.len() + 1);
    let mentions = Vec::from_iter(message.mentions.iter().map(|handle| mention(handle)));
    let flags = [
        message.has_file.then_some(HAS_FILE),
        message.has_link.then_some(HAS_LINK),
        mentions.first().map(|_| ANY_MENTION),
    ];
    let words = tokens(&message.text).map(|token| token.text);
    for term in words.chain(mentions.iter().map(String::as_str)).chain(flags.into_iter().flatten()) {
        terms.extend([" ", term]);
    }
    let mut document = TantivyDocument::with_capacity(terms.len() + 32);
    document.add_text(TERMS, terms);
    for (field, number) in (1..).zip([message.rank.posted_at.0, message.rank.id.0, readers(message.channel)]) {
        document.add_u64(Field::from_field_id(field), number);
    }
    document
}
