//! Compact sets of the users who starred a message or reacted to it.
//!
//! On the first star or reaction, a user gets a permanent index in a list of the message. The current set is a bitmap
//! over these indexes. So a change writes only a few names, however many users there are. A list has at most
//! [`STARS_MAX`] users, which bounds the size of each write and answer.

use crate::table::family::Family;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, damaged, encode};
use crate::types::model::{MessageKey, STARS_MAX};
use crate::types::names::UserName;
use serde::{Deserialize, Serialize};

/// How many users one record holds.
const PART_USERS: usize = 25;
const PARTS_MAX: u8 = (STARS_MAX / PART_USERS) as u8;
const _: () = assert!(PARTS_MAX as usize * PART_USERS == STARS_MAX, "STARS_MAX must be a multiple of PART_USERS");
/// A subset of a `UserList`. Index 0 is the lowest bit of the first byte. There are no trailing zero bytes, so equal
/// sets have equal bytes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserBitmap(Vec<u8>);

impl UserBitmap {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn has(&self, index: usize) -> bool {
        self.0.get(index / 8).is_some_and(|byte| byte >> (index % 8) & 1 == 1)
    }

    pub(crate) fn count(&self) -> u32 {
        self.0.iter().map(|byte| byte.count_ones()).sum()
    }

    /// The users whose bits are set, ordered by index.
    pub(crate) fn of<'u>(&self, users: &'u [UserName]) -> impl Iterator<Item = &'u UserName> {
        users.iter().enumerate().filter(|(index, _)| self.has(*index)).map(|(_, user)| user)
    }

    /// The highest set index plus one.
    fn end(&self) -> usize {
        self.0.last().map_or(0, |last| self.0.len() * 8 - last.leading_zeros() as usize)
    }

    pub(crate) fn set(&mut self, index: usize, on: bool) {
        if self.0.len() <= index / 8 {
            self.0.resize(index / 8 + 1, 0);
        }
        let bit = 1 << (index % 8);
        self.0[index / 8] = if on { self.0[index / 8] | bit } else { self.0[index / 8] & !bit };
        self.0.truncate(self.0.iter().rposition(|byte| *byte != 0).map_or(0, |last| last + 1));
    }
}

/// The list of all users who ever starred one message, or ever reacted to it.
#[derive(Clone, Copy)]
pub(crate) struct UserList<'m> {
    /// The key prefix.
    pub(crate) family: Family,
    pub(crate) message: MessageKey<'m>,
}

impl UserList<'_> {
    pub(crate) fn key(&self, part: u8) -> Vec<u8> {
        let (channel, id) = self.message;
        keys::user_list(self.family, channel, id, part)
    }

    /// All users, ordered by index. Reports damage if `bitmap` refers to a missing user.
    pub(crate) fn users(&self, store: &Overlay<'_>, bitmap: &UserBitmap) -> Result<Vec<UserName>> {
        self.users_from(store, store.read(&self.key(0))?.unwrap_or_default(), bitmap)
    }

    /// Like `users`, for a caller that has read the first part of the list.
    pub(crate) fn users_from(
        &self,
        store: &Overlay<'_>,
        mut users: Vec<UserName>,
        bitmap: &UserBitmap,
    ) -> Result<Vec<UserName>> {
        for part in 1..PARTS_MAX {
            if users.len() < usize::from(part) * PART_USERS {
                break;
            }
            users.extend(store.read::<Vec<UserName>>(&self.key(part))?.unwrap_or_default());
        }

        if bitmap.end() > users.len() {
            return Err(damaged(&self.key(0), "a star or a reaction refers to a user who is not in this list"));
        }
        Ok(users)
    }

    /// Whether the user is in the list already, or the list has room.
    pub(crate) fn has_space_for(&self, store: &Overlay<'_>, user: &UserName) -> Result<bool> {
        let last: Option<Vec<UserName>> = store.read(&self.key(PARTS_MAX - 1))?;
        let is_full = last.is_some_and(|last| last.len() >= PART_USERS);
        Ok(!is_full || self.users(store, &UserBitmap::default())?.contains(user))
    }

    /// Appends a new user. Returns false if the list is full.
    pub(crate) fn add(&self, store: &mut Overlay<'_>, users: &mut Vec<UserName>, user: &UserName) -> bool {
        let part = users.len() / PART_USERS;
        let Some(number) = u8::try_from(part).ok().filter(|part| *part < PARTS_MAX) else { return false };
        users.push(user.clone());
        store.put(self.key(number), encode(&&users[part * PART_USERS..]));
        true
    }

    /// Keeps the index of a user whose bits are all off, but not the name.
    pub(crate) fn anonymize(&self, store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
        let users = self.users(store, &UserBitmap::default())?;
        for (part, names) in (0..).zip(users.chunks(PART_USERS)).filter(|(_, names)| names.contains(user)) {
            let kept = names.iter().map(|name| if name == user { UserName::anonymous() } else { name.clone() });
            store.put(self.key(part), encode(&Vec::from_iter(kept)));
        }
        Ok(())
    }

    pub(crate) fn move_to(&self, store: &mut Overlay<'_>, message: MessageKey<'_>) -> Result<()> {
        for part in 0..PARTS_MAX {
            if !store.rename(self.key(part), UserList { message, ..*self }.key(part))? {
                break;
            }
        }
        Ok(())
    }

    pub(crate) fn clear(&self, store: &mut Overlay<'_>) -> Result<()> {
        for part in 0..PARTS_MAX {
            if !store.has(&self.key(part))? {
                break;
            }
            store.delete(self.key(part));
        }
        Ok(())
    }
}
