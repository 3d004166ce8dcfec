//! The messages on the data channel between a page and its server: JSON, as `docs/integrate/events.md` describes it.
//!
//! Each message has a whole state, so none depends on an earlier one.

use serde::{Deserialize, Serialize};

pub const VOICE_SLOTS: usize = 4;
pub const CAMERA_SLOTS: usize = 8;
/// The names of a video's layers in the offer, the smallest first.
pub const LAYER_NAMES: [&str; 3] = ["0", "1", "2"];

/// The videos that a page shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum View {
    #[default]
    None,
    Small,
    Medium,
    Large,
}

/// The state of a page. The server forwards only what it names.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct PageState {
    pub microphone: bool,
    pub camera: bool,
    pub screen: bool,
    /// The size of the cameras. `None` also stops the screen.
    pub view: View,
    pub hang_up: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Person {
    pub user: String,
    pub microphone: bool,
    pub camera: bool,
    /// The person's packets have stopped, or their link carries too little.
    pub weak: bool,
}

/// The videos in one receiver's slots.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Shown {
    pub screen: bool,
    pub cameras: [Option<String>; CAMERA_SLOTS],
    /// Cameras are left out for the sake of the sound.
    pub paused: bool,
}

/// Why a session ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Ending {
    /// The web app sends a new offer. Its answer shows whether the call goes on.
    Moved,
    /// The person may no longer write in the conversation.
    Removed,
    /// The person has joined a call on another device.
    Elsewhere,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum Notice {
    People {
        people: Vec<Person>,
        sharing: Option<String>,
    },
    /// Apart from `People`, because it changes often.
    Speaking {
        users: Vec<String>,
    },
    Slots(Shown),
    End {
        reason: Ending,
    },
    Beat,
}
