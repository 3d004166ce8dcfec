//! The tests that need no cluster. They are one program, because each program links the whole product.

mod api;
mod bench;
mod cli;
mod counts;
mod docs;
mod layout;
mod metrics;
mod packages;
mod reference;
mod releases;
mod repository;
mod settings;
mod tidy;
