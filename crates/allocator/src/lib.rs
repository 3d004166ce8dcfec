//! The program's allocator. It is a crate of its own, because the profile `release` does not optimise the program's crate.

/// A post allocates in every process that it passes through. With jemalloc, these processes need 10 % less time than
/// with the system allocator.
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;
