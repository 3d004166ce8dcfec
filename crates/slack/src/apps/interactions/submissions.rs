//! A person submits or closes a view.

use super::views::{View, stack_of};
use super::{Person, invalid_answer, outdated, try_use};
use crate::apps::app::App;
use crate::methods::refused::SlackError;
use crate::methods::table::Answer;
use lockstep_gateway::error::ApiError;
use lockstep_gateway::signals::{Serial, Step, Surface};
use lockstep_parse::json_guard;
use serde_json::{Value, json};
use std::time::Duration;

impl Person<'_> {
    async fn view(&self, grace: Duration) -> Result<(App, Surface, Value), ApiError> {
        let kept = self.kept(grace).await?;
        if kept.place.is_some() {
            return Err(outdated());
        }
        let view = json_guard::tree(&kept.json).ok_or_else(outdated)?;
        Ok((App::named(self.api, &kept.surface.app).await?, kept.surface, view))
    }

    pub(super) async fn submit(&self) -> Result<Value, ApiError> {
        let (app, surface, mut view) = self.view(Duration::ZERO).await?;
        if view["submit"].is_null() {
            return Err(outdated());
        }
        let (state, errors) = self.state(&app, &view);
        if !errors.is_empty() {
            return Ok(json!({ "errors": errors }));
        }
        view["state"] = state;
        let payload =
            json!({ "view": view, "response_urls": [], "trigger_id": self.trigger(&app, stack_of(&surface))? });
        // The version is taken before the app is asked, so that only one of several submissions at once reaches it.
        let version = surface.version;
        if !try_use(self.api, &self.user, version, 1).await? {
            return Err(outdated());
        }
        let submitted = self.send_submission(&app, surface, payload).await;
        // After `errors`, a failure or a pushed view, the person submits this version again.
        let is_over = |answer: &Value| answer["errors"].is_null() && answer["view_action"] != "push";
        if !submitted.as_ref().is_ok_and(is_over) {
            let _ = self.api.signals.agree(Step::Release(version), None).await; // Or the person opens the view again.
        }
        submitted
    }

    async fn send_submission(&self, app: &App, surface: Surface, payload: Value) -> Result<Value, ApiError> {
        let answer = self.ask(app, "view_submission", payload).await?;
        match self.apply_answer(surface, &answer).await {
            // The app's call of `views.update` has overtaken its acknowledgement.
            Err(SlackError { code: "hash_conflict", .. }) => Ok(json!({})),
            applied => applied.map_err(|error| invalid_answer(app, &error)),
        }
    }

    async fn apply_answer(&self, surface: Surface, answer: &Value) -> Answer {
        let action = answer["response_action"].as_str().unwrap_or_default();
        let stack = stack_of(&surface);
        let version = surface.version;
        let surface = match action {
            "errors" if answer["errors"].as_object().is_some_and(|all| all.values().all(Value::is_string)) => {
                return Ok(json!({ "errors": answer["errors"] }));
            }
            "" | "clear" => {
                let (closed, action) = if action == "clear" { (stack[0], action) } else { (surface.id, "close") };
                // The app has the submission. An error would make the person send it again.
                let _ = self.api.signals.agree(Step::Close(closed), None).await;
                return Ok(json!({ "view_action": action }));
            }
            "update" => surface,
            "push" => Surface { id: Serial::fresh(), below: stack, external_id: String::new(), ..surface },
            _ => {
                return Err(SlackError::because(
                    "invalid_arguments",
                    "response_action is errors with texts, update, push or clear",
                ));
            }
        };
        let view = View::new(surface, &answer["view"])?;
        let signal = view.signal(self.api, action)?;
        view.store(self.api, Some(version), None).await?;
        Ok(json!({ "view_action": action, "view": signal }))
    }

    pub(super) async fn close(&self) -> Result<(), ApiError> {
        let (app, surface, mut view) = self.view(Duration::MAX).await?;
        let is_cleared = self.sent.all || view["clear_on_close"] == true;
        self.api.signals.agree(Step::Close(if is_cleared { stack_of(&surface)[0] } else { surface.id }), None).await?;
        if view["notify_on_close"] == true {
            view["state"] = self.state(&app, &view).0;
            self.ask(&app, "view_closed", json!({ "view": view, "is_cleared": is_cleared })).await?;
        }
        Ok(())
    }
}
