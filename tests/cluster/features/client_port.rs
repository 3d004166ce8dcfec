//! The protections of the client port: sockets, sign-in, sessions, origins and proxies.

mod browsers;
mod json;
mod memory;
mod sign_in;
mod sockets;
