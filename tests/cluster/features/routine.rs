//! Routine work on machines must not stop the chat: updates, renewals, and changes of the network.

mod machines;
mod renewals;
mod restarts;
mod seeds;
mod way_out;
