//! Tests of the cluster metadata.

use crate::testing::prelude::*;

const READ: ReadMetadata = ReadMetadata { name: MetadataName::Certificate };

fn write(content: &str, replaces: Option<Timestamp>) -> WriteMetadata {
    WriteMetadata { name: MetadataName::Certificate, replaces, content: Packed(content.into()) }
}

#[test]
fn only_one_of_two_changes_of_a_record_wins() {
    let mut cluster = Cluster::team(10);
    let first = cluster.operate(write("first", None));
    let both = ["one", "two"].map(|text| cluster.operation("operator", Proof::Operator, write(text, Some(first))));
    cluster.assert_first_invalidates_second(both);
    assert_eq!(cluster.read("operator", READ).expect("allowed").expect("a record").content.0, b"one");
    assert_eq!(cluster.read("operator", ReadMetadata { name: MetadataName::JoinCodes }), Ok(None));
}

#[test]
fn an_admin_neither_reads_nor_writes_the_metadata() {
    let mut cluster = Cluster::team(10);
    assert_eq!(cluster.try_it("ada", Proof::Gateway, write("mine", None)), refused(Refusal::AdminNeeded));
    cluster.operate(write("a key", None));
    assert_eq!(cluster.read("ada", READ), Err(Refusal::AdminNeeded));
}
