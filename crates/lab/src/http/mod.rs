//! A minimal HTTP/1.1 client for load generators. It shares the machine with the servers that it measures, so it must use less
//! CPU than a general library. It sends each request exactly once. All other programs use `lockstep_client`.

pub mod connection;
pub mod request;
mod response;
pub mod stream;
