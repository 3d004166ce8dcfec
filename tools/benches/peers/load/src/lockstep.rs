//! Lockstep over its HTTP API. Each client is another person with one connection, and they are spread over the gateways.

use std::fs;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use anyhow::{Context as _, Result, ensure};
use bytes::BytesMut;
use serde_json::Value;
use tokio::task::JoinSet;

use crate::args::{Cluster, Target, Work};
use crate::http::{self, Http};
use crate::work::{Client, PAGE, TEXT_BYTES, Team, Texts};

/// The number of concurrent clients that fill the team with ordinary requests.
const FILLERS: usize = 256;

pub struct LockstepClient {
    http: Http,
    token: String,
    team: Team,
    texts: Texts,
    /// The id of each of the team's first messages.
    ids: Arc<Vec<String>>,
    repeats_pages: bool,
}

fn lines(team: &Team, file: &str) -> Result<Vec<String>> {
    let Some(folder) = &team.team_folder else { return Ok(vec![String::new()]) };
    let path = folder.join(file);
    let text = fs::read_to_string(&path).with_context(|| format!("{}: cannot be read", path.display()))?;
    Ok(text.lines().map(str::to_owned).collect())
}

/// One for each person. A team without accounts has one empty token.
pub fn tokens(team: &Team) -> Result<Vec<String>> {
    lines(team, "tokens")
}

pub async fn connect(cluster: &Cluster, count: usize, target: Target) -> Result<Vec<LockstepClient>> {
    connect_with(cluster, count, target, lines(&cluster.team, "ids")?).await
}

async fn connect_with(
    cluster: &Cluster,
    count: usize,
    target: Target,
    ids: Vec<String>,
) -> Result<Vec<LockstepClient>> {
    let Cluster { at, team } = cluster;
    let ids = Arc::new(ids);
    let mut clients = Vec::new();
    for (at, token) in at.iter().cycle().zip(tokens(team)?.into_iter().cycle()).take(count) {
        let (http, repeats_pages) = (Http::connect(at).await?, target != Target::Unkept);
        let (team, texts, ids) = (team.clone(), Texts::new(), ids.clone());
        clients.push(LockstepClient { http, token, team, texts, ids, repeats_pages });
    }
    Ok(clients)
}

/// Creates the channels with their messages and stars, and writes the file `ids`.
pub async fn fill(cluster: &Cluster) -> Result<()> {
    let team = &cluster.team;
    let mut clients = connect_with(cluster, FILLERS, Target::Lockstep, Vec::new()).await?;
    for channel in 0..team.channels {
        clients[0].send("PUT", &format!("/v1/channels/c{channel}"), "").await?;
    }

    let next = Arc::new(AtomicU64::new(0));
    let fillers = JoinSet::from_iter(clients.into_iter().map(|client| client.fill(next.clone())));
    let mut ids = fillers.join_all().await.into_iter().collect::<Result<Vec<_>>>()?.concat();
    ids.sort_unstable();

    let folder = team.team_folder.as_ref().context("a team needs --team-folder")?;
    Ok(fs::write(folder.join("ids"), Vec::from_iter(ids.into_iter().map(|(_, id)| id)).join("\n"))?)
}

impl LockstepClient {
    async fn send(&mut self, method: &str, path: &str, json: &str) -> Result<BytesMut> {
        let answer = self.http.call(&http::request(method, path, &self.token, json)).await?;
        ensure!(matches!(answer.status, 200 | 201), "{}: {}", answer.status, String::from_utf8_lossy(&answer.body));
        Ok(answer.body)
    }

    async fn post(&mut self, channel: u64) -> Result<BytesMut> {
        let json = format!(r#"{{"text":"{}"}}"#, self.texts.take());
        self.send("POST", &format!("/v1/channels/c{channel}/messages"), &json).await
    }

    async fn star(&mut self, id: &str) -> Result<BytesMut> {
        self.send("PUT", &format!("/v1/messages/{id}/star"), "").await
    }

    /// Returns the number and the id of each message that it has posted.
    async fn fill(mut self, next: Arc<AtomicU64>) -> Result<Vec<(u64, String)>> {
        let mut posted = Vec::new();
        while let number = next.fetch_add(1, Ordering::Relaxed)
            && number < self.team.messages()
        {
            let answer: Value = serde_json::from_slice(&self.post(self.team.channel_of(number)).await?)?;
            let id = answer["message"]["id"].as_str().context("a post without an id")?;
            if self.team.is_starred(number) {
                self.star(id).await?;
            }
            posted.push((number, id.to_owned()));
        }
        Ok(posted)
    }

    async fn page(&mut self, list: &str) -> Result<BytesMut> {
        let mut path = format!("/v1/channels/c{}/{list}?limit={PAGE}", self.team.any_channel());
        if !self.repeats_pages {
            // A bound in the year 2096 or later excludes nothing.
            path += &format!("&before={}.{:06}", fastrand::u32(4_000_000_000..), fastrand::u32(..1_000_000));
        }

        let page = self.send("GET", &path, "").await?;
        ensure!(page.len() > PAGE * TEXT_BYTES, "a page of {} bytes", page.len());
        Ok(page)
    }

    fn any_id(&self) -> String {
        self.ids[self.team.any_message() as usize].clone()
    }
}

impl Client for LockstepClient {
    async fn call(&mut self, work: Work) -> Result<()> {
        match work {
            Work::Post => self.post(self.team.any_channel()).await,
            Work::Star => self.star(&self.any_id()).await,
            Work::Newest => self.page("messages").await,
            Work::Starred => self.page("stars").await,
            Work::One => self.send("GET", &format!("/v1/messages/{}", self.any_id()), "").await,
        }
        .map(drop)
    }
}
