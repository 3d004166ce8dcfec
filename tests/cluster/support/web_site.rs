//! A web site on loopback, with ordinary and unruly pages for link previews.

use super::gate;
use flate2::Compression;
use flate2::write::GzEncoder;
use std::io::{BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex};

/// One red pixel.
const PICTURE: &[u8] = b"GIF89a\x01\0\x01\0\x80\0\0\xff\0\0\0\0\0,\0\0\0\0\x01\0\x01\0\0\x02\x02D\x01\0;";

/// An animated WebP whose header promises one pixel, while its frame has `side` times `side`.
fn damaged_webp(side: u16) -> Vec<u8> {
    let chunk = |name: &[u8], content: &[u8]| {
        let length = u32::try_from(content.len()).expect("a small chunk");
        [name, &length.to_le_bytes(), content].concat()
    };
    let frame =
        [&[0x10, 0x80, 0, 0x9d, 0x01, 0x2a][..], &side.to_le_bytes(), &side.to_le_bytes(), &[0; 4_000]].concat();
    let with_alpha = [vec![0; 16], chunk(b"ALPH", &[0, 0xff]), chunk(b"VP8 ", &frame)].concat();

    let header = chunk(b"VP8X", &[0x12, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
    chunk(b"RIFF", &[b"WEBP".to_vec(), header, chunk(b"ANIM", &[0; 6]), chunk(b"ANMF", &with_alpha)].concat())
}

pub fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(bytes).expect("written");
    encoder.finish().expect("compressed")
}

fn refreshing(target: &str) -> Vec<u8> {
    format!(r#"<title>Redirecting</title><meta http-equiv=refresh content="0; url={target}">"#).into_bytes()
}

/// A page with a dead picture, and a second one that exists below `/media/`.
fn with_base(base: &str) -> Vec<u8> {
    let pictures = r#"<meta property=og:image content=dead.gif><meta name=twitter:image content="März 1.gif">"#;
    format!(r#"<title>Based</title><base href="{base}">{pictures}"#).into_bytes()
}

pub struct WebSite {
    pub address: SocketAddr,
    requests: Arc<Mutex<Vec<String>>>,
}

impl WebSite {
    pub fn start() -> Self {
        let (address, requests) = (gate::free_address(), Arc::<Mutex<Vec<String>>>::default());
        let (listener, shared) = (TcpListener::bind(address).expect("a free port"), requests.clone());
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let requests = shared.clone();
                std::thread::spawn(move || serve(stream, &requests));
            }
        });
        Self { address, requests }
    }

    /// For `Plan::settings`.
    pub fn settings(&self) -> &'static str {
        format!("[outgoing]\nallowed_hosts = [\"{}\"]\n", self.address).leak()
    }

    pub fn link(&self, path: &str) -> String {
        format!("http://{}{path}", self.address)
    }

    /// The paths of all requests so far.
    pub fn requests(&self) -> Vec<String> {
        self.requests.lock().expect("no panic").clone()
    }
}

fn serve(mut stream: TcpStream, requests: &Mutex<Vec<String>>) -> Option<()> {
    let head =
        Vec::from_iter(BufReader::new(&stream).lines().map_while(Result::ok).take_while(|line| !line.is_empty()));
    let path = head.first()?.split(' ').nth(1)?;
    requests.lock().ok()?.push(path.to_owned());
    let (name, query) = path.split_once('?').unwrap_or((path, ""));
    let html = "200 OK\r\nContent-Type: text/html";
    let with_picture = format!(
        r#"<title>Plain</title><meta name=description content=About><meta property="og:image" content="{query}">"#
    );
    let huge = [&PICTURE[..6], b"\xff\xff\xff\xff", &PICTURE[10..]].concat();
    let redirect = format!("302 Found\r\nLocation: {query}");
    let host = head.iter().find_map(|line| line.to_lowercase().strip_prefix("host: ").map(str::to_owned))?;
    let client = format!(
        r#"{{"client_id": "http://{host}/client.json", "client_name": "Forge", "redirect_uris": ["http://127.0.0.1/back"]}}"#
    );
    let has = |header: &str| head.iter().any(|line| line.to_lowercase().starts_with(header));
    let (status, body): (&str, &[u8]) = match name {
        "/page" => (html, with_picture.as_bytes()),
        "/picture.gif" => ("200 OK\r\nContent-Type: image/gif", PICTURE),
        "/huge.gif" => ("200 OK\r\nContent-Type: image/gif", &huge),
        "/damaged.webp" => ("200 OK\r\nContent-Type: image/webp", &damaged_webp(16)),
        "/greedy.webp" => ("200 OK\r\nContent-Type: image/webp", &damaged_webp(16_383)),
        "/japanese" => ("200 OK\r\nContent-Type: text/html; charset=Shift_JIS", b"<title>\x93\xfa\x96\x7b</title>"),
        "/markup" => (html, b"<title>&lt;img src=x&gt; *@bob* \x1b\xe2\x80\xae!</title>"),
        "/client.json" | "/copy.json" => ("200 OK\r\nContent-Type: application/json", client.as_bytes()),
        "/gzip" => ("200 OK\r\nContent-Encoding: gzip", &gzip(b"<title>Packed</title>")),
        "/picky" if !has("accept: text/html") => ("406 Not Acceptable", b""),
        "/picky" if !has("cookie: seen=1") => ("302 Found\r\nSet-Cookie: seen=1; Path=/\r\nLocation: /picky", b""),
        "/picky" => (html, b"<title>Welcome</title>"),
        "/refresh" => (html, &refreshing(query)),
        "/onward" => (html, &refreshing(&format!("/onward?{query}x"))),
        "/based" => (html, &with_base(query)),
        "/media/M%C3%A4rz%201.gif" => ("200 OK\r\nContent-Type: image/gif", PICTURE),
        "/bare" => (html, b"<p>no tags"),
        "/endless" => (html, b"<title>Endless</title>"),
        "/to" => (&redirect, b""),
        "/loop" => ("302 Found\r\nLocation: /loop", b""),
        "/silent" => return std::io::copy(&mut &stream, &mut std::io::sink()).ok().map(drop),
        _ => ("404 Not Found\r\nContent-Type: text/html", b"<title>Missing</title>"),
    };
    stream.write_all(&[format!("HTTP/1.1 {status}\r\nConnection: close\r\n\r\n").as_bytes(), body].concat()).ok()?;
    while name == "/endless" && stream.write_all(&[b' '; 4_096]).is_ok() {}
    Some(())
}
