//! Fuzzes the parser of texts, and the search's folding.
//!
//! No text makes them panic. Links have a safe scheme, mentions are valid names, and the parts stay in proportion to the
//! text.

#![no_main]

use libfuzzer_sys::fuzz_target;
use lockstep_chat::UserName;
use lockstep_text::{MENTIONED_MAX, escaped, fold, has_markup, parse};

fuzz_target!(|text: &str| {
    let parts = parse(text);
    for link in parts.spans().filter_map(|span| span.link.as_deref()) {
        let scheme = link.split(':').next().unwrap_or_default().to_ascii_lowercase();
        assert!(["http", "https", "mailto", "tel"].contains(&scheme.as_str()), "{link:?}");
    }
    let mentions = parts.mentions();
    assert!(mentions.len() <= MENTIONED_MAX && mentions.iter().all(|handle| UserName::new(handle).is_ok()));
    assert!(has_markup(text) || mentions.is_empty());
    assert!(parts.plain().len() <= 2 * text.len() && parts.readable().len() <= 4 * text.len());
    assert!(!fold(&parts.plain()).contains("  "));
    assert!(escaped(text).len() >= text.len());
});
