//! Timelines of a rotation. Each machine has one process, whose name is also its public key.

use super::*;

const CLUSTER: ClusterId = ClusterId(1);

fn names(text: &str) -> Vec<String> {
    text.split_whitespace().map(str::to_owned).collect()
}

fn without(removed: &str) -> Rotation {
    let mut rotation = Rotation::default();
    rotation.begin(CLUSTER, &names(removed));
    rotation
}

/// Lets the running machines act for some rounds. New keys are named `keys`. Returns the steps that were taken.
fn run(
    rotation: &mut Rotation,
    running: &str,
    listed: &str,
    rounds: usize,
    now_s: u64,
    keys: &str,
) -> Vec<(Step, String)> {
    let listed = names(listed);
    let mut taken = Vec::new();
    for machine in (0..rounds).flat_map(|_| names(running)) {
        rotation.check_in(&names(&machine), Some(&machine), now_s);
        match rotation.next(&names(&machine), &listed, now_s) {
            Next::Wait => {}
            Next::Generate => rotation.distribute(&listed, now_s, |key| Some(format!("{keys} for {key}"))),
            Next::Take(step, ciphertext) => {
                rotation.complete(step, &ciphertext);
                taken.push((step, ciphertext));
            }
            Next::Finish => *rotation = Rotation::default(),
        }
    }
    taken
}

#[test]
fn the_machines_take_each_step_together_and_a_removed_one_that_still_runs_gets_nothing() {
    let mut rotation = without("c");
    let taken = run(&mut rotation, "a a a b c", "a b c", 9, 0, "new");

    assert!(rotation.is_idle() && taken.is_sorted_by_key(|(step, _)| *step), "{taken:?}");
    assert_eq!(taken.len(), 2 * Step::ALL.len());
    assert!(taken.iter().all(|(_, ciphertext)| ciphertext != "new for c"));
}

#[test]
fn a_machine_that_is_away_holds_the_others_up_at_any_step_and_for_any_time() {
    for rounds in 0..5 {
        let mut rotation = without("c");
        run(&mut rotation, "a b", "a b", rounds, 0, "new");

        assert!(run(&mut rotation, "a", "a b", 9, 86_400, "new").len() <= 2);
        assert_eq!(rotation.waits_for(&names("a b"), 86_400), ["b"]);

        run(&mut rotation, "a b", "a b", 9, 86_400, "new");
        assert!(rotation.is_idle());
    }
}

#[test]
fn a_second_removal_discards_the_keys_that_the_second_machine_knows() {
    let mut rotation = without("c");
    run(&mut rotation, "a b", "a b", 3, 0, "new");
    rotation.begin(CLUSTER, &names("b"));
    rotation.complete(Step::Retire, "new for a");

    let taken = run(&mut rotation, "a b c", "a", 9, 0, "newer");
    assert_eq!(taken, Step::ALL.map(|step| (step, "newer for a".to_owned())));
}

#[test]
fn a_machine_that_joins_meanwhile_takes_part_and_one_that_never_starts_is_given_up() {
    let mut rotation = without("c");
    run(&mut rotation, "a b", "a b", 3, 0, "new");
    rotation.check_in(&names("d"), None, 0);
    assert_eq!(run(&mut rotation, "a b", "a b", 9, 0, "new"), []);

    let mut abandoned = rotation.clone();
    run(&mut abandoned, "a b", "a b", 9, SILENCE_MAX_S, "new");
    assert!(abandoned.is_idle());

    let taken = run(&mut rotation, "d a b", "a b", 9, 0, "newer");
    assert!(rotation.is_idle() && taken.contains(&(Step::Retire, "newer for d".to_owned())));
}

#[test]
fn a_restored_cluster_forgets_the_rotation_in_its_backup() {
    let mut rotation = without("a");
    assert!(!rotation.runs_in(ClusterId(2)));

    rotation.begin(ClusterId(2), &names("b"));
    assert_eq!(run(&mut rotation, "a", "a", 9, 0, "new").len(), Step::ALL.len());
}
