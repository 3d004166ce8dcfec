//! Settings files and secrets as people save them: encodings, line ends, typographic characters, permissions.

use super::refusal;
use lockstep::settings::{Role, Secret, Settings};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

const TEXT: &str = "# Büro\n[node]\nid = 7\ndata_dir = \"d\"\n\n[cluster]\nseeds = [\"a:1\"]\nsecret_file = \"s\"\n";

fn load(bytes: &[u8]) -> Result<Settings, String> {
    let dir = tempfile::tempdir().expect("a directory");
    let path = dir.path().join("node.toml");
    std::fs::write(&path, bytes).expect("written");
    Settings::from_layers(Some(&path), Role::Node, []).map_err(|error| {
        let text = error.to_string();
        text.strip_prefix(&format!("{}: ", path.display())).expect("the error names the file").to_owned()
    })
}

fn utf16(text: &str, bytes_of: fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(bytes_of).collect()
}

/// One byte for each character, as in Windows-1252 and Latin-1.
fn latin(text: &str) -> Vec<u8> {
    text.chars().map(|sign| u8::try_from(u32::from(sign)).expect("a sign of Latin-1")).collect()
}

#[test]
fn a_file_is_read_as_editors_save_it() {
    let marked = format!("\u{feff}{TEXT}");
    for (how, bytes) in [
        ("UTF-8", TEXT.as_bytes().to_vec()),
        ("UTF-8 with a mark", marked.as_bytes().to_vec()),
        ("UTF-16 with a mark", utf16(&marked, u16::to_le_bytes)),
        ("UTF-16, high byte first", utf16(&marked, u16::to_be_bytes)),
        ("Windows-1252 in a comment", latin(TEXT)),
        ("Windows line ends", TEXT.replace('\n', "\r\n").into_bytes()),
        ("old Mac line ends", TEXT.replace('\n', "\r").into_bytes()),
        ("with a fence of Markdown", format!("```toml\n{TEXT}```\n").into_bytes()),
    ] {
        let settings = load(&bytes).unwrap_or_else(|error| panic!("{how}: {error}"));
        assert_eq!((settings.node.id, settings.data_nodes().len()), (7, 1), "{how}");
    }
}

#[test]
fn a_value_in_an_older_encoding_names_its_line() {
    let error = load(&latin(&TEXT.replace("\"d\"", "\"Büro\"").replace("# Büro", "#"))).expect_err("Windows-1252");
    let expected = "the file has bytes that are not UTF-8 in line 4, and may be in an older encoding such as Windows-1252. \
                    Save it as UTF-8.";
    assert_eq!(error, expected);
}

#[test]
fn a_picture_and_utf_16_without_a_mark_are_refused_for_their_zero_bytes() {
    for bytes in
        [b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR".to_vec(), utf16(TEXT, u16::to_le_bytes), utf16(TEXT, u16::to_be_bytes)]
    {
        let expected =
            "the file has zero bytes, so it is either not text, or UTF-16 without a byte order mark. Save it as UTF-8.";
        assert_eq!(load(&bytes).expect_err("refused"), expected);
    }
}

#[test]
fn a_sign_of_a_word_processor_is_named_with_its_line() {
    for (wrong, says) in [
        ("logger.level = “info”", "line 5 has the sign '“' (U+201C). Write a straight quote (\") in its place."),
        ("logger.level\u{a0}= \"info\"", "line 5 has the sign '\\u{a0}' (U+00A0). Write a normal space in its place."),
        ("batch.max_ops = −5", "line 5 has the sign '−' (U+2212). Write - in its place."),
    ] {
        assert_eq!(refusal(wrong), says);
    }
}

#[test]
fn invalid_toml_is_reported_with_its_line() {
    let error = Settings::from_layers(Some(Path::new("/nowhere/x.toml")), Role::Node, []).expect_err("no file");
    assert!(error.to_string().starts_with("/nowhere/x.toml: cannot be read"), "{error}");
    for (wrong, says) in [
        ("this is = = no toml", "line 5 is not TOML: "),
        ("batch.max_ops = 5\nbatch.max_ops = 6", "line 6 is not TOML: duplicate key. It is: batch.max_ops = 6."),
        ("logger.level = \"info", "line 5 is not TOML: invalid basic string"),
    ] {
        let said = refusal(wrong);
        assert!(said.starts_with(says), "{wrong}: {said}");
    }
}

#[test]
fn no_error_shows_the_password_of_a_url() {
    for wrong in [
        r#"outgoing.proxy = "http://ada:hunter2@proxy:3128"#,
        r#"outgoing.proxy "ada:x@hunter2@proxy:3128""#,
        r#"outgoing.proxy = ["http://ada:hunter2@proxy:3128"]"#,
        r#"outgoing.proxy_resolves = "http://ada:hunter2@proxy:3128""#,
        r#"outgoing = "http://ada:hunter2@proxy:3128""#,
    ] {
        let said = refusal(wrong);
        assert!(said.contains(":***@proxy:3128") && !said.contains("hunter2"), "{wrong}: {said}");
    }
}

#[test]
fn a_secret_is_long_enough_and_never_shown() {
    let dir = tempfile::tempdir().expect("a directory");
    let path = dir.path().join("secret");
    for (bytes, fits) in [
        (b"0123456789abcdef\n".to_vec(), true),
        (utf16("\u{feff}0123456789abcdef\r\n", u16::to_le_bytes), true),
        (b"0123456789abcdef\nfedcba9876543210\n".to_vec(), true),
        (b"0123456789abcdef\n\nfedcba9876543210".to_vec(), false),
        (b"short".to_vec(), false),
        (b"0123456789 abcdef".to_vec(), false),
        (latin("0123456789abcdefü"), false),
        (Vec::new(), false),
    ] {
        std::fs::write(&path, &bytes).expect("written");
        let secret = Secret::read(&path);
        assert_eq!(secret.is_ok(), fits, "{bytes:?}");
        assert!(!format!("{secret:?}").contains("0123"));
    }
    assert!(Secret::read(&dir.path().join("none")).is_err());
}

#[test]
fn a_secret_that_others_may_read_gets_a_warning() {
    let dir = tempfile::tempdir().expect("a directory");
    let (file, secret) = (dir.path().join("node.toml"), dir.path().join("secret"));
    std::fs::write(&file, TEXT.replace("\"s\"", &format!("{secret:?}"))).expect("written");
    std::fs::write(&secret, "0123456789abcdef").expect("written");
    for (mode, warns) in [(0o600, false), (0o400, false), (0o640, false), (0o644, true), (0o666, true)] {
        std::fs::set_permissions(&secret, PermissionsExt::from_mode(mode)).expect("it is ours");
        let warnings = Settings::from_layers(Some(&file), Role::Node, []).expect("loads").warnings;
        assert_eq!(warnings.len(), usize::from(warns), "{mode:o}: {warnings:?}");
        assert!(warnings.iter().all(|text| text.contains(&format!("(mode {mode:o}). Run: chmod 600"))), "{warnings:?}");
    }
}
