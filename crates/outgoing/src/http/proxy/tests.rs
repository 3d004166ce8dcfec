//! The forms of the settings, and the requests that a mock proxy gets. The mock connects to nothing.

use super::{Proxy, ProxySettings};
use crate::http::{Client, Policy};
use crate::{Next, Secret};
use std::sync::mpsc::{Receiver, channel};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;

const OK: &str = "HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n";
const FORBIDDEN: &str = "HTTP/1.1 403 No\r\n\r\n";
/// For `chat:s@same`.
const CREDENTIALS: &str = "Basic Y2hhdDpzQHNhbWU=";

/// Gives one response to each connection, and reports the heads of the requests.
async fn mock(answers: &[&str]) -> (Proxy, Receiver<String>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let url = format!("chat:s%40same@{}", listener.local_addr().expect("an address"));
    let answers = Vec::from_iter(answers.iter().map(|answer| answer.as_bytes().to_vec()));
    let (sender, heads) = channel();

    tokio::spawn(async move {
        for answer in answers {
            let (mut stream, _) = listener.accept().await.expect("a client");
            let mut head = String::new();
            while !head.ends_with("\r\n\r\n") {
                head.push(char::from(stream.read_u8().await.expect("a request")));
            }
            let _ = sender.send(head);
            let _ = stream.write_all(&answer).await;
        }
    });
    (Proxy::new(&ProxySettings::at(&url)).expect("a proxy"), heads)
}

fn client(proxy: Proxy, allowed: &str) -> Client {
    Client::new(Policy::new(vec![allowed.to_owned()], Vec::new()).through(Some(proxy)).into())
}

#[test]
fn an_address_has_several_forms_and_no_text_shows_its_password() {
    for (url, address) in [("p.test:3128", "p.test:3128"), (" HTTP://P.test/ ", "p.test:80"), ("[::1]:8", "[::1]:8")] {
        assert_eq!(Proxy::new(&ProxySettings::at(url)).expect(url).address, address);
    }
    for url in ["socks5://a:sesame@p.test", "https://a:sesame@p.test", "a:1/sesame@p.test", "a:1#sesame@p.test", ""] {
        assert!(!Proxy::new(&ProxySettings::at(url)).expect_err(url).contains("sesame"));
    }

    let with_file = |url: &str| ProxySettings { password: Some(Secret("s@same".into())), ..ProxySettings::at(url) };
    let proxy = Proxy::new(&with_file("chat:old@p.test")).expect("a proxy");
    assert!(!format!("{proxy} {proxy:?}").contains("Basic"));
    assert_eq!(proxy.authorization, Some(Secret(CREDENTIALS.into())));
    assert!(Proxy::new(&with_file("p.test")).is_err());
}

#[test]
fn the_variables_name_the_proxy_and_its_exceptions() {
    let settings = ProxySettings::of_variables(|name| match name {
        "HTTPS_PROXY" => Some("p.test:3128".into()),
        "NO_PROXY" => Some("A.test, .b.test *.c.test,d.test:8443,,<local>,10.0.0.0/8,fd00::1,[fd00::2]:443".into()),
        _ => Some(String::new()),
    });
    let proxy = Proxy::new(&settings.expect("settings")).expect("a proxy");

    let direct = "a.test x.a.test. b.test x.c.test 10.1.2.3 [fd00::1] [fd00::2] localhost 127.0.0.2 [::1]";
    assert_eq!(direct.split(' ').find(|host| proxy.serves(host, 443)), None);
    let served = "aa.test a.test.example d.test 192.0.2.1 [fd00::3]";
    assert_eq!(served.split(' ').find(|host| !proxy.serves(host, 443)), None);
    assert!(!proxy.serves("d.test", 8_443));

    assert!(ProxySettings::of_variables(|_| None).is_err_and(|error| error.contains("HTTPS_PROXY")));
    assert_eq!(["*", "10.*", "http://a.test"].map(|list| Proxy::check_exceptions(list).is_ok()), [true, false, false]);
}

#[actix_rt::test]
async fn plain_http_is_forwarded_and_https_asks_for_a_tunnel() {
    let (proxy, heads) = mock(&[OK, FORBIDDEN, "HTTP/1.1 407 No\r\n\r\n", FORBIDDEN]).await;
    let client = client(proxy, "a.test:81");

    assert_eq!(client.ping("http://a.test:81/x?y").await, Ok(()));
    let head = heads.try_recv().expect("a request");
    assert!(head.starts_with("GET http://a.test:81/x?y HTTP/1.1\r\n"), "{head}");
    assert!(head.contains(CREDENTIALS) && head.contains("no-cache"), "{head}");

    let fault = client.ping("https://a.test:81/x").await.expect_err("a refusal");
    assert!(fault.cause.contains("refuses a.test:81 (status 403)"), "{fault}");
    let head = heads.try_recv().expect("a request");
    assert!(head.starts_with("CONNECT a.test:81 HTTP/1.1\r\n") && head.contains(CREDENTIALS), "{head}");

    assert!(client.ping("http://a.test:81/").await.is_err_and(|fault| fault.cause.contains("the password")));
    assert!(client.ping("http://a.test:81/").await.is_err_and(|fault| fault.cause.contains("and the proxy")));
}

#[actix_rt::test]
async fn a_private_address_reaches_not_even_a_trusted_proxy() {
    for resolves in [false, true] {
        let (proxy, heads) = mock(&[FORBIDDEN]).await;
        let client = client(Proxy { resolves, ..proxy }, "a.test:81");

        for address in ["https://192.0.2.1/", "https://[2001:db8::1]/", "http://b.test/"] {
            assert_eq!(client.ping(address).await.map_err(|fault| fault.next), Err(Next::GiveUp), "{address}");
        }
        assert!(heads.try_recv().is_err());
    }
}

#[actix_rt::test]
async fn a_check_blames_the_proxy_only_for_its_own_failures() {
    let endless = format!("HTTP/1.1 200 OK\r\nX: {}\r\n\r\n", "x".repeat(20_000));
    for (answer, words) in [
        ("HTTP/1.1 503 Unknown host\r\n\r\n", None),
        ("HTTP/1.1 100 Wait\n\nHTTP/1.0 401 No\n\n", Some("the password")),
        ("SSH-2.0\r\n", Some("no HTTP response")),
        (endless.as_str(), Some("no HTTP response")),
    ] {
        let found = mock(&[answer]).await.0.check().await;
        match words {
            Some(words) => assert!(found.expect_err(words).contains(words)),
            None => assert_eq!(found, Ok(())),
        }
    }
}

/// Asks for a tunnel to each of these hosts in `.test`.
async fn ask_for(proxy: &Proxy, hosts: &str) {
    for host in hosts.split(' ') {
        let _ = proxy.tunnel(format!("{host}.test:443"), false).await;
    }
}

#[actix_rt::test]
async fn a_proxy_that_opens_no_tunnel_fails_until_it_is_mended() {
    for refusal in [FORBIDDEN, "HTTP/1.1 503 No\r\n\r\n", ""] {
        for (hosts, opened, failed, repeated) in
            [("a b c d x", 4, 1, 4), ("a a a a a a", 1, 5, 1), ("x x x x x", 0, 5, 1)]
        {
            let answers = [
                vec![OK; opened],
                vec![refusal; failed],
                vec![FORBIDDEN],
                vec![refusal; repeated],
                vec![FORBIDDEN, OK],
            ];
            let (proxy, _) = mock(&answers.concat()).await;
            ask_for(&proxy, hosts).await;

            let cause = proxy.check().await.expect_err(hosts);
            assert!(cause.contains("every tunnel") && !cause.contains(".test"), "{cause}");
            assert_eq!(proxy.check().await, Ok(()), "{hosts}");
        }
    }
}

#[actix_rt::test]
async fn blocked_links_and_a_lost_server_are_no_failure_of_the_proxy() {
    let (proxy, heads) = mock(&[vec![OK; 2], vec![FORBIDDEN; 7], vec![OK, FORBIDDEN]].concat()).await;
    ask_for(&proxy, "a b x x x x x").await;

    for _ in 0..2 {
        assert_eq!(proxy.check().await, Ok(()));
    }
    let asked = Vec::from_iter(heads.try_iter().skip(7));
    let hosts = Vec::from_iter(asked.iter().filter_map(|head| head.split([' ', '.']).nth(1)));
    assert_eq!(hosts, ["lockstep-check", "b", "a", "lockstep-check"]);
}
