//! Benchmarks, and the tests of `lockstep bench`. Each test runs alone.
//!
//! The benchmarks are ignored by default. They print their figures, and assert none.

mod calls;
mod company;
#[cfg(debug_assertions)]
mod decoder;
mod import;
mod on_call;
mod page;
mod push;
mod quotas;
mod release;
