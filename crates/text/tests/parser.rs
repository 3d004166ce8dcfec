//! Tests the parser with the table of cases, against the page's parser, and for its time on hostile texts.

use lockstep_text::{Block, BlockKind, Span, SpanKind, contains_at_word_start, escaped, fold, has_markup, parse};
use serde_json::{Value, json};
use std::io::Write as _;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

fn table(name: &str) -> Vec<Value> {
    let all: Value = serde_json::from_str(include_str!("cases.json")).expect("JSON");
    all[name].as_array().expect("a list").clone()
}

fn string(value: &Value) -> &str {
    value.as_str().expect("a string")
}

fn marks<const N: usize>(all: [Option<String>; N]) -> String {
    all.into_iter().flatten().filter(|mark| !mark.is_empty()).collect::<Vec<_>>().join(" ")
}

fn span_notation(span: &Span) -> String {
    let marks = marks([
        span.style.is_bold.then(|| "bold".into()),
        span.style.is_italic.then(|| "italic".into()),
        span.style.is_struck.then(|| "struck".into()),
        (span.kind != SpanKind::Text).then(|| format!("{:?}", span.kind).to_lowercase()),
        Some(span.target.clone()),
        span.link.as_deref().map(str::to_owned),
    ]);
    if marks.is_empty() { span.text.clone() } else { format!("⟦{marks}¦{}⟧", span.text) }
}

fn block_notation(block: &Block) -> String {
    let (kind, indent, label) = match block.kind {
        BlockKind::Line => ("", 0, None),
        BlockKind::Item { indent, number } => ("item", indent, number.map(|number| number.to_string())),
        BlockKind::Code { language } => ("code", 0, language.map(str::to_owned)),
    };
    let quote = block.is_quoted.then(|| "quote".into());
    let marks = marks([quote, Some(kind.into()), (indent > 0).then(|| format!("+{indent}")), label]);
    let spans: String = block.spans.iter().map(span_notation).collect();
    if marks.is_empty() { spans } else { format!("⟨{marks}⟩{spans}") }
}

fn notation(text: &str) -> Vec<String> {
    parse(text).blocks.iter().map(block_notation).collect()
}

/// Texts of up to 24 pieces. Most pieces are markup, or a part of it.
fn random_texts(count: usize) -> Vec<String> {
    let (pieces, mut rng) = (table("pieces"), fastrand::Rng::with_seed(1));
    let mut text = || (0..rng.usize(1..=24)).map(|_| string(&pieces[rng.usize(..pieces.len())])).collect();
    (0..count).map(|_| text()).collect()
}

#[test]
fn each_case_has_its_parts() {
    for case in table("parts") {
        let case = case.as_array().expect("a text and its blocks");
        assert_eq!(json!(notation(string(&case[0]))), json!(case[1..]), "{}", case[0]);
    }
}

#[test]
fn technical_text_stays_as_typed() {
    for text in table("unchanged") {
        assert_eq!(notation(string(&text)).join("\n"), string(&text));
    }
}

#[test]
fn a_search_finds_a_word_in_any_form() {
    for (name, expected) in [("found", true), ("not found", false)] {
        for case in table(name) {
            let text = fold(&parse(string(&case[1])).plain());
            assert_eq!(contains_at_word_start(&text, &fold(string(&case[0]))), expected, "{case}");
        }
    }
}

#[test]
fn at_most_fifty_people_are_mentioned_and_each_once() {
    assert_eq!(parse("@ada @Ada <@UADAZ9Z9Z9> `@bob` @here @eve").mentions(), ["ada", "eve"]);
    assert_eq!(parse(&(0..60).map(|number| format!("@u{number} ")).collect::<Vec<_>>().concat()).mentions().len(), 50);
}

#[test]
fn a_terminal_gets_quotes_indents_and_addresses() {
    let text =
        "&gt; <@UADAZ9Z9Z9>: [the *plan*](https://x.example/1)\n  - <mailto:a@x.example> https://x.example &amp;";
    assert_eq!(parse(text).readable(), "> @ada: the plan (https://x.example/1)\n  • a@x.example https://x.example &");
}

#[test]
fn typed_signs_are_escaped_and_markup_stays() {
    assert_eq!(escaped("a<b> & <@U1> &lt; <https://x|y> <@"), "a&lt;b&gt; &amp; <@U1> &lt; <https://x|y> &lt;@");
}

#[test]
fn a_text_without_markup_needs_no_parser_to_be_searched() {
    let words = |text: &str| fold(text).replace(['>', '-', '•', '◦', '▪', ' '], "");
    for text in random_texts(50_000).iter().filter(|text| !has_markup(text)) {
        assert_eq!(words(&parse(text).plain()), words(text), "{text:?}");
    }
}

/// At this length, quadratic time would take minutes.
#[test]
fn the_time_is_linear() {
    for piece in table("hostile") {
        let text = string(&piece).repeat(1_000_000 / string(&piece).len());
        let start = Instant::now();
        let parts = parse(&text);
        assert!(parts.mentions().len() + parts.readable().len() + escaped(&text).len() > 0);
        assert!(start.elapsed() < Duration::from_secs(10), "{piece}");
    }
}

#[test]
#[ignore = "needs deno"]
fn the_page_agrees_on_random_texts() {
    let texts = random_texts(100_000);
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/notation.js");
    let mut deno = Command::new("deno");
    deno.args(["run", "--no-remote", "--no-config", script]).stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut deno = deno.spawn().expect("deno is installed");
    deno.stdin.take().expect("a pipe").write_all(json!(texts).to_string().as_bytes()).expect("deno reads");
    let theirs: Vec<Value> = serde_json::from_slice(&deno.wait_with_output().expect("an end").stdout).expect("JSON");
    assert_eq!(theirs.len(), texts.len());
    for (text, theirs) in texts.iter().zip(theirs) {
        let parts = parse(text);
        assert_eq!(json!([notation(text), parts.mentions(), parts.plain(), fold(text)]), theirs, "{text:?}");
    }
}
