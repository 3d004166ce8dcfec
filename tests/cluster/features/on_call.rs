//! Alerts, from their sources to the devices that ring. A ring that must not come is checked by a later one.

mod again;
mod formats;
mod life;
mod maintenance;
mod people;
mod tools;
mod ways;
