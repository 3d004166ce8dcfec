//! Checks that the current program has each method of Slack's API that release 6 has.

use super::pinned::read;
use crate::support::harness::{Cluster, SMALL};
use crate::support::process::Release::{self, Sixth, Today};
use crate::support::slack::{ANN, send};
use serde_json::json;

fn knows_the_methods_of_release_6(release: Release) {
    release.is_next();
    let cluster = Cluster::ready(SMALL);
    let is_unknown = |method: &&str| send(&cluster, ANN, method, &json!({})).json["error"] == "unknown_method";
    assert!(is_unknown(&"chat.nothing"), "the test can tell an unknown method");

    let methods = read(6, "inherited/slack-methods.txt");
    let unknown: Vec<_> = methods.lines().filter(is_unknown).collect();
    assert!(unknown.is_empty(), "{release:?} lacks these methods: {unknown:?}");
}

#[test]
fn api_every_slack_method_of_release_6_is_there_still() {
    knows_the_methods_of_release_6(Today);
}

#[test]
#[ignore = "needs release 6"]
fn from_release_6_the_list_of_slack_methods_is_true() {
    knows_the_methods_of_release_6(Sixth);
}
