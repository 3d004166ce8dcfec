//! The parts that measure CPU time. Each phase does one kind of work, without overload, until its last effect.
//!
//! Open pages cost time by themselves: keep-alives, probes and presence. A phase of rest measures that background.
//! Pages and reconnections are measured with a sample of the people, because the background of all would hide them.

use super::Part;
use super::page::Mirror;
use super::phases::{Day, Pace, TIMEOUT, beside, turn, until};
use super::servers::Session;
use super::socket::Answer;
use crate::LabError;
use crate::http::connection::Connection;
use crate::http::request::Encoder;
use futures_util::{StreamExt, stream};
use std::time::Instant;
use tokio::time::{sleep, timeout};

/// Slower servers get fewer people a second, instead of a queue.
const STEADY: Pace = Pace { rate: 100.0, ..Pace::GENTLE };
const POSTS_AT_ONCE: usize = 64;

impl Day<'_> {
    /// Lets the servers finish the work of the last phase.
    async fn pause(&self) {
        sleep(self.plan.period() / 10).await;
    }

    async fn rest(&self) -> usize {
        self.pause().await;
        self.phase("rest", sleep(self.plan.period() / 2)).await
    }

    fn add_cost(&self, name: &'static str, count: usize, phase: usize, rests: &[usize]) {
        let mut report = self.office.report.borrow_mut();
        report.add_cost(name, count, phase, rests);
        report.save(&self.plan.dir);
    }

    async fn visit(
        &self,
        name: &'static str,
        pace: Pace,
        session: Session,
        mirrors: Vec<Mirror>,
    ) -> Result<usize, LabError> {
        let sample = self.plan.sample();
        let phase = self.phase(name, self.arrive(sample.clone(), pace, session, mirrors)).await;
        self.servers.require_alive()?;
        if self.pages(sample.clone()).len() < sample.len() {
            return Err(LabError::new("the people do not get in"));
        }
        Ok(phase)
    }

    async fn leave(&self) -> Vec<Mirror> {
        let mirrors = self.plan.sample().map(|person| self.close(person)).collect();
        self.pause().await;
        mirrors
    }

    pub async fn measure_sample(&self) -> Result<(), LabError> {
        // This fills the caches, which are not empty on a real morning.
        self.visit("first visits", Pace::GENTLE, Session::FirstVisit, Vec::new()).await?;
        let rest = if self.plan.has(Part::Pages) { self.measure_pages().await? } else { self.rest().await };
        if self.plan.has(Part::Reconnections) {
            self.measure_reconnections(rest).await;
        }
        self.leave().await;
        Ok(())
    }

    /// Returns a rest with all pages open.
    async fn measure_pages(&self) -> Result<usize, LabError> {
        self.leave().await;
        let new = self.visit("new browsers", STEADY, Session::NewBrowser, Vec::new()).await?;
        let mirrors = self.leave().await;
        self.phase("night", self.night()).await;

        let empty = self.rest().await;
        let returning = self.visit("returning browsers", STEADY, Session::Return, mirrors).await?;
        let full = self.rest().await;

        let count = self.plan.sample().len();
        self.add_cost("new_page", count, new, &[empty, full]);
        self.add_cost("returning_page", count, returning, &[empty, full]);
        Ok(full)
    }

    async fn night(&self) {
        let sample = self.plan.sample();
        let conversations = self.office.chart.conversations.iter().enumerate().filter(|(_, conversation)| {
            conversation.changes_at_night && conversation.members.iter().any(|member| sample.contains(member))
        });
        let posts =
            stream::iter(conversations).for_each_concurrent(POSTS_AT_ONCE, |(number, _)| self.post_by_phone(number));
        if timeout(TIMEOUT, posts).await.is_err() {
            self.office.report.borrow_mut().give_up(1);
        }
        sleep(self.plan.period()).await; // The search index takes a step every 10 s.
    }

    async fn post_by_phone(&self, number: usize) {
        let conversation = &self.office.chart.conversations[number];
        let writer = conversation.members[number % conversation.members.len()];
        let gateway = self.office.gateway(writer);
        let key = uuid::Uuid::now_v7().to_string();
        let text = self.office.next_post(number, Instant::now());

        let mut encoder = Encoder::of(None, Some(&self.servers.token(writer, Session::Phone)));
        let request = encoder.post(
            &gateway,
            format_args!("/v1/channels/%23{}/messages", conversation.key),
            &key,
            text.as_bytes(),
        );
        let mut connection = Connection::new([gateway].into(), 0);
        let answer = connection.ask(request).await.map(Answer::from).unwrap_or_default();
        if !answer.is_success() {
            self.office.refused("post", &answer);
        }
    }

    /// The pages move at once to a gateway that has not seen their tokens. The ends of their sockets do not count.
    async fn measure_reconnections(&self, rest_before: usize) {
        let pages = self.pages(self.plan.sample());
        for page in &pages {
            page.stop();
        }
        self.pause().await;

        let reconnections = async {
            for page in &pages {
                page.reconnect();
            }
            self.wait_for(&pages, TIMEOUT, |page| page.is_settled.get()).await;
        };
        let phase = self.phase("reconnections", reconnections).await;
        let rest_after = self.rest().await;
        self.add_cost("reconnection", pages.len(), phase, &[rest_before, rest_after]);
    }

    /// A delivery includes its share of the post, and a read position includes its event. Both have the talk's rate.
    pub async fn measure_deliveries(&self) {
        let pages = self.pages(0..self.plan.people);
        let length = self.plan.period() / 2;
        self.wait_for_deliveries().await;
        until(TIMEOUT, || pages.iter().all(|page| page.has_stored_moves())).await;
        self.office.is_muted.set(true);
        let rest = self.rest().await;

        let posts = async {
            beside(self.talk(self.plan.people, self.plan.rate), sleep(length)).await;
            let missing = self.wait_for_deliveries().await;
            self.office.report.borrow_mut().give_up(missing);
        };
        let phase = self.phase("deliveries", posts).await;
        let deliveries = self.office.report.borrow().phases[phase].deliveries;
        self.add_cost("delivery", deliveries as usize, phase, &[rest]);

        // In half of the pause between two requests, half of the people send one.
        let readers = &pages[..pages.len() / 2];
        let mut count = 0;
        let moves = async {
            let begun = Instant::now();
            for (number, page) in readers.iter().enumerate() {
                turn(begun, number, readers.len() as f64 / length.as_secs_f64()).await;
                count += page.release_moves();
            }
            self.wait_for(readers, TIMEOUT, |page| page.has_stored_moves()).await;
        };
        let phase = self.phase("read positions", moves).await;
        self.add_cost("read_position", count, phase, &[rest]);
        self.office.is_muted.set(false);
    }
}
