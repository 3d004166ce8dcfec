//! The table of methods, and the methods `api.test`, `auth.test`, `team.info` and those that open a socket.

use super::refused::SlackError;
use super::request::SlackRequest;
use super::{TEAM, TEAM_DOMAIN, TEAM_NAME};
use crate::methods::parameters;
use actix_web::{HttpRequest, web};
use lockstep_actors::wall_clock::now;
use lockstep_chat::{CustomEmoji, ReadAccess, ReadEmoji, ReadTeamName, slack};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::http::caller;
use lockstep_gateway::json::emoji::picture_path;
use lockstep_gateway::state::ClientApi;
use lockstep_parse::json_guard;
use lockstep_parse::slack::parameters::Parameters;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

pub type Answer = Result<Value, SlackError>;

/// How a socket carries events.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Kind {
    /// Without envelopes: Slack's Real Time Messaging.
    Rtm,
    /// In envelopes that the client acknowledges: Slack's Socket Mode.
    App,
}

pub async fn call(
    api: &ClientApi,
    method: &str,
    request: &HttpRequest,
    payload: web::Payload,
    answer: impl AsyncFnOnce(&SlackRequest<'_>) -> Answer,
) -> Answer {
    let parameters = parameters::of(api, request, payload).await?;
    if method == "api.test" {
        caller::confirm_token(api, request).await;
        caller::admit(api, request, None)?;
        return Ok(test(&parameters));
    }
    let asked = SlackRequest::of(api, request, parameters).await?;
    let mut json = match answer(&asked).await {
        Err(refused) if refused.code == "bad_timestamp" && method.starts_with("chat.") && asked.is_bot().await? => {
            return Err(refused.replace_code("bad_timestamp", "message_not_found"));
        }
        answer => answer?,
    };
    // Lists are the only large answers. They write nothing, so a refusal hides no effect.
    if json.get("response_metadata").is_some_and(|about| about.get("next_cursor").is_some()) {
        asked.budget.claim(0).try_set(json_guard::bytes_of(&json))?;
    }
    json["ok"] = json!(true);
    Ok(json)
}

/// `api.test` echoes the parameters except `token`, and the error that the caller asks for.
fn test(parameters: &Parameters) -> Value {
    let plain = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let given = parameters.0.iter().filter(|(name, _)| *name != "token");
    let args: Map<String, Value> = given.map(|(name, value)| (name.clone(), plain(value).into())).collect();
    match parameters.text("error") {
        Some(error) => json!({ "ok": false, "error": error, "args": args }),
        None => json!({ "ok": true, "args": args }),
    }
}

impl SlackRequest<'_> {
    /// `routes.rs` adds the methods that need an app.
    pub(crate) async fn answer(&self, method: &str) -> Answer {
        match method {
            "auth.test" => self.who_am_i().await,
            "chat.postMessage" => self.post().await,
            "chat.update" => self.update().await,
            "chat.delete" => self.delete().await,
            "chat.meMessage" => self.post_action().await,
            "chat.scheduleMessage" => self.schedule().await,
            "chat.deleteScheduledMessage" => self.delete_scheduled().await,
            "chat.scheduledMessages.list" => self.scheduled_messages().await,
            "reminders.add" => self.add_reminder().await,
            "reminders.list" => self.reminders().await,
            "reminders.info" => self.reminder().await,
            "reminders.delete" | "reminders.complete" => self.delete_reminder().await,
            "chat.startStream" => self.start_stream().await,
            "chat.appendStream" | "chat.stopStream" => self.continue_stream(method == "chat.stopStream").await,
            "conversations.history" | "channels.history" => self.history().await,
            "conversations.replies" => self.replies().await,
            "conversations.list" => self.channels(None).await,
            "users.conversations" => self.conversations_of_user().await,
            "conversations.info" => self.info().await,
            "conversations.create" => self.create().await,
            "conversations.join" => self.join().await,
            "conversations.members" => self.members().await,
            "conversations.open" => self.open().await,
            "conversations.archive" => self.archive(true).await,
            "conversations.unarchive" => self.archive(false).await,
            "conversations.setTopic" => self.set_topic().await,
            "conversations.setPurpose" => self.set_purpose().await,
            "conversations.rename" => self.rename().await,
            "admin.conversations.convertToPrivate" => self.convert_to_private().await,
            "admin.conversations.delete" => self.delete_channel().await,
            "conversations.invite" => self.invite().await,
            "conversations.kick" => self.kick().await,
            "conversations.leave" => self.leave().await,
            "chat.getPermalink" => self.permalink().await,
            "files.getUploadURLExternal" => self.upload_address().await,
            "files.completeUploadExternal" => self.complete_upload().await,
            "files.info" => self.file().await,
            "search.messages" => self.search().await,
            "pins.add" => self.pin(true).await,
            "pins.remove" => self.pin(false).await,
            "pins.list" => self.pins().await,
            "stars.add" => self.star(true).await,
            "stars.remove" => self.star(false).await,
            "stars.list" => self.stars().await,
            "reactions.add" => self.react(true).await,
            "reactions.remove" => self.react(false).await,
            "reactions.get" => self.reactions().await,
            "users.list" => self.users().await,
            "users.info" => self.user().await,
            "users.profile.get" => self.profile().await,
            "users.profile.set" => self.set_profile().await,
            "users.lookupByEmail" => self.user_by_email().await,
            "bots.info" => self.bot().await,
            "usergroups.list" => self.groups().await,
            "usergroups.create" => self.create_group().await,
            "usergroups.update" => self.update_group().await,
            "usergroups.disable" => self.remove_group().await,
            "usergroups.users.list" => self.group_members().await,
            "usergroups.users.update" => self.set_group_members().await,
            "team.info" => self.team().await,
            "rtm.connect" | "rtm.start" => self.connect(Kind::Rtm).await,
            "apps.connections.open" => self.connect(Kind::App).await,
            "emoji.list" => self.emoji().await,
            _ => self.answer_assistant(method).await,
        }
    }

    async fn answer_assistant(&self, method: &str) -> Answer {
        match method {
            "assistant.threads.setStatus" => self.set_status().await,
            "assistant.threads.setSuggestedPrompts" => self.suggest_prompts().await,
            "assistant.threads.setTitle" | "agents.sessions.rename" => self.set_thread_title().await,
            "agents.sessions.setStatus" => self.set_session_status().await,
            _ => Err(SlackError::because(
                "unknown_method",
                "docs/integrate/slack.md lists the methods of Slack that this server has",
            )),
        }
    }

    /// Asks the primary, because a token may be revoked.
    pub(crate) async fn check_token(&self) -> Result<(), SlackError> {
        match self.read_own(ReadAccess).await {
            Err(refused) if refused.code != "missing_scope" => Err(refused),
            _ => Ok(()), // A token that may only post is valid, too.
        }
    }

    async fn who_am_i(&self) -> Answer {
        self.check_token().await?;
        Ok(json!({
            "url": format!("{}/", self.api.url),
            "team": self.team_name().await,
            "team_id": TEAM,
            "user": self.me.as_str(),
            "user_id": slack::user_id(self.me.as_str()),
            "bot_id": slack::bot_id(self.me.as_str()),
        }))
    }

    /// Returns the URL of a WebSocket, with the host that the client used. Any gateway behind this host can serve the
    /// socket.
    async fn connect(&self, kind: Kind) -> Answer {
        self.read_own(ReadAccess).await?;
        let caller = self.query_caller();
        let ticket =
            self.api.tickets.issue(caller, kind, now()).ok_or(ApiError::Internal("cannot serialize a ticket"))?;
        Ok(json!({
            "url": format!("{}/rtm/{ticket}", self.asked_url().replacen("http", "ws", 1)),
            "self": { "id": slack::user_id(self.me.as_str()), "name": self.me.as_str() },
            "team": { "id": TEAM, "name": self.team_name().await, "domain": TEAM_DOMAIN },
        }))
    }

    /// A token that may only post sees no emoji.
    async fn emoji(&self) -> Answer {
        let all = match self.read(ReadEmoji).await {
            Err(refused) if refused.code == "missing_scope" => self.check_token().await.map(|()| Vec::new()),
            all => all,
        }?;
        let entry = |one: &CustomEmoji| {
            let alias = one.alias_of.as_ref().map(|name| format!("alias:{name}"));
            (one.name.to_string(), json!(alias.or_else(|| Some(format!("{}{}", self.api.url, picture_path(one)?)))))
        };
        Ok(json!({ "emoji": Map::from_iter(all.iter().map(entry)) }))
    }

    async fn team(&self) -> Answer {
        self.read_own(ReadAccess).await?;
        let name = self.team_name().await;
        let url = format!("{}/", self.api.url);
        Ok(json!({ "team": {
            "id": TEAM, "name": name, "domain": TEAM_DOMAIN, "url": url,
            "email_domain": "", "icon": { "image_default": true },
        } }))
    }

    async fn team_name(&self) -> String {
        let name = self.api.service.read(ReadTeamName).await.ok().flatten();
        name.map_or_else(|| TEAM_NAME.to_owned(), |name| name.to_string())
    }
}
