//! The web page shows every message, whatever other messages hold, and loses nothing that the user has attached.

mod drawing;
mod files;
mod list;
mod reading;
mod texts;
