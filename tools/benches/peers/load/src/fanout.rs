//! Measures how many messages a second reach 1,000 clients of one channel: Lockstep's events, and Prosody's group chat
//! (XMPP).
//!
//! The client only counts a byte string that occurs once in each delivery. So it costs the same for both servers.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};
use bytes::BytesMut;
use memchr::memmem::Finder;
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};

use crate::args::{Target, Work};
use crate::lockstep;
use crate::work::{Client as _, Texts};

/// Clients that post, each in a closed loop.
const WRITERS: usize = 8;
const WARM: Duration = Duration::from_secs(1);
const WINDOW: Duration = Duration::from_secs(5);
/// How long one step of a handshake may take: a room tells each newcomer about all others.
const TIMEOUT: Duration = Duration::from_secs(60);

/// One figure: a line in the file.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Fanout {
    pub target: Target,
    pub followers: usize,
    pub round: u32,
    pub deliveries_per_s: f64,
}

/// A connection that is read as text.
struct Reader {
    stream: TcpStream,
    buffer: BytesMut,
}

impl Reader {
    async fn connect(at: &str) -> Result<Self> {
        let stream = TcpStream::connect(at).await.with_context(|| format!("{at}: does not answer"))?;
        stream.set_nodelay(true)?;
        Ok(Self { stream, buffer: BytesMut::new() })
    }

    /// Sends `text`, and reads until `expected` arrives.
    async fn ask(&mut self, text: &str, expected: &str) -> Result<()> {
        self.stream.write_all(text.as_bytes()).await?;
        let finder = Finder::new(expected);
        while self.count(&finder) == 0 {
            let read = timeout(TIMEOUT, self.read()).await;
            ensure!(read.with_context(|| format!("no {expected} in time"))?? > 0, "the server ended the connection");
        }
        Ok(())
    }

    async fn read(&mut self) -> Result<usize> {
        self.buffer.reserve(64 * 1024);
        Ok(self.stream.read_buf(&mut self.buffer).await?)
    }

    /// Counts the matches since the last call. A partial match at the end stays in the buffer.
    fn count(&mut self, finder: &Finder<'_>) -> u64 {
        let found =
            finder.find_iter(&self.buffer).fold((0, 0), |(count, _), at| (count + 1, at + finder.needle().len()));
        let (count, end) = found;
        let kept = end.max(self.buffer.len().saturating_sub(finder.needle().len() - 1));
        drop(self.buffer.split_to(kept));
        count
    }
}

async fn follow_lockstep(at: &str) -> Result<Reader> {
    let mut reader = Reader::connect(at).await?;
    reader.ask("GET /v1/events?channel=posted HTTP/1.1\r\nHost: load\r\n\r\n", "\r\n\r\n").await?;
    Ok(reader)
}

/// Signs in without a name, and enters the room.
async fn join_room(at: &str, name: usize) -> Result<Reader> {
    const OPEN: &str = "<stream:stream to='localhost' version='1.0' xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams'>";
    let mut reader = Reader::connect(at).await?;
    reader.ask(OPEN, "</stream:features>").await?;
    reader.ask("<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='ANONYMOUS'/>", "<success").await?;
    reader.ask(OPEN, "</stream:features>").await?;
    reader.ask("<iq type='set' id='bind'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/></iq>", "<jid>").await?;
    let join =
        format!("<presence to='room@rooms.localhost/n{name}'><x xmlns='http://jabber.org/protocol/muc'/></presence>");
    // The newcomer's own presence (status 110) comes last.
    reader.ask(&join, "code='110'").await?;
    Ok(reader)
}

pub async fn measure(target: Target, at: &[String], followers: usize, round: u32) -> Result<Fanout> {
    let needle = match target {
        Target::Lockstep => r#""type":"message_posted""#,
        Target::Prosody => "</body>",
        _ => bail!("{target:?} has no channel to follow"),
    };
    let (delivered, lost) = (Arc::new(AtomicU64::new(0)), Arc::new(AtomicU64::new(0)));
    for (number, at) in at.iter().cycle().take(followers).enumerate() {
        let mut reader = match target {
            Target::Prosody => join_room(at, number).await?,
            _ => follow_lockstep(at).await?,
        };
        let (delivered, lost) = (delivered.clone(), lost.clone());
        tokio::spawn(async move {
            let finder = Finder::new(needle);
            while reader.read().await.is_ok_and(|bytes| bytes > 0) {
                delivered.fetch_add(reader.count(&finder), Ordering::Relaxed);
            }
            lost.fetch_add(1, Ordering::Relaxed);
        });
    }
    write(target, at, followers).await?;
    sleep(WARM).await;
    let (before, begun) = (delivered.load(Ordering::Relaxed), Instant::now());
    sleep(WINDOW).await;
    let count = delivered.load(Ordering::Relaxed) - before;
    let lost = lost.load(Ordering::Relaxed);
    ensure!(count > 0 && lost == 0, "{count} deliveries, and {lost} followers lost their connections");
    Ok(Fanout { target, followers, round, deliveries_per_s: count as f64 / begun.elapsed().as_secs_f64() })
}

/// Starts the writers.
async fn write(target: Target, at: &[String], followers: usize) -> Result<()> {
    if target == Target::Lockstep {
        for mut client in lockstep::connect(at, WRITERS, Work::Post).await? {
            tokio::spawn(async move { while client.call(Work::Post).await.is_ok() {} });
        }
        return Ok(());
    }
    for number in 0..WRITERS {
        let mut writer = join_room(&at[0], followers + number).await?;
        tokio::spawn(async move {
            let mut texts = Texts::new();
            for count in 0.. {
                let (id, text) = (format!("w{number}-{count}-"), texts.take());
                let message = format!(
                    "<message id='{id}' to='room@rooms.localhost' type='groupchat'><body>{text}</body></message>"
                );
                if writer.ask(&message, &id).await.is_err() {
                    return; // The window is over, or the result will show the failure.
                }
            }
        });
    }
    Ok(())
}
