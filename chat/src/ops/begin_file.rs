//! Begin the upload of a file.

use super::{Examined, Operation, channel_request};
use crate::changes::encode;
use crate::files::FileInfo;
use crate::{
    Changes, ChannelName, Context, Failure, Outcome, Refusal, Result, Right, UserName, conversations, files, keys,
    require,
};
use serde::{Deserialize, Serialize};

/// Reserves space for a file that the caller will attach to a message in this channel. The timestamp of the operation
/// becomes the file id.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct BeginFile {
    pub channel: ChannelName,
    pub info: Box<FileInfo>,
    /// The limit for all files together. It comes from the gateway's setting `files.max_bytes`, so `request` omits it.
    pub bytes_max: u64,
}

impl Operation for BeginFile {
    const NAME: &'static str = "begin_file";
    const SINCE: u16 = 9;

    fn request(&self) -> Vec<u8> {
        [&channel_request(b"G", &self.channel, "")[..], &encode(&self.info)].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::Post(&self.channel)
    }

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn examine(&self, store: &Changes<'_>, user: &UserName) -> Examined {
        conversations::can_post(store, &self.channel, user, false)?;
        require(files::has_room(store, &self.info, self.bytes_max)?, Refusal::FilesFull)?;
        Ok(self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        if !context.follows || context.store.has(&keys::file(context.at))? {
            return Ok(Outcome::Aborted);
        }
        self.examine(context.store, context.user)?;
        files::begin(context.store, context.at, (&self.channel, context.user), &self.info)?;
        Ok(Outcome::Done(context.at))
    }
}
