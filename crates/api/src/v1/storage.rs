//! Shows admins which files use the disk space. `cluster/disk_json.rs` has the disks themselves.

use actix_web::http::Method;
use lockstep_chat::{ChannelName, FileSum, FileUsage, Label, ReadFileUsage, UserName};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

parameters! {
    /// Sums up the files by channel and by person. The response names no private conversation, and no file.
    pub(super) struct GetStorage {}
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = ChannelStorage)]
pub struct ChannelJson<'a> {
    pub channel: &'a str,
    pub title: Option<&'a str>,
    pub files: u64,
    pub bytes: u64,
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = UserStorage)]
pub struct UserJson<'a> {
    pub user: &'a str,
    pub files: u64,
    pub bytes: u64,
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = StorageUse)]
pub struct StorageJson<'a> {
    pub files: u64,
    pub bytes: u64,
    /// The setting `files.max_bytes`.
    pub max_bytes: u64,
    /// The ten public channels with the most bytes, the largest first.
    #[serde(borrow)]
    pub channels: Vec<ChannelJson<'a>>,
    /// In all private channels and direct conversations together.
    pub private_files: u64,
    pub private_bytes: u64,
    /// The ten people with the most bytes, in all conversations.
    pub users: Vec<UserJson<'a>>,
}

impl<'a> StorageJson<'a> {
    pub fn new(usage: &'a FileUsage, max_bytes: u64) -> Self {
        let channel = |(channel, title, sum): &'a (ChannelName, Option<Label>, FileSum)| ChannelJson {
            channel: channel.as_str(),
            title: title.as_ref().map(Label::as_str),
            files: sum.files,
            bytes: sum.bytes,
        };
        let user =
            |(user, sum): &'a (UserName, FileSum)| UserJson { user: user.as_str(), files: sum.files, bytes: sum.bytes };
        Self {
            files: usage.all.files,
            bytes: usage.all.bytes,
            max_bytes,
            channels: usage.channels.iter().map(channel).collect(),
            private_files: usage.private.files,
            private_bytes: usage.private.bytes,
            users: usage.users.iter().map(user).collect(),
        }
    }
}

impl Endpoint for GetStorage {
    const SPEC: Spec = Spec::new("storage", Method::GET, "/v1/storage", Rights::Admin);
    type Body = ();
    type Answer<'a> = StorageJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let usage = context.read(ReadFileUsage).await?;
        Reply::of(&StorageJson::new(&usage, context.api.file_limits.get().max_bytes))
    }
}
