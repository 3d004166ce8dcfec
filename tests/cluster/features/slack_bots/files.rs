//! Uploads in three steps. The bytes always go to another gateway than the methods.

use super::has;
use crate::support::accounts::operator;
use crate::support::bots::{BOT, Team};
use crate::support::http::Request;
use crate::support::slack::{Socket, call, history};
use lockstep_chat::Caller;
use lockstep_gateway::auth::mail_keys::MailKeys;
use lockstep_protocol::ids::Timestamp;
use serde_json::{Value, json};

const COMPLETE: &str = "files.completeUploadExternal";
const RAW: &str = "application/x-www-form-urlencoded";

impl Team {
    /// The id of a new file, and the code in its address.
    fn announce(&self, bearer: &str, length: usize) -> (Value, String) {
        let made =
            call(&self.cluster, bearer, "files.getUploadURLExternal", json!({ "filename": "a.txt", "length": length }));
        (
            made["file_id"].clone(),
            made["upload_url"].as_str().and_then(|url| url.rsplit('/').next()).expect("a code").to_owned(),
        )
    }

    /// The status, and the error if there is one.
    fn send_bytes(&self, code: &str, kind: &str, body: &str) -> String {
        let path = format!("/api/upload/{code}");
        let reply = self
            .cluster
            .client(1)
            .send(&Request::new("POST", &path).spelt(body.to_owned()).with("Content-Type", kind))
            .expect("an answer");
        format!("{} {}", reply.status, reply.json["error"].as_str().unwrap_or("ok"))
    }

    pub(super) fn upload(&self, content: &str) -> Value {
        let (id, code) = self.announce(&self.bot, content.len());
        assert_eq!(self.send_bytes(&code, RAW, content), "200 ok");
        id
    }
}

#[test]
fn an_upload_address_takes_one_file_of_its_length_in_time() {
    let team = Team::start();
    let (id, code) = team.announce(&team.bot, 3);
    let keys = MailKeys::new(std::fs::read_to_string(team.cluster.path("secret")).expect("the secret").trim());
    let (caller, file, Timestamp(at)): (Caller, _, _) = keys.open("upload address", &code).expect("a code");
    let sign = |keys: &MailKeys, at| lockstep_slack::methods::upload::code(keys, &caller, file, Timestamp(at));
    assert_eq!(team.error(COMPLETE, json!({ "files": [{ "id": id }] })), "file_not_found");
    for (code, body, answer) in [
        (&sign(&MailKeys::new("forged"), at), "abc", "404 invalid_url"),
        (&sign(&keys, at - 31 * 60_000_000), "abc", "404 expired_url"),
        (&code, "ab", "400 invalid_arguments"),
        (&code, "abcd", "400 invalid_arguments"),
        (&code, "abc", "200 ok"),
        (&code, "abc", "404 used_url"),
    ] {
        assert_eq!(team.send_bytes(code, RAW, body), answer);
    }
    let huge = json!({ "filename": "a", "length": 1_u64 << 40 });
    assert_eq!(team.error("files.getUploadURLExternal", huge), "file_upload_size_restricted");
    let (_, code) = team.announce(&team.bot, 3);
    operator(&team.cluster, &["user", "disable", "bot"]);
    assert_eq!(team.send_bytes(&code, RAW, "abc"), "404 invalid_auth");
}

#[test]
fn a_token_that_only_posts_repeats_a_broken_upload_as_a_form() {
    let (team, content) = (Team::start(), "line\r\n\r\n--".repeat(300_000));
    let (id, code) = team.announce(&team.poster, content.len());
    assert_eq!(team.send_bytes(&code, RAW, &content[..530_000]), "400 invalid_arguments");
    assert_eq!(
        team.send_bytes(&code, RAW, &content[1..2_200_000]),
        "400 invalid_arguments",
        "these bytes must not stay"
    );
    let form =
        format!("--x\r\nContent-Disposition: form-data; name=\"body\"; filename=\"a\"\r\n\r\n{content}\r\n--x--\r\n");
    assert_eq!(team.send_bytes(&code, "multipart/form-data; boundary=x", &form), "200 ok");
    let done = call(&team.cluster, &team.poster, COMPLETE, json!({ "files": [{ "id": id }], "channels": "general" }));
    let url = url::Url::parse(done["files"][0]["url_private"].as_str().expect("a link")).expect("a link");
    assert!(
        team.cluster.insist(&Request::new("GET", url.path()).with("Authorization", &team.bot)).text() == Some(content)
    );
}

#[test]
fn only_one_of_simultaneous_uploads_to_an_address_succeeds() {
    let team = Team::start();
    let (_, code) = team.announce(&team.bot, 1);
    let mut answers = std::thread::scope(|scope| {
        let (team, code) = (&team, &code);
        let uploads = ["a", "b", "c", "d"].map(|body| scope.spawn(move || team.send_bytes(code, RAW, body)));
        uploads.map(|upload| upload.join().expect("an answer"))
    });
    answers.sort();
    assert_eq!(answers, ["200 ok", "404 used_url", "404 used_url", "404 used_url"]);
}

#[test]
fn a_field_without_a_file_name_may_contain_one() {
    let (team, mail) = (Team::start(), "Content-Disposition: attachment; filename=a\r\n\r\ntext");
    let (_, code) = team.announce(&team.bot, mail.len());
    let form = format!("--x\r\nContent-Disposition: form-data; name=\"body\"\r\n\r\n{mail}\r\n--x--\r\n");
    assert_eq!(team.send_bytes(&code, "multipart/form-data; boundary=x", &form), "200 ok");
    let (_, code) = team.announce(&team.bot, 3);
    let form = form.replace("--x--", "--x\r\ncontent-disposition: form-data;name=f;FileName=a\r\n\r\nabc\r\n--x--");
    assert_eq!(team.send_bytes(&code, "multipart/form-data; boundary=x", &form), "200 ok");
}

#[test]
fn a_title_mentions_nobody() {
    let team = Team::start();
    for (title, text) in [("report", "report"), ("@channel `x`\n@bob", "`@channel 'x' @bob`")] {
        let shared = json!({ "files": [{ "id": team.upload("abc"), "title": title }], "channel_id": "general" });
        call(&team.cluster, &team.bot, COMPLETE, shared);
        let newest = Request::new("GET", "/v1/channels/general/messages?limit=1").with("Authorization", &team.bot);
        assert_eq!(team.cluster.insist(&newest).json["messages"][0]["text"], text);
    }
}

#[actix_rt::test]
async fn a_file_is_private_until_its_uploader_shares_it_once() {
    let team = Team::start();
    let mut socket = Socket::open(&team.cluster, &team.bot, "rtm.connect").await;
    let id = team.upload("GIF89a\x02\0\x03\0\0\0\0,\0\0\0\0\x02\0\x03\0\0\x02\x01,\0;");
    let to = |channel: &str| json!({ "file": id, "files": [{ "id": id, "title": null }], "channel_id": channel });
    team.ask(COMPLETE, to(""));
    for method in ["files.info", COMPLETE] {
        assert_eq!(team.error_for(&team.bob, method, to("general")), "file_not_found");
    }
    let secret = team.bob_asks("conversations.create", json!({ "name": "secret", "is_private": true }));
    assert_eq!(team.error(COMPLETE, to(secret["channel"]["id"].as_str().expect("an id"))), "channel_not_found");
    assert_eq!(team.ask(COMPLETE, to("general")), team.ask(COMPLETE, to("CGENERALZ9")));
    assert_eq!(team.error(COMPLETE, to("@bob")), "file_not_found");
    assert_eq!(history(&team.cluster, &team.bob, "general").len(), 2);
    let file = &team.bob_asks("files.info", to(""))["file"];
    has(file, json!({ "mimetype": "image/gif", "user": BOT, "mode": "hosted", "channels": ["CGENERALZ9"] }));
    has(&socket.until("/type", "message").await, json!({ "subtype": "file_share", "text": "a.txt" }));
    has(&socket.json().await, json!({ "type": "file_shared", "file_id": id }));
}
