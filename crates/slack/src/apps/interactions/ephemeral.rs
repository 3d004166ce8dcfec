//! Messages that only one person sees. They reach the person's open clients, and are never stored.

use super::charge_for;
use super::responses::Destination;
use crate::apps::app::read_as;
use crate::methods::refused::SlackError;
use crate::methods::request::SlackRequest;
use crate::methods::table::Answer;
use lockstep_chat::{ChannelName, CheckWriter, Proof, Scope, TokenKind, UserName, slack};
use lockstep_gateway::auth::token_cipher::EncryptedToken;
use lockstep_gateway::error::ApiError;
use lockstep_gateway::json::Id;
use lockstep_gateway::signals::{Serial, Shown, Step, Surface, Verdict};
use lockstep_gateway::state::ClientApi;
use lockstep_parse::slack::content::{Content, current};
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::json;

/// A view or an ephemeral message, as its client keeps it for later interactions.
#[derive(Serialize, Deserialize)]
pub(super) struct Kept {
    pub(super) surface: Surface,
    /// `None` for a view.
    pub(super) place: Option<Destination>,
    /// The view, or the extras of the message.
    pub(super) json: String,
}

impl EncryptedToken for Kept {
    const PURPOSE: &str = "surface";
}

pub(super) async fn delete(api: &ClientApi, id: Serial, user: &UserName) -> Result<(), ApiError> {
    let json = json!({ "type": "ephemeral_deleted", "id": Id(id.at()) }).to_string();
    api.signals.agree(Step::Close(id), Some(Shown { user: user.clone(), client: None, json })).await.map(drop)
}

impl SlackRequest<'_> {
    /// Fails unless the caller may post there. Returns the channel's key.
    async fn check_poster(&self, channel: ChannelName) -> Result<ChannelName, SlackError> {
        let check = CheckWriter { channel };
        let checked = self.read_own(check.clone()).await;
        if let (Err(SlackError { code: "missing_scope", .. }), Proof::Token(hash)) = (&checked, self.caller.proof)
            && let TokenKind::Program { scope: Scope::Post, .. } = self.api.service.resolve_token(hash).await?.kind
        {
            return Ok(read_as(self.api, &self.me, check).await?);
        }
        checked
    }

    /// `chat.postEphemeral`. It needs a proof, because invented names would evade the quota.
    pub async fn post_ephemeral(&self) -> Answer {
        self.caller.require_proof()?;
        if !self.is_bot().await? {
            return Err(SlackError::because("not_allowed_token_type", "this method needs the token of a bot"));
        }
        let user = self.named_user()?;
        let to = self.parameters.needed("channel")?;
        let channel = match slack::user_of(to) {
            Some(other) => self.open_with(vec![other]).await?.name,
            None => self.destination(to).await?,
        };
        let id = Serial::fresh();
        self.show_ephemeral(id, false, &user, self.check_poster(channel).await?).await?;
        Ok(json!({ "message_ts": id.at().to_string() }))
    }

    /// Shows the message of this request. Unless it `replaces`, it is dropped if its id was already shown or deleted.
    pub(super) async fn show_ephemeral(
        &self,
        id: Serial,
        replaces: bool,
        user: &UserName,
        channel: ChannelName,
    ) -> Result<(), SlackError> {
        let thread = self.parameters.text("thread_ts").map(Timestamp::parse).transpose();
        let place =
            Destination { channel, thread: thread.map_err(|reason| SlackError::because("invalid_thread_ts", reason))? };
        if !place.is_visible_to(self.api, user).await? {
            return Err(SlackError::because("user_not_in_channel", "the user may not read this conversation"));
        }
        let content = Content::of(self.without_markdown().await?.as_ref().unwrap_or(&self.parameters))?;
        content.require_whole(&self.parameters)?;
        let Content { text, extras } = content;
        let extras = json!(extras.map(|extras| current(&extras, text.as_str())));
        let app = self.me.clone();
        let version = Serial::fresh();
        let surface = Surface {
            id,
            version,
            app,
            user: user.clone(),
            client: None,
            below: Vec::new(),
            external_id: String::new(),
        };
        let kept = Kept { surface, place: Some(place.clone()), json: extras.to_string() };
        let signal = json!({
            "type": "ephemeral",
            "id": Id(id.at()),
            "channel": place.channel,
            "thread": place.thread.map(Id),
            "user": self.me,
            "text": text.as_str(),
            "extras": extras,
            "seal": self.api.token_cipher.encrypt(&kept)?,
        });
        let shown = Shown { user: user.clone(), client: None, json: signal.to_string() };
        charge_for(self.api, &self.me, user, shown.json.len())?;
        let step = Step::Put { surface: kept.surface, replaces: (!replaces).then_some(Serial::NONE) };
        match self.api.signals.agree(step, Some(shown)).await? {
            Verdict::Ended if replaces => Err(SlackError::new("message_not_found")),
            Verdict::Done | Verdict::Ended | Verdict::Replaced(_) => Ok(()),
        }
    }
}
