//! Guards of the client port: sockets, sign-in, sessions, origins and proxies.
