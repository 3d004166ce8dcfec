//! Counts the servers' work for an opened page, a reconnection, a delivery and a read position.
//!
//! The pages of `bench --company` use two real gateways, whose primary is the real store in memory. A step has at most one
//! write, and ends when both gateways have heard of it. So no batch depends on the speed of the machine.
//!
//! To accept new figures, run `LOCKSTEP_FIGURES=write cargo test --workspace --test quick counts::`.
//!
//! Not here: replication and its encoding (`crates/sim/benches/cost.rs`), and times (`lockstep bench`).

mod figures;
mod primary;
mod servers;

use figures::Counts;
use lockstep_chat::{ChannelName, Post, Proof, Text, Timestamp};
use lockstep_gateway::auth::secrets;
use lockstep_gateway::service::operator;
use lockstep_lab::company::{Person, Session, SmallCompany};
use lockstep_protocol::operation::{Operation, ScopedKey};
use servers::Servers;

/// The people who get posts, and move their positions.
const AUDIENCE: usize = 20;
const POSTS: usize = 5;
/// The positions in one request.
const MOVES: usize = 2;

struct Scene {
    company: SmallCompany,
    servers: Servers,
}

impl Scene {
    /// Each gateway has served one page of another person.
    async fn new(people: usize, conversations: usize) -> Self {
        let servers = Servers::start();
        let mut company = SmallCompany::new(people, conversations, servers.gateways.clone());
        for action in company.founding(secrets::hash).expect("valid writes") {
            servers.primary.commit(operator::operation(action));
        }
        for action in company.reading().expect("valid writes") {
            servers.primary.commit(operator::operation(action));
        }
        servers.primary.skip_a_second(); // Those positions lie 100 ms ahead, and must cover no later post.

        for person in [1, 2] {
            company.open(person, Session::Phone).await;
            company.close(person);
        }
        Self { company, servers }
    }

    /// The write records the use of the session, as after a night.
    async fn visit(&mut self, session: Session) -> Counts {
        let counts = self.servers.count(self.servers.with_write(self.company.open(0, session))).await;
        self.company.close(0);
        counts
    }

    /// Returns the conversation and the id of each post.
    fn night(&self) -> Vec<(String, Timestamp)> {
        let mut posts = Vec::new();
        for Person { handle, token, channel: key, .. } in self.company.night() {
            let owner = ScopedKey::new(&handle, &key).expect("a key");
            let channel = ChannelName::new(&key).expect("a name");
            let post = Post { channel, text: Text::new("Good night").expect("a text"), create_channel: false };

            let operation = Operation::new(owner, post).with_proof(Proof::Token(secrets::hash(&token)));
            posts.push((key, self.servers.primary.commit(operation)));
        }
        posts
    }

    /// The other gateway has not seen the page's token.
    async fn reconnection(&self) -> Counts {
        let counts = self.servers.count(self.company.reconnect(0)).await;
        self.company.close(0);
        counts
    }

    /// Leaves the pages of the audience open.
    async fn deliveries(&mut self) -> Counts {
        for person in 1..=AUDIENCE {
            self.company.open(person, Session::Phone).await;
        }
        self.company.post(1).await; // The first post fills the hints and the memo.

        let posts = async {
            for _ in 0..POSTS {
                self.servers.with_write(self.company.post(1)).await;
            }
        };
        self.servers.count(posts).await
    }

    async fn positions(&self, posts: &[(String, Timestamp)]) -> Counts {
        let requests = async {
            for person in 1..=AUDIENCE {
                let moves = async {
                    for (key, id) in posts {
                        self.company.mark_read(person, key, &id.to_string());
                    }
                };
                self.servers.with_write(moves).await;
            }
            self.company.confirm_moves().await;
        };
        self.servers.count(requests).await
    }
}

#[actix_rt::test]
async fn no_count_grows_by_a_tenth() {
    let mut scene = Scene::new(40, 60).await;
    let first = scene.visit(Session::FirstVisit).await;
    let new = scene.visit(Session::NewBrowser).await;
    let posts = scene.night();
    let returning = scene.visit(Session::Return).await;
    let reconnection = scene.reconnection().await;
    let deliveries = scene.deliveries().await;
    let positions = scene.positions(&posts[..MOVES]).await;

    figures::check(&[
        ("a person's first page since the start", first),
        ("a page in a new browser", new),
        ("a page in a returning browser", returning),
        ("a reconnection", reconnection),
        (format!("{} deliveries of {POSTS} posts", POSTS * AUDIENCE).as_str(), deliveries),
        (format!("{} read positions of {AUDIENCE} people", MOVES * AUDIENCE).as_str(), positions),
    ]);
}

/// Without the allocations, because a stream has a topic for each conversation.
async fn reads_of_a_return(people: usize, conversations: usize) -> Counts {
    let mut scene = Scene::new(people, conversations).await;
    scene.visit(Session::FirstVisit).await;
    scene.night();
    Counts { allocations: 0, ..scene.visit(Session::Return).await }
}

#[actix_rt::test]
async fn a_returning_page_reads_the_same_at_any_size() {
    let small = reads_of_a_return(40, 60).await;
    assert_eq!(reads_of_a_return(40, 600).await, small, "with ten times the conversations");
    assert_eq!(reads_of_a_return(400, 60).await, small, "with ten times the people");
}
