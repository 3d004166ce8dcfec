//! Routine work on machines must not stop the chat: updates, renewals, and changes of the network.

mod known_nodes;
mod machines;
mod removals;
mod renewals;
mod restarts;

mod way_out;
