//! Runs simulator seeds on one thread, until one violates an invariant: `seeds FROM TO`. For liveness, run
//! `seeds FROM TO lasting`, and for older disks `seeds FROM TO rollback`. Prints `kept` and the number of seeds, or
//! `broken` with the seed and the violation.
//!
//! `lockstep sim` does more. This example needs only the protocol crate, so it rebuilds quickly after a change
//! (`tests/audit/run.sh`).

use lockstep_sim::{self as sim, plan::Shape};
use std::cell::Cell;
use std::process::ExitCode;

thread_local! {
    static RUNNING: Cell<u64> = const { Cell::new(0) };
}

fn main() -> ExitCode {
    let numbers: Vec<u64> = std::env::args().skip(1).filter_map(|text| text.parse().ok()).collect();
    let [from, to] = numbers[..] else {
        eprintln!("usage: seeds FROM TO");
        return ExitCode::from(2);
    };
    let is_asked = |kind: &str| std::env::args().nth(3).is_some_and(|word| word == kind);
    let shape = Shape { is_lasting: is_asked("lasting"), rolls_back: is_asked("rollback"), ..Shape::default() };
    // A failed assertion ends the process, so the hook reports the seed.
    std::panic::set_hook(Box::new(|info| println!("broken: seed {}: panic: {info}", RUNNING.get())));
    for seed in from..to {
        RUNNING.set(seed);
        if let Some(violation) = sim::run(seed, shape).violation {
            println!("broken: seed {seed}: {violation}");
            return ExitCode::FAILURE;
        }
    }
    println!("kept: {} seeds", to - from);
    ExitCode::SUCCESS
}
