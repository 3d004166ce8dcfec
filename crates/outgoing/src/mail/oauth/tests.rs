//! The provider and the mail server are stand-ins on loopback, because Mailpit has no XOAUTH2.

use super::*;
use crate::mail::{Mailer, Security, Server, SignIn};
use data_encoding::BASE64;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::mpsc::{Receiver, channel};

/// `talk` answers one connection, and returns what the test should see.
fn serve(talk: fn(&mut BufReader<TcpStream>) -> String) -> (SocketAddr, Receiver<String>) {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("an address");
    let (tell, heard) = channel();
    std::thread::spawn(move || {
        listener.incoming().flatten().try_for_each(|stream| tell.send(talk(&mut BufReader::new(stream))))
    });
    (address, heard)
}

fn provider(stream: &mut BufReader<TcpStream>) -> String {
    let head = Vec::from_iter(stream.lines().map_while(Result::ok).take_while(|line| !line.is_empty()));
    let length = head.iter().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
    let mut form = String::new();
    stream.take(length.expect("a length")).read_to_string(&mut form).expect("a form");
    let answer = if form.contains("client_secret=a%2Bb") {
        "200 OK\r\nconnection: close\r\n\r\n{\"access_token\": \"t0ken\", \"expires_in\": 3599}"
    } else {
        "401 No\r\nconnection: close\r\n\r\n{\"error\": \"invalid_client\"}"
    };
    write!(stream.get_mut(), "HTTP/1.1 {answer}").expect("sent");
    form
}

fn mail_server(stream: &mut BufReader<TcpStream>) -> String {
    let mut answers = stream.get_ref().try_clone().expect("a socket");
    let mut credentials = Vec::new();
    write!(answers, "220 ready\r\n").expect("sent");
    for line in stream.lines().map_while(Result::ok) {
        let answer = match line.split_once(' ') {
            Some(("EHLO", _)) => "250-hello\r\n250 AUTH LOGIN XOAUTH2",
            Some(("AUTH", rest)) => {
                credentials = BASE64.decode(rest.trim_start_matches("XOAUTH2 ").as_bytes()).expect("Base64");
                "235 welcome"
            }
            _ => "250 ok",
        };
        let _ = write!(answers, "{answer}\r\n"); // The client does not wait for the last answer.
    }
    String::from_utf8(credentials).expect("a text")
}

#[actix_rt::test]
async fn one_token_serves_several_sign_ins_and_a_refusal_is_explained() {
    let (provider, forms) = serve(provider);
    let (smtp, sign_ins) = serve(mail_server);
    let mailer = |secret: &str| {
        let url = format!("http://{provider}/token");
        let client = OAuthClient { url, id: "app".into(), secret: Secret(secret.into()), scope: "mail".into() };
        let sign_in = Some(SignIn::OAuth { user: "chat@example.org".into(), client });
        let from = "chat@example.org".into();
        let server = Server { host: "127.0.0.1".into(), port: smtp.port(), security: Security::None, sign_in, from };
        Mailer::new(server, Arc::default()).expect("a mailer")
    };
    let right = mailer("a+b");
    for _ in 0..2 {
        right.test_connection().await.expect("a sign-in");
        assert_eq!(sign_ins.recv().expect("a sign-in"), "user=chat@example.org\x01auth=Bearer t0ken\x01\x01");
    }
    let refused = mailer("wrong").test_connection().await.expect_err("no token").to_string();
    assert!(refused.contains("check the client's id, secret and scope (401 invalid_client)"), "{refused}");
    let form = |secret| format!("grant_type=client_credentials&client_id=app&client_secret={secret}&scope=mail");
    assert_eq!(Vec::from_iter(forms.iter().take(2)), [form("a%2Bb"), form("wrong")]);
}
