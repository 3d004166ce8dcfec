//! The operations on on-call teams, pagers and settings.

mod add_team;
mod change_team;
mod note;
mod pager;
mod settings;

pub use add_team::{AddOnCallTeam, NewOnCallTeam};
pub use change_team::{ChangeOnCallTeam, OnCallChange};
pub use note::{DeviceNews, NoteOnCall, OnCallNote};
pub use pager::{ChangePager, PagerChange};
pub use settings::{ChangeOnCallSettings, OnCallSetting};
