//! Finds the Markdown files of the repository, and takes each apart as GitHub would render it.

use crate::repository;
use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};
use std::collections::BTreeSet;

#[derive(Default)]
pub struct Page {
    /// Relative to the root of the repository.
    pub path: String,
    /// All text except code.
    pub prose: String,
    pub anchors: BTreeSet<String>,
    /// The targets of links and pictures.
    pub links: Vec<String>,
    pub spans: Vec<String>,
    pub blocks: Vec<String>,
}

pub fn pages() -> Vec<Page> {
    let paths = repository::files().iter().filter(|path| path.ends_with(".md"));
    paths.map(|path| Page::new(path, &repository::read(path))).collect()
}

impl Page {
    pub fn new(path: &str, text: &str) -> Self {
        let mut page = Self { path: path.to_owned(), ..Self::default() };
        // The text since the last heading or code block began.
        let (mut recent, mut is_in_block) = (String::new(), false);
        for event in Parser::new_ext(text, Options::ENABLE_TABLES) {
            match event {
                Event::Start(tag @ (Tag::Heading { .. } | Tag::CodeBlock(_))) => {
                    recent.clear();
                    is_in_block = matches!(tag, Tag::CodeBlock(_));
                }
                Event::End(TagEnd::Heading(_)) => page.add_anchor(&recent),
                Event::End(TagEnd::CodeBlock) => {
                    page.blocks.push(recent.clone());
                    is_in_block = false;
                }
                Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) => {
                    page.links.push(dest_url.into_string());
                }
                Event::Code(code) => {
                    recent += &code;
                    page.spans.push(code.into_string());
                }
                Event::Text(text) => {
                    recent += &text;
                    if !is_in_block {
                        page.prose.extend([&text, " "]);
                    }
                }
                _ => {}
            }
        }
        page
    }

    /// GitHub drops the punctuation of a heading, and numbers repeated headings.
    fn add_anchor(&mut self, heading: &str) {
        let mut name = heading.to_lowercase().replace(' ', "-");
        name.retain(|c| c.is_alphanumeric() || c == '-' || c == '_');
        let (mut anchor, mut repeats) = (name.clone(), 0);
        while !self.anchors.insert(anchor) {
            repeats += 1;
            anchor = format!("{name}-{repeats}");
        }
    }

    pub fn is_generated(&self) -> bool {
        self.path.starts_with("docs/reference/")
    }

    /// The path from the root for a path on this page. The empty path is this page. `None` if it leaves the repository.
    pub fn resolve(&self, relative: &str) -> Option<String> {
        if relative.is_empty() {
            return Some(self.path.clone());
        }
        let mut parts: Vec<_> = self.path.split('/').collect();
        parts.pop();
        for part in relative.split('/').filter(|part| *part != ".") {
            match part {
                ".." => _ = parts.pop()?,
                _ => parts.push(part),
            }
        }
        Some(parts.join("/"))
    }
}

#[test]
fn anchors_and_paths_are_those_of_github() {
    let page =
        Page::new("manual/run/a.md", "# Import, Slack's API\n## `GET /v1/me`\n## Steps\n## Steps\n\n    # Code\n");
    assert_eq!(Vec::from_iter(&page.anchors), ["get-v1me", "import-slacks-api", "steps", "steps-1"]);
    assert_eq!(page.resolve("../build/b.md").as_deref(), Some("manual/build/b.md"));
    assert_eq!(page.resolve("../../../b.md"), None);
}
