//! Words an error so that a model knows its next step.

use lockstep_gateway::error::{ApiError, Code, brief};

fn next_step(error: &ApiError) -> Option<&'static str> {
    Some(match error.code() {
        Code::Malformed | Code::InvalidArgument => "Correct the arguments, and call the tool again.",
        Code::ChannelNotFound => {
            "Call list_conversations, and use a `channel` from it. The person may not have given you this one."
        }
        Code::MessageNotFound => {
            "Use an `id` from a result. The person may not have given you the message's conversation."
        }
        Code::UserNotFound => "Call find_people, and use a `handle` from it.",
        Code::OnCallTeamNotFound => "Call who_is_on_call, and use a `team` from it.",
        Code::FileNotFound => "Use the `id` of a file of a message.",
        Code::TokenTooWeak => "Do not try again. The person can allow more in Lockstep, under Settings, Assistants.",
        Code::ThreadMoved => "Nothing was posted. Post only if your answer is still needed.",
        Code::ItemDone => "Nothing was posted. Go on with the next item.",
        Code::KeyReused => "Use a new `key` for each new message.",
        Code::OutcomeUnknown => "Call the tool again at once, with the same arguments. It takes effect only once.",
        _ if error.retry_after_s().is_some() => "Call the tool again in a few seconds, with the same arguments.",
        Code::ChannelArchived | Code::ChannelReadOnly | Code::AssistantForbidden => {
            "Do not try again. Tell the person."
        }
        _ => return None,
    })
}

pub fn for_model(error: &ApiError) -> String {
    let detail = match error.code() {
        Code::FileNotFound => "there is no such file".to_owned(),
        Code::TokenTooWeak => "your access does not allow this".to_owned(),
        _ => error.detail(),
    };
    let field = error.field().map(|field| if field == "q" { "query" } else { field });
    let field = field.map(|field| format!("`{field}`: ")).unwrap_or_default();
    let sentence = format!("{}: {}", error.code().name(), brief(&(field + &detail)));
    next_step(error).map_or_else(|| sentence.clone(), |step| format!("{sentence}. {step}"))
}
