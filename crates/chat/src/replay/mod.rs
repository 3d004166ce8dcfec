//! The rules of cluster versions below 13, which are no longer served. Skip this module unless you work on old data.
//!
//! Log entries are stored data: the log of an old data directory and an incremental backup both hold operations, but
//! not their outcomes. Each entry must therefore apply exactly as it did in its own version, mistakes included.
//! Otherwise a confirmed write could be refused, and replicas that stopped at different entries would diverge.
//!
//! **These rules are frozen.** Do not fix, extend or remove one. Only `Applier` meets an old version, because a
//! cluster raises its version before it answers a read or admits a write.
//!
//! `types/old_rule.rs` lists each difference. Where an old version merely lacks a step, today's code skips that step
//! with `context.replays(OldRule::...)`. The rules that need code of their own are here, in a file that is named for
//! the last cluster version that has them.

#[cfg(test)]
mod tests;
mod v10;
mod v12;
mod v9;
