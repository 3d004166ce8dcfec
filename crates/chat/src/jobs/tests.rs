//! Tests of leases and progress.

use crate::testing::prelude::*;

fn take(holder: &str, replaces: Option<Timestamp>) -> TakeLease {
    TakeLease { job: JobName::Push, holder: Label::new(holder).expect("a name"), replaces }
}

fn save(lease: Timestamp, waiting: Option<Waiting>) -> SaveProgress {
    let receivers = vec![(Receiver { user: user("bob"), device: Some(PushDeviceId(Timestamp(5))) }, waiting)];
    SaveProgress { job: JobName::Push, lease, saved: Saved { progress: Progress::default(), receivers }.into() }
}

#[test]
fn only_one_of_two_rivals_gets_a_lease() {
    let mut cluster = Cluster::team(10);
    let both = ["one", "two"].map(|name| cluster.operation("operator", Proof::Operator, take(name, None)));
    cluster.assert_first_invalidates_second(both);
    let jobs = cluster.read("ada", ReadJobs).expect("ada is an admin");
    assert_eq!(jobs[&JobName::Push].lease.as_ref().map(|lease| lease.holder.as_str()), Some("one"));
    assert_eq!(cluster.read("bob", ReadJobs), Err(Refusal::AdminNeeded));
}

#[test]
fn the_next_holder_finds_the_progress_and_the_former_one_stores_none() {
    let mut cluster = Cluster::team(10);
    let waiting = Waiting { since: Some(Timestamp(7)), sent_at: None };
    let first = cluster.operate(take("one", None));
    cluster.operate(save(first, Some(waiting)));
    let second = cluster.operate(take("two", Some(first)));
    assert_eq!(cluster.try_it("operator", Proof::Operator, save(first, None)), refused(Refusal::LeaseLost));
    let read = |cluster: &Cluster, job| cluster.read("operator", ReadWaiting { job, after: None }).expect("a list");
    assert_eq!(read(&cluster, JobName::Push)[0].1, waiting);
    assert_eq!(read(&cluster, JobName::Mail), []);
    cluster.operate(save(second, None));
    assert_eq!(read(&cluster, JobName::Push), []);
}
