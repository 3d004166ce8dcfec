//! The routes of the client API. One table gives each call its method, path, metrics label and query parameters. A test
//! compares the table with `docs/build/api.md`.
//!
//! Repeated and trailing slashes in a path are ignored. An empty channel or id is never skipped:
//! `/v1/channels//messages` must not read the channel `messages`.

use actix_web::http::Method;
use percent_encoding::percent_decode_str;
use std::borrow::Cow;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Call {
    History,
    Stars,
    OwnStars,
    Post,
    Star,
    Unstar,
    Message,
    Replies,
    Search,
    MarkRead,
    Upload,
    File,
    EditMessage,
    DeleteMessage,
    React,
    Unreact,
    CreateChannel,
    RemoveChannel,
    Channel,
    Channels,
    Cluster,
    ClusterChanges,
    Healthz,
    Readyz,
    Metrics,
    Events,
    Socket,
    Session,
    SignIn,
    SignOut,
    SetPassword,
    Users,
    AddUser,
    CreatePasswordLink,
    DisableUser,
    ChangeUser,
    ChangeMe,
    Tokens,
    CreateToken,
    RevokeToken,
    Audit,
    /// Lists the caller's conversations. `Session` describes the caller's account.
    OwnConversations,
    OpenConversation,
    Members,
    AddMember,
    RemoveMember,
    ChangeChannel,
    Slack,
    SlackSocket,
    Webhook,
}

impl Call {
    /// Whether the call needs an HTTP request of its own. `/v1/socket` refuses such a call.
    pub fn is_http_only(self) -> bool {
        self.is_of_slack()
            || self.is_management()
            || matches!(self, Self::Metrics | Self::Events | Self::Socket | Self::Upload | Self::File)
    }

    pub fn is_of_slack(self) -> bool {
        matches!(self, Self::Slack | Self::SlackSocket | Self::Webhook)
    }

    pub fn takes_body(self) -> bool {
        matches!(
            self,
            Self::Post
                | Self::Upload
                | Self::EditMessage
                | Self::SignIn
                | Self::SetPassword
                | Self::AddUser
                | Self::CreatePasswordLink
                | Self::ChangeUser
                | Self::ChangeMe
                | Self::CreateToken
                | Self::OpenConversation
                | Self::AddMember
                | Self::ChangeChannel
                | Self::Slack
                | Self::Webhook
        )
    }

    /// Whether the call is about sessions, accounts, conversations, or a channel's members and details.
    pub fn is_management(self) -> bool {
        match self {
            Self::Session
            | Self::SignIn
            | Self::SignOut
            | Self::SetPassword
            | Self::Users
            | Self::AddUser
            | Self::CreatePasswordLink
            | Self::DisableUser
            | Self::ChangeUser
            | Self::ChangeMe
            | Self::Tokens
            | Self::CreateToken
            | Self::RevokeToken
            | Self::Audit
            | Self::OwnConversations
            | Self::OpenConversation
            | Self::Members
            | Self::AddMember
            | Self::RemoveMember
            | Self::ChangeChannel => true,
            Self::History
            | Self::Stars
            | Self::OwnStars
            | Self::Post
            | Self::Star
            | Self::Unstar
            | Self::Message
            | Self::Replies
            | Self::Search
            | Self::MarkRead
            | Self::Upload
            | Self::File
            | Self::EditMessage
            | Self::DeleteMessage
            | Self::React
            | Self::Unreact
            | Self::CreateChannel
            | Self::RemoveChannel
            | Self::Channel
            | Self::Channels
            | Self::Cluster
            | Self::ClusterChanges
            | Self::Healthz
            | Self::Readyz
            | Self::Metrics
            | Self::Events
            | Self::Socket
            | Self::Slack
            | Self::SlackSocket
            | Self::Webhook => false,
        }
    }
}

#[derive(Debug)]
pub struct Route {
    /// A `GET` route also serves `HEAD`.
    pub method: Method,
    /// The last variable part, such as `{channel}`, is the subject of the call.
    pub path: &'static str,
    pub call: Call,
    /// The value of the metrics' label `call`.
    pub label: &'static str,
    /// The query parameters that the call reads. Slack's methods and webhooks do not list theirs.
    pub parameters: &'static [&'static str],
    /// Whether unknown parameters and unexpected bodies are refused. Otherwise they are ignored, and reported in
    /// `Lockstep-Ignored` unless the call `is_http_only`. Calls of the first release are not strict.
    pub is_strict: bool,
}

const fn route(
    method: Method,
    path: &'static str,
    (call, label): (Call, &'static str),
    parameters: &'static [&'static str],
) -> Route {
    Route { method, path, call, label, parameters, is_strict: false }
}

const fn strict(mut route: Route) -> Route {
    route.is_strict = true;
    route
}

const PAGE: &[&str] = &["limit", "before", "after", "order", "cursor"];
const HISTORY: &[&str] = &["limit", "before", "after", "order", "cursor", "replies"];
const SEARCH: &[&str] = &["q", "limit", "before", "after", "order", "cursor"];
const STARS: &[&str] = &["limit", "before", "after", "order", "cursor", "user"];
const LIMIT_AND_CURSOR: &[&str] = &["limit", "cursor"];

const EVENTS: &[&str] = &["after", "channel"];
const SOCKET: &[&str] = &["after", "channel", "events"];

/// The most used routes come first, because the table is searched from the top.
pub static ROUTES: &[Route] = &[
    route(Method::GET, "/v1/channels/{channel}/messages", (Call::History, "history"), HISTORY),
    route(Method::GET, "/v1/channels/{channel}/stars", (Call::Stars, "stars"), STARS),
    route(Method::POST, "/v1/channels/{channel}/messages", (Call::Post, "post"), &[]),
    route(Method::PUT, "/v1/messages/{id}/star", (Call::Star, "star"), &[]),
    route(Method::DELETE, "/v1/messages/{id}/star", (Call::Unstar, "unstar"), &[]),
    route(Method::GET, "/v1/messages/{id}", (Call::Message, "message"), &[]),
    strict(route(Method::GET, "/v1/messages/{id}/replies", (Call::Replies, "replies"), PAGE)),
    strict(route(Method::PATCH, "/v1/messages/{id}", (Call::EditMessage, "edit_message"), &[])),
    strict(route(Method::DELETE, "/v1/messages/{id}", (Call::DeleteMessage, "delete_message"), &[])),
    strict(route(Method::PUT, "/v1/messages/{id}/reactions", (Call::React, "react"), &["name"])),
    strict(route(Method::DELETE, "/v1/messages/{id}/reactions", (Call::Unreact, "unreact"), &["name"])),
    route(Method::PUT, "/v1/channels/{channel}", (Call::CreateChannel, "create_channel"), &[]),
    strict(route(Method::PUT, "/v1/channels/{channel}/read", (Call::MarkRead, "mark_read"), &["id"])),
    strict(route(Method::DELETE, "/v1/channels/{channel}", (Call::RemoveChannel, "remove_channel"), &[])),
    route(Method::GET, "/v1/channels/{channel}", (Call::Channel, "channel"), &[]),
    route(Method::GET, "/v1/channels", (Call::Channels, "channels"), LIMIT_AND_CURSOR),
    strict(route(Method::POST, "/v1/channels/{channel}/files", (Call::Upload, "upload"), &["name"])),
    strict(route(Method::GET, "/v1/files/{id}", (Call::File, "file"), &[])),
    strict(route(Method::GET, "/v1/stars", (Call::OwnStars, "own_stars"), PAGE)),
    strict(route(Method::GET, "/v1/search", (Call::Search, "search"), SEARCH)),
    strict(route(Method::GET, "/v1/events", (Call::Events, "events"), EVENTS)),
    strict(route(Method::GET, "/v1/socket", (Call::Socket, "socket"), SOCKET)),
    strict(route(Method::GET, "/v1/session", (Call::Session, "session"), &[])),
    strict(route(Method::POST, "/v1/session", (Call::SignIn, "sign_in"), &[])),
    strict(route(Method::DELETE, "/v1/session", (Call::SignOut, "sign_out"), &[])),
    strict(route(Method::POST, "/v1/password", (Call::SetPassword, "set_password"), &[])),
    strict(route(Method::GET, "/v1/users", (Call::Users, "users"), LIMIT_AND_CURSOR)),
    strict(route(Method::POST, "/v1/users", (Call::AddUser, "add_user"), &[])),
    strict(route(Method::POST, "/v1/users/{handle}/link", (Call::CreatePasswordLink, "link_user"), &[])),
    strict(route(Method::DELETE, "/v1/users/{handle}", (Call::DisableUser, "disable_user"), &[])),
    strict(route(Method::PATCH, "/v1/users/{handle}", (Call::ChangeUser, "change_user"), &[])),
    strict(route(Method::PATCH, "/v1/me", (Call::ChangeMe, "change_me"), &[])),
    strict(route(Method::GET, "/v1/tokens", (Call::Tokens, "tokens"), &[])),
    strict(route(Method::POST, "/v1/tokens", (Call::CreateToken, "create_token"), &[])),
    strict(route(Method::DELETE, "/v1/tokens/{id}", (Call::RevokeToken, "revoke_token"), &[])),
    strict(route(Method::GET, "/v1/audit", (Call::Audit, "audit"), LIMIT_AND_CURSOR)),
    strict(route(Method::GET, "/v1/me", (Call::OwnConversations, "me"), &[])),
    strict(route(Method::POST, "/v1/conversations", (Call::OpenConversation, "open_conversation"), &[])),
    strict(route(Method::GET, "/v1/channels/{channel}/members", (Call::Members, "members"), LIMIT_AND_CURSOR)),
    strict(route(Method::POST, "/v1/channels/{channel}/members", (Call::AddMember, "add_member"), &[])),
    strict(route(Method::DELETE, "/v1/channels/{channel}/members", (Call::RemoveMember, "remove_member"), &["user"])),
    strict(route(Method::PATCH, "/v1/channels/{channel}", (Call::ChangeChannel, "change_channel"), &[])),
    route(Method::GET, "/v1/cluster", (Call::Cluster, "cluster"), &[]),
    route(Method::GET, "/v1/cluster/changes", (Call::ClusterChanges, "cluster_changes"), &["limit"]),
    route(Method::GET, "/healthz", (Call::Healthz, "healthz"), &[]),
    route(Method::GET, "/readyz", (Call::Readyz, "readyz"), &[]),
    route(Method::GET, "/metrics", (Call::Metrics, "metrics"), &[]),
    route(Method::POST, "/api/{method}", (Call::Slack, "slack"), &[]),
    route(Method::GET, "/api/{method}", (Call::Slack, "slack_get"), &[]),
    route(Method::GET, "/rtm/{ticket}", (Call::SlackSocket, "slack_socket"), &[]),
    route(Method::POST, "/services/{team}/{bot}/{secret}", (Call::Webhook, "webhook"), &[]),
    route(Method::POST, "/hooks/{secret}", (Call::Webhook, "webhook_by_secret"), &[]),
];

/// The route of a request.
#[derive(Debug)]
pub struct Match<'a> {
    /// The index in [`ROUTES`].
    pub index: usize,
    pub route: &'static Route,
    /// The last variable part of the path; empty when it has none.
    pub subject: Cow<'a, str>,
}

pub fn find<'a>(method: &Method, path: &'a str) -> Option<Match<'a>> {
    let method = if *method == Method::HEAD { &Method::GET } else { method };
    let mut all = ROUTES.iter().enumerate().filter(|(_, route)| route.method == *method);
    all.find_map(|(index, route)| Some(Match { index, route, subject: subject(route.path, path)? }))
}

/// The methods that a path allows, as the header `Allow` lists them. None when no route has this path.
pub fn allowed(path: &str) -> Option<String> {
    let here = ROUTES.iter().filter(|route| subject(route.path, path).is_some());
    let methods = here.map(|route| if route.method == Method::GET { "GET, HEAD" } else { route.method.as_str() });
    let methods: Vec<_> = methods.collect();
    (!methods.is_empty()).then(|| methods.join(", "))
}

/// The last variable part of `path`. None if the path does not match the pattern `form`.
fn subject<'a>(form: &'static str, path: &'a str) -> Option<Cow<'a, str>> {
    // An array as the pattern is faster than a `char` for such short parts.
    let mut parts = path.trim_matches('/').split(['/']);
    let mut subject = Cow::Borrowed("");
    for expected in form.split(['/']).skip(1) {
        if expected.starts_with('{') {
            subject = parts.next().filter(|part| !part.is_empty()).map(decoded)?;
        } else if decoded(parts.find(|part| !part.is_empty())?) != expected {
            return None;
        }
    }
    parts.next().is_none().then_some(subject)
}

/// Invalid UTF-8 becomes U+FFFD, which no name or id contains.
fn decoded(part: &str) -> Cow<'_, str> {
    if part.contains('%') { percent_decode_str(part).decode_utf8_lossy() } else { Cow::Borrowed(part) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(method: Method, path: &str) -> Option<(Call, String)> {
        find(&method, path).map(|found| (found.route.call, found.subject.into_owned()))
    }

    #[test]
    fn every_route_is_found_by_its_own_path() {
        for route in ROUTES {
            let parts: Vec<_> = route.path.split(['/']).map(|part| part.trim_matches(['{', '}'])).collect();
            let subject = route.path.split(['/']).rfind(|part| part.starts_with('{')).unwrap_or_default();
            let (path, subject) = (parts.join("/"), subject.trim_matches(['{', '}']));
            for path in [path.clone(), format!("/{path}"), format!("{path}/"), path.replacen("/v1/", "/v1//", 1)] {
                assert_eq!(found(route.method.clone(), &path), Some((route.call, subject.to_owned())), "{path}");
            }
        }
    }

    #[test]
    fn a_path_that_lacks_its_channel_or_id_is_no_other_path() {
        for path in ["/v1/channels//messages", "/v1/channels///stars", "/v1/messages//star", "/v1/messages", "/", ""] {
            assert_eq!(found(Method::GET, path), None, "{path}");
            assert_eq!(allowed(path), None, "{path}");
        }
    }

    #[test]
    fn a_path_names_the_methods_that_it_allows() {
        assert_eq!(allowed("/v1/channels/general").as_deref(), Some("PUT, DELETE, GET, HEAD, PATCH"));
        assert_eq!(allowed("/v1/messages/1.2/star/").as_deref(), Some("PUT, DELETE"));
        assert_eq!(found(Method::HEAD, "/healthz"), Some((Call::Healthz, String::new())));
        assert_eq!(found(Method::POST, "/healthz"), None);
    }

    #[test]
    fn percent_encoded_parts_are_decoded() {
        assert_eq!(found(Method::GET, "/v1/channels/%23general"), Some((Call::Channel, "#general".to_owned())));
        assert_eq!(found(Method::GET, "/%76%31/channels/a%2Fb"), Some((Call::Channel, "a/b".to_owned())));
        assert_eq!(found(Method::GET, "/v1/channels/%ff"), Some((Call::Channel, "\u{fffd}".to_owned())));
    }
}
