//! Walks every endpoint, every method of Slack, every tool and every stream, for each kind of caller with a limited view.
//!
//! Each name and text outside a caller's reach has a mark. No answer may show a mark that the request did not send, and
//! a hidden thing must get the same answer as one that does not exist. A new endpoint or method is walked by itself.

use super::rights::asked;
use crate::support::accounts::{Person, add_user, closed, operate, operator};
use crate::support::assistant::{Assistant, Flow, allow, terms, tool_call};
use crate::support::callers::{CALL_SETTINGS, Dial};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, Plan, SMALL};
use crate::support::http::Request;
use crate::support::on_call::{act, add_team};
use crate::support::samples::GIF;
use crate::support::streams::events;
use crate::support::times::in_seconds;
use crate::support::web_site::WebSite;
use crate::support::web_socket::Wire;
use lockstep::gateway::routes;
use lockstep_chat::{ChannelName, UserName, slack};
use lockstep_gateway::endpoint::{Rights, Route};
use serde_json::{Value, json};

/// The marks of a private channel, of a public one, and of a person and a group.
const PRIVATE: &str = "privmark";
const PUBLIC: &str = "pubmark";
const PEOPLE: &str = "folkmark";
const LAST: &str = "the end";

/// The things that a request can name.
#[derive(Clone)]
struct Things {
    channel: String,
    message: String,
    file: String,
    scheduled: String,
    user: String,
    picture: String,
    group: String,
    on_call: Paged,
}

/// An on-call team, with a source and an alert.
#[derive(Clone)]
struct Paged {
    team: String,
    source: String,
    alert: String,
}

struct World {
    cluster: Cluster,
    site: WebSite,
    /// The token of the member who owns all hidden things.
    owner: String,
    admin: String,
    public: Things,
    private: Things,
    /// A channel that was made private, and a deleted one. Both have the mark of the private channel.
    lost: [Things; 2],
    /// Each with its token, and the marks that it must not see.
    callers: Vec<(&'static str, String, &'static [&'static str])>,
}

fn text(value: &Value) -> String {
    value.as_str().unwrap_or_else(|| panic!("no text: {value}")).to_owned()
}

/// Fills a channel with a thread, a file and all that can hang on a message.
fn fill(owner: &Person<'_>, site: &WebSite, channel: &str, mark: &str) -> (String, String) {
    let path = format!("/v1/channels/{channel}/files?name={mark}.txt");
    let upload = Request::text(&path, mark).with("Authorization", owner.1);
    let file = text(&owner.0.arrange(&upload).json["file"]["id"]);
    let words =
        format!("word {mark} @gus @bob @channel @{PEOPLE}-group {}", site.link(&format!("/page?/picture.gif?{mark}")));
    let id = owner.posts(channel, &json!({ "text": words, "files": [file], "poll": { "options": [mark, "no"] } }));
    owner.posts(channel, &json!({ "text": format!("word {mark} @gus"), "thread": id }));
    owner.does("PUT", &format!("/v1/messages/{id}/star"), &Value::Null);
    owner.does("PUT", &format!("/v1/messages/{id}/reactions?name={mark}"), &Value::Null);
    owner.does("PATCH", &format!("/v1/channels/{channel}"), &json!({ "topic": mark }));
    owner.does("PUT", &format!("/v1/messages/{id}/vote"), &json!({ "options": [0] }));
    let bookmark = json!({ "title": mark, "url": "https://example.org" });
    owner.does("POST", &format!("/v1/channels/{channel}/bookmarks"), &bookmark);
    owner.posts(channel, &json!({ "text": "word", "forward": id }));
    owner.does("PUT", &format!("/v1/messages/{id}/reminder"), &json!({ "at": in_seconds(3_600) }));
    owner.does("POST", &format!("/v1/channels/{channel}/scheduled"), &json!({ "text": mark, "at": in_seconds(3_600) }));
    owner.does("PUT", &format!("/v1/channels/{channel}/draft"), &json!({ "text": mark, "thread": id }));
    Dial { gateway: 0, bearer: owner.1, channel, mark: 0 }.join(owner.0);
    let has_preview =
        || !owner.does("GET", &format!("/v1/messages/{id}"), &Value::Null)["message"]["preview"].is_null();
    eventually("the preview", || has_preview().then_some(()));
    (id, file)
}

/// Gives a channel an on-call team of one person. Its group is no secret of that channel.
fn page(admin: &Person<'_>, user: &str, channel: &str, mark: &str) -> Paged {
    let team = format!("{PEOPLE}-{}", fastrand::u32(..));
    add_team(admin, &team, channel, &[user]);
    let source =
        admin.does("POST", &format!("/v1/on-call/teams/{team}/sources"), &json!({ "name": mark, "kind": "grafana" }));
    admin.does("POST", "/v1/on-call/test", &json!({ "team": team }));

    let open =
        || text(&admin.does("POST", "/v1/alerts", &json!({ "team": team, "title": mark, "text": "word" }))["id"]);
    act(admin, "resolve", &open());
    let alert = open();
    Paged { team, source: text(&source["id"]), alert }
}

impl World {
    fn new() -> Self {
        let site = WebSite::start();
        let (cluster, tokens) =
            closed(Plan { settings: format!("{CALL_SETTINGS}{}", site.settings()).leak(), ..SMALL });
        let (user, group) = (format!("{PEOPLE}-user"), format!("{PEOPLE}-group"));
        let token = format!("Bearer {}", add_user(&cluster, &user));
        let (owner, admin) = (Person(&cluster, &token), Person(&cluster, &tokens["admin"]));
        let guest = format!("Bearer {}", add_user(&cluster, "gus"));
        let app =
            operator(&cluster, &["app", "add", &format!("{PEOPLE}-app"), "--reach", "invited", "--command", "/x"]);
        let channel = format!("{PUBLIC}-key");
        owner.does("PUT", &format!("/v1/channels/{channel}"), &Value::Null);
        owner.does("POST", &format!("/v1/channels/{channel}/members"), &json!({ "handle": user }));
        owner.does("PATCH", &format!("/v1/channels/{channel}"), &json!({ "name": "alias" }));
        admin.does("PATCH", "/v1/team", &json!({ "default_channels": [channel] }));
        admin.does("PATCH", "/v1/team", &json!({ "link_previews": true }));
        admin.does("PATCH", "/v1/team", &json!({ "calls": "built_in" }));
        owner.does("PUT", "/v1/emoji/party/alias", &json!({ "of": "tada" }));
        admin.does("POST", "/v1/groups", &json!({ "handle": group, "add": [user, "gus"], "channels": [channel] }));
        let picture =
            cluster.insist(&Request::new("PUT", "/v1/me/picture").spelt(GIF.into()).with("Authorization", &token));
        let picture = text(&picture.json["picture"]).replace("/v1/pictures/", "");
        let (message, file) = fill(&owner, &site, &channel, PUBLIC);
        let scheduled = text(&owner.does("GET", "/v1/scheduled", &Value::Null)["scheduled"][0]["id"]);
        let on_call = page(&admin, &user, &channel, PUBLIC);
        let public = Things { channel, message, file, scheduled, user, picture, group, on_call };
        let opened = owner.does("POST", "/v1/conversations", &json!({ "title": PRIVATE, "members": ["ada"] }));
        let channel = text(&opened["channel"]["name"]);
        let (message, file) = fill(&owner, &site, &channel, PRIVATE);
        let on_call = page(&admin, &public.user, &channel, PRIVATE);
        let private = Things { channel, message, file, on_call, ..public.clone() };
        let lost = ["made-private", "deleted"].map(|kind| {
            let channel = format!("{PRIVATE}-{kind}");
            owner.does("PUT", &format!("/v1/channels/{channel}"), &Value::Null);
            let (message, file) = fill(&owner, &site, &channel, PRIVATE);
            let member = Person(&cluster, &tokens["member"]);
            member.does("PUT", &format!("/v1/messages/{message}/star"), &Value::Null);
            member.posts(&channel, &json!({ "text": PRIVATE, "thread": message }));
            Things { channel, message, file, ..private.clone() }
        });
        owner.does("PATCH", &format!("/v1/channels/{}", lost[0].channel), &json!({ "private": true }));
        for member in ["ada", "bob", "gus"] {
            admin.does("POST", &format!("/v1/channels/{}/members", lost[1].channel), &json!({ "handle": member }));
        }
        admin.does("POST", &format!("/v1/channels/{}/delete", lost[1].channel), &Value::Null);
        // The guest was a member before, with a mention, a star and a followed thread out there.
        Person(&cluster, &guest).does("PUT", &format!("/v1/messages/{}/star", public.message), &Value::Null);
        Person(&cluster, &guest).posts(&public.channel, &json!({ "text": PUBLIC, "thread": public.message }));
        admin.posts("shared", &json!({ "text": "word" }));
        operate(&cluster, "user guest gus --channels shared").is(0, &["is a guest"]);
        let callers = vec![
            ("guest", guest, &[PRIVATE, PUBLIC, PEOPLE][..]),
            ("app", format!("Bearer {}", text(&app["bot_token"])), &[PRIVATE, PUBLIC]),
            ("member", tokens["member"].clone(), &[PRIVATE]),
        ];
        Self { admin: tokens["admin"].clone(), cluster, site, owner: token, public, private, lost, callers }
    }

    /// The things that are hidden with these marks, and twins of them that do not exist.
    fn targets(&self, marks: &[&str]) -> Vec<(Things, Things)> {
        let mut hidden = [std::slice::from_ref(&self.private), &self.lost].concat();
        if marks.contains(&PUBLIC) {
            hidden.extend([self.public.clone(), Things { channel: "alias".into(), ..self.public.clone() }]);
        }
        let with_twin = |one: Things| {
            let channel = if one.channel.starts_with('G') { "GAAAAAAAAAAAAAAAAAAAA" } else { "absent-channel" };
            let mut twin = Things {
                channel: channel.into(),
                message: "1700000000.000001".into(),
                file: "1700000000.000002".into(),
                scheduled: "1700000000.000004".into(),
                on_call: Paged {
                    team: "absent-team".into(),
                    source: "1700000000.000005".into(),
                    alert: "1700000000.000006".into(),
                },
                ..one.clone()
            };
            if marks.contains(&PEOPLE) {
                twin = Things {
                    user: "absent-user".into(),
                    picture: "1700000000.000003".into(),
                    group: "absent-group".into(),
                    ..twin
                };
            }
            (one, twin)
        };
        hidden.into_iter().map(with_twin).collect()
    }

    /// Sends a request for each hidden thing, and for its twin. `ask` gives the method, the path and the body.
    fn walk(&self, wrong: &mut Vec<String>, ask: impl Fn(&Things) -> (String, String, String)) {
        for (name, token, marks) in &self.callers {
            for (hidden, twin) in self.targets(marks) {
                let send = |things: &Things| {
                    let (method, path, body) = ask(things);
                    let request =
                        Request::new(&method, &path).spelt(body.clone()).with("Content-Type", "application/json");
                    let reply = self.cluster.client(0).send(&request.with("Authorization", token)).expect("an answer");
                    let of_tool = Some(&reply.json["result"]).filter(|result| result["isError"] == true);
                    let of_tool = of_tool.and_then(|result| result["content"][0]["text"].as_str()?.split(':').next());
                    let outcome =
                        format!("{} {} {} {of_tool:?}", reply.status, reply.json["code"], reply.json["error"]);
                    (
                        format!("{method} {path} {body}").to_lowercase(),
                        outcome,
                        reply.text().unwrap_or_default().to_lowercase(),
                    )
                };
                // These channels keep their names, so the attempt to create one tells of it.
                let (method, path, _) = ask(&hidden);
                if hidden.channel.starts_with(PRIVATE) && method == "PUT" && path.ends_with(&hidden.channel) {
                    continue;
                }
                send(&twin); // A request that creates something gets another answer from its second time on.
                let (sent, outcome, mut answer) = send(&hidden);
                let (sent_twin, outcome_of_twin, _) = send(&twin);
                // An error may repeat the name that was asked for. An id of Slack spells its name.
                for echoed in hidden.spellings().into_iter().filter(|pair| pair.iter().any(|word| sent.contains(word)))
                {
                    answer = echoed.iter().fold(answer, |answer, word| answer.replace(word, ""));
                }
                if marks.iter().any(|mark| answer.contains(mark)) {
                    wrong.push(format!("{name} sees a mark: {sent:.100}: {answer:.400}"));
                } else if sent != sent_twin && outcome != outcome_of_twin {
                    wrong.push(format!("{name} tells hidden from absent: {sent:.100}: {outcome}, {outcome_of_twin}"));
                }
            }
        }
    }
}

impl Things {
    fn channel_id(&self) -> String {
        slack::channel_id(&ChannelName::new(&self.channel).expect("a name"))
    }

    fn group_id(&self) -> String {
        slack::group_id(&UserName::new(&self.group).expect("a name"))
    }

    fn spellings(&self) -> [[String; 2]; 3] {
        let pairs = [
            (&self.channel, self.channel_id()),
            (&self.user, slack::user_id(&self.user)),
            (&self.group, self.group_id()),
        ];
        pairs.map(|(name, id)| [name.to_lowercase(), id.to_lowercase()])
    }

    /// The value for a parameter or a field of the route.
    fn value(&self, route: &Route, name: &str) -> Option<&str> {
        Some(match name {
            "channel" => &self.channel,
            "file" => &self.file,
            "id" if route.spec.path.contains("/files/{id}") => &self.file,
            "id" if route.spec.path.contains("/pictures/") => &self.picture,
            "id" if route.spec.path.starts_with("/v1/scheduled/") => &self.scheduled,
            "id" if route.spec.path.contains("/sources/") => &self.on_call.source,
            "id" if route.spec.path.contains("/alerts/") || route.spec.path.contains("/rings/") => &self.on_call.alert,
            "team" => &self.on_call.team,
            "id" | "thread" | "message" => &self.message,
            "handle" | "user" | "member" | "names" => &self.user,
            "group" => &self.group,
            "q" => "word",
            _ => return None,
        })
    }

    fn request(&self, route: &Route, optional: &[&str]) -> (String, String, String) {
        let (_, body) = asked(route);
        let mut path = route.spec.path.to_owned();
        for parameter in route.endpoint().iter().flat_map(|call| &call.parameters) {
            let (name, schema) = (parameter.name, json!(parameter.schema));
            if !parameter.is_required && !optional.contains(&name) {
                continue;
            }
            let example = if parameter.is_required { schema["examples"][0].as_str() } else { None };
            match self.value(route, name).or(example) {
                Some(value) if route.spec.has_variable(name) => path = path.replace(&format!("{{{name}}}"), value),
                Some(value) => path = format!("{path}{}{name}={value}", if path.contains('?') { '&' } else { '?' }),
                None => {}
            }
        }
        let mut json: Value = serde_json::from_str(&body).unwrap_or_default();
        for (name, field) in json.as_object_mut().into_iter().flatten() {
            match name.as_str() {
                "members" | "people" => *field = json!([self.user]),
                "positions" => *field = json!([{ "channel": self.channel, "read": self.message }]),
                "ids" | "messages" => *field = json!([self.message]),
                _ => self.value(route, name).into_iter().for_each(|value| *field = json!(value)),
            }
        }
        (route.spec.method.to_string(), path, if json.is_null() { body } else { json.to_string() })
    }

    fn slack_request(&self, method: &str) -> (String, String, String) {
        let user = slack::user_id(&self.user);
        let body = json!({
            "channel": self.channel_id(), "channel_id": self.channel_id(), "user": user, "users": user, "usergroup": self.group_id(),
            "ts": self.message, "timestamp": self.message, "message_ts": self.message, "text": "hi", "topic": "t", "purpose": "p",
            "name": "tada", "file": format!("F{}", self.file.replace('.', "")), "query": "word", "include_users": true,
            "types": "public_channel,private_channel,im,mpim", "email": "a@example.org", "bot": slack::bot_id(&self.user),
            "post_at": jiff::Timestamp::now().as_second() + 3_600, "scheduled_message_id": format!("Q{}", self.scheduled.replace('.', "")),
        });
        ("POST".into(), format!("/api/{method}"), body.to_string())
    }
}

#[test]
fn reach_no_call_or_method_shows_anything_outside() {
    let world = World::new();
    let seen = Person(&world.cluster, &world.owner).does("GET", "/v1/search?q=word", &Value::Null).to_string();
    assert!([PRIVATE, PUBLIC, PEOPLE].iter().all(|mark| seen.contains(mark)), "the marks are there: {seen}");
    let mut wrong = Vec::new();
    // Streams have their own test, `rights.rs` refuses the endpoints for admins, and the others have no caller.
    let is_walked = |route: &&Route| {
        let has_caller =
            !matches!(route.spec.rights, Rights::Admin | Rights::Everybody) || route.spec.label == "session";
        route.endpoint().is_some() && has_caller && route.spec.label != "events" && !route.spec.opens_socket()
    };
    for route in routes().iter().filter(is_walked) {
        // One parameter can hide a leak of another one: a refused channel, or words that match nobody.
        let parameters = route.endpoint().into_iter().flat_map(|call| &call.parameters);
        let is_filled = |name: &&str| world.public.value(route, name).is_some();
        let optional = Vec::from_iter(parameters.filter(|one| !one.is_required).map(|one| one.name).filter(is_filled));
        for chosen in 0..1_u32 << optional.len() {
            let chosen =
                Vec::from_iter((0..).zip(&optional).filter(|(bit, _)| chosen >> bit & 1 == 1).map(|(_, name)| *name));
            world.walk(&mut wrong, |things| things.request(route, &chosen));
        }
    }
    let to_shared = json!({ "channel": "shared" }).to_string();
    world.walk(&mut wrong, |things| ("POST".into(), format!("/v1/files/{}/copies", things.file), to_shared.clone()));
    let forward = |things: &Things| json!({ "text": "x", "forward": things.message }).to_string();
    world.walk(&mut wrong, |things| ("POST".into(), "/v1/channels/shared/messages".into(), forward(things)));
    world.walk(&mut wrong, |_| ("GET".into(), "/v1/inbox?list=mentions".into(), String::new()));
    world.walk(&mut wrong, |_| ("GET".into(), "/v1/alerts?state=resolved".into(), String::new()));
    let source = [
        include_str!("../../../crates/slack/src/methods/table.rs"),
        include_str!("../../../crates/slack/src/routes.rs"),
    ];
    let arms = source.iter().flat_map(|file| file.lines()).filter_map(|line| Some(line.split_once("=>")?.0));
    let methods =
        Vec::from_iter(arms.flat_map(|arm| arm.split('"').skip(1).step_by(2)).filter(|name| name.contains('.')));
    assert!(methods.len() > 50, "{methods:?}");
    for method in methods {
        world.walk(&mut wrong, |things| things.slack_request(method));
    }
    wrong.dedup();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn reach_a_search_matches_no_name_of_a_hidden_person() {
    let world = World::new();
    Person(&world.cluster, &world.owner).does("PATCH", "/v1/me", &json!({ "display_name": "Wim Yew" }));
    let guest = Person(&world.cluster, &world.callers[0].1);
    guest.posts("shared", &json!({ "text": format!("probe @{}", world.public.user) }));
    let count = |who: &Person<'_>, words| {
        who.does("GET", &format!("/v1/search?q={words}"), &Value::Null)["messages"].as_array().map(Vec::len)
    };
    let queries = ["yew", "probe+-yew"];
    assert_eq!(queries.map(|words| count(&Person(&world.cluster, &world.admin), words)), [Some(1), Some(0)]);
    assert_eq!(queries.map(|words| count(&guest, words)), [Some(0), Some(1)]);
}

#[test]
fn reach_no_stream_shows_anything_outside() {
    let world = World::new();
    let (cluster, gateway) = (&world.cluster, world.cluster.client_ports[0]);
    let (owner, admin) = (Person(cluster, &world.owner), Person(cluster, &world.admin));
    let mut earlier = events(cluster, &world.admin);
    admin.does("POST", "/v1/channels/shared/members", &json!({ "handle": "ada" }));
    for name in ["bob", &format!("{PEOPLE}-app")] {
        admin.does("POST", "/v1/channels/shared/members", &json!({ "handle": name }));
    }

    // A stream begins at its gateway's position, which may be before an answered write.
    admin.posts("shared", &json!({ "text": "all are in" }));
    assert!(earlier.any(|event| event.to_string().contains("all are in")));

    let open =
        |token: &str, query: &str| Wire::open(gateway, &format!("/v1/socket?{query}"), &[("Authorization", token)]);
    let named = format!("joined=true&signals=1&channel={}&channel={}", world.public.channel, world.private.channel);
    let mut streams = Vec::from_iter(world.callers.iter().map(|(_, token, _)| {
        let interest = json!({ "active": false, "channel": world.public.channel, "people": [world.public.user] });
        let rtm = text(&Person(cluster, token).does("POST", "/api/rtm.connect", &json!({}))["url"]);
        let rtm = Wire::open(gateway, &rtm[rtm.find("/rtm/").expect("a path")..], &[]);
        let sockets = [open(token, &named), open(token, ""), rtm];
        Person(cluster, token).does("PUT", "/v1/me/clients/1", &interest);
        (events(cluster, token), sockets)
    }));
    owner.does("PUT", "/v1/me/clients/1", &json!({ "active": true }));
    owner.does("POST", &format!("/v1/channels/{}/typing", world.public.channel), &Value::Null);
    owner.does("PATCH", "/v1/me", &json!({ "status": "busy" }));
    owner.does("PUT", &format!("/v1/channels/{PUBLIC}-new"), &Value::Null);
    admin.does("PATCH", &format!("/v1/groups/{}", world.public.group), &json!({ "title": "T" }));
    fill(&owner, &world.site, &world.public.channel, &format!("{PUBLIC}2"));
    fill(&owner, &world.site, &world.private.channel, &format!("{PRIVATE}2"));
    page(&admin, &world.public.user, &world.public.channel, PUBLIC);
    page(&admin, &world.public.user, &world.private.channel, PRIVATE);
    admin.posts("shared", &json!({ "text": LAST }));
    for ((name, _, marks), (sent, sockets)) in world.callers.iter().zip(&mut streams) {
        let check = |items: &mut dyn Iterator<Item = Value>| {
            let all = String::from_iter(items.map(|item| item.to_string()).take_while(|item| !item.contains(LAST)))
                .to_lowercase();
            assert!(!marks.iter().any(|mark| all.contains(mark)), "{name}: {all}");
            assert_eq!(all.contains(PUBLIC), *name == "member", "a member gets the public channel: {all}");
        };
        check(sent);
        sockets.iter_mut().for_each(|socket| check(&mut std::iter::repeat_with(|| socket.next_json())));
    }
}

/// The arguments that a tool's schema asks for. With `is_full`, also the optional ones that name a thing.
fn arguments(schema: &Value, things: &Things, at: &str, is_full: bool) -> Value {
    let mut all = json!({});
    for name in schema["properties"].as_object().expect("properties").keys() {
        let is_required = schema["required"].as_array().is_some_and(|all| all.contains(&json!(name)));
        all[name] = match name.as_str() {
            "limit" | "cursor" | "key" | "time_zone" | "reason" | "last_seen_id" | "after_id" => continue,
            _ if !is_required && !is_full => continue,
            // With a thread or an item, the channel is one that the caller sees.
            "channel" if is_full && schema["properties"]["thread_id"].is_object() => json!("shared"),
            "channel" => json!(things.channel),
            "message_id" | "thread_id" | "answers_item" => json!(things.message),
            "message_ids" => json!([things.message]),
            "team" => json!(things.on_call.team),
            "resolved" => json!(true),
            "file_id" => json!(things.file),
            "handle" => json!(things.user),
            "query" if is_required && is_full => json!(format!("word in:{}", things.channel)),
            "query" if is_full => json!("mark"),
            "query" | "text" | "emoji" => json!("word"),
            "at" => json!(at),
            other => panic!("give the argument {other} a value here"),
        };
    }
    all
}

#[test]
fn no_tool_shows_anything_outside_the_reach() {
    let mut world = World::new();
    let admin = Person(&world.cluster, &world.admin);
    allow(&admin, "all");
    // The owner of all hidden things has them in the inbox, and gives an assistant only another channel.
    admin.posts(&world.public.channel, &json!({ "text": format!("word {PUBLIC} @{}", world.public.user) }));
    let connect =
        |bearer, channels| Flow::register(Person(&world.cluster, bearer)).connect(&terms(true, channels)).bearer;
    let of_owner = connect(&world.owner, json!(["shared"]));
    let of_guest = connect(&world.callers[0].1, Value::Null);
    let mut public_only = terms(true, Value::Null);
    public_only["public_only"] = json!(true);
    let in_public = Flow::register(Person(&world.cluster, &world.owner)).connect(&public_only).bearer;
    world.callers.push(("assistant in public", in_public, &[PRIVATE]));
    world.callers.push(("assistant", of_owner.clone(), &[PRIVATE, PUBLIC]));
    world.callers.push(("assistant of a guest", of_guest, &[PRIVATE, PUBLIC, PEOPLE]));

    let assistant = Assistant { cluster: &world.cluster, bearer: of_owner };
    let tools = assistant.send(0, &json!({ "jsonrpc": "2.0", "id": 1, "method": "tools/list" }), &[]).json;
    let at = in_seconds(3_600);
    let mut wrong = Vec::new();
    for tool in tools["result"]["tools"].as_array().expect("tools") {
        for is_full in [false, true] {
            world.walk(&mut wrong, |things| {
                let call = tool_call(&text(&tool["name"]), &arguments(&tool["inputSchema"], things, &at, is_full));
                ("POST".into(), "/mcp".into(), call.to_string())
            });
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert_eq!(assistant.uses("search_messages", json!({ "query": "word" }))["messages"][0]["channel"], "shared");
}
