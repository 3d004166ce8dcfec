//! The commands of the README exactly as they are printed: on their own ports, with curl, and beside the server's folder.

use super::network::isolated;
use crate::support::readme::follow;

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn the_commands_of_the_readme_work_as_printed() {
    isolated(|| follow(".".as_ref(), 0));
}
