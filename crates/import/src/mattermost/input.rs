//! Finds the lines and the files of an export, in each form in which people save it.

use super::damage::{DAMAGED, TOO_LONG, skip};
use crate::files::{Files, head_of, packing};
use crate::report::Report;
use crate::unreadable::Unreadable;
use encoding_rs_io::DecodeReaderBytesBuilder;
use flate2::read::MultiGzDecoder;
use lockstep_parse::encodings::{UTF_8, Undecodable, decode};
use lockstep_text::without_accents;
use std::fs::File;
use std::io::{BufRead, BufReader, Read};
use std::path::Path;

/// A line holds a whole thread.
pub(super) const LINE_BYTES_MAX: u64 = 32 << 20;
const BUFFER_BYTES: usize = 64 << 10;
const ZIP: &[u8] = b"PK";
const GZIP: &[u8] = b"\x1f\x8b";
/// The folders beside a bare file. Old releases put the emoji into one of their own.
const FOLDERS: [&str; 2] = ["data", "exported_emoji"];

/// Takes each line that is not blank, with its number.
type Lines<'a> = &'a mut dyn FnMut(u64, &str, &mut Report) -> Result<(), Unreadable>;

/// Reads all lines, and returns the other files.
pub(super) fn read(path: &Path, report: &mut Report, take: Lines<'_>) -> Result<Files, Unreadable> {
    if !path.is_dir() {
        let mut file = File::open(path).map_err(Unreadable::File)?;
        let head = head_of(&mut file).map_err(Unreadable::File)?;
        if !head.starts_with(ZIP) {
            unpack(&mut head.as_slice().chain(file), report, take)?;
            return Ok(files_beside(path, report));
        }
    }

    let mut files = Files::open(path)?;
    let main = main_file(&files, report)?;
    unpack(&mut files.stream(&main)?, report, take)?;
    Ok(files.below(main.trim_end_matches(|letter: char| letter != '/')))
}

/// Each folder may be missing, or belong to something else.
fn files_beside(path: &Path, report: &mut Report) -> Files {
    let mut files = Files::default();
    for name in FOLDERS {
        let folder = path.with_file_name(name);
        if folder.is_dir()
            && let Err(error) = files.add_folder(name, &folder)
        {
            report.notes.push(format!("{} {}", folder.display(), Unreadable::File(error)));
        }
    }
    files
}

fn depth(path: &str) -> usize {
    path.matches('/').count()
}

/// Only the top level counts, because an attachment can have any name.
fn with_ending<'f>(files: &'f Files, endings: &[&str]) -> Vec<&'f str> {
    let mut all = Vec::from_iter(files.paths().filter(|path| {
        let path = path.to_ascii_lowercase();
        endings.iter().any(|ending| path.trim_end_matches(".gz").ends_with(*ending))
    }));

    let top = all.iter().copied().map(depth).min();
    all.retain(|path| Some(depth(path)) == top);
    all
}

fn main_file(files: &Files, report: &mut Report) -> Result<String, Unreadable> {
    let mut all = with_ending(files, &[".jsonl"]);
    let top = all.first().copied().map_or(usize::MAX, depth);
    if files.paths().any(|path| path.ends_with("channels.json") && depth(path) < top) {
        return Err(Unreadable::OfSlack);
    }

    let is_attachment = |path: &&str| path.split('/').any(|folder| folder == "data");
    if all.iter().all(is_attachment) {
        let mut others = with_ending(files, &[".json", ".ndjson", ".jsonl.txt"]);
        others.retain(|path| !is_attachment(path));
        if !others.is_empty() {
            all = others;
        }
    }

    let usual = Vec::from_iter(all.iter().copied().filter(|path| path.rsplit('/').next() == Some("import.jsonl")));
    let candidates = if usual.is_empty() { &all } else { &usual };
    let main = match candidates[..] {
        [] => return Err(Unreadable::NoLines),
        [main] => main,
        [one, other, ..] => return Err(Unreadable::SeveralLines(one.to_owned(), other.to_owned())),
    };

    for other in all.iter().filter(|path| **path != main) {
        report.notes.push(format!("{other} was not read, but only {main}"));
    }
    Ok(main.to_owned())
}

fn unpack(file: &mut dyn Read, report: &mut Report, take: Lines<'_>) -> Result<(), Unreadable> {
    let head = head_of(&mut *file).map_err(Unreadable::File)?;
    let mut whole = head.as_slice().chain(file);
    if head.starts_with(GZIP) {
        split(&mut MultiGzDecoder::new(whole), report, take)
    } else {
        split(&mut whole, report, take)
    }
}

/// The first line decides. A CR before an LF is only white space.
fn line_end(start: &[u8]) -> u8 {
    let is_end = |byte: &u8| matches!(byte, b'\r' | b'\n');
    let behind = start.iter().copied().skip_while(|byte| !is_end(byte)).find(|byte| *byte != b'\r');
    if behind.is_some_and(|byte| byte != b'\n') { b'\r' } else { b'\n' }
}

fn split(file: &mut dyn Read, report: &mut Report, take: Lines<'_>) -> Result<(), Unreadable> {
    let head = head_of(&mut *file).map_err(|error| Unreadable::Cut(0, error))?;
    if head.starts_with(ZIP) {
        return Err(Unreadable::Packed("a zip in another archive"));
    }
    // Tar's magic bytes are not at offset 0, so a text in the first JSON lines can match them.
    if !head.starts_with(b"{")
        && let Some(packed) = packing(&head)
    {
        return Err(packed);
    }

    let whole = head.as_slice().chain(file);
    // An export is too large for the memory, so UTF-16 becomes UTF-8 while it is read.
    let mut decoded = DecodeReaderBytesBuilder::new().utf8_passthru(true).build(whole);
    let mut start = Vec::new();
    (&mut decoded).take(BUFFER_BYTES as u64).read_to_end(&mut start).map_err(|error| Unreadable::Cut(0, error))?;
    if let Some(error @ Undecodable::ZeroBytes) = decode(&start[..start.len().min(2)], UTF_8).error() {
        return Err(Unreadable::Encoding(error));
    }
    let end = line_end(&start);

    let mut reader = BufReader::with_capacity(BUFFER_BYTES, start.as_slice().chain(decoded));
    let mut line = Vec::new();
    for before in 0_u64.. {
        let number = before + 1;
        let cut = |error| Unreadable::Cut(before, error);
        line.clear();
        let bytes = (&mut reader).take(LINE_BYTES_MAX).read_until(end, &mut line).map_err(cut)?;
        if bytes == 0 {
            break;
        }

        if bytes as u64 == LINE_BYTES_MAX && !line.ends_with(&[end]) {
            reader.skip_until(end).map_err(cut)?;
            skip(&line, TOO_LONG, &format!("line {number}"), report)?;
            continue;
        }
        match decode(&line, UTF_8).strict().as_deref().map(str::trim) {
            Ok("") => {}
            Ok(text) => take(number, text, report)?,
            Err(_) => skip(&line, DAMAGED, &format!("line {number}: it is not UTF-8; save the file as UTF-8"), report)?,
        }
    }
    Ok(())
}

/// The path and the size of a file that a record names. Only the listed files of the export are found.
pub(super) fn locate(files: &Files, named: &str) -> Option<(String, u64)> {
    let named = named.replace('\\', "/");
    let named = named.trim_start_matches("./").trim_start_matches('/');
    let paths = [format!("data/{named}"), named.to_owned(), named.trim_start_matches("data/").to_owned()];
    let sized = |path: &str| Some((path.to_owned(), files.size(path)?));

    // macOS stores accents as combining characters. Each attachment has a folder of its own.
    let alike = |path: &String| {
        let found = files.find(path.trim_end_matches(|letter: char| letter != '/'))?;
        let is_alike = !found.is_ascii() && without_accents(found) == without_accents(path);
        if is_alike { sized(found) } else { None }
    };
    paths.iter().map(String::as_str).find_map(sized).or_else(|| paths.iter().find_map(alike))
}
