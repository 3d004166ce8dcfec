//! The page of release 4. It reads everything at each start, and sends each read position alone.

use crate::company::page::talk::Moves;
use crate::company::page::{CLUSTER, Page};
use crate::company::scan;
use futures_util::future::join_all;
use std::rc::Rc;
use std::time::Instant;

pub const SUMMARY: &str = "/v1/inbox/summary";
const LISTS: [&str; 6] = ["/v1/groups", "/v1/calls", "/v1/me/sidebar", "/v1/later", "/v1/scheduled", "/v1/drafts"];

impl Page {
    /// The screen does not wait for the inbox and the small lists.
    pub async fn load_v11(&self) {
        tokio::join!(
            self.load_screen_v11(),
            self.get("inbox", SUMMARY),
            join_all(LISTS.map(|path| self.read(path))),
            self.read_channel("&details=true"),
            self.ask_once("cluster", "GET", CLUSTER, ""),
        );
    }

    async fn load_screen_v11(&self) {
        // The people of the snapshot show at once, and are read again.
        let kept = self.mirror.borrow().people.clone();
        let sidebar = async {
            self.read_joined_v11().await;
            self.look_up(self.add_people(self.person.partners.iter().chain([&self.person.handle]))).await;
        };
        let messages = async {
            let (authors, _) = self.read_messages().await;
            self.look_up(self.add_people(&authors)).await;
        };
        let header = async {
            self.read_channel("").await;
            self.read_members().await;
        };
        tokio::join!(self.look_up(kept), sidebar, messages, header);
        self.enter();
    }

    async fn read_joined_v11(&self) {
        let mut path = "/v1/me?limit=500".to_owned();
        loop {
            let answer = self.read(&path).await;
            match scan::string(&answer, "next") {
                "" => return,
                cursor => path = format!("/v1/me?limit=500&cursor={cursor}"),
            }
        }
    }

    pub fn send_moves_v11(self: &Rc<Self>, moves: Moves) {
        for (key, id) in moves {
            let path = format!("/v1/channels/{key}/read?id={id}");
            self.spawn(|page| async move {
                page.insist("read position", Instant::now(), "PUT", &path, "").await;
            });
        }
    }
}
