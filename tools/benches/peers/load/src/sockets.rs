//! Lockstep over web sockets that the clients share, as etcd's and NATS' clients share connections.

use std::collections::HashMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use anyhow::{Context as _, Result, ensure};
use futures_util::{SinkExt as _, StreamExt as _};
use serde::Deserialize;
use tokio::sync::{mpsc, oneshot};
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::client::IntoClientRequest as _;

use crate::args::{Cluster, Work};
use crate::lockstep;
use crate::work::{Client, Team, Texts};

pub const CONNECTIONS_MAX: usize = 4;

type Waiting = Arc<Mutex<HashMap<u64, oneshot::Sender<u16>>>>;

/// A socket, and the requests that wait for their answers.
#[derive(Clone)]
struct Socket {
    requests: mpsc::UnboundedSender<Message>,
    waiting: Waiting,
    last: Arc<AtomicU64>,
}

pub struct SocketClient {
    socket: Socket,
    team: Team,
    texts: Texts,
}

#[derive(Deserialize)]
struct Answer {
    n: Option<u64>,
    status: Option<u16>,
}

pub async fn connect(Cluster { at, team }: &Cluster, count: usize, connections: usize) -> Result<Vec<SocketClient>> {
    let mut sockets = Vec::new();
    for (at, token) in at.iter().cycle().zip(lockstep::tokens(team)?.iter().cycle()).take(connections) {
        sockets.push(open(at, token).await?);
    }
    let client = |socket: &Socket| SocketClient { socket: socket.clone(), team: team.clone(), texts: Texts::new() };
    Ok(sockets.iter().cycle().take(count).map(client).collect())
}

async fn open(at: &str, token: &str) -> Result<Socket> {
    let mut request = format!("ws://{at}/v1/socket?events=false").into_client_request()?;
    request.headers_mut().insert("authorization", format!("Bearer {token}").parse()?);
    let nodelay = true; // As in the clients of all other systems. Otherwise a request may wait 40 ms to be sent.
    let opened = tokio_tungstenite::connect_async_with_config(request, None, nodelay).await;
    let (stream, _) = opened.with_context(|| format!("{at}: opens no socket"))?;
    let (mut sink, mut stream) = stream.split();
    let (requests, mut due) = mpsc::unbounded_channel();
    let waiting = Waiting::default();
    let answered = waiting.clone();
    // Sends all waiting requests with one write.
    tokio::spawn(async move {
        while let Some(first) = due.recv().await {
            let mut next = Some(first);
            while let Some(request) = next {
                if sink.feed(request).await.is_err() {
                    return;
                }
                next = due.try_recv().ok();
            }
            if sink.flush().await.is_err() {
                return;
            }
        }
    });
    tokio::spawn(async move {
        while let Some(Ok(message)) = stream.next().await {
            let Message::Text(text) = message else { continue };
            let Ok(Answer { n: Some(n), status: Some(status) }) = serde_json::from_str(&text) else { continue };
            let client = answered.lock().unwrap_or_else(PoisonError::into_inner).remove(&n);
            client.map(|client| client.send(status));
        }
        answered.lock().unwrap_or_else(PoisonError::into_inner).clear(); // Fails the waiting calls.
    });
    Ok(Socket { requests, waiting, last: Arc::default() })
}

impl Client for SocketClient {
    async fn call(&mut self, work: Work) -> Result<()> {
        ensure!(work == Work::Post, "sockets are measured with posts");
        let n = self.socket.last.fetch_add(1, Ordering::Relaxed);
        let (channel, text) = (self.team.any_channel(), self.texts.take());
        let request = format!(
            r#"{{"n":{n},"method":"POST","path":"/v1/channels/c{channel}/messages","body":{{"text":"{text}"}}}}"#
        );
        let (answer, answered) = oneshot::channel();
        self.socket.waiting.lock().unwrap_or_else(PoisonError::into_inner).insert(n, answer);
        self.socket.requests.send(Message::text(request))?;
        let status = answered.await.context("the server ended the socket")?;
        ensure!(status == 201, "status {status}");
        Ok(())
    }
}
