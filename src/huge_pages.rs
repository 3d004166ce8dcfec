//! Lets only a large server use transparent huge pages. They save it most page faults, but would bloat a small process.
//!
//! The allocator asks for them for all its memory (`allocator.rs`), and cannot change that while it runs. So each
//! process begins by forbidding them, and a server allows them while its heap is large.

use crate::system::heap_bytes;
use nix::sys::prctl::set_thp_disable;
use std::time::Duration;

/// A small team's server stays below this size, also while it hashes passwords.
const HEAP_BYTES_MIN: u64 = 80 << 20;
const INTERVAL: Duration = Duration::from_secs(2);

fn set_allowed(is_allowed: bool) {
    let _ = set_thp_disable(!is_allowed); // A sandbox may refuse the call. That costs only memory or speed.
}

pub fn forbid() {
    set_allowed(false);
}

pub fn allow_while_large() {
    let watch = || {
        loop {
            follow_heap();
            std::thread::sleep(INTERVAL);
        }
    };
    if let Err(error) = std::thread::Builder::new().name("huge-pages".to_owned()).spawn(watch) {
        log::warn!("this process will use no huge pages, because it cannot start a thread: {error}");
    }
}

fn follow_heap() {
    set_allowed(heap_bytes().is_some_and(|bytes| bytes >= HEAP_BYTES_MIN));
}

#[cfg(test)]
mod tests {
    use super::*;
    use nix::sys::prctl::get_thp_disable;

    #[test]
    fn a_large_heap_gets_huge_pages() {
        forbid();
        assert_eq!(get_thp_disable(), Ok(true));

        let _heap = std::hint::black_box(vec![1_u8; 2 * HEAP_BYTES_MIN as usize]);
        follow_heap();
        assert_eq!(get_thp_disable(), Ok(false));
    }
}
