//! Checks the Markdown files: their links, the commands and paths that they print, and the shape of the manual.
//!
//! The files in `docs/reference` are generated. Other tests compare them with the code.

mod commands;
mod page;

use crate::repository;
use page::{Page, pages};
use std::collections::BTreeSet;
use std::path::Path;

const MAP: &str = "docs/README.md";

fn nothing_found(rule: &str, findings: &[String]) {
    assert!(findings.is_empty(), "{rule}\n  {}\n", findings.join("\n  "));
}

/// Why a link of this page leads nowhere.
fn link_fault(page: &Page, link: &str, all: &[Page]) -> Option<&'static str> {
    if link.contains("://") {
        return None;
    }
    let (file, anchor) = link.split_once('#').map_or((link, None), |(file, anchor)| (file, Some(anchor)));
    let Some(path) = page.resolve(file).filter(|path| repository::has(path)) else {
        return Some("there is no such file");
    };
    let anchor = anchor?;
    let is_there = all.iter().any(|target| target.path == path && target.anchors.contains(anchor));
    (!is_there).then_some("there is no such heading")
}

#[test]
fn every_link_leads_to_a_file_and_a_heading() {
    let all = pages();
    let links: Vec<_> = all.iter().flat_map(|page| page.links.iter().map(move |link| (page, link))).collect();
    assert!(links.len() > 200, "only {} links were found", links.len());
    let fault = |(page, link): (&Page, &String)| {
        link_fault(page, link, &all).map(|fault| format!("{}: {link}: {fault}", page.path))
    };
    nothing_found("These links lead nowhere:", &links.into_iter().filter_map(fault).collect::<Vec<_>>());
}

#[test]
fn the_map_lists_every_page() {
    let all = pages();
    let map = all.iter().find(|page| page.path == MAP).expect("the manual has a map");
    let listed: BTreeSet<_> = map.links.iter().filter_map(|link| map.resolve(link)).collect();
    let paths = all.iter().map(|page| page.path.clone());
    let missing: Vec<_> =
        paths.filter(|path| path.starts_with("docs/") && path != MAP && !listed.contains(path)).collect();
    nothing_found("Add a line for each of these to docs/README.md:", &missing);
}

#[test]
fn no_page_has_a_date() {
    let is_date = |word: &&str| word.parse::<jiff::civil::Date>().is_ok() && word.contains('-');
    let mut findings = Vec::new();
    for page in pages().iter().filter(|page| page.path != "CHANGELOG.md" && !page.is_generated()) {
        let dates: Vec<_> = page.prose.split(|c: char| !c.is_ascii_digit() && c != '-').filter(is_date).collect();
        if !dates.is_empty() {
            findings.push(format!("{}: {dates:?}", page.path));
        }
    }
    nothing_found("A page states the present. Leave the history to commits:", &findings);
}

/// Whether a word names a file or folder of the repository, and not one of an installation or a part of a URL.
fn is_source_path(word: &str) -> bool {
    let is_plain = word.chars().all(|c| c.is_ascii_alphanumeric() || "/._-".contains(c));
    let is_code = [".rs", ".sh", ".js", ".md"].iter().any(|ending| word.len() > ending.len() && word.ends_with(ending));
    match word.split_once('/') {
        _ if !is_plain => false,
        Some(("text", "plain" | "event-stream")) => false, // Media types.
        Some(("" | "." | "target" | "lockstep-data", _)) => false,
        Some((first, _)) => is_code || repository::has_folder(first),
        None => is_code,
    }
}

#[test]
fn the_source_paths_that_pages_name_exist() {
    let files = repository::files();
    let (mut findings, mut checked) = (Vec::new(), 0);
    for page in pages().iter().filter(|page| page.path != "CHANGELOG.md") {
        let words: Vec<_> = page.spans.iter().chain(&page.blocks).flat_map(|code| code.split_whitespace()).collect();
        let is_written_here = |path: &str| words.windows(2).any(|pair| pair == [">", path]);
        for path in words.iter().filter(|word| is_source_path(word) && !is_written_here(word)) {
            checked += 1;
            let is_beside = page.resolve(path).is_some_and(|path| repository::has(&path));
            let is_a_file_name = files.iter().any(|file| Path::new(file).file_name().is_some_and(|name| name == *path));
            if !(repository::has(path) || is_beside || is_a_file_name) {
                findings.push(format!("{}: {path}", page.path));
            }
        }
    }
    nothing_found("There are no such files:", &findings);
    assert!(checked > 100, "only {checked} paths were found");
}
